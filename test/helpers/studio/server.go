// Package studio starts in-process servers that forward real audio, and lets their users send and hear it.
package studio

import (
	"log/slog"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/sfu"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/logcapture"
	"hubbub/test/helpers/scenario"
)

// Room is the room of most tests.
const Room = "tea"

// Loopback is the address of all media.
var Loopback = netip.MustParseAddr("127.0.0.1")

// NewLog returns a debug logger and its output. The test fails if a panic is logged, and prints the log if it fails.
func NewLog(t *testing.T) (*slog.Logger, *logcapture.Text) {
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

// Start starts a server with four audio slots that admits tokens and guests. media sets the video slots and
// the transport.
func Start(
	t *testing.T,
	media sfu.Config,
	log *slog.Logger,
	changes ...func(*server.Config),
) *inprocess.Server {
	t.Helper()
	media.MediaIPs, media.Workers, media.Slots = []netip.Addr{Loopback}, 1, 4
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
