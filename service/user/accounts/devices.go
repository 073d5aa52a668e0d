package accounts

import (
	"context"
	"crypto/subtle"
	"encoding/hex"
	"errors"
	"net/netip"
	"time"

	"hubbub/api/identity"
	"hubbub/api/mirror"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/service/user/accounts/accountdb"
)

// idOf derives a device ID from a prefix of the token's hash. The ID is not a credential: the full hash must match too.
func idOf(hash []byte) string { return hex.EncodeToString(hash[:10]) }

// cachedDevice is an authenticated device in this node's cache.
type cachedDevice struct {
	account accountdb.Account
	secret  []byte // hash of the token
}

func (d cachedDevice) identity(device string) identity.Identity {
	a := d.account
	who := identity.Member(identity.User{ID: a.User, Name: a.Name}, device, a.Role.Rank() >= policy.Moderator)
	who.Bot = a.IsBot()
	return who
}

var (
	errSignedOut = wire.Unauthorized("unknown token: it is mistyped, replaced or signed out")
	// ErrDeviceUnknown means that an outage leaves it unknown whether a device is signed in.
	ErrDeviceUnknown = wire.Unavailable("database unavailable and device not cached")
)

// Authenticate resolves a device token. A cached device is accepted immediately and rechecked in the background; any
// other lookup counts against the network's rate limit. It returns protocol errors.
func (s *Service) Authenticate(ctx context.Context, token string, network netip.Prefix) (identity.Identity, error) {
	if !identity.IsDeviceToken(token) || len(token) > 100 {
		return identity.Identity{}, errSignedOut
	}
	secret := accountdb.Hash(token)
	id := idOf(secret)
	known, found := s.deviceCache.Get(id)
	if found {
		s.Recheck(known.identity(id))
	} else {
		if wait := s.lookups.Admit(time.Now(), network); wait > 0 {
			return identity.Identity{}, wire.RateLimited(wait)
		}
		var err error
		if known, err = s.loadDevice(ctx, id, func(cachedDevice) {}); err != nil {
			return identity.Identity{}, err
		}
	}
	if subtle.ConstantTimeCompare(known.secret, secret) != 1 {
		return identity.Identity{}, errSignedOut
	}
	return known.identity(id), nil
}

// touchInterval is how often a device's last-used time is stored.
const touchInterval = time.Hour

// loadDevice reads a device from the database, caches it and calls then, which must not block.
func (s *Service) loadDevice(ctx context.Context, id string, then func(cachedDevice)) (cached cachedDevice, err error) {
	ctx, cancel := context.WithTimeout(ctx, DBTimeout)
	defer cancel()
	err = s.reads.do(func() (err error) {
		cached, err = s.readDevice(ctx, id)
		return err
	}, func() {
		s.deviceCache.Add(id, cached)
		then(cached)
	})
	return cached, err
}

// readDevice reads a device from the database and periodically updates its last-used time.
func (s *Service) readDevice(ctx context.Context, id string) (cachedDevice, error) {
	now, apply := time.Now(), s.standings.BeginRead()
	a, device, err := s.store.Device(ctx, id, now)
	if err == nil {
		apply(mirror.Batch[accountdb.Standing]{Rows: []accountdb.Standing{a.Standing()}})
	}
	switch {
	case errors.Is(err, accountdb.ErrNotFound) || err == nil && a.State != accountdb.Active:
		s.deviceCache.Remove(id)
		return cachedDevice{}, errSignedOut
	case s.IsUnavailable(err):
		return cachedDevice{}, ErrDeviceUnknown
	case err != nil:
		return cachedDevice{}, err
	}
	if now.Sub(device.UsedAt) > touchInterval {
		s.IsUnavailable(s.store.TouchDevice(ctx, id, now))
	}
	return cachedDevice{account: a, secret: device.Secret}, nil
}

// Recheck schedules a check that the device is still signed in, and refreshes its grants. It does not block.
func (s *Service) Recheck(who identity.Identity) {
	select {
	case s.rechecks <- deviceRef{device: who.Device, user: who.User.ID}:
	default: // covered by the periodic recheck
	}
}

// recheckPatience is how long a slow database may delay a failover.
const recheckPatience = 500 * time.Millisecond

// AwaitRecheck is Recheck without its queue. It returns once the check is done, or after recheckPatience.
func (s *Service) AwaitRecheck(ctx context.Context, who identity.Identity) {
	waiting, done := context.WithTimeout(ctx, recheckPatience)
	defer done()
	s.cfg.Tasks.Go(func() {
		defer done()
		s.recheck(context.WithoutCancel(ctx), deviceRef{device: who.Device, user: who.User.ID})
	})
	<-waiting.Done()
}

// deviceRef identifies a user's device.
type deviceRef struct {
	device, user string
}

// recheckInterval is how often all cached devices are rechecked, in case an event from another node was lost.
const recheckInterval = 5 * time.Minute

// recheckLoop rechecks devices accepted from the cache, and periodically all cached devices.
func (s *Service) recheckLoop(ctx context.Context, startedInOutage bool) {
	select {
	case <-s.cfg.DB.Opened():
	case <-ctx.Done():
		return
	}
	if startedInOutage {
		_ = s.settingsTable.Refresh(ctx) // retried in the background
		s.storeAddress(ctx)
	}
	all := time.NewTicker(recheckInterval)
	defer all.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case in := <-s.rechecks:
			s.recheck(ctx, in)
		case <-all.C:
			if s.cfg.Nodes.IsStandalone() {
				continue
			}
			for _, id := range s.deviceCache.Keys() {
				if cached, found := s.deviceCache.Peek(id); found &&
					!s.recheck(ctx, deviceRef{device: id, user: cached.account.User}) {
					break
				}
			}
		}
	}
}

// recheck reloads a device and updates or ends its sessions. It returns false if the database is unavailable.
func (s *Service) recheck(ctx context.Context, in deviceRef) bool {
	_, err := s.loadDevice(ctx, in.device, func(d cachedDevice) { s.cfg.Sessions.Renew(d.identity(in.device)) })
	if errors.Is(err, errSignedOut) && !s.signOuts.postpone(in.device) {
		s.endSessions(in, s.whySignedOut(ctx, in.user))
	}
	if !errors.Is(err, ErrDeviceUnknown) {
		return true
	}
	if standing, found := s.standings.Get(in.user); found && !standing.Active { // as another node has read it
		s.deviceCache.Remove(in.device)
		s.endSessions(in, room.Removed)
	}
	return false
}

// whySignedOut returns the reason that the event of a sign-out carries. A recheck can come first, or replace the event.
func (s *Service) whySignedOut(ctx context.Context, user string) room.LeaveReason {
	ctx, cancel := context.WithTimeout(ctx, DBTimeout)
	defer cancel()
	a, err := s.store.ByUser(ctx, user)
	if err != nil {
		return room.Departed
	}
	return LeaveReasonOf(a)
}

// LeaveReasonOf returns what rooms report when a device of the account is signed out.
func LeaveReasonOf(a accountdb.Account) room.LeaveReason {
	switch {
	case a.State == accountdb.Disabled:
		return room.Banned
	case a.State != accountdb.Active || a.IsBot():
		return room.Removed
	}
	return room.Departed
}

// endSessions ends this node's sessions of one device.
func (s *Service) endSessions(of deviceRef, reason room.LeaveReason) {
	s.cfg.Sessions.SignOut(of.user, reason, func(device string) bool { return device == of.device })
}

// devicesOf returns the user's cached devices.
func (s *Service) devicesOf(user string) (devices []string) {
	for _, id := range s.deviceCache.Keys() {
		if cached, found := s.deviceCache.Peek(id); found && cached.account.User == user {
			devices = append(devices, id)
		}
	}
	return devices
}

// evict removes a user's devices from the cache.
func (s *Service) evict(user string, ended func(device string) bool) {
	for _, id := range s.devicesOf(user) {
		if ended(id) {
			s.deviceCache.Remove(id)
		}
	}
}
