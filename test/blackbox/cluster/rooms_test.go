package cluster

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func TestAudioAcrossNodes(t *testing.T) {
	t.Parallel()
	c := sharedCluster(t)
	room, all := c.fillRoom(t, 6, c.members...)
	assert.Equal(t, c.members[0].name, c.owner(t, room).name, "the owner is the node that opened the room")
	for _, p := range all {
		for _, other := range all {
			wait.Until(t, "a second of audio",
				func() bool { return p == other || len(p.audio.Heard(other.voice, 0)) >= 50 })
			assert.Zero(t, p.audio.Duplicates(other.voice), "frames of %s that %s received twice", other.user, p.user)
			for _, s := range p.audio.Heard(other.voice, 0) {
				require.Equal(t, other.seat().Joined.Participant.CSRC, s.CSRC[0], "%s received %s", p.user, other.user)
			}
		}
		assert.Empty(t, p.audio.Heard(p.voice, 0), "%s received their own audio", p.user)
	}
	wantConsecutiveVersions(t, all)
	wantUntouched(t, all)
}

func TestRoomStateIsConsistentAcrossNodes(t *testing.T) {
	t.Parallel()
	c := sharedCluster(t)
	room := testclient.Unique("room")
	var all []*person
	for i, n := range append(c.members, c.members...) {
		all = append(all, c.joinWithoutMedia(t, n, room, fmt.Sprintf("p%d", i)))
	}
	for _, p := range all {
		p.seat().MustUpdate(client.Change{Hand: new(true), Attributes: &map[string]string{"on": p.node().name}})
	}
	wantSameRoster(t, all)
	// All join concurrently, and the last one leaves and rejoins in between.
	for _, p := range all {
		p.startChatting(30 * time.Millisecond)
	}
	wantWritten(t, 15, all...)
	gone := all[5]
	gone.leave()
	all[5] = c.joinWithoutMedia(t, c.members[0], room, "again")
	for _, p := range all[:5] {
		wait.Until(t, p.user+" has seen a leave and a join", func() bool {
			return p.saw(func(e event) bool { return gone.left(e) && e.left.Reason == "left" }) &&
				p.saw(func(e event) bool { return e.method == "participant_joined" && e.participant.ID == all[5].id() })
		})
	}
	wantSameRoster(t, all)
	wantConsecutiveVersions(t, all)
	wantSameChat(t, all...)
}

func TestRolesAndModerationApplyAcrossNodes(t *testing.T) {
	t.Parallel()
	c := sharedCluster(t)
	room := testclient.Unique("room")
	host := c.newPerson(t, "host").connectAndJoin(c.members[1], room, "host")
	a := c.joinWithoutMedia(t, c.members[0], room, "ada")
	b := c.joinWithoutMedia(t, c.members[2], room, "bea")
	d := c.joinWithoutMedia(t, c.members[0], room, "dan")

	testclient.WantError(t, a.seat().Moderate(wait.Context(t), client.Order{Participant: b.id(), Action: "mute"}), 403)
	host.seat().MustModerate(client.Order{Participant: a.id(), Action: "mute", Reason: "an echo"})
	host.seat().MustModerate(client.Order{Participant: b.id(), Action: "role", Role: "listener"})
	host.seat().MustModerate(client.Order{Participant: d.id(), Action: "role", Role: "host"})
	wantSameRoster(t, []*person{host, a, b, d})
	seen, _ := b.seat().record.roster()
	assert.True(t, seen[a.id()].Muted && seen[b.id()].Role == "listener" && seen[d.id()].Role == "host",
		"the roster is %+v", seen)
	// The new host, on another node than the first one, may as well.
	d.seat().MustModerate(client.Order{Participant: a.id(), Action: "remove"})
	a.seat().WantClosed(client.CloseRemoved)
	host.seat().MustModerate(client.Order{Participant: b.id(), Action: "ban"})
	b.seat().WantClosed(client.CloseRemoved)
	back := c.newPerson(t, "back")
	back.user = a.user
	back.connectAndJoin(c.members[2], room, "speaker") // removed is not banned
	for _, n := range c.members {
		testclient.WantError(t, n.member(t, b.user).TryJoin(room), 403)
	}
	wantSameRoster(t, []*person{host, d, back})
	wantConsecutiveVersions(t, []*person{host, d, back})
}

func TestConcurrentRoomCreationElectsOneOwner(t *testing.T) {
	t.Parallel()
	c := sharedCluster(t)
	var all []*person
	for _, n := range c.members {
		all = append(all, c.joinWithoutMedia(t, n, "", n.name))
	}
	for range full(200, 20) {
		openConcurrently(t, c, all)
	}
}

// openConcurrently has one client per node join a new room concurrently, and leave after the checks.
func openConcurrently(t *testing.T, c *cluster, all []*person) {
	t.Helper()
	room := testclient.Unique("new")
	ctx := wait.Context(t)
	marks, joins := make([]int, len(all)), make([]*client.Pending, len(all))
	for i, p := range all {
		s := p.seat()
		marks[i] = s.record.expect()
		var err error
		joins[i], err = s.Start("join", client.JoinParams{Room: room})
		require.NoError(t, err)
	}
	for i, p := range all {
		s := p.seat()
		s.Joined = client.JoinResult{}
		require.NoError(t, joins[i].Wait(ctx, &s.Joined), "%s joins on %s", p.user, p.node().name)
		p.room = room
		s.record.start(s.Joined.Room, marks[i])
	}
	wantSameRoster(t, all)
	c.owner(t, room)
	for _, p := range all {
		require.NoError(t, p.seat().LeaveRoom(ctx))
	}
}
