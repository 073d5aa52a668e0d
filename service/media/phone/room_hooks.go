package phone

import (
	"context"
	"net/netip"

	"hubbub/api/module"
)

// promote has an ephemeral room's PIN outlast the room becoming empty, if it is to be kept.
func (ps *pinStore) promote(ctx context.Context, p module.Promotion) (module.Carry, error) {
	if !p.KeepLinks || !ps.isOn(ctx, ps.get(p.Room)) {
		return module.Carry{}, nil
	}
	return module.Carry{Store: func(ctx context.Context, into module.StoredRoom) error {
		ps.mu.Lock()
		defer ps.mu.Unlock()
		pin := ps.get(p.Room)
		if pin.PIN == "" {
			return nil // it has just been switched off
		}
		pin.destination, pin.Enter, pin.expires = destination{Room: p.Room, Key: into.Key}, p.Enter, 0
		return ps.write(ctx, netip.Prefix{}, pin) // it adds no record
	}}, nil
}

// removed deletes the record of a deleted room's PIN, which has stopped working.
func (ps *pinStore) removed(ctx context.Context, name string) {
	if ps.get(name).Key == 0 {
		return
	}
	if err := ps.disable(ctx, name, netip.Prefix{}); err != nil {
		ps.cfg.Log.Debug("failed to delete the PIN of a removed room", "room", name, "err", err)
	}
}
