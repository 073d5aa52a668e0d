package main

import (
	"context"
	"log/slog"
	"net/netip"
	"slices"
	"strings"
	"time"

	"hubbub/cmd/internal/settings"
	"hubbub/internal/edge"
	"hubbub/internal/task"
	"hubbub/sfu"
)

// addressPollInterval is how often the interfaces and DNS are polled. Both are cheap.
const addressPollInterval = 4 * time.Second

// addressWatcher updates the advertised media addresses when the local interfaces or the DNS records change, as with a
// dynamic IP or a service that starts before the network. Connected clients recover with an ICE restart.
type addressWatcher struct {
	cfg      *settings.Server
	log      *slog.Logger
	media    *sfu.SFU
	listener *publicListener
	lookup   lookupFunc

	resolved     []netip.Addr     // last DNS result for the server's name
	advertised   []netip.AddrPort // addresses advertised to clients
	loopbackOnly bool             // only loopback is advertised
}

func newAddressWatcher(
	cfg *settings.Server, media *sfu.SFU, listener *publicListener, log *slog.Logger,
) *addressWatcher {
	lookup := resolve
	switch {
	case hidesPublicAddresses(cfg):
		lookup = resolveWithPrivate
	case addsLocalAddresses(cfg):
		lookup = resolveWithLocal
	}
	return &addressWatcher{
		cfg:        cfg,
		log:        log,
		media:      media,
		listener:   listener,
		lookup:     lookup,
		resolved:   cfg.MediaIP,
		advertised: media.Addresses(),
	}
}

// run polls until ctx is done.
func (w *addressWatcher) run(ctx context.Context) {
	w.warnIfLoopbackOnly()
	if names := w.cfg.GivenMediaNames(); len(names) > 0 && len(w.resolved) == 0 {
		w.log.Warn(
			"--media-ip does not resolve, or only to loopback: using local addresses until it does",
			"names",
			names,
		)
	}
	w.warnIfNameIsLocal()
	if i := slices.IndexFunc(
		w.advertised, func(a netip.AddrPort) bool { return settings.IsBlockedMediaPort(int(a.Port())) },
	); i >= 0 {
		w.log.Warn("browsers block this media port: some clients will get no media", "port", w.advertised[i].Port(),
			"hint", "set --media-workers=1, or a --media-port of 1024 or above")
	}
	task.Every(ctx, addressPollInterval, func() { w.poll(ctx) })
}

func (w *addressWatcher) poll(ctx context.Context) {
	if w.cfg.MediaByName {
		found, err := resolveMedia(ctx, w.cfg, w.lookup)
		if err != nil {
			w.log.Debug("DNS lookup failed, keeping the previous media addresses", "err", err)
		}
		if len(found) > 0 && !sameSet(found, w.resolved) { // DNS servers rotate the order
			w.resolved = found
			w.warnIfNameIsLocal()
		}
	}
	gone, err := w.media.RefreshAddresses(w.resolved)
	if err != nil {
		w.log.Warn("failed to determine media addresses", "err", err)
		return
	}
	if len(gone) > 0 {
		w.log.Warn("advertised media addresses are no longer assigned to this machine", "addresses", gone,
			"hint", w.remedy())
	}
	now := w.media.Addresses()
	if slices.Equal(now, w.advertised) {
		return
	}
	w.log.Info("media addresses changed", "media", describeMedia(now), "before", describeMedia(w.advertised))
	w.advertised = now
	w.warnIfLoopbackOnly()
	if w.listener.relay != nil {
		if err := w.listener.relay.SetAddresses(now, w.listener.relayURLs(now)); err != nil {
			w.log.Warn("failed to update TURN with the new media addresses", "err", err)
		}
	}
}

func (w *addressWatcher) remedy() string {
	if w.cfg.MediaByName {
		return "point the DNS record of " + strings.Join(w.cfg.MediaNames(), " and ") +
			" to this machine: it is resolved every few seconds"
	}
	return "update --media-ip, or omit it to detect addresses automatically"
}

// warnIfNameIsLocal warns of split-horizon DNS, with which the server cannot learn its public IPv4 address.
func (w *addressWatcher) warnIfNameIsLocal() {
	isPublic := func(a netip.Addr) bool { return a.Is4() && !a.IsPrivate() }
	hasPrivate := slices.ContainsFunc(w.resolved, func(a netip.Addr) bool { return a.Is4() && a.IsPrivate() })
	if w.cfg.MediaByName && hasPrivate && !slices.ContainsFunc(w.resolved, isPublic) {
		w.log.Warn("the server's name resolves only to private addresses here: clients outside will get no video",
			"names", w.cfg.MediaNames(), "hint", "set --media-ip to a name that resolves to the public address")
	}
}

// warnIfLoopbackOnly warns when remote clients can reach signaling but not media.
func (w *addressWatcher) warnIfLoopbackOnly() {
	was := w.loopbackOnly
	w.loopbackOnly = len(w.cfg.MediaIP) == 0 && !edge.IsLoopback(w.cfg.Listen) &&
		!slices.ContainsFunc(w.advertised, func(a netip.AddrPort) bool { return !a.Addr().IsLoopback() })
	if w.loopbackOnly && !was {
		w.log.Warn("only loopback media addresses: remote clients will get no media",
			"hint", "new addresses are picked up automatically")
	}
}

func sameSet(a, b []netip.Addr) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(x netip.Addr) bool { return !slices.Contains(b, x) })
}
