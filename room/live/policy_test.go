package live

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/room"
	"hubbub/test/helpers/wait"
)

func TestPersistentRoomAppliesPolicy(t *testing.T) {
	t.Parallel()
	rooms := newTestRooms(t)
	at := time.UnixMilli(1_700_000_000_000)
	policy := Policy{
		Persistent: true,
		Limit:      1,
		Rules:      room.Rules{Decisions: []room.Decision{{User: "ben", State: room.StateBanned, Time: at}}},
	}
	rooms.cfg.Policy = func(string) Policy { return policy }
	ana := enterTest(t, rooms, "tea", "ana")
	p, err := ana.Participant()
	require.NoError(t, err)
	require.Equal(t, room.Speaker, p.Role, "the first participant does not become host")

	try := func(id string) error {
		who := room.JoinRequest{User: id, Name: id, Role: room.Speaker}
		_, err := rooms.Join(t.Context(), newTestClient(id).Seat, "tea", JoinRequest{Who: who, Reply: func(Joined) {}})
		return err
	}
	require.ErrorIs(t, try("ben"), room.ErrBanned)
	require.ErrorIs(t, try("cleo"), room.ErrFull)

	policy = Policy{}
	rooms.Configure("tea")
	p, err = ana.Participant()
	require.NoError(t, err)
	require.Equal(t, room.Host, p.Role, "the room is no longer persistent")
	require.NoError(t, try("cleo"))

	policy = Policy{Persistent: true, Limit: 2}
	policy.Rules.Mutes = []room.Decision{{User: "cleo", State: room.StateServerMuted, Time: at}}
	rooms.Configure("tea")
	require.ErrorIs(t, try("dora"), room.ErrFull)
	require.True(t, rooms.FindUser("tea", "cleo").ServerMuted, "a stored decision that the live room has missed")
	require.True(t, rooms.ApplyOverride("tea",
		room.RoleOverride{Decision: room.Decision{User: "ana", State: room.StateBanned, Time: time.Now()}}))
	require.Empty(t, ana.Room())
	require.False(t, rooms.ApplyOverride("elsewhere", room.RoleOverride{}))
}

func TestNextOwnerAppliesItsQualityLimit(t *testing.T) {
	inCluster(t, func(t *testing.T, c testCluster) {
		nodes := c.start(t, "a", "b")
		nodes[1].cfg.Quality = 32
		openTea(t, "ana", nodes...)
		enterTest(t, nodes[1], "tea", "ben")
		require.Equal(t, 128, nodes[1].qualityOf("tea"))
		nodes[0].HandOver(t.Context(), false)
		wait.Until(t, "both nodes have the new limit",
			func() bool { return nodes[0].qualityOf("tea") == 32 && nodes[1].qualityOf("tea") == 32 })
	})
}
