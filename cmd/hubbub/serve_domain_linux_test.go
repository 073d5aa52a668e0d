package main

import (
	"log/slog"
	"net/netip"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"hubbub/cmd/internal/settings"
	"hubbub/sfu"
	"hubbub/test/helpers/media"
)

func TestServerBehindATunnelHidesItsPublicAddress(t *testing.T) {
	// The thread gets its own network namespace and exits with the test.
	runtime.LockOSThread()
	if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
		t.Skip("network namespaces require root: ", err)
	}
	if _, err := exec.LookPath("ip"); err != nil {
		t.Skip(err)
	}
	const tunnel, private, public = "198.51.100.1", "192.168.1.10", "2001:db8::10"
	for _, command := range []string{
		"link set lo up", "address add " + private + " dev lo", "address add " + public + " dev lo nodad",
	} {
		output, err := exec.CommandContext(t.Context(), "ip", strings.Fields(command)...).CombinedOutput()
		require.NoError(t, err, string(output))
	}
	advertised := func(cfg *settings.Server) (all []netip.Addr) {
		cfg.AllowGuests = true // or else a key is stored
		require.NoError(t, deriveSettings(t.Context(), cfg))
		forwarder, err := sfu.New(sfu.Config{MediaIPs: cfg.MediaIP, DynamicAddresses: true, Workers: 1})
		require.NoError(t, err)
		defer func() { assert.NoError(t, forwarder.Close()) }()
		log := slog.New(slog.DiscardHandler)
		newAddressWatcher(cfg, forwarder, &publicListener{cfg: cfg}, log).poll(t.Context())
		for _, a := range forwarder.Addresses() {
			all = append(all, a.Addr())
		}
		return all
	}

	assert.ElementsMatch(t, media.Addresses(tunnel, private, public),
		advertised(&settings.Server{PublicURL: "https://" + tunnel, WebSocketVoice: "auto"}))
	assert.ElementsMatch(t, media.Addresses(tunnel, private),
		advertised(&settings.Server{PublicURL: "https://" + tunnel, WebSocketVoice: "first"}))
	assert.ElementsMatch(
		t,
		media.Addresses("127.0.0.1", private),
		advertised(
			&settings.Server{PublicURL: "https://localhost", WebSocketVoice: "first"},
		),
		"a name without addresses",
	)
}
