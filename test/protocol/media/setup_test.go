package media

import (
	"context"
	"log/slog"
	"net/netip"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/sfu"
	"hubbub/sfu/codec"
	"hubbub/signaling/client"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tone"
)

// tea is the room of most tests.
const tea = "tea"

var loopback = netip.MustParseAddr("127.0.0.1")

// newLog returns a debug logger and its output. The test fails if a panic is logged, and prints the log if it fails.
func newLog(t *testing.T) (*slog.Logger, *logcapture.Text) {
	t.Helper()
	text := new(logcapture.Text)
	t.Cleanup(func() {
		assert.NotContains(t, text.String(), "panic")
		if t.Failed() {
			t.Log(text)
		}
	})
	return slog.New(slog.NewTextHandler(text, &slog.HandlerOptions{Level: slog.LevelDebug})), text
}

// startMediaServer starts a server with four audio slots that admits tokens and guests. media sets the video slots and
// the transport.
func startMediaServer(
	t *testing.T,
	media sfu.Config,
	log *slog.Logger,
	changes ...func(*server.Config),
) *inprocess.Server {
	t.Helper()
	media.MediaIPs, media.Workers, media.Slots = []netip.Addr{loopback}, 1, 4
	forwarder, err := sfu.New(media)
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, forwarder.Close()) })
	return inprocess.Start(t, func(cfg *server.Config) {
		scenario.TokensAndGuests(cfg)
		cfg.SFU, cfg.Slots, cfg.VideoSlots, cfg.Logger = forwarder, media.Slots, media.VideoSlots, log
		for _, change := range changes {
			change(cfg)
		}
	})
}

// every20ms calls f with a count, until the test ends or stop is called.
func every20ms(t testing.TB, f func(n int)) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		for n, start := 0, time.Now(); ctx.Err() == nil; n++ {
			f(n)
			time.Sleep(time.Until(start.Add(time.Duration(n+1) * codec.FrameDuration)))
		}
	})
	stop = func() {
		cancel()
		running.Wait()
	}
	t.Cleanup(stop)
	return stop
}

// hum sends a tone through a microphone.
func hum(t testing.TB, m *client.Media, frequency float64) (stop func()) {
	packets := tone.Packets(frequency)
	return every20ms(t, func(n int) {
		_ = m.Send(client.Frame{Payload: packets[n%len(packets)], Level: testclient.Loud, Voice: true})
	})
}
