package phone

import (
	"context"
	"net/netip"
	"slices"
	"time"

	"hubbub/api/wire"
)

// rotateInterval is how often a node looks for outdated PINs without a known cause, as after a database outage.
const rotateInterval = 15 * time.Second

// enterLevels are the values of a room's `enter`, from the widest to the narrowest.
var enterLevels = []string{"link", "members", "invited"}

// narrowness orders the values of `enter`. One of a later release counts as the narrowest.
func narrowness(enter string) int {
	if i := slices.Index(enterLevels, enter); i >= 0 {
		return i
	}
	return len(enterLevels)
}

func (ps *pinStore) enterOf(name string) string {
	if r, persistent := ps.cfg.Catalog.Find(name); persistent {
		return r.Enter
	}
	return enterLevels[0]
}

// isOutdated reports whether a PIN may be known to users whom its room has since shut out. It then admits nobody, even
// if no node has replaced it yet.
func (ps *pinStore) isOutdated(p storedPIN) bool {
	return p.Enter != "" && narrowness(ps.enterOf(p.Room)) > narrowness(p.Enter)
}

// reveal returns a room's record for a user to see, or the zero value if dial-in is off. It first stores under which
// `enter` that happens.
func (ps *pinStore) reveal(ctx context.Context, name string) (storedPIN, error) {
	p := ps.get(name)
	switch {
	case !ps.isOn(ctx, p):
		return storedPIN{}, nil
	case p.Enter == ps.enterOf(name):
		return p, nil
	case p.Enter == "": // it must stay readable while the database is unavailable
		_, _ = ps.update(ctx, name)
		return p, nil
	}
	return ps.update(ctx, name)
}

// update has a room's record name its present `enter`, with a new PIN if that is narrower. All nodes derive the same
// one, so it does not matter which of them writes.
func (ps *pinStore) update(ctx context.Context, name string) (storedPIN, error) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	p, enter := ps.get(name), ps.enterOf(name)
	if p.PIN == "" || p.Enter == enter {
		return p, nil
	}
	if p.Enter != "" && narrowness(enter) > narrowness(p.Enter) {
		secret := ps.cfg.Secret()
		if secret == nil {
			return storedPIN{}, wire.Unavailable("database unavailable")
		}
		p.PIN = ps.derive(secret, p)
	}
	p.Enter = enter
	return p, ps.write(ctx, netip.Prefix{}, p) // it adds no record, and follows a rate-limited change of the room
}

// rotate replaces outdated PINs until ctx ends, so that nodes of an earlier release refuse them too, and opening the
// room again does not bring them back. changed signals that a room may have changed.
func (ps *pinStore) rotate(ctx context.Context, changed <-chan struct{}) {
	tick := time.NewTicker(rotateInterval)
	defer tick.Stop()
	for {
		for _, p := range ps.all() {
			if (p.Enter == "" || ps.isOutdated(p)) && ps.isOn(ctx, p) {
				if _, err := ps.update(ctx, p.Room); err != nil {
					break // tried again later; the database logs its outages
				}
			}
		}
		select {
		case <-changed:
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}
