package cluster

import (
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// restrict has a host write a message, ban one user, server-mute another and lock the room. It returns how many of the
// four responses had unsaved.
func restrict(t *testing.T, host *person, banned, muted string) (unsaved int) {
	t.Helper()
	for _, request := range []struct {
		method string
		params any
	}{
		{"chat", map[string]any{"text": "house rules"}},
		{"moderate", client.Order{User: banned, Action: "ban"}},
		{"moderate", client.Order{User: muted, Action: "server_mute"}},
		{"lock", map[string]any{"locked": true}},
	} {
		var result struct{ Unsaved bool }
		if host.seat().MustCall(request.method, request.params, &result); result.Unsaved {
			unsaved++
		}
	}
	return unsaved
}

// awaitSaved waits until a second node has a new message, and thus everything before it.
func awaitSaved(t *testing.T, p *person) {
	t.Helper()
	require.True(t, poll(wait.Timeout, func() bool { return !p.seat().MustChat("saved?").Unsaved }))
}

// wantRestricted checks that the effects of restrict hold on all running nodes. It unlocks the room.
func (c *cluster) wantRestricted(t *testing.T, host *person, banned string, muted *person) {
	t.Helper()
	wantSameRoster(t, []*person{host, muted})
	roster, _ := host.seat().record.roster()
	assert.True(t, roster[muted.id()].ServerMuted, "the server mute holds")
	history := muted.history(t)
	require.NotEmpty(t, history)
	assert.Equal(t, "house rules", history[0].Text)
	for _, n := range c.up() {
		testclient.WantError(t, n.member(t, "stranger").TryJoin(host.room), 403)
	}
	require.NoError(t, host.seat().Lock(wait.Context(t), false))
	for _, n := range c.up() {
		testclient.WantError(t, n.member(t, banned).TryJoin(host.room), 403)
		n.member(t, "stranger").In(host.room).MustLeaveRoom()
	}
}

func TestStandbyKeepsRoomWhenItsOnlyNodeIsKilled(t *testing.T) {
	t.Parallel()
	repeat(t, func(t *testing.T, f *measurements) {
		c := startCluster(t, clusterConfig{nodes: 3})
		only, room := c.members[0], testclient.Unique("room")
		host := c.newPerson(t, "host").withAudio().connectAndJoin(only, room, "host")
		muted := c.joinWithAudio(t, only, room, "muted")
		only.member(t, "banned").In(room)
		restrict(t, host, "banned", muted.user)
		awaitSaved(t, host)

		require.NoError(t, only.Kill())
		f.add(t, "only node killed: its people are back on another node", wantReconnected(t, []*person{host, muted}),
			3*time.Second)
		c.wantRestricted(t, host, "banned", muted)
	})
}

func TestLockHoldsWhileNodesAreFrozen(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		frozen int // nodes, each with a participant; the guest uses one more
		want   int // once the guest's node has declared them dead
	}{
		"the standby refuses":              {frozen: 1, want: client.CodeForbidden},
		"a node without a replica refuses": {frozen: 2, want: client.CodeUnavailable},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := startCluster(t, clusterConfig{nodes: test.frozen + 1})
			frozen, other, room := c.members[:test.frozen], c.members[test.frozen], testclient.Unique("room")
			var inside []*person
			for _, n := range frozen {
				inside = append(inside, c.newPerson(t, "host").connectAndJoin(n, room, "host"))
			}
			require.NoError(t, inside[0].seat().Lock(wait.Context(t), true))
			awaitSaved(t, inside[0])
			if test.frozen > 1 {
				c.restart(t, other) // it may have been the standby before the second join
			}
			c.owner(t, room)

			thaw := freeze(t, frozen...)
			guest := other.member(t, "guest")
			wait.Until(t, "the guest's node is alone, and refuses", func() bool {
				alone := other.isAlone()
				code := client.Code(guest.TryJoin(room))
				require.Contains(t, []int{client.CodeForbidden, client.CodeUnavailable}, code)
				return alone && code == test.want
			})
			thaw()

			require.NoError(t, c.awaitConvergence())
			c.owner(t, room)
			wantSameRoster(t, inside)
			testclient.WantError(t, guest.TryJoin(room), 403)
		})
	}
}

// freeze stops nodes until thaw or the end of the test.
func freeze(t *testing.T, nodes ...*node) (thaw func()) {
	t.Helper()
	signal := func(s syscall.Signal) {
		for _, n := range nodes {
			assert.NoError(t, n.Signal(s))
		}
	}
	thaw = func() { signal(syscall.SIGCONT) }
	t.Cleanup(thaw)
	signal(syscall.SIGSTOP)
	return thaw
}

func TestStoredRestrictionsReachParticipantsAcrossPartition(t *testing.T) {
	t.Parallel()
	c := startCluster(t, clusterConfig{
		nodes: 3, network: createNetwork(t, 3), args: []string{"--database", database.NewPostgres(t).URL()},
	})
	host := c.members[0].member(t, "host")
	host.MustMakeRoom("tea", client.RoomSettings{})
	host.In("tea")
	banned := c.members[1].member(t, "banned").In("tea")
	muted := c.joinWithoutMedia(t, c.members[2], "tea", "muted")

	heal := c.network.isolate(t, 0)
	(&cluster{members: c.members[1:]}).owner(t, "tea")
	host.MustModerate(client.Order{User: "banned", Action: "ban"})
	host.MustModerate(client.Order{User: muted.user, Action: "server_mute"})
	host.MustLeave()
	require.NoError(t, heal())

	banned.WantClosed(client.CloseRemoved)
	wait.Until(t, "the server mute applies", func() bool {
		roster, _ := muted.seat().record.roster()
		return roster[muted.id()].ServerMuted
	})
	require.NoError(t, c.awaitConvergence())
	for _, n := range c.members {
		testclient.WantError(t, n.member(t, "banned").TryJoin("tea"), 403)
	}
}

func TestIsolatedOwnerReportsUnsavedActions(t *testing.T) {
	t.Parallel()
	if !isRoot() {
		t.Skip("requires root")
	}
	start := func(t *testing.T) (c *cluster, host, muted *person, heal func() error) {
		t.Helper()
		t.Parallel()
		c = startCluster(t, clusterConfig{nodes: 3, network: createNetwork(t, 3)})
		room := testclient.Unique("room")
		host = c.newPerson(t, "host").connectAndJoin(c.members[0], room, "host")
		muted = c.joinWithoutMedia(t, c.members[1], room, "muted")
		c.members[2].member(t, "banned").In(room)
		require.Equal(t, c.members[0], c.owner(t, room))
		heal = c.network.isolate(t, 0)
		require.Equal(t, 4, restrict(t, host, "banned", muted.user), "responses with unsaved")
		(&cluster{members: c.members[1:]}).owner(t, room)
		return c, host, muted, heal
	}
	t.Run("they are replicated after the partition", func(t *testing.T) {
		c, host, muted, heal := start(t)
		require.NoError(t, heal())
		require.NoError(t, c.awaitConvergence())
		c.owner(t, host.room)
		awaitSaved(t, host)
		require.NoError(t, c.members[0].Kill())
		wantReconnected(t, []*person{host})
		c.wantRestricted(t, host, "banned", muted)
	})
	t.Run("a drain during the partition logs their loss", func(t *testing.T) {
		c, _, _, _ := start(t)
		wait.Until(t, "the owner node is alone", c.members[0].isAlone)
		c.members[0].drain(t)
		assert.Contains(t, c.members[0].Log(), unsavedAtExit)
	})
}

func TestResumeReportsAMissedRemoval(t *testing.T) {
	t.Parallel()
	c := startCluster(t, clusterConfig{nodes: 3})
	host := c.newPerson(t, "host").connectAndJoin(c.members[0], "tea", "host")
	remove := func(user string, disconnect func(*testclient.Person)) {
		t.Helper()
		p := c.members[2].member(t, user).In("tea")
		disconnect(p)
		host.seat().MustModerate(client.Order{User: user, Action: "remove"})
		for _, n := range c.up() {
			params := client.ConnectParams{Token: token(t, user, "speaker"), Resume: p.Hello.Resume}
			wait.Until(t, "the resume is refused", func() bool {
				hello := n.endpoint().Connect(t, params).Hello
				return !hello.Resumed && hello.Removed == "removed by a moderator"
			})
		}
	}
	remove("offline", (*testclient.Person).Abort)
	remove("orphan", func(*testclient.Person) { require.NoError(t, c.members[2].Kill()) })
}
