package room_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/room"
)

func TestModerate(t *testing.T) {
	for _, c := range []struct {
		name       string
		by, target string
		action     room.Action
		role       room.Role
		want       error
		events     []string
	}{
		{"host mutes", "ana", "ben", room.Mute, "", nil, []string{"updated ben speaker"}},
		{"host mutes themself", "ana", "ana", room.Mute, "", nil, []string{"updated ana host"}},
		{"host lowers a hand", "ana", "cleo", room.LowerHand, "", nil, []string{"updated cleo speaker"}},
		{"an already lowered hand", "ana", "ben", room.LowerHand, "", nil, nil},
		{"host mutes everyone", "ana", "", room.MuteEveryone, "", nil, []string{"updated ben speaker", "updated cleo speaker"}},
		{"host removes", "ana", "ben", room.Remove, "", nil, []string{"left ben removed"}},
		{"host bans", "ana", "ben", room.Ban, "", nil, []string{"left ben banned"}},
		{"host makes a listener", "ana", "ben", room.SetRole, room.Listener, nil, []string{"updated ben listener"}},
		{"host makes a host", "ana", "ben", room.SetRole, room.Host, nil, []string{"updated ben host"}},
		{"unchanged role", "ana", "ben", room.SetRole, room.Speaker, nil, nil},
		{"speaker mutes", "ben", "cleo", room.Mute, "", room.ErrForbidden, nil},
		{"speaker makes themself host", "ben", "ben", room.SetRole, room.Host, room.ErrForbidden, nil},
		{"a non-participant", "zoe", "ben", room.Mute, "", room.ErrForbidden, nil},
		{"unknown participant", "ana", "zoe", room.Mute, "", room.ErrNotFound, nil},
		{"no such role", "ana", "ben", room.SetRole, "king", room.ErrInvalid, nil},
		{"no role", "ana", "ben", room.SetRole, "", room.ErrInvalid, nil},
		{"no such action", "ana", "ben", "tickle", "", room.ErrInvalid, nil},
		{"removing oneself", "ana", "ana", room.Remove, "", room.ErrInvalid, nil},
		{"banning oneself", "ana", "ana", room.Ban, "", room.ErrInvalid, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newScript(t, testConfig(), "ana", "ben", "cleo")
			s.update("cleo", room.Change{Hand: new(true)})
			s.order(c.by, c.target, c.action, c.role)
			require.ErrorIs(t, s.err, c.want)
			s.wantEvents(c.events...)
		})
	}
}

func TestAdminModeratesWithoutBeingHost(t *testing.T) {
	s := newScript(t, testConfig(), "ana", "ben")
	for _, by := range []string{"", s.id("ben")} {
		s.events, s.err = s.room.Moderate(s.now,
			room.ModerationRequest{By: by, Admin: true, Target: s.id("ana"), Action: room.Mute})
		require.NoError(t, s.err, "admin %q", by)
	}
	s.events, s.err = s.room.Moderate(s.now,
		room.ModerationRequest{Admin: true, Target: s.id("ana"), Action: room.Remove})
	s.wantEvents("left ana removed", "updated ben host")
}

func TestMuteEveryoneSkipsHostsAndModerator(t *testing.T) {
	s := newScript(t, testConfig(), "ana", "ben", "cleo", "dan", "eve")
	s.order("ana", "ben", room.SetRole, room.Host)
	s.order("ana", "dan", room.SetRole, room.Listener)
	s.events, s.err = s.room.Moderate(s.now,
		room.ModerationRequest{By: s.id("cleo"), Admin: true, Action: room.MuteEveryone})
	s.wantEvents("updated dan listener", "updated eve speaker")
	s.order("ana", "dan", room.SetRole, room.Speaker)
	for _, p := range s.room.Participants() {
		assert.Equal(t, p.User == "dan" || p.User == "eve", p.Muted, p.User)
	}
	assert.True(t, s.update("eve", room.Change{Muted: new(false)}).MayPublish(), "eve may not speak again")
}

// Each case checks the events of its last step, in a room with host Ana, Ben and Cleo.
func TestHostPromotion(t *testing.T) {
	type step func(*script)
	joins := func(user string) step { return func(s *script) { s.join(user) } }
	leaves := func(user string) step { return func(s *script) { s.leave(user) } }
	drops := func(user string) step { return func(s *script) { s.disconnect(user) } }
	passes := func(seconds int) step { return func(s *script) { s.expireAfter(time.Duration(seconds) * time.Second) } }
	makes := func(by, user string, role room.Role) step {
		return func(s *script) { s.order(by, user, room.SetRole, role) }
	}
	adminMakesBenSpeak := func(s *script) {
		s.events, s.err = s.room.Moderate(s.now,
			room.ModerationRequest{Admin: true, Target: s.id("ben"), Action: room.SetRole, Role: room.Speaker})
	}
	benHasAToken := func(s *script) { s.joinAs(room.JoinRequest{User: "ben", Role: room.Speaker, RoleFixed: true}) }
	benListens := makes("ana", "ben", room.Listener)
	for name, c := range map[string]struct {
		steps  []step
		events string
	}{
		"the host leaves":                         {[]step{leaves("ana")}, "left ana left, updated ben host"},
		"another host is there":                   {[]step{makes("ana", "cleo", room.Host), leaves("ana")}, "left ana left"},
		"the host is reconnecting":                {[]step{drops("ana")}, "updated ana host"},
		"the host's grace period ends":            {[]step{drops("ana"), passes(30)}, "left ana timeout, updated ben host"},
		"connected participants come first":       {[]step{drops("ben"), leaves("ana")}, "left ana left, updated cleo host"},
		"no other participant is connected":       {[]step{drops("ben"), drops("cleo"), leaves("ana")}, "left ana left, updated ben host"},
		"not a listener":                          {[]step{benListens, leaves("ana")}, "left ana left, updated cleo host"},
		"no successor after the last participant": {[]step{leaves("ben"), leaves("cleo"), leaves("ana")}, "left ana left"},
		"the host steps down":                     {[]step{makes("ana", "ana", room.Speaker)}, "updated ana speaker, updated ben host"},
		"the host becomes a listener":             {[]step{makes("ana", "ana", room.Listener)}, "updated ana listener, updated ben host"},
		"one host demotes the other":              {[]step{makes("ana", "ben", room.Host), makes("ben", "ana", room.Speaker)}, "updated ana speaker"},
		"not a token's speaker": {
			[]step{leaves("ben"), leaves("cleo"), benHasAToken, joins("cleo"), leaves("ana")},
			"left ana left, updated cleo host",
		},
		"not a participant who times out simultaneously": {
			[]step{drops("ana"), drops("ben"), passes(1), drops("cleo"), passes(29)},
			"left ana timeout, left ben timeout, updated cleo host",
		},
		"the next to join, after a period without speakers": {
			[]step{benListens, leaves("cleo"), leaves("ana"), joins("dee")}, "joined dee host",
		},
		"a listener promoted by an admin, after a period without speakers": {
			[]step{benListens, leaves("cleo"), leaves("ana"), adminMakesBenSpeak},
			"updated ben speaker, updated ben host",
		},
		"the host steps down for a reconnecting participant": {
			[]step{drops("ben"), drops("cleo"), makes("ana", "ana", room.Speaker)},
			"updated ana speaker, updated ben host",
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScript(t, testConfig(), "ana", "ben", "cleo")
			for _, step := range c.steps {
				step(s)
				require.NoError(t, s.err)
			}
			s.wantEvents(strings.Split(c.events, ", ")...)
		})
	}
}

func TestOnlySpeakerStaysHost(t *testing.T) {
	s := newScript(t, testConfig(), "ana", "ben")
	s.order("ana", "ben", room.SetRole, room.Listener)
	s.order("ana", "ana", room.SetRole, room.Speaker)
	require.ErrorIs(t, s.err, room.ErrForbidden, "stepping down with no one to promote")
	s.wantRoster("ana host", "ben listener")
}

func TestOldestBanIsEvictedAtLimit(t *testing.T) {
	const bound = 2000
	s := newScript(t, testConfig(), "ana")
	for i := range bound + 1 {
		user := fmt.Sprint("rude", i)
		s.join(user)
		s.order("ana", user, room.Ban, "")
		require.NoError(t, s.err)
	}
	require.NoError(t, s.room.Admissible(room.JoinRequest{User: "rude0"}), "the oldest ban")
	for _, user := range []string{"rude1", fmt.Sprint("rude", bound)} {
		assert.ErrorIs(t, s.room.Admissible(room.JoinRequest{User: user}), room.ErrBanned, user)
	}
}
