package room_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/room"
)

// guest joins from an address.
func (s *script) guest(user, origin string) room.Participant {
	return s.joinAs(room.JoinRequest{User: user, Name: user, Role: room.Speaker, Origin: origin})
}

func TestGuestDecisionsApplyToAddress(t *testing.T) {
	s := newScript(t, with(func(cfg *room.Config) { cfg.Limit = 0 }))
	s.guest("ana", "A")
	s.guest("ben", "B")
	s.guest("flatmate", "B")
	s.guest("quiet", "B")
	s.order("ana", "quiet", room.SetRole, room.Listener)
	s.leave("quiet")
	s.leave("flatmate")
	for user, want := range map[string]room.Role{"quiet": room.Listener, "quiet again": room.Listener, "flatmate": room.Speaker} {
		assert.Equal(t, want, s.guest(user, "B").Role, user)
	}
	s.order("ana", "quiet again", room.SetRole, room.Speaker)
	assert.Equal(t, room.Speaker, s.guest("newcomer", "B").Role,
		"a newcomer from that address after the listener was promoted")
	s.order("ana", "ben", room.Ban, "")
	s.order("ana", "newcomer", room.SetRole, room.Listener)
	s.order("ana", "newcomer", room.SetRole, room.Speaker) // lifts no ban
	s.guest("ben again", "B")
	require.ErrorIs(t, s.err, room.ErrAddressBanned, "a new guest from a banned user's address")
	s.guest("stranger", "C")
	s.wantEvents("joined stranger speaker")
	// Users with a token have their own user ID, but could return as guests.
	member := func(user, origin string) {
		s.joinAs(room.JoinRequest{User: user, Role: room.Speaker, RoleFixed: true, Origin: origin})
	}
	member("member", "B")
	s.wantEvents("joined member speaker")
	member("rude member", "D")
	s.order("ana", "rude member", room.Ban, "")
	s.guest("rude guest", "D")
	require.ErrorIs(t, s.err, room.ErrAddressBanned, "a banned user returns as a guest")
	member("colleague", "D")
	s.wantEvents("joined colleague speaker")
}

func TestAddressDecisionsExemptEarlierGuests(t *testing.T) {
	s := newScript(t, with(func(cfg *room.Config) { cfg.Limit = 0 }))
	s.now = s.now.Add(time.Hour)
	from := func(user, origin string, since time.Time) room.Participant {
		return s.joinAs(room.JoinRequest{User: user, Name: user, Role: room.Speaker, Origin: origin, Since: since})
	}
	long := s.now.Add(-time.Hour)
	from("ana", "A", long)
	from("rude", "B", long)
	from("quiet", "C", long)
	s.order("ana", "rude", room.Ban, "")
	s.order("ana", "quiet", room.SetRole, room.Listener)
	banned := s.now
	for name, c := range map[string]struct {
		since time.Time
		meant bool
	}{
		"flatmate":        {long, false},
		"rude again":      {banned.Add(time.Second), true},
		"slow clock":      {banned.Add(-time.Second), true},
		"nobody knows":    {time.Time{}, true},
		"a minute before": {banned.Add(-61 * time.Second), false},
	} {
		from(name, "B", c.since)
		require.ErrorIs(t, s.err, map[bool]error{true: room.ErrAddressBanned}[c.meant], name)
		assert.Equal(t, c.meant, from("colleague, "+name, "C", c.since).Role == room.Listener,
			"%s, from the address of a listener", name)
	}
	from("rude", "D", long)
	assert.ErrorIs(t, s.err, room.ErrBanned, "a banned user from another address")
}

func TestNewTokenRoleOverridesModerator(t *testing.T) {
	s := newScript(t, with(func(cfg *room.Config) { cfg.Guests = false }))
	token := func(user string, role room.Role) room.Participant {
		return s.joinAs(room.JoinRequest{User: user, Role: role, RoleFixed: true})
	}
	token("ana", room.Host)
	token("ben", room.Speaker)
	s.order("ana", "ben", room.SetRole, room.Listener)
	s.leave("ben")
	assert.Equal(t, room.Listener, token("ben", room.Speaker).Role, "ben with the same token")
	s.leave("ben")
	assert.Equal(t, room.Host, token("ben", room.Host).Role, "ben with a token for another role")
	s.order("ana", "ana", room.SetRole, room.Listener)
	s.leave("ana")
	assert.Equal(t, room.Host, token("ana", room.Host).Role, "a self-demoted listener returns")
	s.events, s.err = s.room.Renew(s.now, s.id("ana"),
		room.JoinRequest{User: "ana", Role: room.Speaker, RoleFixed: true})
	require.NoError(t, s.err)
	s.wantEvents("updated ana speaker")
}

func TestLockedRoomAdmitsOnlyAdminsAndFormerParticipants(t *testing.T) {
	s := newScript(t, testConfig(), "ana", "ben", "rude")
	s.order("ana", "", room.Lock, "")
	assert.Equal(t, []room.Event{{Kind: room.Changed, Version: 4, Room: s.room.Info()}}, s.events)
	require.NoError(t, s.room.Admissible(room.JoinRequest{User: "root", Admin: true}), "an admin")
	s.disconnect("ana")
	s.expireAfter(time.Hour)
	s.order("ben", "rude", room.Remove, "")
	s.room = handOver(t, s.room, testConfig())
	for user, want := range map[string]error{"ana": nil, "rude": room.ErrLocked, "cleo": room.ErrLocked} {
		require.ErrorIs(t, s.room.Admissible(room.JoinRequest{User: user}), want, user)
	}
	s.join("ana")

	// After a merge, the participants of both replicas may rejoin.
	other := newScript(t, testConfig(), "dan")
	other.room.AdoptRules(s.now, s.room.Export().Rules.Since(other.room.Export().Rules))
	for user, want := range map[string]error{"dan": nil, "ana": nil, "cleo": room.ErrLocked} {
		require.ErrorIs(t, other.room.Admissible(room.JoinRequest{User: user}), want, "in the other copy %s", user)
	}
	s.order("ben", "", room.Unlock, "")
	s.leave("ana")
	s.order("ben", "", room.Lock, "")
	s.join("ana")
	assert.ErrorIs(t, s.err, room.ErrLocked, "a user who left before the room was locked again")
}

// Decision times strictly increase, whatever the nodes' clocks say.
func TestDecisionTimesAreMonotonic(t *testing.T) {
	s := newScript(t, testConfig(), "ana", "ben")
	s.order("ana", "ben", room.SetRole, room.Listener)
	at := s.room.DecisionAbout("ben").Time
	require.Equal(t, s.now, at)
	require.Equal(t, at.Add(time.Millisecond), s.room.NextDecisionTime(at))
	require.Equal(t, at.Add(time.Millisecond), s.room.NextDecisionTime(at.Add(-time.Hour)))
	require.Equal(t, at.Add(time.Second), s.room.NextDecisionTime(at.Add(time.Second)))
	s.order("ana", "", room.Lock, "")
	restored := room.Restore(s.room.Export(), testConfig())
	require.Equal(t, s.now.Add(time.Millisecond), restored.NextDecisionTime(s.now))
}

func TestHostsControlInviting(t *testing.T) {
	s := newScript(t, testConfig(), "ana", "ben")
	s.order("ben", "", room.OpenInvites, "")
	require.ErrorIs(t, s.err, room.ErrForbidden)
	s.order("ana", "", room.OpenInvites, "")
	require.Len(t, s.events, 1)
	require.True(t, s.events[0].Room.Inviting)
	s.order("ana", "", room.OpenInvites, "")
	s.wantEvents()

	// The setting survives a snapshot and a merge.
	restored := room.Restore(s.room.Export(), testConfig())
	require.True(t, restored.Info().Inviting)
	other := newScript(t, testConfig(), "cleo")
	delta := s.room.Export().Rules.Since(other.room.Export().Rules)
	require.False(t, delta.Empty())
	other.room.AdoptRules(s.now, delta)
	require.True(t, other.room.Info().Inviting)
	s.order("ana", "", room.CloseInvites, "")
	require.False(t, s.room.Info().Inviting)
}

// When diverged replicas merge, the newer decision wins, and a ban always does.
func TestAdoptRules(t *testing.T) {
	s := newScript(t, testConfig(), "ana", "ben", "cleo", "rude")
	s.order("ana", "ben", room.SetRole, room.Listener)
	s.order("ana", "", room.Lock, "")
	there := &script{T: t, room: room.Restore(s.room.Export(), testConfig()), now: s.now.Add(time.Second)}
	there.order("ana", "rude", room.Ban, "")
	there.order("ana", "cleo", room.SetRole, room.Listener)
	s.now = s.now.Add(time.Minute)
	s.order("ana", "ben", room.SetRole, room.Speaker)
	s.order("ana", "", room.Unlock, "")

	delta := there.room.Export().Rules.Since(s.room.Export().Rules)
	assert.True(t, len(delta.Decisions) == 2 && delta.LockedAt.IsZero(), "the other copy's decision is %+v", delta)
	s.events = s.room.AdoptRules(s.now, delta)
	s.wantEvents("left rude banned", "updated cleo listener")
	s.wantRoster("ana host", "ben speaker", "cleo listener")
	assert.False(t, s.room.Info().Locked, "the room is locked again")
	delta = s.room.Export().Rules.Since(there.room.Export().Rules)
	there.events = there.room.AdoptRules(s.now, delta)
	assert.False(t, there.room.Info().Locked || delta.Empty(), "the other copy stays locked after %+v", delta)
	assert.True(t, s.room.Export().Rules.Since(there.room.Export().Rules).Empty(),
		"a second merge still reports changes")
}
