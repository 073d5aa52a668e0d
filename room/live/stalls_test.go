package live

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/room"
	"hubbub/room/replica"
	"hubbub/test/helpers/wait"
)

// stall reports a user of the room "tea" as stalled, once no node checks that room's media any more.
func stall(t *testing.T, rooms *Rooms, user string) error {
	t.Helper()
	time.Sleep(4 * stallCheckInterval)
	stalls := map[string]bool{rooms.FindUser("tea", user).ID: true}
	return rooms.find("tea").request(t.Context(), func() (*request, error) {
		return &request{command: replica.Command{Kind: replica.Stall, Stalls: stalls}}, nil
	})
}

func TestStallStartsNoGracePeriodAndEndsWithTheMedia(t *testing.T) {
	inCluster(t, func(t *testing.T, c testCluster) {
		nodes := c.start(t, "a", "b")
		owner, follower := nodes[0], nodes[1]
		openTea(t, "ana", nodes...)
		enterTest(t, follower, "tea", "ben")
		require.NoError(t, stall(t, follower, "ben"))
		time.Sleep(2 * owner.cfg.Grace)
		require.Equal(t, room.Reconnecting, owner.FindUser("tea", "ben").ShownState())

		device := newTestClient("ben's other device")
		_, err := owner.Join(t.Context(), device.Seat, "tea",
			JoinRequest{Who: room.JoinRequest{User: "ben", Role: room.Speaker}, Reply: func(Joined) {}})
		require.NoError(t, err)
		wait.Until(t, "a session without media is active",
			func() bool { return owner.FindUser("tea", "ben").ShownState() == room.Active })
	})
}
