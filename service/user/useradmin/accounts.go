package useradmin

import (
	"cmp"
	"context"
	"time"

	"hubbub/api/caller"
	"hubbub/internal/policy"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accountwire"
)

type accountsParams struct {
	// A name or login prefix, or any part in Chinese, Japanese or Korean characters.
	Search string          `json:"search,omitempty"`
	State  accountdb.State `json:"state,omitempty" enum:"active,waiting,disabled"`
	// Only those that signed up with the link of this ID.
	Invite string `json:"invite,omitempty"`
	// `joined` and `invite` begin with the newest account or link. Defaults to `login`.
	Order accountdb.Order `json:"order,omitempty" enum:"login,joined,invite"`
	// The last login of the previous page.
	After string `json:"after,omitempty"`
}

type accountsResult struct {
	// Up to 100 accounts.
	Accounts []accountwire.Account `json:"accounts"`
	// The IDs of those that wait because they share a network or a provider's identity with a user under moderation.
	Suspected []string `json:"suspected,omitempty"`
}

// list returns a page of the server's accounts. Requires the moderator or owner role.
func (s *Service) list(ctx context.Context, c caller.Caller, in accountsParams) (caller.Continuation, error) {
	query := accountdb.Query{
		Search: in.Search, State: in.State, Invite: in.Invite, Order: in.Order, After: in.After,
		Limit: accounts.PageSize,
	}
	return s.cfg.Accounts.Confirmed(ctx, c, policy.ManageAccounts, func(ctx context.Context) (any, error) {
		found, err := s.store.List(ctx, query)
		all := make([]accountwire.Account, len(found))
		var suspected []string
		for i, a := range found {
			if a.State == accountdb.Waiting && a.RestrictedBy != 0 {
				suspected = append(suspected, a.User)
			}
			all[i] = accountwire.AccountOf(a)
			all[i].Locked = a.State == accountdb.Disabled && !policy.MayLift(c.ReachIn(""), a.RestrictedBy)
			all[i].Ban = accountwire.BanOf(a)
			if a.Invite.ID != "" {
				all[i].Invite = new(accountwire.AccountInvite(a.Invite))
			}
		}
		return accountsResult{all, suspected}, err
	}), nil
}

type changePersonParams struct {
	// The user ID.
	User string `json:"user"`
	// Only owners can change roles.
	Role *accountdb.Role `json:"role,omitempty" enum:"owner,moderator,member"`
	// `active` approves or re-enables the account; `disabled` signs it out everywhere.
	State *accountdb.State `json:"state,omitempty" enum:"active,disabled"`
	// With `disabled`: also keep out guests who later connect from an address that the user has used within the last
	// hour. It lasts for 30 days, or until the account is enabled.
	Address bool `json:"address,omitempty"`
	// With `disabled`: why, in up to 200 characters. `accounts` has it, and the user does not see it.
	Reason string `json:"reason,omitempty"`
	// Replace the name by the login, and remove the bio and the avatar.
	ResetProfile bool `json:"resetProfile,omitempty"`
}

// Escalation implements [caller.Escalating].
func (in changePersonParams) Escalation(caller.Caller) policy.Action {
	if in.Role != nil {
		return policy.ManageServer
	}
	return ""
}

// changePerson changes an account's role or state. Moderators and API keys can change members; only owners can change
// moderators and owners. A moderator cannot enable an account that an owner has disabled. The last owner cannot be
// demoted.
func (s *Service) changePerson(
	ctx context.Context, c caller.Caller, in changePersonParams,
) (caller.Continuation, error) {
	if err := accounts.CheckBanReason(in.Reason); err != nil {
		return nil, err
	}
	user, changes := in.User, accountdb.Changes{Role: in.Role, State: in.State, ResetProfile: in.ResetProfile}
	action := cmp.Or(in.Escalation(c), policy.ManageAccounts)
	cont := s.cfg.Accounts.Confirmed(ctx, c, action, func(ctx context.Context) (any, error) {
		if in.State != nil && *in.State == accountdb.Disabled {
			changes.RestrictedBy = new(s.cfg.Accounts.RankOf(c.User.ID))
			changes.Ban = &accountdb.BanDetails{CreatedAt: time.Now(), By: c.User.ID, Reason: in.Reason}
		}
		a, err := s.store.ChangeIf(ctx, user, changes, func(a accountdb.Account) error {
			target := accounts.AsTarget(a)
			if in.State != nil && *in.State == accountdb.Active {
				target.DecidedBy = a.RestrictedBy
			}
			return c.May(action, target)
		})
		if err != nil {
			return nil, err
		}
		signOut, err := s.applyChange(ctx, a, c.User.ID)
		result := accountwire.AccountResult{Account: accountwire.AccountOf(a)}
		if err != nil || signOut == nil {
			return result, err
		}
		if in.ResetProfile { // a sign-out does not tell clients of the new profile
			defer s.cfg.Accounts.Publish(ctx, accounts.Event{User: user})
		}
		if user == c.User.ID {
			return caller.Last{Result: result, Then: signOut}, nil
		}
		if signOut(); !in.Address {
			return result, nil
		}
		return result, s.cfg.BanAddresses(ctx, user, true)
	})
	if c.Key { // an API key has no device to sign out
		return cont, nil
	}
	return s.cfg.Accounts.RespondBeforeSignOut(c.Identity, cont), nil
}

// Change changes an account's role or state with an owner's authority. It checks no permission.
func (s *Service) Change(ctx context.Context, user string, role *accountdb.Role, state *accountdb.State) error {
	changes := accountdb.Changes{Role: role, State: state}
	if state != nil && *state == accountdb.Disabled {
		changes.RestrictedBy = new(policy.Owner)
		changes.Ban = &accountdb.BanDetails{CreatedAt: time.Now()}
	}
	a, err := s.store.ChangeIf(ctx, user, changes, func(accountdb.Account) error { return nil })
	if err != nil {
		return err
	}
	signOut, err := s.applyChange(ctx, a, "cli")
	if signOut != nil {
		signOut()
	}
	return err
}

// applyChange applies a stored change on all nodes. Unless the account is active, the caller must call signOut.
func (s *Service) applyChange(ctx context.Context, a accountdb.Account, by string) (signOut func(), err error) {
	s.cfg.Log.Info("account updated", "by", by, "user", a.User, "role", a.Role, "state", a.State)
	if a.State == accountdb.Active {
		s.cfg.Accounts.Publish(ctx, accounts.Event{User: a.User})
		return nil, s.cfg.BanAddresses(ctx, a.User, false)
	}
	s.cfg.Updated(a)
	if err := s.store.RemoveOtherDevices(ctx, a.User, ""); err != nil {
		return nil, err
	}
	event := accounts.Event{User: a.User, SignedOut: true, Others: true, Reason: accounts.LeaveReasonOf(a)}
	return func() { s.cfg.Accounts.Publish(ctx, event) }, nil
}
