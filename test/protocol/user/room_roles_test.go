package user

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func canRead(p *person, room string) bool {
	return p.ErrorCode("open_conversation", object{"room": room}) == 0
}

func assignRole(by *person, user string, role any) (code int) {
	return by.ErrorCode("set_room_role", object{"room": "den", "user": user, "role": role})
}

func newGroupOf(mod *person, users ...string) string {
	var made struct{ Group struct{ ID string } }
	mod.MustCall("make_group", object{"name": "team", "add": users}, &made)
	return made.Group.ID
}

func TestMembersLeavePrivateRooms(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		mod := s.Member(t, "mod", testclient.Grants{"admin": true})
		host, ann, ben := s.Reader(t, "host"), s.Reader(t, "ann"), s.Reader(t, "ben")
		host.MustMakeRoom("den", client.RoomSettings{Enter: new("invited")})
		testclient.WantError(t, ann.LeavePersistentRoom(t.Context(), "den"), 404)
		testclient.WantError(t, host.LeavePersistentRoom(t.Context(), "den"), 409)
		require.Zero(t, assignRole(host, "ann", "speaker"))
		host.MustCall("set_room_group",
			object{"room": "den", "group": newGroupOf(mod, "ann", "ben"), "role": "speaker"}, nil)
		inVoice := s.Reader(t, "ann")
		inVoice.MustCall("join", object{"room": "den"}, nil)

		for _, p := range []*person{ann, ben} {
			require.True(t, canRead(p, "den"))
			require.NoError(t, p.LeavePersistentRoom(t.Context(), "den"))
			require.False(t, canRead(p, "den"), "the group does not keep them in")
		}
		wait.Until(t, "she is out of voice", func() bool { return wait.IsClosed(inVoice.Done()) })
		log, err := host.RoomLog(t.Context(), "den", 0)
		require.NoError(t, err)
		require.Equal(t, []string{"leave", "ben"}, []string{log[0].Action, log[0].By.ID})

		require.NoError(t, ann.Block(t.Context(), "host"))
		for _, role := range []any{"host", "speaker", "listener", nil} {
			require.Equal(t, 403, assignRole(host, "ann", role), role)
		}
		require.Zero(t, assignRole(host, "ann", "banned"), "a block spares nobody a ban")
		require.Equal(t, 403, assignRole(host, "ann", "speaker"))
		testclient.WantError(t, ann.LeavePersistentRoom(t.Context(), "den"), 404)

		require.Zero(t, assignRole(host, "ben", "host"))
		require.NoError(t, host.LeavePersistentRoom(t.Context(), "den"))
		require.Equal(t, []bool{false, true}, []bool{canRead(host, "den"), canRead(ben, "den")})
	})
}

func TestLeavingLiftsNoDemotion(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		host, ann := s.Reader(t, "host"), s.Reader(t, "ann")
		host.MustMakeRoom("den", client.RoomSettings{})
		require.NoError(t, ann.Block(t.Context(), "host"))
		require.Zero(t, assignRole(host, "ann", "listener"))
		require.NoError(t, ann.LeavePersistentRoom(t.Context(), "den"))
		var joined client.JoinResult
		ann.MustCall("join", object{"room": "den"}, &joined)
		require.Equal(t, "listener", joined.Room.Participants[0].Role)
	})
}

func TestHostsCannotTakeOverARoom(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		mod := s.Member(t, "mod", testclient.Grants{"admin": true})
		founder, rogue, friend := s.Reader(t, "founder"), s.Reader(t, "rogue"), s.Reader(t, "friend")
		founder.MustCall("make_room", object{"name": "den", "protectCreator": true}, nil)
		founder.MustCall("change_room", object{"room": "den", "topic": "tea"}, nil)
		founder.MustCall("join", object{"room": "den"}, nil)
		require.Zero(t, assignRole(founder, "rogue", "host"))
		require.Zero(t, assignRole(rogue, "friend", "host"))
		for _, role := range []any{"banned", "speaker", nil} {
			require.Equal(t, 403, assignRole(rogue, "founder", role), role)
		}
		for _, params := range []object{{"action": "ban"}, {"action": "role", "role": "listener"}} {
			params["room"], params["user"] = "den", "founder"
			require.Equal(t, 403, rogue.ErrorCode("moderate", params), params)
		}

		require.Zero(t, assignRole(founder, "rogue", "banned"))
		for _, role := range []any{"banned", "host", nil} {
			require.Equal(t, 403, assignRole(friend, "rogue", role), role)
		}
		require.Zero(t, assignRole(founder, "rogue", nil))
		require.Zero(t, assignRole(mod, "founder", "banned"))
	})
}

func TestModeratorDoesNotBecomeHostThroughAGroup(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, node *inprocess.Server) {
		s := own(t, node)
		owner := s.ada()
		mod, ben := s.staff(owner, "mod", "moderator"), s.staff(owner, "ben", "member")
		owner.MustMakeRoom("den", client.RoomSettings{Enter: new("invited")})
		mod.MustCall("set_room_group",
			object{"room": "den", "group": newGroupOf(mod, mod.User(), ben.User()), "role": "host"}, nil)
		owner.MustCall("change_person", object{"user": mod.User(), "role": "member"}, nil)
		require.Equal(t, []bool{false, true}, []bool{canRead(mod, "den"), canRead(ben, "den")})
	})
}
