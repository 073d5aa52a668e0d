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
// may block on the database. It waits for other nodes only for a new account, which they would take for a deleted one.
func (s *Service) SignedIn(ctx context.Context, a accountdb.Account, device accountdb.Device) {
	cached := cachedDevice{account: a, secret: device.Secret}
	standing, _ := s.standingOf(a.User)
	isNew := !standing.Active
	if isNew {
		_ = s.Refresh(ctx, a.User) // retried in the background
	}
	s.deviceCache.Add(device.ID, cached)
	s.cfg.Sessions.Renew(cached.identity(device.ID))
	publish := func() { s.Publish(ctx, Event{User: a.User, Device: device.ID}) }
	switch {
	case s.cfg.Nodes.IsStandalone():
	case isNew:
		publish()
	default:
		s.cfg.Tasks.Go(publish)
	}
}
