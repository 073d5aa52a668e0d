package live

import (
	"fmt"
	"runtime"
	"slices"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/room"
	"hubbub/room/replica"
	"hubbub/test/helpers/wait"
)

func (c *testClient) moderate(t *testing.T, action room.Action, target string) (receipt Receipt) {
	t.Helper()
	o := room.ModerationRequest{Action: action, Target: c.current().room.rooms.FindUser("tea", target).ID}
	require.NoError(t, c.Moderate(t.Context(), o, func(_ Person, r Receipt) { receipt = r }))
	return receipt
}

func tryJoin(t *testing.T, rooms *Rooms, user string, resumes ...string) (p room.Participant, err error) {
	t.Helper()
	c := newTestClient(user + "'s next session")
	c.origin = Origin{Sessions: resumes, Lost: len(resumes) > 0}
	_, err = rooms.Join(t.Context(), c.Seat, "tea", JoinRequest{
		Who: room.JoinRequest{User: user, Role: room.Speaker}, Reply: func(j Joined) { p = j.Participant },
	})
	return p, err
}

func TestRoomOutlivesItsOnlyNode(t *testing.T) {
	inCluster(t, func(t *testing.T, c testCluster) {
		nodes := c.start(t, "a", "b", "c")
		ana := openTea(t, "ana", nodes...)
		enterTest(t, nodes[0], "tea", "ben")
		enterTest(t, nodes[0], "tea", "rude")
		ana.say(t, "one")
		for _, r := range []Receipt{
			ana.moderate(t, room.Ban, "rude"), ana.moderate(t, room.ServerMute, "ben"), ana.moderate(t, room.Lock, ""),
		} {
			assert.False(t, r.Unsaved)
		}
		assert.Zero(t, nodes[1].Len()+nodes[2].Len(), "a standby counts as a room")
		before := nodes[0].FindUser("tea", "ben")

		c.Split(map[string]int{"a": 1})
		for _, rooms := range nodes[1:] {
			_, err := tryJoin(t, rooms, "stranger")
			require.ErrorContains(t, err, room.ErrLocked.Error())
			_, err = tryJoin(t, rooms, "rude")
			require.ErrorContains(t, err, room.ErrBanned.Error())
		}
		ben, err := tryJoin(t, nodes[1], "ben", "ben")
		require.NoError(t, err)
		assert.True(t, ben.ID == before.ID && ben.ServerMuted, "%+v", ben)
		nodes[1].read("tea", func(state *replica.Replica) { assert.Len(t, state.Room().History(0, 0, 0), 1) })
	})
}

func TestDrainHandsOverTheStandbyOfADeadNode(t *testing.T) {
	for _, after := range []time.Duration{0, 3 * time.Second, 10 * time.Second} {
		t.Run(after.String(), func(t *testing.T) {
			inCluster(t, func(t *testing.T, c testCluster) {
				nodes := c.start(t, "a", "b", "c")
				ana := openTea(t, "ana", nodes...)
				ana.say(t, "one")
				require.False(t, ana.moderate(t, room.Lock, "").Unsaved)
				standby, last := nodes[1], nodes[2]
				if standby.find("tea") == nil {
					standby, last = last, standby
				}
				c.Split(map[string]int{"a": 1})
				time.Sleep(after)
				standby.nodes.SetDraining()
				wait.Until(t, "the node has drained", func() bool {
					standby.HandOver(t.Context(), false)
					return !standby.NeedNode()
				})
				require.NoError(t, standby.nodes.Close(t.Context()))

				_, err := tryJoin(t, last, "stranger")
				require.ErrorContains(t, err, room.ErrLocked.Error())
				p, err := tryJoin(t, last, "ana", "ana")
				require.NoError(t, err)
				assert.Equal(t, room.Host, p.Role)
				last.read("tea", func(state *replica.Replica) { assert.Len(t, state.Room().History(0, 0, 0), 1) })
			})
		})
	}
}

func TestCommandFromOutsideFindsTheStandby(t *testing.T) {
	inCluster(t, func(t *testing.T, c testCluster) {
		nodes := c.start(t, "a", "b", "c")
		openTea(t, "ana", nodes...)
		synctest.Wait()
		outsider := nodes[slices.IndexFunc(nodes, func(rooms *Rooms) bool { return rooms.find("tea") == nil })]
		c.Split(map[string]int{"a": 1})
		time.Sleep(10 * time.Second)
		users, _, err := outsider.Roster(t.Context(), "tea")
		require.NoError(t, err)
		assert.Len(t, users, 1)
		_, _, err = outsider.Moderate(t.Context(), "tea", "", room.ModerationRequest{Action: room.Lock})
		require.NoError(t, err)
		c.Split(nil)
		wait.Until(t, "the lock has reached the first node", func() bool { return nodes[0].IsLocked("tea") })
	})
}

func TestRoomOfSilentOwnerIsNotEmpty(t *testing.T) {
	inCluster(t, func(t *testing.T, c testCluster) {
		nodes := c.start(t, "a", "b", "c")
		openTea(t, "ana", nodes...)
		synctest.Wait()
		outsider := nodes[slices.IndexFunc(nodes, func(rooms *Rooms) bool { return rooms.find("tea") == nil })]
		c.Split(map[string]int{"a": 1})
		previewed := make(chan error, 1)
		go func() {
			_, err := outsider.Preview(t.Context(), "tea", room.JoinRequest{User: "ben"})
			previewed <- err
		}()
		_, _, err := outsider.Roster(t.Context(), "tea")
		require.ErrorIs(t, err, errOwnerUnavailable)
		require.ErrorIs(t, <-previewed, errOwnerUnavailable)
		wait.Until(t, "the standby responds", func() bool {
			users, _, err := outsider.Roster(t.Context(), "tea")
			require.True(t, err != nil || len(users) == 1, "the room seems empty")
			return err == nil
		})
	})
}

func TestNodeWithoutReplicaOpensNoSecondRoom(t *testing.T) {
	inCluster(t, func(t *testing.T, c testCluster) {
		nodes := c.start(t, "a", "b", "c")
		openTea(t, "ana", nodes...)
		enterTest(t, nodes[1], "tea", "ben")
		wait.Until(t, "the third node has no replica", func() bool { return nodes[2].find("tea") == nil })
		c.Split(map[string]int{"c": 1})
		_, err := tryJoin(t, nodes[2], "stranger")
		require.ErrorAs(t, err, new(UnavailableError))
		wait.Until(t, "the room opens once its owner is forgotten", func() bool {
			time.Sleep(time.Second)
			_, err := tryJoin(t, nodes[2], "stranger")
			return err == nil
		})
	})
}

func TestIsolatedOwnerSaysThatItAloneHasARestriction(t *testing.T) {
	inCluster(t, func(t *testing.T, c testCluster) {
		nodes := c.start(t, "a", "b")
		ana := openTea(t, "ana", nodes...)
		synctest.Wait()
		c.Split(map[string]int{"a": 1})
		assert.True(t, ana.moderate(t, room.Lock, "").Unsaved)
		assert.True(t, ana.Unsaved())
		time.Sleep(2 * time.Second)
		c.Split(nil)
		wait.Until(t, "the standby has the lock", func() bool { return !ana.Unsaved() && nodes[1].IsLocked("tea") })
	})
}

func TestBrokenLinkMovesTheRoomToAThirdNodeOnce(t *testing.T) {
	for _, names := range [][]string{{"a", "b", "c"}, {"b", "c", "a"}, {"c", "a", "b"}} { // each home node
		t.Run(fmt.Sprint(names), func(t *testing.T) {
			inCluster(t, func(t *testing.T, c testCluster) {
				nodes := c.start(t, names...)
				ana, ben := openTea(t, "ana", nodes...), enterTest(t, nodes[1], "tea", "ben")
				time.Sleep(5 * time.Second)
				c.Cut(names[0], names[1], true)
				c.Cut(names[1], names[0], true)
				time.Sleep(25 * time.Second)
				claim, _ := nodes[2].nodes.Directory.Known("tea")
				assert.Equal(t, []any{nodes[2].self, uint64(2)}, []any{claim.Owner, claim.Epoch})
				assert.Equal(t, []int{1, 2}, []int{ana.say(t, "one"), ben.say(t, "two")})
				assert.Equal(t, room.Host, nodes[1].FindUser("tea", "ana").Role)
			})
		})
	}
}

func TestRoomThatEndsInAPartitionKeepsItsRestrictions(t *testing.T) {
	inCluster(t, func(t *testing.T, c testCluster) {
		nodes := c.start(t, "a", "b")
		ana := openTea(t, "ana", nodes...)
		ben := enterTest(t, nodes[1], "tea", "ben")
		enterTest(t, nodes[1], "tea", "cleo")
		c.Split(map[string]int{"a": 1})
		ana.moderate(t, room.Ban, "ben")
		ana.Leave(t.Context(), "")
		time.Sleep(2 * nodes[0].cfg.Grace)
		require.Nil(t, nodes[0].find("tea"))
		assert.True(t, nodes[0].NeedNode(), "a drain waits for the ban")
		c.Split(nil)
		wait.Until(t, "ben is removed", func() bool { return ben.Room() == "" })
		wait.Until(t, "the ban is saved", func() bool { return nodes[0].unsavedRemnants.Load() == 0 })
	})
}

func TestRoomOutlivesANodeThatDiesAfterALongPartition(t *testing.T) {
	inCluster(t, func(t *testing.T, c testCluster) {
		nodes := c.start(t, "a", "b", "c")
		ana := openTea(t, "ana", nodes...)
		enterTest(t, nodes[0], "tea", "ben")
		ana.say(t, "one")
		ana.moderate(t, room.ServerMute, "ben")
		ana.moderate(t, room.Lock, "")
		c.Split(map[string]int{"a": 1})
		time.Sleep(3*nodes[0].cfg.Grace + remnantInterval/2) // both resume before the next offer of the remnant
		require.True(t, nodes[1].find("tea") == nil && nodes[2].find("tea") == nil)

		for i, user := range []string{"ben", "ana"} {
			_, err := tryJoin(t, nodes[1+i], user, user)
			require.NoError(t, err)
		}
		for _, rooms := range nodes[1:] {
			wait.Until(t, "the lock is back", func() bool { return rooms.IsLocked("tea") })
			assert.True(t, rooms.FindUser("tea", "ben").ServerMuted)
			assert.Equal(t, room.Speaker, rooms.FindUser("tea", "ben").Role)
			assert.Equal(t, room.Host, rooms.FindUser("tea", "ana").Role)
			rooms.read("tea", func(state *replica.Replica) { assert.Len(t, state.Room().History(0, 0, 0), 1) })
		}
	})
}

func TestClosedRoomPassesNoChatToTheNextOne(t *testing.T) {
	for _, names := range [][]string{{"a", "b"}, {"b", "a"}, {"c", "d"}, {"d", "c"}} { // either side wins the claim
		t.Run(fmt.Sprint(names), func(t *testing.T) {
			inCluster(t, func(t *testing.T, c testCluster) {
				nodes := c.start(t, names...)
				ana, ben := openTea(t, "ana", nodes...), enterTest(t, nodes[1], "tea", "ben")
				ana.say(t, "private")
				c.Split(map[string]int{names[0]: 1})
				time.Sleep(5 * time.Second)
				ana.moderate(t, room.Remove, "ben")
				ana.Leave(t.Context(), "")
				wait.Until(t, "the room ends", func() bool { return nodes[0].find("tea") == nil })
				next := enterTest(t, nodes[0], "tea", "next")
				c.Split(nil)
				wait.Until(t, "ben is removed", func() bool { return ben.Room() == "" })
				time.Sleep(5 * time.Second)
				history, err := next.History(0, 0, 0)
				require.NoError(t, err)
				assert.Empty(t, history)
			})
		})
	}
}

func TestDrainDoesNotWaitForARoomThatHasEndedOnAllSides(t *testing.T) {
	inCluster(t, func(t *testing.T, c testCluster) {
		nodes := c.start(t, "a", "b")
		ana := openTea(t, "ana", nodes...)
		synctest.Wait()
		c.Split(map[string]int{"a": 1})
		ana.moderate(t, room.Lock, "")
		ana.Leave(t.Context(), "")
		time.Sleep(2 * nodes[0].cfg.Grace)
		require.EqualValues(t, 1, nodes[0].unsavedRemnants.Load())
		c.Split(nil)
		time.Sleep(20 * time.Second)
		assert.False(t, nodes[0].NeedNode())
	})
}

// BenchmarkStandby reports what an idle room costs on its owner and its standby together, beyond the same room on a
// single server. All nodes are in this process, on real sockets.
func BenchmarkStandby(b *testing.B) {
	const rooms = 2000
	measure := func(owner *Rooms, ready func() bool) (kib, cpu float64) {
		used := func() float64 {
			runtime.GC()
			var m runtime.MemStats
			runtime.ReadMemStats(&m)
			return float64(m.HeapAlloc+m.StackInuse) / 1024
		}
		idle := func() float64 {
			before := cpuTime(b)
			time.Sleep(5 * time.Second)
			return (cpuTime(b) - before).Seconds() * 1000 / 5
		}
		kib, cpu = used(), idle()
		for i := range rooms {
			enterTest(b, owner, fmt.Sprint("room", i), fmt.Sprint("user", i), discarding)
		}
		wait.Until(b, "the standby has all rooms", ready)
		time.Sleep(5 * time.Second) // for gossip to end
		return (used() - kib) / rooms, (idle() - cpu) / rooms
	}
	alone, aloneCPU := measure(newTestRooms(b), func() bool { return true })
	nodes := testCluster{media: openMedia(b)}.startOn(b, nil, "a", "b")
	both, bothCPU := measure(nodes[0], func() bool { return len(nodes[1].all()) == rooms })
	b.ReportMetric(both-alone, "KiB/room")
	b.ReportMetric(bothCPU-aloneCPU, "cpu-ms/s/room")
}

func cpuTime(b *testing.B) time.Duration {
	b.Helper()
	var usage syscall.Rusage
	require.NoError(b, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
