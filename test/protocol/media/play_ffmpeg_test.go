package media

import (
	"bytes"
	"encoding/binary"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/pion/rtp"
	"github.com/pion/webrtc/v4/pkg/media/oggwriter"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
	"hubbub/test/helpers/wait"
)

func ffmpeg(t *testing.T, arguments string) []byte {
	t.Helper()
	var problems bytes.Buffer
	cmd := exec.CommandContext(t.Context(), "ffmpeg", strings.Fields("-v error -nostdin "+arguments)...)
	cmd.Stderr = &problems
	out, err := cmd.Output()
	require.NoError(t, err, problems.String())
	return out
}

// toneShare decodes a file, and returns its duration in seconds and the share of its energy that is a
// continuous 440 Hz tone. Noise, a gap or a wrong speed brings that far below 1.
func toneShare(t *testing.T, file string) (seconds, share float64) {
	t.Helper()
	pcm := ffmpeg(t, "-i "+file+" -ac 1 -ar 48000 -f s16le -")
	var sine, cosine, energy float64
	samples := len(pcm) / 2
	for i := range samples {
		v, phase := float64(int16(binary.LittleEndian.Uint16(pcm[2*i:]))), 2*math.Pi*440*float64(i)/48_000
		sine, cosine, energy = sine+v*math.Sin(phase), cosine+v*math.Cos(phase), energy+v*v
	}
	return float64(samples) / 48_000, 2 * (sine*sine + cosine*cosine) / (energy * float64(samples))
}

func TestFilesFromFFmpegAreHeardOrConvertible(t *testing.T) {
	tier.CI(t)
	if _, err := exec.LookPath("ffmpeg"); err != nil {
		t.Skip("requires ffmpeg")
	}
	t.Parallel()
	const tone = "-f lavfi -i sine=440:d=1.2:r=48000 "
	for name, c := range map[string]struct {
		arguments string
		refused   bool
	}{
		"120ms":        {arguments: "-ac 2 -c:a libopus -b:a 128k -vbr off -frame_duration 120"},
		"60ms-256k":    {arguments: "-ac 2 -c:a libopus -b:a 256k -vbr off -frame_duration 60"},
		"510k":         {arguments: "-ac 2 -c:a libopus -b:a 510k -vbr off"},
		"silk-120ms":   {arguments: "-c:a libopus -b:a 12k -application voip -cutoff 8000 -frame_duration 120"},
		"10ms":         {arguments: "-c:a libopus -frame_duration 10"},
		"family-1":     {arguments: "-ac 2 -c:a libopus -mapping_family 1"},
		"cover-first":  {arguments: "-f lavfi -i color=s=32x32:d=1 -map 1 -map 0 -c:v libtheora -c:a libopus"},
		"cover-second": {arguments: "-f lavfi -i color=s=32x32:d=1 -map 0 -map 1 -c:v libtheora -c:a libopus"},
		"5.1":          {arguments: "-ac 6 -c:a libopus", refused: true},
		"family-255":   {arguments: "-ac 2 -c:a libopus -mapping_family 255", refused: true},
		"vorbis":       {arguments: "-c:a libvorbis", refused: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			folder := t.TempDir()
			file := filepath.Join(folder, "song.ogg")
			ffmpeg(t, tone+c.arguments+" "+file)
			s := inprocess.Start(t, nil)

			var mu sync.Mutex
			var heard bytes.Buffer
			var first, last *uint32 // timestamps
			writer, err := oggwriter.NewWith(&heard, 48_000, 2)
			require.NoError(t, err)
			media, err := testclient.Engine(t, client.EngineConfig{}).
				NewMedia(client.MediaConfig{Slots: 1, OnPacket: func(p client.Packet) {
					mu.Lock()
					defer mu.Unlock()
					if last = &p.Timestamp; first == nil {
						first = last
					}
					_ = writer.WriteRTP(
						&rtp.Packet{Header: rtp.Header{Timestamp: p.Timestamp}, Payload: p.Payload},
					) // checked by decoding
				}})
			require.NoError(t, err)
			t.Cleanup(func() { require.NoError(t, media.Close()) })
			_, err = media.Join(wait.Context(t), s.Guest(t, "Ada").Client, client.JoinParams{Room: "tea"})
			require.NoError(t, err)
			require.NoError(t, media.Connected(wait.Context(t)))

			player := s.Guest(t, "Player")
			play := func(name string) error {
				content, err := os.ReadFile(name)
				require.NoError(t, err)
				return player.PlayIn(wait.Context(t), "tea", bytes.NewReader(content))
			}
			if err = play(file); c.refused {
				require.ErrorIs(t, err, client.ErrUnplayable)
				converted := filepath.Join(folder, "converted.opus")
				advice := regexp.MustCompile(`ffmpeg (.*)$`).FindStringSubmatch(err.Error())[1]
				ffmpeg(t, strings.NewReplacer("INPUT", file, "OUTPUT.opus", converted).Replace(advice))
				err = play(converted)
			}
			require.NoError(t, err)

			wait.Until(t, "the whole song", func() bool {
				mu.Lock()
				defer mu.Unlock()
				return first != nil && *last-*first >= 48*1100
			})
			require.NoError(t, media.Close())
			received := filepath.Join(folder, "received.opus")
			require.NoError(t, os.WriteFile(received, heard.Bytes(), 0o600))
			seconds, share := toneShare(t, received)
			require.InDelta(t, 1.2, seconds, 0.15)
			require.Greater(t, share, 0.85)
		})
	}
}
