package accounts

import (
	"context"
	"errors"
	"time"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/service/user/accounts/accountdb"
)

// HasAccount reports whether a user ID belongs to an account. It fails if the database is unavailable.
func (s *Service) HasAccount(ctx context.Context, user string) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, DBTimeout)
	defer cancel()
	_, err := s.store.ByUser(ctx, user)
	if errors.Is(err, accountdb.ErrNotFound) {
		return false, nil
	}
	return err == nil, s.ProtocolError(err)
}

// CheckTokenUser fails unless user can be the subject of an access token and has no account.
func (s *Service) CheckTokenUser(ctx context.Context, user string) error {
	if err := identity.CheckIdentifier("user", user); err != nil {
		return err
	}
	if s.cfg.IsKey(user) {
		return wire.Invalid("user is an API key")
	}
	_, err := s.store.ByUser(ctx, user)
	switch {
	case err == nil:
		return wire.Conflict("this user has an account: use change_person, export_account or remove_account")
	case errors.Is(err, accountdb.ErrNotFound):
		return nil
	}
	return err
}

// accountTimeout limits the lookup of an uncached account.
const accountTimeout = 500 * time.Millisecond

// AccountOf returns the account of a signed-in caller. If neither the cache nor the database has it, it is derived
// from the identity.
func (s *Service) AccountOf(ctx context.Context, who identity.Identity) accountdb.Account {
	if cached, found := s.deviceCache.Get(who.Device); found {
		return cached.account
	}
	ctx, cancel := context.WithTimeout(ctx, accountTimeout)
	defer cancel()
	a, err := s.store.ByUser(ctx, who.User.ID)
	if err != nil {
		a = accountdb.Account{User: who.User.ID, Name: who.User.Name, Role: accountdb.Member, State: accountdb.Active}
		if who.Grants.Admin {
			a.Role = accountdb.Moderator
		}
	}
	return a
}
