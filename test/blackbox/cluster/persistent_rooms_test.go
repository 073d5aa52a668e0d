package cluster

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// Persistent rooms are consistent on all nodes that share a database, also after a full restart.
func TestPersistentRoomsAreConsistentAcrossNodes(t *testing.T) {
	t.Parallel()
	postgres := database.NewPostgres(t)
	c := startCluster(t, clusterConfig{nodes: 2, args: []string{"--database", postgres.URL()}})
	one, two := c.members[0], c.members[1]
	ctx := t.Context() // the test may outlast a single request timeout
	join := func(p *testclient.Person) client.JoinResult { return p.In("tea").Joined }

	ada, ben := one.member(t, "ada"), two.member(t, "ben")
	ada.MustMakeRoom("tea", client.RoomSettings{Enter: new("invited")})
	testclient.WantError(t, ben.TryJoin("tea"), 403)
	require.NoError(t, ada.SetRoomRole(ctx, "tea", "ben", "speaker"))
	require.Equal(t, "speaker", join(ben).Participant.Role)
	require.Equal(t, "host", join(ada).Participant.Role)

	// The second node owns the room. Changes made on the first apply there.
	require.Equal(t, two, c.owner(t, "tea"))
	require.NoError(t, ada.SetRoomRole(ctx, "tea", "ben", "host"))
	wait.Until(t, "ben is a host on his node", func() bool { return join(ben).Participant.Role == "host" })
	rooms, err := ada.WatchRooms(ctx, false)
	require.NoError(t, err)
	require.Len(t, rooms, 1)
	require.Equal(t, []client.PersonView{{ID: "ben", Name: "Name of ben"}, {ID: "ada", Name: "Name of ada"}},
		rooms[0].People)
	cleo := one.member(t, "cleo")
	require.NoError(t, ben.SetRoomRole(ctx, "tea", "cleo", "speaker"))
	require.NoError(t, ben.Moderate(ctx, client.Order{Participant: join(cleo).Participant.ID, Action: "ban"}))
	wait.Receive(t, "cleo's connection closes", cleo.Done())

	// Everyone hears a sound, on whichever node.
	require.NoError(t, ben.PlaySound(ctx, "drum"))
	testclient.Await(ada, "sound", func(e client.SoundEvent) bool { return e.Sound == "drum" && e.By.ID == "ben" })

	// Joining and moderation work during a database outage.
	postgres.Kill()
	require.NoError(t, ben.LeaveRoom(ctx))
	require.Equal(t, "host", join(ben).Participant.Role)
	require.NoError(t, ben.Lock(ctx, true))
	_, err = ben.ChangeRoom(ctx, "tea", client.RoomSettings{Topic: new("none")})
	require.Equal(t, 503, client.Code(err))
	postgres.Restart()
	wait.Until(t, "the audit log has the decisions made during the outage", func() bool {
		log, err := ada.RoomLog(ctx, "tea", 0)
		return err == nil &&
			slices.ContainsFunc(log, func(e client.RoomLogEntry) bool { return e.Action == "lock" && e.By.ID == "ben" })
	})

	for _, n := range c.members {
		require.NoError(t, n.Kill())
	}
	for _, n := range c.members {
		c.startAgain(t, n)
	}
	require.NoError(t, c.awaitConvergence())
	testclient.WantError(t, two.member(t, "cleo").TryJoin("tea"), 403)
	testclient.WantError(t, one.member(t, "dan").TryJoin("tea"), 403)
	again := join(one.member(t, "ben"))
	require.Equal(t, "host", again.Participant.Role)
	require.True(t, again.Room.Locked)

	// A node that starts during the outage gets the rooms and the bans from its peer.
	postgres.Kill()
	require.NoError(t, two.Kill())
	c.startAgain(t, two)
	require.NoError(t, c.awaitConvergence())
	wait.Until(t, "the node has the bans", func() bool {
		return two.endpoint().ConnectErrorCode(t, client.ConnectParams{Token: token(t, "dan", "speaker")}) == 0
	})
	ben, cleo = two.member(t, "ben"), two.member(t, "cleo")
	wait.Success(t, "ben is admitted", func() error { return ben.TryJoin("tea") })
	testclient.WantError(t, cleo.TryJoin("tea"), 403)
}
