package accounts

import (
	"context"
	"time"

	"hubbub/api/identity"
	"hubbub/service/user/accounts/accountdb"
)

// IssuedDevice is a new device with its plaintext token.
type IssuedDevice struct {
	accountdb.Device

	Token string
}

// IssueDevice returns a new device, which the caller stores.
func IssueDevice(label string) IssuedDevice {
	token, now := identity.DeviceTokenPrefix+NewSecret(), time.Now()
	secret := accountdb.Hash(token)
	return IssuedDevice{Token: token, Device: accountdb.Device{
		ID: idOf(secret), Secret: secret, Label: label, CreatedAt: now, UsedAt: now,
	}}
}

// SignedIn caches a device that was just stored, and upgrades guest sessions with the same user ID on all nodes. It
// may block on the database, but not on other nodes.
func (s *Service) SignedIn(ctx context.Context, a accountdb.Account, device accountdb.Device) {
	cached := cachedDevice{account: a, secret: device.Secret}
	if standing, _ := s.standingOf(a.User); !standing.Active { // the account is new to this node
		_ = s.Refresh(ctx, a.User) // retried in the background
	}
	s.deviceCache.Add(device.ID, cached)
	s.cfg.Sessions.Renew(cached.identity(device.ID))
	if !s.cfg.Nodes.IsStandalone() {
		s.cfg.Tasks.Go(func() { s.Publish(ctx, Event{User: a.User, Device: device.ID}) })
	}
}
