package accounts

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"encoding/hex"
	"errors"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/service/user/accounts/accountdb"
)

// tokenPrefix distinguishes device tokens from access tokens.
const tokenPrefix = "hbd_"

// cookieName is the cookie that holds a browser's device token.
const cookieName = "hubbub_device"

// IsToken reports whether token is a device token rather than an access token.
func IsToken(token string) bool { return strings.HasPrefix(token, tokenPrefix) }

// CookieOf returns the device token in the request's cookie, or "".
func CookieOf(r *http.Request) string {
	cookie, err := r.Cookie(cookieName)
	if err != nil {
		return ""
	}
	return cookie.Value
}

// newSecret returns 256 random bits.
func newSecret() string {
	bits := make([]byte, 32)
	_, _ = rand.Read(bits) // never fails
	return hex.EncodeToString(bits)
}

// idOf derives a device ID from a prefix of the token's hash. The ID is not a credential: the full hash must match too.
func idOf(hash []byte) string { return hex.EncodeToString(hash[:10]) }

// cachedDevice is an authenticated device in this node's cache.
type cachedDevice struct {
	account accountdb.Account
	secret  []byte // hash of the token
}

func (s cachedDevice) identity(device string) identity.Identity {
	a := s.account
	who := identity.Member(identity.User{ID: a.User, Name: a.Name}, device, a.Role == accountdb.Owner || a.Role == accountdb.Moderator)
	who.Bot = a.IsBot()
	return who
}

var (
	errSignedOut   = wire.Unauthorized("device is signed out")
	errUnavailable = wire.Unavailable("database unavailable and device not cached")
)

// Authenticate resolves a device token. A cached device is accepted immediately and rechecked in the background; any
// other lookup counts against the network's rate limit. It returns protocol errors.
func (p *Service) Authenticate(ctx context.Context, token string, network netip.Prefix) (identity.Identity, error) {
	if !IsToken(token) || len(token) > 100 {
		return identity.Identity{}, errSignedOut
	}
	secret := accountdb.Hash(token)
	id := idOf(secret)
	known, found := p.deviceCache.Get(id)
	if found {
		p.Recheck(known.identity(id))
	} else {
		if wait := p.lookups.Admit(time.Now(), network); wait > 0 {
			return identity.Identity{}, wire.RateLimited(wait)
		}
		var err error
		if known, err = p.loadDevice(ctx, id, func(cachedDevice) {}); err != nil {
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
func (p *Service) loadDevice(ctx context.Context, id string, then func(cachedDevice)) (cached cachedDevice, err error) {
	ctx, cancel := context.WithTimeout(ctx, dbTimeout)
	defer cancel()
	err = p.reads.do(func() (err error) {
		cached, err = p.readDevice(ctx, id)
		return err
	}, func() {
		p.deviceCache.Add(id, cached)
		then(cached)
	})
	return cached, err
}

// readDevice reads a device from the database and periodically updates its last-used time.
func (p *Service) readDevice(ctx context.Context, id string) (cachedDevice, error) {
	now := time.Now()
	a, device, err := p.store.Device(ctx, id, now)
	switch {
	case errors.Is(err, accountdb.ErrNotFound) || err == nil && a.State != accountdb.Active:
		p.deviceCache.Remove(id)
		return cachedDevice{}, errSignedOut
	case p.isUnavailable(err):
		return cachedDevice{}, errUnavailable
	case err != nil:
		return cachedDevice{}, err
	}
	if now.Sub(device.UsedAt) > touchInterval {
		p.isUnavailable(p.store.TouchDevice(ctx, id, now))
	}
	return cachedDevice{account: a, secret: device.Secret}, nil
}

// Recheck schedules a check that the device is still signed in, and refreshes its grants. It does not block.
func (p *Service) Recheck(who identity.Identity) {
	select {
	case p.rechecks <- deviceRef{device: who.Device, user: who.User.ID}:
	default: // covered by the periodic recheck
	}
}

// deviceRef identifies a user's device.
type deviceRef struct {
	device, user string
}

// recheckInterval is how often all cached devices are rechecked, in case an event from another node was lost.
const recheckInterval = 5 * time.Minute

// recheckLoop rechecks devices accepted from the cache, and periodically all cached devices.
func (p *Service) recheckLoop(ctx context.Context) {
	select {
	case <-p.cfg.DB.Opened():
	case <-ctx.Done():
		return
	}
	if p.serverSettings.Load().signingKey == nil {
		p.initSettings(ctx) // the database was unavailable at startup
	}
	all := time.NewTicker(recheckInterval)
	defer all.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case in := <-p.rechecks:
			p.recheck(ctx, in)
		case <-all.C:
			_ = p.loadSettings(ctx) // retried on the next tick
			if p.cfg.Nodes.IsStandalone() {
				continue
			}
			for _, id := range p.deviceCache.Keys() {
				if cached, found := p.deviceCache.Peek(id); found && !p.recheck(ctx, deviceRef{device: id, user: cached.account.User}) {
					break
				}
			}
		}
	}
}

// recheck reloads a device and updates or ends its sessions. It returns false if the database is unavailable.
func (p *Service) recheck(ctx context.Context, in deviceRef) bool {
	_, err := p.loadDevice(ctx, in.device, func(now cachedDevice) { p.cfg.Sessions.Renew(now.identity(in.device)) })
	if errors.Is(err, errSignedOut) && !p.signOuts.postpone(in.device) {
		p.endSessions(in)
	}
	return !errors.Is(err, errUnavailable)
}

// endSessions ends this node's sessions of one device.
func (p *Service) endSessions(of deviceRef) {
	p.cfg.Sessions.SignOut(of.user, func(device string) bool { return device == of.device })
}

// devicesOf returns the user's cached devices.
func (p *Service) devicesOf(user string) (devices []string) {
	for _, id := range p.deviceCache.Keys() {
		if cached, found := p.deviceCache.Peek(id); found && cached.account.User == user {
			devices = append(devices, id)
		}
	}
	return devices
}

// evict removes a user's devices from the cache.
func (p *Service) evict(user string, ended func(device string) bool) {
	for _, id := range p.devicesOf(user) {
		if ended(id) {
			p.deviceCache.Remove(id)
		}
	}
}
