package live

import (
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/room"
	"hubbub/room/replica"
	"hubbub/room/replication"
	"hubbub/sfu"
	"hubbub/test/helpers/gossip"
	"hubbub/test/helpers/simnet"
	"hubbub/test/helpers/wait"
)

// testCluster holds the state that a test's nodes share.
type testCluster struct {
	*simnet.Network
	media *sfu.SFU
}

// inCluster runs a parallel test on a simulated network.
func inCluster(t *testing.T, test func(*testing.T, testCluster)) {
	t.Helper()
	t.Parallel()
	media := openMedia(t) // outside the bubble, since blocking on real sockets would stop virtual time
	simnet.Test(t, func(t *testing.T, network *simnet.Network) { test(t, testCluster{network, media}) })
}

// start starts nodes with rooms, which know each other.
func (c testCluster) start(t *testing.T, names ...string) []*Rooms {
	t.Helper()
	return c.startOn(t, c.Network, names...)
}

func (c testCluster) startOn(t testing.TB, network cluster.Network, names ...string) (rooms []*Rooms) {
	t.Helper()
	var all []*cluster.Nodes
	for _, name := range names {
		nodes := gossip.Listen(t, network, name, all...)
		all, rooms = append(all, nodes), append(rooms, newRoomsOf(t, nodes, c.media))
		require.NoError(t, nodes.Start(rooms[len(rooms)-1]))
	}
	gossip.Meet(t, all...)
	return rooms
}

// openTea has a user open the room "tea" on the first node, and waits until all nodes know that
// owner. Another node could otherwise open the room a second time.
func openTea(t *testing.T, user string, nodes ...*Rooms) *testClient {
	t.Helper()
	c := enterTest(t, nodes[0], "tea", user)
	for _, rooms := range nodes {
		wait.Until(t, "the owner is known",
			func() bool { claim, _ := rooms.nodes.Directory.Known("tea"); return claim.Owner == nodes[0].self })
	}
	return c
}

// say sends a message and returns its number.
func (c *testClient) say(t *testing.T, text string) (seq int) {
	t.Helper()
	require.NoError(t, c.SendChat(t.Context(), text, "", false, func(m Posted) { seq = m.Seq }), "%s sends %q",
		c.id, text)
	return seq
}

func (c *testClient) hears(t *testing.T, text string) {
	t.Helper()
	wait.Until(t, c.id+" hears "+text, func() bool { return slices.Contains(c.frames(), "message "+text) })
}

// The first owner hands the room over, and the second one dies.
func TestHandoverAndFailover(t *testing.T) {
	inCluster(t, func(t *testing.T, c testCluster) {
		nodes := c.start(t, "a", "b", "c")
		first, second, third := nodes[0], nodes[1], nodes[2]
		ana, ben := openTea(t, "ana", nodes...), enterTest(t, second, "tea", "ben")
		enterTest(t, second, "tea", "bea")
		cleo := enterTest(t, third, "tea", "cleo")
		ben.say(t, "one")
		ana.hears(t, "one")
		up, raised := true, time.Time{}
		require.NoError(t,
			cleo.Update(t.Context(), room.Change{Hand: &up}, func(p room.Participant) { raised = p.HandSince }))

		first.nodes.Members.SetDraining(true)
		wait.Until(t, "the room is handed over to the node with most participants", func() bool {
			first.HandOver(t.Context(), false)
			return second.find("tea").isOwn()
		})
		assert.Equal(t, 2, ana.say(t, "two"), "sequence number after the handover")
		cleo.hears(t, "two")

		_ = second.nodes.Close(t.Context())
		assert.Equal(t, 3, cleo.say(t, "three"), "sequence number after the owner's death")
		ana.hears(t, "three")
		wait.Until(t, "the participants of the dead node are disconnected", func() bool {
			p := third.participants("tea")
			return p["ben"] == room.Reconnecting && p["bea"] == room.Reconnecting && p["ana"] == room.Active
		})
		since := first.FindUser("tea", "cleo").HandSince
		assert.True(t, !raised.IsZero() && since.Equal(raised),
			"the hand raised at %s has the time %s after two owner changes", raised, since)
	})
}

// The owner is paused, and then the handover fails.
func TestCommandsAreBufferedDuringHandover(t *testing.T) {
	inCluster(t, func(t *testing.T, c testCluster) {
		nodes := c.start(t, "a", "b", "c")
		ana := openTea(t, "ana", nodes...)
		enterTest(t, nodes[1], "tea", "ben")
		enterTest(t, nodes[1], "tea", "bea")
		cleo := enterTest(t, nodes[2], "tea", "cleo")
		synctest.Wait()
		c.Split(map[string]int{"b": 1})
		go nodes[0].HandOver(t.Context(), false)
		synctest.Wait()
		require.True(t, nodes[0].find("tea").isHandingOver())
		assert.Equal(t, 1, cleo.say(t, "one"))
		ana.hears(t, "one")
	})
}

// participants returns the states of a room's users.
func (rs *Rooms) participants(name string) map[string]room.State {
	states := make(map[string]room.State)
	rs.read(name, func(state *replica.Replica) {
		for _, p := range state.Room().Participants() {
			states[p.User] = p.State
		}
	})
	return states
}

// The new owner has no participants in the room. A participant of the dead node must still be able to resume.
func TestNewOwnerFetchesMissingReplica(t *testing.T) {
	inCluster(t, func(t *testing.T, c testCluster) {
		nodes := c.start(t, "a", "b", "c")
		first, second, third := nodes[0], nodes[1], nodes[2]
		openTea(t, "ben", second, first, third)
		enterTest(t, first, "tea", "ana")
		_ = second.nodes.Close(t.Context())
		wait.Until(t, "the new owner has the room", func() bool {
			// Also in the moment in which the first node takes it over.
			_, _ = first.nodes.Directory.HandOver(t.Context(), "tea", third.self)
			p := third.participants("tea")
			return p["ana"] == room.Active && p["ben"] == room.Reconnecting
		})
	})
}

// Two partitioned nodes open the same room, until a third node connects them.
func TestPartitionedRoomMerges(t *testing.T) {
	t.Parallel()
	for name, released := range map[string]bool{"a claim wins": false, "a third partition closed the room": true} {
		t.Run(name, func(t *testing.T) {
			inCluster(t, func(t *testing.T, c testCluster) {
				halves := slices.Concat(c.start(t, "a"), c.start(t, "b"))
				for i, user := range []string{"ana", "ben"} {
					enterTest(t, halves[i], "tea", user)
					if released {
						halves[i].nodes.Directory.Learn(
							cluster.Claim{
								Room:     "tea",
								Owner:    node.Process{Name: "d", Boot: "1"},
								Epoch:    5,
								Released: true,
							},
						)
					}
				}
				between := gossip.Listen(t, c, "c", halves[0].nodes, halves[1].nodes)
				require.NoError(t, between.Start(newRoomsOf(t, between, c.media)))
				want := map[string]room.State{"ana": room.Active, "ben": room.Active}
				for _, half := range halves {
					wait.Until(t, "both are in one room",
						func() bool { return maps.Equal(half.participants("tea"), want) })
				}
			})
		})
	}
}

func TestSurveyIncludesUnresponsiveNodes(t *testing.T) {
	inCluster(t, func(t *testing.T, c testCluster) {
		nodes := c.start(t, "a", "b")
		first, second := nodes[0], nodes[1]
		openTea(t, "ana", nodes...)
		want := []node.Process{first.self}
		assert.Equal(t, want, second.survey("tea", replication.Survey{}).Holders, "the other node reports the room")
		assert.Empty(t, second.survey("coffee", replication.Survey{}).Holders, "the other node reports no such room")
		c.Split(map[string]int{"a": 1})
		assert.Equal(
			t,
			want,
			second.survey("coffee", replication.Survey{}).Silent,
			"while the other node is unresponsive",
		)
	})
}
