package voice

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

// wantMoved waits for a move notification and joins the destination room.
func wantMoved(p *person, room string, by *person) client.MovedEvent {
	p.T.Helper()
	asked := testclient.Await(p, "moved", func(e client.MovedEvent) bool { return e.Room == room })
	require.Equal(p.T, by.Hello.User, asked.By)
	p.MustLeaveRoom()
	p.In(room)
	return asked
}

func TestHostMovesParticipants(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		host, ada, bea := s.Guest(t, "Host").In("tea"), scenario.MovableGuest(t, s, "Ada").In("tea"),
			scenario.MovableGuest(t, s, "Bea").In("tea")
		earlier := s.Guest(t, "Program of an earlier release").In("tea")
		for _, wrong := range []struct {
			by     *person
			params object
			code   int
		}{
			{ada, object{"room": "garden"}, 403},
			{host, object{"room": "tea"}, 400},
			{host, object{"room": "garden", "users": []string{}}, 400},
			{host, object{"room": "call:x"}, 400},
			{host, object{"room": "garden", "from": "kitchen"}, 403},
			{scenario.MovableGuest(t, s, "Nobody"), object{"room": "garden"}, 409},
		} {
			require.Equal(t, wrong.code, wrong.by.ErrorCode("move", wrong.params), wrong.params)
		}

		result := scenario.Move(host, client.MoveParams{Room: "garden", Users: []string{ada.User()}})
		require.Equal(t, []client.User{ada.Hello.User}, result.Moved)
		wantMoved(ada, "garden", host)
		require.Empty(t, testclient.Received[client.MovedEvent](bea, "moved"))

		result = scenario.Move(host, client.MoveParams{Room: "garden"})
		require.Equal(t, []client.User{bea.Hello.User}, result.Moved)
		require.Len(t, result.Stayed, 1)
		require.Equal(t, earlier.Hello.User, result.Stayed[0].User)
		require.Equal(t, 409, result.Stayed[0].Error.Code)
		wantMoved(bea, "garden", host)
		earlier.WantOpen()
		require.Empty(t, testclient.Received[any](earlier, "moved"))
	})
}

func TestMoveEnforcesDestinationRules(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ada := s.Member(t, "ada", nil)
		ada.MustMakeRoom("tea", client.RoomSettings{})
		ada.MustMakeRoom("members", client.RoomSettings{Enter: new("members")})
		ada.MustMakeRoom("small", client.RoomSettings{Limit: new(1)})
		guest := scenario.MovableGuest(t, s, "Guest").In("tea")
		stays := func(room string) *client.Error {
			result := scenario.Move(ada, client.MoveParams{From: "tea", Room: room, Users: []string{guest.User()}})
			require.Len(t, result.Stayed, 1, room)
			return &result.Stayed[0].Error
		}
		require.Equal(t, 403, stays("members").Code)
		scenario.SetRole(ada, "members", guest.User(), "banned")
		require.Contains(t, stays("members").Message, "banned")
		s.Guest(t, "First").In("small")
		require.Equal(t, 507, ada.ErrorCode("move", object{"from": "tea", "room": "small"}),
			"the host could not enter either")

		// The host need not be in the room, and the move is in the audit log.
		scenario.Move(ada, client.MoveParams{From: "tea", Room: "garden"})
		wantMoved(guest, "garden", ada)
		require.Equal(t, "ada move Guest garden", scenario.AuditLog(ada, "tea")[0])
	})
}

func TestDisconnectedClientIsMovedOnResume(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		host, ada := s.Guest(t, "Host").In("tea"), scenario.MovableGuest(t, s, "Ada").In("tea")
		ada.Abort()
		host.WantState(ada.ID(), "reconnecting")
		require.Equal(t, []client.User{ada.Hello.User}, scenario.Move(host, client.MoveParams{Room: "garden"}).Away)
		back := s.Connect(t, client.ConnectParams{Resume: ada.Hello.Resume, Moves: true}).In("tea")
		require.Equal(t, ada.ID(), back.ID())
		wantMoved(back, "garden", host)

		// A user who rejoins the original room is not moved again.
		back.MustLeaveRoom()
		back.In("tea")
		require.Len(t, testclient.Received[client.MovedEvent](back, "moved"), 1)
	})
}

func TestMoveAdmitsInvitedGuestToDestination(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		ada := s.Member(t, "ada", nil)
		ada.MustMakeRoom("tea", client.RoomSettings{})
		invitation := scenario.Invite(ada.In("tea"), 0)
		guest := s.Connect(t, client.ConnectParams{Name: "Guest", Token: invitation.Token, Moves: true})
		testclient.WantError(t, guest.TryJoin("garden"), 403)
		guest.In("tea")
		require.Len(t, scenario.Move(ada, client.MoveParams{Room: "garden"}).Moved, 1)
		asked := wantMoved(guest, "garden", ada)

		// This also holds after a disconnect, when the client presents its invitation again.
		guest.Abort()
		again := s.Connect(t, client.ConnectParams{Resume: asked.Resume, Token: invitation.Token, Name: "Guest"}).
			In("garden")
		require.Equal(t, guest.ID(), again.ID())
		again.MustLeaveRoom()
		testclient.WantError(t, again.TryJoin("kitchen"), 403)
		again.In("tea")
	})
}
