package useradmin

import (
	"context"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accountwire"
)

type accountsParams struct {
	// A name or login prefix.
	Search string          `json:"search,omitempty"`
	State  accountdb.State `json:"state,omitempty" enum:"active,waiting,disabled"`
	// The last login of the previous page.
	After string `json:"after,omitempty"`
}

type accountsResult struct {
	// Up to 100 accounts, ordered by login.
	Accounts []accountwire.Account `json:"accounts"`
}

// list returns a page of the server's accounts. Requires the moderator or owner role.
func (s *Service) list(ctx context.Context, c caller.Caller, in accountsParams) (caller.Continuation, error) {
	query := accountdb.Query{Search: in.Search, State: in.State, After: in.After, Limit: accounts.PageSize}
	return s.cfg.Accounts.Administer(
		ctx,
		c,
		accountdb.Moderator,
		func(ctx context.Context, _ accountdb.Account) (any, error) {
			found, err := s.store.List(ctx, query)
			all := make([]accountwire.Account, len(found))
			for i, a := range found {
				all[i] = accountwire.AccountOf(a)
			}
			return accountsResult{all}, err
		},
	)
}

type changePersonParams struct {
	// The user ID.
	User string `json:"user"`
	// Only owners can change roles.
	Role *accountdb.Role `json:"role,omitempty" enum:"owner,moderator,member"`
	// `active` approves or re-enables the account; `disabled` signs it out everywhere.
	State *accountdb.State `json:"state,omitempty" enum:"active,disabled"`
}

// changePerson changes an account's role or state. Moderators can change members; only owners can change moderators and
// owners. The last owner cannot be demoted.
func (s *Service) changePerson(
	ctx context.Context, c caller.Caller, in changePersonParams,
) (caller.Continuation, error) {
	user, changes := in.User, accountdb.Changes{Role: in.Role, State: in.State}
	cont, err := s.cfg.Accounts.Administer(
		ctx,
		c,
		accountdb.Moderator,
		func(ctx context.Context, me accountdb.Account) (any, error) {
			if me.Role != accountdb.Owner {
				target, err := s.store.ByUser(ctx, user)
				switch {
				case err != nil:
					return nil, err
				case changes.Role != nil:
					return nil, wire.Forbidden("only owners can change roles")
				case target.Role != accountdb.Member:
					return nil, wire.Forbidden("only owners can change moderators and owners")
				}
			}
			a, err := s.store.Change(ctx, user, changes)
			if err != nil {
				return nil, err
			}
			s.cfg.Log.Info("account updated", "by", me.User, "user", user, "role", a.Role, "state", a.State)
			result := accountwire.AccountResult{Account: accountwire.AccountOf(a)}
			if a.State == accountdb.Active {
				s.cfg.Accounts.Publish(ctx, accounts.Event{User: user})
				return result, nil
			}
			s.cfg.Updated(a)
			if err := s.store.RemoveOtherDevices(ctx, user, ""); err != nil {
				return nil, err
			}
			signOut := func() { s.cfg.Accounts.Publish(ctx, accounts.Event{User: user, SignedOut: true, Others: true}) }
			if user == me.User {
				return caller.Last{Result: result, Then: signOut}, nil
			}
			signOut()
			return result, nil
		},
	)
	if err != nil || c.Key { // an API key has no device to sign out
		return cont, err
	}
	return s.cfg.Accounts.RespondBeforeSignOut(c.Identity, cont), nil
}
