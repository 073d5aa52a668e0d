package roomcatalog

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/room"
	"hubbub/room/live"
)

// fakeSeat records the role that it was last given.
type fakeSeat struct {
	caller.Seat

	user string
	role room.Role
}

func (s *fakeSeat) Renew(_ context.Context, who room.JoinRequest) error {
	s.role = who.Role
	return nil
}

// fakeModeration records the users whom the catalog removes.
type fakeModeration struct {
	Moderation

	removed []string
}

func (m *fakeModeration) Moderate(
	_ context.Context, _, user string, req room.ModerationRequest,
) (live.Person, live.Receipt, error) {
	if req.Action == room.Remove {
		m.removed = append(m.removed, user)
	}
	return live.Person{}, live.Receipt{}, nil
}

func TestGroupChangeReachesParticipants(t *testing.T) {
	t.Parallel()
	withGroups := func(roles ...groupRole) *entry {
		e := &entry{groups: roles}
		e.Name, e.Enter, e.Speak = "tea", EnterInvited, SpeakAll
		return e
	}
	promoted, unchanged, dropped := &fakeSeat{user: "ada"}, &fakeSeat{user: "ben"}, &fakeSeat{user: "cem"}
	moderation := new(fakeModeration)
	r := &Rooms{ctx: t.Context(), cfg: Config{
		Moderation: moderation,
		Seats:      SeatsOf(func(string) []*fakeSeat { return []*fakeSeat{promoted, unchanged, dropped} }),
		Identify: func(seat caller.Seat) Viewer {
			user := identity.User{ID: seat.(*fakeSeat).user}
			return Viewer{Identity: identity.Identity{User: user, Grants: identity.Grants{Room: "*"}}}
		},
	}}
	r.reseat(
		withGroups(groupRole{role: roleSpeaker, members: []string{"ada", "ben", "cem"}}),
		withGroups(
			groupRole{role: roleSpeaker, members: []string{"ada", "ben"}},
			groupRole{role: roleHost, members: []string{"ada"}},
		),
	)
	assert.Equal(t, room.Host, promoted.role)
	assert.Empty(t, unchanged.role)
	assert.Equal(t, []string{"cem"}, moderation.removed)
}
