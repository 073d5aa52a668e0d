package replication

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/room"
	"hubbub/room/replica"
	"hubbub/test/helpers/roomsim"
)

// A standby keeps dialling a dead owner. The wake may come at any point of a dial, or between two.
func TestWokenStandbyTakesOverWithoutWaitingForAnotherDial(t *testing.T) {
	t.Parallel()
	for delay := linkTimeout * 3 / 2; delay < 4*linkTimeout; delay += 50 * time.Millisecond {
		s := newSimulation(roomsim.Script{Seed: uint64(delay), Nodes: 2}, nil)
		standby := s.nodes[1]
		s.Join(&roomsim.Session{ID: "first", Who: room.JoinRequest{User: "ann", Name: "Ann", Role: room.Host}},
			func(_ *replica.Replica, _ replica.Outcome, err error) { require.NoError(t, err) })
		s.Sleep(10 * time.Second)
		require.Equal(t, Following, standby.core.role)

		s.Crash(0)
		s.Sleep(delay)
		require.False(t, standby.core.Owns(), "nobody has asked for the room")

		s.after(0, standby, func() { standby.step(Invited{Wake: true}) })
		s.Sleep(probeTimeout + minBackoff)
		require.True(t, standby.core.Owns(), "woken %s after the crash", delay)
	}
}
