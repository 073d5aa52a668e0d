package accounts

import (
	"context"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/service/user/accounts/accountdb"
)

// RequireAccount rejects callers without an account.
func RequireAccount(who identity.Identity) error {
	if who.Device == "" {
		return wire.Forbidden("requires an account")
	}
	return nil
}

// ErrBot refuses a bot's request for what only humans may do.
var ErrBot = wire.Forbidden("not available for bot accounts")

// RequireHuman rejects bots and callers without an account.
func RequireHuman(who identity.Identity) error {
	if who.Bot {
		return ErrBot
	}
	return RequireAccount(who)
}

// AdminFunc is the blocking part of an administrative method. me is the caller's current account.
type AdminFunc = func(ctx context.Context, me accountdb.Account) (any, error)

// Administer returns the continuation of a method that requires the given role. An API key acts as a moderator.
func (s *Service) Administer(
	ctx context.Context, c caller.Caller, required accountdb.Role, f AdminFunc,
) (caller.Continuation, error) {
	return s.Continuation(ctx, func(ctx context.Context) (any, error) {
		me, err := s.administrator(ctx, c.Identity)
		switch {
		case err != nil:
			return nil, err
		case me.State != accountdb.Active || me.Role != accountdb.Owner && (required == accountdb.Owner || me.Role != accountdb.Moderator):
			return nil, wire.Forbidden("requires the server role %s", required)
		}
		return f(ctx, me)
	}), nil
}

func (s *Service) administrator(ctx context.Context, who identity.Identity) (accountdb.Account, error) {
	if who.Key {
		return accountdb.Account{
			User:  who.User.ID,
			Name:  who.User.Name,
			Role:  accountdb.Moderator,
			State: accountdb.Active,
		}, nil
	}
	return s.store.ByUser(ctx, who.User.ID)
}

// RequireOwner returns a protocol error unless the caller is an owner or an API key. During a database outage it goes
// by the cached account.
func (s *Service) RequireOwner(ctx context.Context, who identity.Identity) error {
	if who.Key {
		return nil
	}
	refused := wire.Forbidden("requires the server role owner")
	if who.Device == "" || !who.Grants.Admin {
		return refused
	}
	a, err := s.store.ByUser(ctx, who.User.ID)
	if cached, found := s.deviceCache.Peek(who.Device); found && s.IsUnavailable(err) {
		a, err = cached.account, nil
	}
	if err == nil && (a.Role != accountdb.Owner || a.State != accountdb.Active) {
		return refused
	}
	return s.ProtocolError(err)
}
