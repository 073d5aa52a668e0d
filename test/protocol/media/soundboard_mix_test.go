package media

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/sfu/codec"
	"hubbub/signaling/client"
	"hubbub/test/helpers/sipphone"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tone"
	"hubbub/test/helpers/wait"
)

// wantClip waits until a frequency is heard, however briefly.
func (e *ear) wantClip(t testing.TB, frequency float64) {
	t.Helper()
	wait.Until(t, "the clip", func() bool {
		time.Sleep(50 * time.Millisecond) // measuring is expensive
		e.mu.Lock()
		pcm := slices.Clone(e.pcm)
		e.mu.Unlock()
		return slices.ContainsFunc(slices.Collect(slices.Chunk(pcm, codec.FrameSize)), func(frame []float32) bool {
			return tone.Level(frame, frequency) > 0.03
		})
	})
}

// bellOvertone is a partial of the built-in bell that is far from the tests' tones.
const bellOvertone = 2.76 * 740

func TestPlayersHearSoundboardClips(t *testing.T) {
	s := newBroadcastStudio(t, "")
	s.host.MustMakeRoom(tea, client.RoomSettings{})
	web := s.HTTPClient(testclient.Token(t, "ada", nil))
	file, err := web.Upload(t.Context(), "horn.wav", strings.NewReader(testclient.Wave(1500, 3*time.Second)))
	require.NoError(t, err)
	_, err = s.host.AddSound(t.Context(), tea, file, "Horn", "📯")
	require.NoError(t, err)
	hum(t, s.host.Media, 400)
	heard, stop := listen(t, s.Endpoint, setLink(s.host, true))
	defer stop()
	heard.want(t, 400)

	require.NoError(t, s.host.PlaySound(t.Context(), "bell"))
	heard.wantClip(t, bellOvertone)
	require.NoError(t, s.host.PlaySound(t.Context(), file))
	heard.wantClip(t, 1500)
}

func TestCallersHearSoundboardClips(t *testing.T) {
	t.Parallel()
	o := newOffice(t, nil).open()
	c := o.join("+15550101234")
	c.wantTones(hostTone)
	from := c.Frames()
	require.NoError(t, o.host.PlaySound(t.Context(), "bell"))
	wait.Until(t, "the clip on the phone", func() bool {
		time.Sleep(20 * time.Millisecond)
		return slices.ContainsFunc(c.Heard(c.Frames()-from), func(frame []byte) bool {
			return sipphone.Amplitude(frame, bellOvertone) > 0.03
		})
	})
}
