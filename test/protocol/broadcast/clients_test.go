package broadcast

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/sfu/codec"
	"hubbub/test/helpers/broadcasts"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/program"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/tone"
	"hubbub/test/helpers/wait"
)

// background runs a program until the test ends. exited yields its error if it ends earlier.
func background(t *testing.T, path string, args ...string) (exited <-chan error) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.WithoutCancel(t.Context()))
	cmd, output := exec.CommandContext(ctx, path, args...), new(logcapture.Text)
	cmd.Stdout, cmd.Stderr, cmd.Dir = output, output, t.TempDir()
	require.NoError(t, cmd.Start())
	result := make(chan error, 1)
	go func() {
		defer close(result)
		result <- cmd.Wait()
	}()
	t.Cleanup(func() {
		cancel()
		if err := <-result; t.Failed() {
			t.Logf("%s (%v):\n%s", path, err, output)
		}
	})
	return result
}

// decodeWith returns up to three seconds of a file or URL as FFmpeg decodes it.
func decodeWith(t *testing.T, ffmpeg, input string) []float32 {
	t.Helper()
	// A file that is still being written may not be readable yet.
	raw, _ := exec.CommandContext(wait.Context(t), ffmpeg, "-v", "error", "-i", input, "-t", "3", "-vn", "-f", "f32le", "-ac", "2", "-ar", "48000", "-").
		Output()
	return tone.FromBytes(raw)
}

// startFFmpeg streams a tone of 1,000 Hz into tea, with the flags of docs/use/broadcast.md.
func startFFmpeg(t *testing.T, ffmpeg, url, token string, video bool, more ...string) (exited <-chan error) {
	t.Helper()
	flags := fmt.Sprintf("-nostdin -re -f lavfi -i aevalsrc=%v*sin(2000*PI*t)|%[1]v*sin(2000*PI*t):s=48000",
		tone.Amplitude)
	if video {
		flags += " -re -f lavfi -i testsrc=s=160x90:r=10 -c:v libx264 -profile:v baseline -pix_fmt yuv420p -tune zerolatency -g 20"
	}
	args := strings.Fields(flags + " -c:a libopus -ar 48000 -ac 2 -f whip")
	return background(t, ffmpeg, slices.Concat(args, more, []string{"-authorization", token, url + "/v1/whip/tea"})...)
}

func TestFFmpegPublishesAndListens(t *testing.T) {
	ffmpeg := program.FindCondaTool(t, "ffmpeg")
	t.Parallel()
	for transport, video := range map[string]bool{"lean": false, "pion": true} {
		t.Run(transport, func(t *testing.T) {
			s := newBroadcastStudio(t, transport)
			url, key := s.serveTCP(), broadcasts.StreamKey(s.host)
			startFFmpeg(t, ffmpeg, url, key.Token, video)
			stream := wantStream(s.host, key.Key.User)
			if video {
				wantScreen(s.host, stream)
			}
			hearing(s, "bea").Want(t, 1000)
			studio.Hum(t, s.host.Media, 400)
			link := url + "/v1/listen/tea?token=" + broadcasts.SetLink(s.host, true)
			wait.Until(t, "both tones", func() bool {
				pcm := decodeWith(t, ffmpeg, link)
				require.Len(t, pcm, 150*codec.FrameSize)
				return broadcasts.HasTones(pcm, 400, 1000)
			})
		})
	}
}

// A supervisor restarts an FFmpeg that has failed, but not one that hangs.
func TestFFmpegFailsWhenItsStreamIsEnded(t *testing.T) {
	ffmpeg := program.FindCondaTool(t, "ffmpeg")
	t.Parallel()
	for _, transport := range []string{"lean", "pion"} {
		t.Run(transport, func(t *testing.T) {
			s := newBroadcastStudio(t, transport)
			key := broadcasts.StreamKey(s.host)
			exited := startFFmpeg(t, ffmpeg, s.serveTCP(), key.Token, false)
			hearing(s, "bea").Want(t, 1000)
			_, err := s.host.RevokeStreamKey(wait.Context(t), tea, key.Key.ID)
			require.NoError(t, err)
			require.Error(t, wait.Receive(t, "FFmpeg to exit", exited))
		})
	}
}

func TestDistantFFmpegKeepsStreaming(t *testing.T) {
	ffmpeg := program.FindCondaTool(t, "ffmpeg")
	t.Parallel()
	for name, c := range map[string]struct {
		transport string
		flags     []string
	}{
		"as DTLS server":         {"lean", nil},
		"as DTLS client":         {"lean", []string{"-whip_flags", "dtls_active"}},
		"as DTLS server to pion": {"pion", nil},
	} {
		t.Run(name, func(t *testing.T) {
			s := newBroadcastStudio(t, c.transport)
			bea := hearing(s, "bea")
			startFFmpeg(
				t,
				ffmpeg,
				s.serveDistant(200*time.Millisecond),
				broadcasts.StreamKey(s.host).Token,
				false,
				c.flags...)
			// A stalled FFmpeg sends a first burst, and then one packet for each that it receives.
			wait.Until(t, "five seconds of audio", func() bool { return bea.Count() > 250 })
			bea.Want(t, 1000)
		})
	}
}

func TestMediaMTXPlays(t *testing.T) {
	ffmpeg, mediamtx := program.FindCondaTool(t, "ffmpeg"), program.FindCondaTool(t, "mediamtx")
	s := newBroadcastStudio(t, "")
	url, key, folder := s.serveTCP(), broadcasts.StreamKey(s.host), t.TempDir()
	startFFmpeg(t, ffmpeg, url, key.Token, true)
	studio.Hum(t, s.host.Media, 400)
	hearing(s, "bea").Want(t, 1000) // the stream keeps the only slot

	config := filepath.Join(folder, "mediamtx.yml")
	require.NoError(t, os.WriteFile(config, fmt.Appendf(nil, `
{rtsp: false, rtmp: false, hls: false, webrtc: false, srt: false, api: false, metrics: false, pprof: false, playback: false,
 paths: {tea: {source: "%s/v1/whep/tea", whepBearerToken: %s, record: true, recordPath: "%s/%%path-%%s-%%f"}}}
`, strings.Replace(url, "http", "whep", 1), broadcasts.SetLink(s.host, true), folder), 0o600))
	background(t, mediamtx, config)
	wait.Until(t, "a recording with both tones and a picture", func() bool {
		files, _ := filepath.Glob(filepath.Join(folder, "*.mp4"))
		if len(files) == 0 {
			return false
		}
		last := files[len(files)-1]
		picture, _ := exec.Command(ffmpeg, "-v", "error", "-i", last, "-frames:v", "1", "-f", "rawvideo", "-pix_fmt", "gray", "-").
			Output()
		return len(picture) == 160*90 && broadcasts.HasTones(decodeWith(t, ffmpeg, last), 400, 1000)
	})
}
