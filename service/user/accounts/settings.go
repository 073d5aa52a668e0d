package accounts

import (
	"cmp"
	"context"
	"encoding/hex"

	"hubbub/api/identity"
	"hubbub/service/user/accounts/accountdb"
)

// Sign-up policies.
const (
	RegistrationInvite  = "invite"  // invitation required
	RegistrationApprove = "approve" // invitation or approval required
	RegistrationOpen    = "open"
	RegistrationClosed  = "closed" // no sign-ups
)

// Settings are the server-wide settings that owners change.
type Settings struct {
	Name         string
	Registration string // the sign-up policy
}

// storedSettings is this node's copy of the settings table.
type storedSettings struct {
	Settings

	key Key
}

// Settings returns the server-wide settings. It does not block.
func (s *Service) Settings() Settings { return s.settings.Load().Settings }

// initSettings loads the server settings and stores the public URL for the CLI.
func (s *Service) initSettings(ctx context.Context) {
	_ = s.loadSettings(ctx) // retried in the background once the database is available
	if err := s.store.Set(ctx, map[accountdb.Setting]string{accountdb.Address: s.cfg.Address}); err != nil &&
		!s.IsUnavailable(err) {
		s.cfg.Log.Warn("failed to store the public URL for the CLI", "err", err)
	}
}

// loadSettings reloads the server settings. On error the previous values remain.
func (s *Service) loadSettings(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, DBTimeout)
	defer cancel()
	values, err := s.store.Settings(ctx)
	if err == nil && values[accountdb.SigningKey] == "" {
		values[accountdb.SigningKey], err = s.store.SetOnce(ctx, accountdb.SigningKey, NewSecret())
	}
	if err != nil {
		s.IsUnavailable(err)
		return err
	}
	loaded := &storedSettings{Settings: Settings{
		Name:         values[accountdb.ServerName],
		Registration: cmp.Or(values[accountdb.Registration], RegistrationInvite),
	}}
	loaded.key, _ = hex.DecodeString(values[accountdb.SigningKey])
	s.settings.Store(loaded)
	if former := new(identity.APIKey); former.UnmarshalText([]byte(values[accountdb.FormerKey])) == nil &&
		s.cfg.OnFormerKey != nil {
		s.cfg.OnFormerKey(*former)
	}
	return nil
}
