package accounts

import (
	"cmp"
	"context"
	"errors"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/service/user/accounts/accountdb"
)

// ErrBot refuses to give a bot what only humans can have.
var ErrBot = wire.Forbidden("not available for bot accounts")

// Refresh reads a user's standing from the database, so that the next check holds even if this node has missed an
// event. It returns a protocol error during a database outage.
func (s *Service) Refresh(ctx context.Context, user string) error {
	ctx, cancel := context.WithTimeout(ctx, DBTimeout)
	defer cancel()
	if _, err := s.readAccount(ctx, user); !errors.Is(err, accountdb.ErrNotFound) {
		return s.ProtocolError(err)
	}
	return nil
}

// Confirm checks an action again with the caller's current standing, which may have changed while the request waited.
// During a database outage it goes by this node's copy, and returns 503 if that allows the action.
func (s *Service) Confirm(ctx context.Context, c caller.Caller, action policy.Action) error {
	var outage error
	if c.Device != "" {
		outage = s.Refresh(ctx, c.User.ID)
		if standing, known := s.standingOf(c.User.ID); known && !standing.Active {
			return wire.Forbidden("this account is disabled")
		}
	}
	return cmp.Or(c.May(action, caller.Target{}), outage)
}

// Confirmed returns a continuation that calls [Service.Confirm] and then f.
func (s *Service) Confirmed(
	ctx context.Context, c caller.Caller, action policy.Action, f func(context.Context) (any, error),
) caller.Continuation {
	return s.Continuation(ctx, func(ctx context.Context) (any, error) {
		if err := s.Confirm(ctx, c, action); err != nil {
			return nil, err
		}
		return f(ctx)
	})
}

// AsTarget describes an account as the target of a change.
func AsTarget(a accountdb.Account) caller.Target {
	return caller.Target{Staff: a.Role.Rank() >= policy.Moderator}
}

// RankOf returns the rank of an account or API key, which its decisions record. It does not block.
func (s *Service) RankOf(user string) policy.Rank {
	if identity.IsKeyUser(user) {
		return policy.Moderator
	}
	if standing, _ := s.standingOf(user); standing.Active {
		return standing.Rank
	}
	return policy.Member
}
