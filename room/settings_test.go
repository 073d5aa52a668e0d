package room_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/room"
)

func TestNoAutoPromotionWhenHostsAreAssigned(t *testing.T) {
	t.Parallel()
	s := newScript(t, with(func(c *room.Config) { c.Guests = false }))
	require.Equal(t, room.Speaker, s.join("ana").Role)
	require.Equal(t, room.Host,
		s.joinAs(room.JoinRequest{User: "ben", Name: "ben", Role: room.Host, RoleFixed: true}).Role)
	s.leave("ben")
	s.wantEvents("left ben left")

	// The room is no longer persistent.
	s.events = s.room.Configure(room.Limits{Participants: 5}, true)
	s.wantEvents("updated ana host")
	s.events = s.room.Configure(room.Limits{Participants: 1}, false)
	require.Len(t, s.events, 1)
	require.Equal(t, 1, s.events[0].Room.Limit)
	s.join("cleo")
	require.ErrorIs(t, s.err, room.ErrFull)
	p, _ := s.room.ByUser("ana")
	require.Equal(t, room.Host, p.Role, "a host remains host")
}

func TestNewestOverrideWins(t *testing.T) {
	t.Parallel()
	s := newScript(t, testConfig(), "ana")
	guest := room.JoinRequest{User: "ben", Name: "ben", Role: room.Speaker, Origin: "address"}
	s.joinAs(guest)
	rule := func(state room.ModerationState, role room.Role, at time.Time) {
		s.events = s.room.ApplyOverride(s.now, room.RoleOverride{Role: role, Decision: room.Decision{
			User: "ben", Origin: "address", State: state, Time: at,
		}})
	}
	rule(room.StateUnbanned, room.Host, start.Add(time.Minute))
	s.wantEvents("updated ben host")
	rule(room.StateListenOnly, room.Listener, start) // came late
	s.wantEvents()
	rule(room.StateBanned, "", start.Add(2*time.Minute))
	s.wantEvents("left ben banned")

	for _, user := range []string{"ben", "another"} {
		guest.User = user
		s.joinAs(guest)
		require.Error(t, s.err, "%s joins from the banned address", user)
	}
	rules := s.room.Rules()
	rule(room.StateUnbanned, "", start.Add(3*time.Minute))
	s.joinAs(guest)
	require.NoError(t, s.err, "unbanning also lifts the address ban")
	// A replica that missed the unban must not restore the ban.
	s.events = s.room.AdoptRules(s.now, rules)
	s.wantEvents()
	require.Empty(t, rules.Since(s.room.Rules()).Decisions)
}
