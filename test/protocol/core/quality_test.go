package core

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
)

func TestHostSetsRoomQuality(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		host := s.Member(t, "host", testclient.Grants{"role": "host"}).In("tea")
		require.Equal(t, 128, host.Joined.Room.Quality)
		ada := s.Guest(t, "Ada").In("tea")
		testclient.WantError(t, ada.SetQuality(t.Context(), 16), 403)
		for _, wrong := range []int{-1, 15, 257} {
			testclient.WantError(t, host.SetQuality(t.Context(), wrong), 400)
		}
		require.NoError(t, host.SetQuality(t.Context(), 16))
		notified := testclient.Received[client.RoomEvent](ada, "room_updated")
		require.Len(t, notified, 1)
		require.Equal(t, 16, notified[0].Room.Quality)
		require.Equal(t, 16, s.Guest(t, "Bea").In("tea").Joined.Room.Quality)
		require.NoError(t, host.SetQuality(t.Context(), 0))
		require.Equal(t, 128, s.Guest(t, "Cleo").In("tea").Joined.Room.Quality)
	})
}

func TestPersistentRoomKeepsItsQuality(t *testing.T) {
	inprocess.Test(t, scenario.TokensAndGuests, func(t *testing.T, s *inprocess.Server) {
		ada := s.Member(t, "ada", nil)
		require.Equal(t, 64, ada.MustMakeRoom("tea", client.RoomSettings{Quality: new(64)}).Quality)
		ada.In("tea")
		require.Equal(t, 64, ada.Joined.Room.Quality)
		bea := s.Guest(t, "Bea").In("tea")
		require.NoError(t, ada.SetQuality(t.Context(), 256))
		testclient.WantError(t, bea.SetQuality(t.Context(), 16), 403)
		notified := testclient.Received[client.RoomEvent](bea, "room_updated")
		require.Equal(t, 256, notified[len(notified)-1].Room.Quality)
		ada.MustLeaveRoom()
		bea.MustLeaveRoom()
		require.Equal(t, 256, bea.In("tea").Joined.Room.Quality)
		require.Equal(t, 400, ada.ErrorCode("change_room", object{"room": "tea", "quality": 8}))
	})
}

func TestServerConfigCapsRoomQuality(t *testing.T) {
	limited := func(cfg *server.Config) { scenario.TokensAndGuests(cfg); cfg.RoomQuality = 32 }
	inprocess.Test(t, limited, func(t *testing.T, s *inprocess.Server) {
		host := s.Member(t, "host", testclient.Grants{"role": "host"}).In("tea")
		require.Equal(t, 32, host.Joined.Room.Quality)
		testclient.WantError(t, host.SetQuality(t.Context(), 64), 400)
	})
}

func TestMusicBitrateFollowsRoomCap(t *testing.T) {
	s := inprocess.Start(t, scenario.TokensAndGuests)
	host := s.Member(t, "host", testclient.Grants{"role": "host"}).InWith("tea", client.EngineConfig{},
		client.MediaConfig{Music: true})
	require.Contains(t, host.Joined.Answer, "stereo=1;sprop-stereo=0;maxaveragebitrate=128000")
	require.NoError(t, host.SetQuality(t.Context(), 16))
	again, err := host.Media.Renegotiate(t.Context(), host.Client)
	require.NoError(t, err)
	require.Contains(t, again.Answer, "stereo=1;sprop-stereo=0;maxaveragebitrate=16000")
	require.Contains(t, s.Guest(t, "Ada").WithSlots("tea", 1).Joined.Answer,
		"stereo=0;sprop-stereo=0;maxaveragebitrate=16000")
}
