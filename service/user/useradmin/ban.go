package useradmin

import (
	"context"
	"slices"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
)

type banAccountsParams struct {
	// Up to 100 user IDs.
	Users []string `json:"users"`
	// As in `change_person`.
	Address bool `json:"address,omitempty"`
	// As in `change_person`.
	ResetProfile bool `json:"resetProfile,omitempty"`
	// As in `change_person`.
	Reason string `json:"reason,omitempty"`
}

// banAccounts disables several accounts as `change_person` does. If one is unknown or beyond the caller's rank, it
// changes none. It can be repeated. `purge_users` deletes what they did.
func (s *Service) banAccounts(ctx context.Context, c caller.Caller, in banAccountsParams) (caller.Continuation, error) {
	if n := len(in.Users); n < 1 || n > accounts.PageSize {
		return nil, wire.Invalid("users has %d users, must have 1 to %d", n, accounts.PageSize)
	}
	if slices.Contains(in.Users, c.User.ID) {
		return nil, wire.Invalid("you cannot ban yourself")
	}
	check := s.cfg.Accounts.Confirmed(ctx, c, policy.ManageAccounts, func(ctx context.Context) (any, error) {
		for _, user := range in.Users {
			a, err := s.store.ByUser(ctx, user)
			if err == nil {
				err = c.May(policy.ManageAccounts, accounts.AsTarget(a))
			}
			if err != nil {
				return nil, err
			}
		}
		return struct{}{}, nil
	})
	return func() (any, error) {
		_, err := check()
		for i := 0; err == nil && i < len(in.Users); i++ {
			var ban caller.Continuation
			if ban, err = s.changePerson(ctx, c, changePersonParams{
				User: in.Users[i], State: new(accountdb.Disabled), Address: in.Address, ResetProfile: in.ResetProfile,
				Reason: in.Reason,
			}); err == nil {
				_, err = ban()
			}
		}
		return struct{}{}, err
	}, nil
}
