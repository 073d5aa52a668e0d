package main

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/settings"
	"hubbub/sfu"
	"hubbub/test/helpers/media"
)

// A DNS change updates the media address and is logged once. A resolver failure changes nothing.
func TestMediaAddressesFollowDNS(t *testing.T) {
	first, second := media.Addresses("127.0.0.1"), media.Addresses("127.0.0.2", "127.0.0.3")
	server, err := sfu.New(sfu.Config{MediaIPs: first, DynamicAddresses: true, Workers: 1})
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, server.Close()) })
	var log bytes.Buffer
	cfg := &settings.Server{Domain: domain, MediaIP: first, MediaByName: true}
	w := newAddressWatcher(cfg, server, &publicListener{cfg: cfg}, slog.New(slog.NewTextHandler(&log, nil)))
	for _, step := range []struct {
		found []netip.Addr
		err   error
		want  []netip.Addr
	}{
		{first, nil, first}, {second, nil, second}, {[]netip.Addr{second[1], second[0]}, nil, second},
		{nil, errors.New("no answer"), second}, {nil, nil, second}, {first, nil, first},
	} {
		w.lookup = func(_ context.Context, name string) ([]netip.Addr, error) {
			assert.Equal(t, domain, name)
			return step.found, step.err
		}
		w.poll(t.Context())
		var notified []netip.Addr
		for _, a := range server.Addresses() {
			notified = append(notified, a.Addr())
		}
		assert.True(t, sameSet(notified, step.want) && notified[0] == step.want[0], "advertised %v at %+v", notified,
			step)
	}
	assert.Equal(t, 2, strings.Count(log.String(), "media addresses changed"), log.String())
}

func TestMediaIPFollowsAHostName(t *testing.T) {
	cfg := new(settings.Server)
	cfg.MediaHosts = append(cfg.MediaHosts, "127.0.0.9", "home.example.org")
	found, err := resolveMedia(t.Context(), cfg, func(_ context.Context, name string) ([]netip.Addr, error) {
		assert.Equal(t, "home.example.org", name)
		return media.Addresses("127.0.0.2", "127.0.0.9"), nil
	})
	require.NoError(t, err)
	assert.Equal(t, media.Addresses("127.0.0.9", "127.0.0.2"), found)
}

func TestWarnsAboutANameWithOnlyPrivateAddresses(t *testing.T) {
	for addresses, want := range map[string]bool{
		"192.168.1.10": true, "192.168.1.10 2001:db8::1": true, "203.0.113.5 192.168.1.10": false, "127.0.0.1": false,
	} {
		var log bytes.Buffer
		w := addressWatcher{
			cfg:      &settings.Server{Domain: domain, MediaByName: true},
			log:      slog.New(slog.NewTextHandler(&log, nil)),
			resolved: media.Addresses(strings.Fields(addresses)...),
		}
		w.warnIfNameIsLocal()
		assert.Equal(t, want, strings.Contains(log.String(), "--media-ip"), addresses)
	}
}

// A server started before the network is up warns that media is unreachable.
func TestWarnsAboutLoopbackOnlyMedia(t *testing.T) {
	loopback, all := netip.MustParseAddrPort("127.0.0.1:7880"), netip.MustParseAddrPort("192.0.2.1:7880")
	for _, c := range []struct {
		cfg        settings.Server
		advertised []netip.AddrPort
		want       int
	}{
		{settings.Server{Listen: ":8080"}, []netip.AddrPort{loopback}, 1},
		{settings.Server{Listen: ":8080"}, []netip.AddrPort{all, loopback}, 0},
		{settings.Server{Listen: "127.0.0.1:8080"}, []netip.AddrPort{loopback}, 0},
		{settings.Server{Listen: ":8080", MediaIP: media.Addresses("127.0.0.1")}, []netip.AddrPort{loopback}, 0},
	} {
		var log bytes.Buffer
		w := &addressWatcher{cfg: &c.cfg, log: slog.New(slog.NewTextHandler(&log, nil)), advertised: c.advertised}
		w.warnIfLoopbackOnly()
		w.warnIfLoopbackOnly()
		assert.Equal(t, c.want, strings.Count(log.String(), "only loopback media addresses"), "listening at %s with %v",
			c.cfg.Listen, c.advertised)
	}
}
