package broadcast

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/broadcasts"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tone"
)

func TestPlayersHearSoundboardClips(t *testing.T) {
	s := newBroadcastStudio(t, "")
	s.host.MustMakeRoom(tea, client.RoomSettings{})
	web := s.HTTPClient(testclient.Token(t, "ada", nil))
	file, err := web.Upload(t.Context(), "horn.wav", strings.NewReader(testclient.Wave(1500, 3*time.Second)))
	require.NoError(t, err)
	_, err = s.host.AddSound(t.Context(), tea, file, "Horn", "📯")
	require.NoError(t, err)
	studio.Hum(t, s.host.Media, 400)
	heard, stop := broadcasts.Listen(t, s.Endpoint, broadcasts.SetLink(s.host, true))
	defer stop()
	heard.Want(t, 400)

	require.NoError(t, s.host.PlaySound(t.Context(), "bell"))
	heard.WantClip(t, tone.BellOvertone)
	require.NoError(t, s.host.PlaySound(t.Context(), file))
	heard.WantClip(t, 1500)
}
