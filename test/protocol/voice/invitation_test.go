package voice

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestInvitationCreatesDistinctUsers(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		host := s.Member(t, "host", testclient.Grants{"role": "host"}).In("tea")
		invitation := scenario.Invite(host, 0)
		require.Equal(t, time.Now().Add(24*time.Hour).UnixMilli(), invitation.Expires)
		ada := s.Connect(t, client.ConnectParams{Token: invitation.Token, Name: "Ada"})
		bea := s.Connect(t, client.ConnectParams{Token: invitation.Token, Name: "Bea"})
		require.NotEqual(t, ada.User(), bea.User())
		require.Equal(t, "Ada", ada.Hello.User.Name)
		require.Equal(t, client.Grants{Room: "tea", Role: "speaker", Whisper: "room", Rename: true}, ada.Hello.Grants)
		require.Equal(t, invitation.Expires, ada.Hello.Expires)
		testclient.WantError(t, ada.TryJoin("coffee"), 403)
		require.Equal(t, "speaker", ada.In("tea").Joined.Participant.Role)
		require.Equal(t, 403, ada.ErrorCode("invite", object{}))
		require.Equal(t, client.CodeInvalidParams, s.ConnectErrorCode(t, client.ConnectParams{Token: invitation.Token}),
			"without a name")

		// A banned user cannot rejoin with it.
		host.MustModerate(client.Order{Participant: ada.ID(), Action: "ban"})
		ada.WantClosed(client.CloseRemoved)
		testclient.WantError(t,
			s.Connect(t, client.ConnectParams{Token: invitation.Token, Name: "Polite"}).TryJoin("tea"), 403)
		s.Member(t, "colleague", nil).In("tea") // from the same address
	})
}

func TestInvitationExpires(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		host := s.Member(t, "host", testclient.Grants{"admin": true}).In("tea")
		invitation := scenario.Invite(host, time.Minute)
		ada := s.Connect(t, client.ConnectParams{Token: invitation.Token, Name: "Ada"}).In("tea")
		time.Sleep(time.Minute)
		ada.WantClosed(client.CloseUnauthorized)
		require.Equal(t, 401, s.ConnectErrorCode(t, client.ConnectParams{Token: invitation.Token, Name: "Ada"}))
		for _, ttl := range []time.Duration{time.Millisecond, 367 * 24 * time.Hour} {
			_, err := host.Invite(t.Context(), ttl)
			testclient.WantError(t, err, 400)
		}
		scenario.Invite(host, 366*24*time.Hour)
	})
}

func TestModeratorInvitesToPersistentRoomWithoutJoining(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		host, stranger := s.Member(t, "host", nil), s.Member(t, "stranger", nil)
		host.MustMakeRoom("kitchen", client.RoomSettings{})
		for range 2 { // in no room, and in another one
			invitation, err := host.InviteTo(t.Context(), "kitchen", time.Hour)
			require.NoError(t, err)
			guest := s.Connect(t, client.ConnectParams{Token: invitation.Token, Name: "Ada"}).In("kitchen")
			require.Equal(t, "kitchen", guest.Hello.Grants.Room)
			_, err = guest.InviteTo(t.Context(), "other", time.Hour)
			testclient.WantError(t, err, 403)
			host.In("other")
		}
		for _, name := range []string{"kitchen", "other", "nowhere"} {
			_, err := stranger.InviteTo(t.Context(), name, time.Hour)
			testclient.WantError(t, err, 403)
		}
	})
}

func TestInvitationHasNoTokenOnOpenServer(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		require.Zero(t, scenario.Invite(s.Guest(t, "Host").In("tea"), 0))
	})
}

func TestGuestMayInviteIfHostAllows(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		host := s.Member(t, "host", testclient.Grants{"role": "host"}).In("tea")
		invitation := scenario.Invite(host, time.Hour)
		invited := s.Connect(t, client.ConnectParams{Token: invitation.Token, Name: "Ina"}).In("tea")
		require.False(t, invited.Joined.Room.Inviting)
		testclient.WantError(t, invited.AllowInviting(t.Context(), true), 403)

		require.NoError(t, host.AllowInviting(t.Context(), true))
		testclient.Await(invited, "room_updated", func(e client.RoomEvent) bool { return e.Room.Inviting })
		further := scenario.Invite(invited, 24*time.Hour)
		require.Equal(t, invitation.Expires, further.Expires, "an invitation does not outlive its creator's token")
		friend := s.Connect(t, client.ConnectParams{Token: further.Token, Name: "Friend"}).In("tea")
		require.True(t, friend.Joined.Room.Inviting)
		require.NoError(t, host.AllowInviting(t.Context(), false))
		require.Equal(t, 403, friend.ErrorCode("invite", object{}))
	})
}

func TestAccessLogRecordsJoinsLeavesAndRejections(t *testing.T) {
	var log logcapture.Text
	inprocess.Test(
		t,
		func(cfg *server.Config) { scenario.TokensOnly(cfg); cfg.Logger = log.Logger() },
		func(t *testing.T, s *inprocess.Server) {
			host := s.Member(t, "host", testclient.Grants{"role": "host"}).In("tea")
			nora := s.Connect(t, client.ConnectParams{Token: scenario.Invite(host, time.Hour).Token, Name: "Nora"}).
				In("tea")
			host.MustModerate(client.Order{Participant: nora.ID(), Action: "remove"})
			nora.WantClosed(client.CloseRemoved)
			require.Equal(t, 401, s.ConnectErrorCode(t, client.ConnectParams{Name: "Nora"}))
			testclient.WantError(t, s.Member(t, "stranger", testclient.Grants{"room": "elsewhere"}).TryJoin("tea"), 403)
			for _, want := range []string{
				`"msg":"joined","room":"tea","user":"` + nora.User() + `","name":"Nora"`,
				`"msg":"left","room":"tea","user":"` + nora.User() + `","name":"Nora","reason":"removed"`,
				`"msg":"refused","user":"","name":"Nora","reason":"a token is needed`,
				`"msg":"refused","room":"tea","user":"stranger"`,
			} {
				require.Len(t, log.Lines(want), 1, want)
			}
		},
	)
}
