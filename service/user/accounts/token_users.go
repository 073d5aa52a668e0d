package accounts

import (
	"context"
	"errors"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/service/admin/audit/auditdb"
	"hubbub/service/user/accounts/accountdb"
)

// TokenUserMethods returns the methods with which a backend manages the users of its access tokens.
func (p *Service) TokenUserMethods() []caller.Method {
	return []caller.Method{
		caller.Serve[struct{}]("ban_user", p.banUser, wire.UsesDatabase),
		caller.Serve[struct{}]("unban_user", p.unbanUser, wire.UsesDatabase),
		caller.Serve[bansResult]("banned_users", p.bannedUsers, wire.UsesDatabase),
		caller.Serve[struct{}]("erase_user", p.eraseUser, wire.UsesDatabase),
	}
}

var errNeedsKey = wire.Forbidden("requires an API key")

// checkTokenUser fails unless user can be the subject of an access token and has no account.
func (p *Service) checkTokenUser(ctx context.Context, user string) error {
	if err := identity.CheckIdentifier("user", user); err != nil {
		return err
	}
	if identity.IsKeyUser(user) {
		return wire.Invalid("user is an API key")
	}
	_, err := p.store.ByUser(ctx, user)
	switch {
	case err == nil:
		return wire.Conflict("this user has an account: disable it with change_person")
	case errors.Is(err, accountdb.ErrNotFound):
		return nil
	}
	return err
}

type banParams struct {
	// The `sub` of the user's access tokens.
	User string `json:"user"`
	// Up to 200 characters. The user does not see it.
	Reason string `json:"reason,omitempty"`
	// The duration in milliseconds. The ban never expires if omitted.
	TTL *int `json:"ttl,omitempty"`
}

// banUser bans a user without an account from the whole server. Their sessions end on all nodes, and their access
// tokens are refused with 403. Requires an API key, or the moderator or owner role.
func (p *Service) banUser(ctx context.Context, c caller.Caller, in banParams) (caller.Continuation, error) {
	ban := accountdb.Ban{User: in.User, Reason: in.Reason, CreatedAt: time.Now()}
	if checkAbout(in.Reason) != nil {
		return nil, wire.Invalid("reason must be one line of at most %d characters", maxAbout)
	}
	if in.TTL != nil {
		if *in.TTL < minLinkTTL || *in.TTL > maxLinkTTL {
			return nil, wire.Invalid("ttl is %d, must be between %d and %d ms", *in.TTL, minLinkTTL, maxLinkTTL)
		}
		ban.Expires = ban.CreatedAt.Add(time.Duration(*in.TTL) * time.Millisecond)
	}
	return p.administer(ctx, c, accountdb.Moderator, func(ctx context.Context, _ accountdb.Account) (any, error) {
		if err := p.checkTokenUser(ctx, in.User); err != nil {
			return nil, err
		}
		if err := p.store.AddBan(ctx, ban); err != nil {
			return nil, err
		}
		return struct{}{}, p.publishUserEvent(ctx, userEvent{User: in.User})
	})
}

type tokenUserParams struct {
	// The `sub` of the user's access tokens.
	User string `json:"user"`
}

// unbanUser lifts a server-wide ban. It succeeds if there is none. Requires an API key, or the moderator or owner role.
func (p *Service) unbanUser(ctx context.Context, c caller.Caller, in tokenUserParams) (caller.Continuation, error) {
	if err := identity.CheckIdentifier("user", in.User); err != nil {
		return nil, err
	}
	return p.administer(ctx, c, accountdb.Moderator, func(ctx context.Context, _ accountdb.Account) (any, error) {
		if err := p.store.RemoveBan(ctx, in.User); err != nil {
			return nil, err
		}
		return struct{}{}, p.publishUserEvent(ctx, userEvent{User: in.User})
	})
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
}

// bannedUsers returns a page of the server-wide bans. Requires an API key, or the moderator or owner role.
func (p *Service) bannedUsers(ctx context.Context, c caller.Caller, in bansParams) (caller.Continuation, error) {
	if err := identity.CheckIdentifier("after", in.After); err != nil && in.After != "" {
		return nil, err
	}
	return p.administer(ctx, c, accountdb.Moderator, func(ctx context.Context, _ accountdb.Account) (any, error) {
		found, err := p.store.Bans(ctx, in.After, maxPeople, time.Now())
		result := bansResult{make([]banObject, len(found))}
		for i, b := range found {
			result.Bans[i] = banObject{b.User, b.Reason, b.CreatedAt.UnixMilli(), caller.Millis(b.Expires)}
		}
		return result, err
	})
}

// eraseUser ends the sessions of a user without an account, and deletes what `delete_account` deletes: messages,
// reactions, files, roles and the name. A server-wide ban remains. It can be repeated. Requires an API key.
func (p *Service) eraseUser(ctx context.Context, c caller.Caller, in tokenUserParams) (caller.Continuation, error) {
	if !c.Key {
		return nil, errNeedsKey
	}
	return p.continuation(ctx, func(ctx context.Context) (any, error) {
		if err := p.checkTokenUser(ctx, in.User); err != nil {
			return nil, err
		}
		if err := p.publishUserEvent(ctx, userEvent{User: in.User, Disconnect: true}); err != nil {
			return nil, err
		}
		for _, data := range p.cfg.UserData {
			if err := data.Erase(ctx, in.User); err != nil {
				return nil, err
			}
		}
		p.cfg.Hooks.AccountDeleted(in.User)
		return struct{}{}, nil
	}), nil
}

// exportUser downloads the data of a user without an account, like `GET /v1/account/export`. Requires an API key.
func (p *Service) exportUser(ctx context.Context, r *request) (int, any, error) {
	key, err := p.cfg.AuthenticateKey(r.Request)
	if err != nil {
		return 0, nil, err
	}
	user := r.PathValue("id")
	if err := p.checkTokenUser(ctx, user); err != nil {
		return 0, nil, err
	}
	known, err := p.store.People(ctx, []string{user})
	if err != nil {
		return 0, nil, err
	}
	if len(known) == 0 {
		return 0, nil, wire.NotFound("no data is stored for this user")
	}
	// Without the grants of a token, so the export has nothing that only a token could open.
	who := identity.Identity{User: identity.User{ID: user, Name: known[0].Name}}
	return 0, nil, p.download(ctx, r, user, func(context.Context) (ownData, error) {
		p.audit(r, auditdb.Event{Class: auditdb.Admin, Action: "user.exported", Actor: key.User.ID, Target: user})
		return ownData{who: who, name: user, head: map[string]any{"user": who.User}}, nil
	})
}
