package core

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestModerateRequiresHostAndValidParams(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		host, ada, bea := s.Guest(t, "Host").In("tea"), s.Guest(t, "Ada").In("tea"), s.Guest(t, "Bea").In("tea")
		require.Equal(t, 403, ada.ErrorCode("moderate", object{"participant": bea.ID(), "action": "mute"}))
		for action, code := range map[string]int{"tickle": 400, "role": client.CodeInvalidParams} {
			require.Equal(t, code, host.ErrorCode("moderate", object{"participant": ada.ID(), "action": action}),
				action)
		}
		require.Equal(t, 404, host.ErrorCode("moderate", object{"participant": "nobody", "action": "mute"}))
		require.Equal(t, 400,
			host.ErrorCode("moderate", object{"participant": ada.ID(), "action": "role", "role": "king"}))

		host.MustModerate(client.Order{Participant: ada.ID(), Action: "mute", Reason: "an echo"})
		notified := testclient.Received[client.ParticipantEvent](bea, "participant_updated")
		require.Len(t, notified, 1)
		require.True(t, notified[0].Participant.Muted)
		require.False(t, ada.MustUpdate(client.Change{Muted: new(false)}).Muted, "one may unmute oneself")
	})
}

func TestHostsMuteIsReportedToAParticipantWhoIsMutedAlready(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		host, ada := s.Guest(t, "Host").In("tea"), s.Guest(t, "Ada").In("tea")
		ada.MustUpdate(client.Change{Muted: new(true)})
		host.MustModerate(client.Order{Participant: ada.ID(), Action: "mute"})
		host.MustCall("mute_everyone", object{}, nil)
		require.Len(t, testclient.Received[struct{}](ada, "muted_by_host"), 2)
		require.Empty(t, testclient.Received[struct{}](host, "muted_by_host"))
	})
}

func TestRemoveClosesWith4003AndAllowsRejoinButNotResume(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		host := s.Guest(t, "Host").In("tea")
		for _, away := range []bool{false, true} {
			ada := s.Guest(t, "Ada").In("tea")
			if away {
				ada.Abort()
				host.WantState(ada.ID(), "reconnecting")
			}
			host.MustModerate(client.Order{Participant: ada.ID(), Action: "remove"})
			if !away {
				ada.WantClosed(client.CloseRemoved)
			}
			require.Equal(t, "removed", host.WantLeft(ada.ID()).Reason)
			require.Equal(t, 401, s.ConnectErrorCode(t, client.ConnectParams{Resume: ada.Hello.Resume}))
			again := s.Connect(t, client.ConnectParams{Resume: ada.Hello.Resume, Name: "Ada"}).In("tea")
			require.False(t, again.Hello.Resumed)
			require.NotEqual(t, ada.ID(), again.ID())
		}
	})
}

func TestBanIsPerRoomAndCoversGuestAddress(t *testing.T) {
	inprocess.Test(t, nil, func(t *testing.T, s *inprocess.Server) {
		host := s.From("192.0.2.1").Guest(t, "Host").In("tea")
		home, away := s.From("198.51.100.7"), s.From("198.51.100.8")
		flatmate, rude := home.Guest(t, "Flatmate").In("tea"), home.Guest(t, "Rude").In("tea")
		host.MustModerate(client.Order{Participant: rude.ID(), Action: "role", Role: "listener"})
		rude.MustLeave()
		rude = home.Guest(t, "Polite").In("tea")
		require.Equal(t, "listener", rude.Joined.Participant.Role, "as a new guest")

		host.MustModerate(client.Order{Participant: rude.ID(), Action: "ban"})
		rude.WantClosed(client.CloseRemoved)
		require.Equal(t, "banned", host.WantLeft(rude.ID()).Reason)
		testclient.WantError(t, home.Guest(t, "Innocent").TryJoin("tea"), 403)
		// The banned guest is recognized from any address; other guests are not.
		testclient.WantError(t,
			away.Connect(t, client.ConnectParams{Name: "Again", Guest: rude.Hello.Guest}).TryJoin("tea"), 403)
		away.Guest(t, "Neighbour").In("tea")
		home.Guest(t, "Innocent").In("elsewhere")

		// Participants who were already present stay, and may leave and rejoin.
		flatmate.MustLeaveRoom()
		flatmate.In("tea")
	})
}

func TestTokenUserIsBannedUntilRoomEnds(t *testing.T) {
	inprocess.Test(t, scenario.TokensOnly, func(t *testing.T, s *inprocess.Server) {
		host := s.Member(t, "host", testclient.Grants{"admin": true}).In("tea") // without being host
		ada := s.Member(t, "ada", nil).In("tea")
		host.MustModerate(client.Order{Participant: ada.ID(), Action: "ban"})
		ada.WantClosed(client.CloseRemoved)
		testclient.WantError(t, s.Member(t, "ada", nil).TryJoin("tea"), 403)
		host.MustLeaveRoom()
		s.Member(t, "ada", nil).In("tea")
	})
}

func TestLockedRoomRejectsNewParticipants(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		host := s.Member(t, "host", testclient.Grants{"role": "host"}).In("tea")
		ada, bea := s.Guest(t, "Ada").In("tea"), s.Guest(t, "Bea")
		testclient.WantError(t, ada.Lock(t.Context(), true), 403)
		require.NoError(t, host.Lock(t.Context(), true))
		notified := testclient.Received[client.RoomEvent](ada, "room_updated")
		require.Len(t, notified, 1)
		require.Equal(t, ada.Joined.Room.Version+1, notified[0].Version)
		require.True(t, notified[0].Room.Locked)
		err := bea.TryJoin("tea")
		testclient.WantError(t, err, 403)
		var refused *client.Error
		require.ErrorAs(t, err, &refused)
		require.True(t, refused.Locked)

		ada.Abort()
		again := s.Connect(t, client.ConnectParams{Resume: ada.Hello.Resume}).In("tea")
		require.Equal(t, ada.ID(), again.ID())
		host.MustLeave()
		s.Member(t, "admin", testclient.Grants{"admin": true}).In("tea")
		host = s.Member(t, "host", testclient.Grants{"role": "host"}).In("tea")
		require.NoError(t, host.Lock(t.Context(), false))
		require.False(t, bea.In("tea").Joined.Room.Locked)
	})
}
