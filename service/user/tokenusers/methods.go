package tokenusers

import (
	"cmp"
	"context"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accountwire"
)

type banParams struct {
	// The `sub` of the user's access tokens.
	User string `json:"user"`
	// The user's name for `banned_users`, since the server may forget a guest's.
	Name string `json:"name,omitempty"`
	// Up to 200 characters. The user does not see it.
	Reason string `json:"reason,omitempty"`
	// The duration in milliseconds. The ban never expires if omitted.
	TTL *int `json:"ttl,omitempty"`
	// Also keep out guests who later connect from an address that the user has used within the last hour. It lasts for
	// 30 days, or until the ban ends.
	Address bool `json:"address,omitempty"`
}

// banUser bans a user without an account from the whole server. Their sessions end on all nodes, and their access
// tokens are refused with 403. Requires an API key, or the moderator or owner role.
func (s *Service) banUser(ctx context.Context, c caller.Caller, in banParams) (caller.Continuation, error) {
	details := accountdb.BanDetails{CreatedAt: time.Now(), By: c.User.ID, Reason: in.Reason}
	ban := accountdb.Ban{BanDetails: details, User: in.User, Name: accounts.CleanLabel(in.Name)}
	if err := accounts.CheckBanReason(in.Reason); err != nil {
		return nil, err
	}
	if in.TTL != nil {
		if *in.TTL < accounts.MinTTL || *in.TTL > accounts.MaxTTL {
			return nil, wire.Invalid("ttl is %d, must be between %d and %d ms", *in.TTL, accounts.MinTTL,
				accounts.MaxTTL)
		}
		ban.Expires = ban.CreatedAt.Add(time.Duration(*in.TTL) * time.Millisecond)
	}
	return s.cfg.Accounts.Confirmed(ctx, c, policy.ManageAccounts, func(ctx context.Context) (any, error) {
		if err := s.cfg.Accounts.CheckTokenUser(ctx, in.User); err != nil {
			return nil, err
		}
		if s.cfg.IsModerator(ctx, in.User) {
			if err := c.May(policy.BanModerators, caller.Target{}); err != nil {
				return nil, err
			}
		}
		ban.DecidedBy = s.cfg.Accounts.RankOf(c.User.ID)
		if err := s.store.AddBan(ctx, ban, mayLift(c)); err != nil {
			return nil, err
		}
		if err := s.publishUserEvent(ctx, userEvent{User: in.User}); err != nil || !in.Address {
			return struct{}{}, err
		}
		return struct{}{}, s.cfg.BanAddresses(ctx, in.User, true)
	}), nil
}

// mayLift returns the check for ending or shortening a ban.
func mayLift(c caller.Caller) func(policy.Rank) error {
	return func(by policy.Rank) error { return c.May(policy.ManageAccounts, caller.Target{DecidedBy: by}) }
}

type tokenUserParams struct {
	// The `sub` of the user's access tokens.
	User string `json:"user"`
}

// unbanUser lifts a server-wide ban. It succeeds if there is none. Requires an API key, or the moderator or owner role.
// A moderator cannot lift an owner's ban.
func (s *Service) unbanUser(ctx context.Context, c caller.Caller, in tokenUserParams) (caller.Continuation, error) {
	if err := identity.CheckIdentifier("user", in.User); err != nil {
		return nil, err
	}
	return s.cfg.Accounts.Confirmed(ctx, c, policy.ManageAccounts, func(ctx context.Context) (any, error) {
		if err := s.store.RemoveBan(ctx, in.User, mayLift(c)); err != nil {
			return nil, err
		}
		return struct{}{}, cmp.Or(s.publishUserEvent(ctx, userEvent{User: in.User}),
			s.cfg.BanAddresses(ctx, in.User, false))
	}), nil
}

type bansParams struct {
	// The last user ID of the previous page.
	After string `json:"after,omitempty"`
}

type bansResult struct {
	// Up to 100 bans, ordered by user ID.
	Bans []banObject `json:"bans"`
}

// banObject is a ServerBan of the protocol: a server-wide ban of a user without an account.
type banObject struct {
	User   string `json:"user"`
	Reason string `json:"reason,omitempty"`
	// Unix time in milliseconds.
	CreatedAt int64 `json:"createdAt"`
	// Unix time in milliseconds. Absent if the ban never expires.
	Expires int64 `json:"expires,omitempty"`
	// A higher rank has imposed it, so the caller cannot lift it.
	Locked bool `json:"locked,omitempty"`
	// The name that was given to `ban_user`.
	Name string `json:"name,omitempty"`
	// Who has imposed it. Absent for an API key, and a user who is no longer known.
	By *identity.User `json:"by,omitempty"`
}

// bannedUsers returns a page of the server-wide bans. Requires an API key, or the moderator or owner role.
func (s *Service) bannedUsers(ctx context.Context, c caller.Caller, in bansParams) (caller.Continuation, error) {
	if err := identity.CheckIdentifier("after", in.After); err != nil && in.After != "" {
		return nil, err
	}
	return s.cfg.Accounts.Confirmed(ctx, c, policy.ManageAccounts, func(ctx context.Context) (any, error) {
		found, err := s.store.Bans(ctx, in.After, accounts.PageSize, time.Now())
		result := bansResult{make([]banObject, len(found))}
		for i, b := range found {
			result.Bans[i] = banObject{
				b.User, b.Reason, b.CreatedAt.UnixMilli(), caller.Millis(b.Expires), mayLift(c)(b.DecidedBy) != nil,
				b.Name, accountwire.BannedBy(b.BanDetails),
			}
		}
		return result, err
	}), nil
}

// eraseUser ends the sessions of a user without an account, and deletes what `delete_account` deletes: messages,
// reactions, files, roles and the name. A server-wide ban remains. It can be repeated. Requires an API key.
func (s *Service) eraseUser(ctx context.Context, _ caller.Caller, in tokenUserParams) (caller.Continuation, error) {
	return s.cfg.Accounts.Continuation(ctx, func(ctx context.Context) (any, error) {
		if err := s.cfg.Accounts.CheckTokenUser(ctx, in.User); err != nil {
			return nil, err
		}
		if err := s.publishUserEvent(ctx, userEvent{User: in.User, Disconnect: true}); err != nil {
			return nil, err
		}
		if err := s.cfg.Erase(ctx, in.User); err != nil {
			return nil, err
		}
		s.cfg.Deleted(in.User)
		return struct{}{}, nil
	}), nil
}
