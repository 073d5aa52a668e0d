package accounts

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"strings"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/cors"
	"hubbub/internal/edge"
	"hubbub/internal/storage"
	"hubbub/service/user/accounts/accountdb"
)

const maxPeople = 100 // per response

type peopleParams struct {
	// Up to 100 user IDs. The connection is notified of changes to the last 500 users it requested.
	Users []string `json:"users,omitempty"`
	// A name or login prefix, instead of `users`.
	Search *string `json:"search,omitempty"`
}

// people looks up to 100 users, with or without an account.
func (p *Service) people(ctx context.Context, c caller.Caller, in peopleParams) (caller.Continuation, error) {
	users := in.Users
	switch {
	case (in.Search != nil) == (users != nil):
		return nil, wire.InvalidParams("exactly one of users and search is required")
	case len(users) > maxPeople:
		return nil, wire.Invalid("users has %d IDs, the maximum is %d", len(users), maxPeople)
	case in.Search != nil && (c.Guest || !c.Grants.List):
		return nil, wire.Forbidden("not allowed to search for users")
	}
	return p.continuation(ctx, func(ctx context.Context) (any, error) {
		found := []personObject{}
		if in.Search != nil {
			all, err := p.store.List(ctx, accountdb.Query{Search: *in.Search, State: accountdb.Active, Limit: maxPeople})
			for _, a := range all {
				found = append(found, personOnWire(a))
			}
			return peopleResult{found}, err
		}
		p.watchers.add(c.Seat, users)
		all, err := p.store.People(ctx, users)
		for _, known := range all {
			if known.Account != nil {
				found = append(found, personOnWire(*known.Account))
			} else {
				found = append(found, personObject{ID: known.ID, Name: known.Name})
			}
		}
		return peopleResult{found}, err
	}), nil
}

type peopleResult struct {
	People []personObject `json:"people"`
}

// administer returns the continuation of a method that requires the given role. me is the caller's current account. An
// API key acts as a moderator.
func (p *Service) administer(
	ctx context.Context, c caller.Caller, required accountdb.Role, f func(ctx context.Context, me accountdb.Account) (any, error),
) (caller.Continuation, error) {
	if err := requireAccount(c.Identity); err != nil && !c.Key {
		return nil, err
	}
	return p.continuation(ctx, func(ctx context.Context) (any, error) {
		me, err := p.administrator(ctx, c.Identity)
		switch {
		case err != nil:
			return nil, err
		case me.State != accountdb.Active || me.Role != accountdb.Owner && (required == accountdb.Owner || me.Role != accountdb.Moderator):
			return nil, wire.Forbidden("requires the server role %s", required)
		}
		return f(ctx, me)
	}), nil
}

func (p *Service) administrator(ctx context.Context, who identity.Identity) (accountdb.Account, error) {
	if who.Key {
		return accountdb.Account{User: who.User.ID, Name: who.User.Name, Role: accountdb.Moderator, State: accountdb.Active}, nil
	}
	return p.store.ByUser(ctx, who.User.ID)
}

type accountsParams struct {
	// A name or login prefix.
	Search string          `json:"search,omitempty"`
	State  accountdb.State `json:"state,omitempty" enum:"active,waiting,disabled"`
	// The last login of the previous page.
	After string `json:"after,omitempty"`
}

type accountsResult struct {
	// Up to 100 accounts, ordered by login.
	Accounts []accountObject `json:"accounts"`
}

// list returns a page of the server's accounts. Requires the moderator or owner role.
func (p *Service) list(ctx context.Context, c caller.Caller, in accountsParams) (caller.Continuation, error) {
	query := accountdb.Query{Search: in.Search, State: in.State, After: in.After, Limit: maxPeople}
	return p.administer(ctx, c, accountdb.Moderator, func(ctx context.Context, _ accountdb.Account) (any, error) {
		found, err := p.store.List(ctx, query)
		all := make([]accountObject, len(found))
		for i, a := range found {
			all[i] = accountOnWire(a)
		}
		return accountsResult{all}, err
	})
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
func (p *Service) changePerson(ctx context.Context, c caller.Caller, in changePersonParams) (caller.Continuation, error) {
	user, changes := in.User, accountdb.Changes{Role: in.Role, State: in.State}
	rest, err := p.administer(ctx, c, accountdb.Moderator, func(ctx context.Context, me accountdb.Account) (any, error) {
		if me.Role != accountdb.Owner {
			target, err := p.store.ByUser(ctx, user)
			switch {
			case err != nil:
				return nil, err
			case changes.Role != nil:
				return nil, wire.Forbidden("only owners can change roles")
			case target.Role != accountdb.Member:
				return nil, wire.Forbidden("only owners can change moderators and owners")
			}
		}
		a, err := p.store.Change(ctx, user, changes)
		if err != nil {
			return nil, err
		}
		p.cfg.Log.Info("account updated", "by", me.User, "user", user, "role", a.Role, "state", a.State)
		result := accountResult{accountOnWire(a)}
		if a.State == accountdb.Active {
			p.publish(ctx, accountEvent{User: user})
			return result, nil
		}
		p.cfg.Hooks.AccountUpdated(accountForWebhook(a))
		if err := p.store.RemoveOtherDevices(ctx, user, ""); err != nil {
			return nil, err
		}
		signOut := func() { p.publish(ctx, accountEvent{User: user, SignedOut: true, Others: true}) }
		if user == me.User {
			return caller.Last{Result: result, Then: signOut}, nil
		}
		signOut()
		return result, nil
	})
	if err != nil || c.Key { // an API key has no device to sign out
		return rest, err
	}
	return p.respondBeforeSignOut(c.Identity, rest), nil
}

// Link limits.
const (
	maxLinkRooms = 20
	maxLinkUses  = 10_000
	minLinkTTL   = 1000 // ms
	maxLinkTTL   = 366 * 24 * 60 * 60 * 1000
	resetTTL     = 24 * time.Hour
)

// linkParams are a NewLink of the protocol: the link to create.
type linkParams struct {
	// An invitation or a password reset link.
	Kind accountdb.LinkKind `json:"kind" enum:"invite,reset"`
	// The account to reset.
	User string `json:"user,omitempty"`
	// Rooms that the invitation also grants access to.
	Rooms []string `json:"rooms,omitempty"`
	// The maximum number of uses. Unlimited if omitted.
	Uses *int `json:"uses,omitempty"`
	// The lifetime in milliseconds. The link never expires if omitted.
	TTL *int `json:"ttl,omitempty"`
}

type newLinkResult struct {
	// For `remove_link`.
	ID string `json:"id"`
	// The full URL.
	Link string `json:"link"`
	// The URL's fragment.
	Secret string `json:"secret"`
	// Unix time in milliseconds.
	Expires int64 `json:"expires,omitempty"`
}

// createLink creates an invitation (moderators and owners) or a password reset link (owners only). A reset link is
// single-use and valid for one day.
func (p *Service) createLink(ctx context.Context, c caller.Caller, in linkParams) (caller.Continuation, error) {
	l, required := accountdb.Link{ID: identity.NewID(), Kind: in.Kind, Rooms: in.Rooms, CreatedAt: time.Now()}, accountdb.Moderator
	if in.Kind == accountdb.ResetLink {
		if in.User == "" {
			return nil, wire.InvalidParams("user is required")
		}
		l, required = resetLink(in.User, l.CreatedAt), accountdb.Owner
	} else if err := in.checkInvitation(&l); err != nil {
		return nil, err
	}
	return p.administer(ctx, c, required, func(ctx context.Context, me accountdb.Account) (any, error) {
		secret := identity.NewID()
		if err := p.store.AddLink(ctx, l, secret); err != nil {
			return nil, err
		}
		p.cfg.Log.Info("link created", "by", me.User, "kind", l.Kind, "for", l.User, "until", l.Expires)
		return newLinkResult{l.ID, p.address(c.Origin) + joinPath + secret, secret, caller.Millis(l.Expires)}, nil
	})
}

// resetLink returns a single-use password reset link that is valid for one day.
func resetLink(user string, now time.Time) accountdb.Link {
	once := 1
	return accountdb.Link{ID: identity.NewID(), Kind: accountdb.ResetLink, User: user, Uses: &once, Expires: now.Add(resetTTL), CreatedAt: now}
}

// ResetLink creates a password reset link for a login, for operators with database access.
func ResetLink(ctx context.Context, db *storage.DB, login string) (string, error) {
	store := accountdb.New(db)
	a, err := store.ByLogin(ctx, login)
	if err != nil {
		return "", fmt.Errorf("find account %q: %w", login, err)
	}
	settings, err := store.Settings(ctx)
	if err != nil {
		return "", err
	}
	secret := identity.NewID()
	if err := store.AddLink(ctx, resetLink(a.User, time.Now()), secret); err != nil {
		return "", err
	}
	return settings[accountdb.Address] + joinPath + secret, auditCommand(ctx, db, "link.created", a.User, map[string]any{"kind": accountdb.ResetLink})
}

func (in linkParams) checkInvitation(l *accountdb.Link) error {
	if len(l.Rooms) > maxLinkRooms {
		return wire.Invalid("rooms has %d names, the maximum is %d", len(l.Rooms), maxLinkRooms)
	}
	for _, name := range l.Rooms {
		if err := identity.CheckIdentifier("rooms", name); err != nil {
			return err
		}
	}
	if in.Uses != nil && (*in.Uses < 1 || *in.Uses > maxLinkUses) {
		return wire.Invalid("uses is %d, must be between 1 and %d", *in.Uses, maxLinkUses)
	}
	l.Uses = in.Uses
	if in.TTL != nil {
		ttl := *in.TTL
		if ttl < minLinkTTL || ttl > maxLinkTTL {
			return wire.Invalid("ttl is %d, must be between %d and %d ms", ttl, minLinkTTL, maxLinkTTL)
		}
		l.Expires = l.CreatedAt.Add(time.Duration(ttl) * time.Millisecond)
	}
	return nil
}

// joinPath is the web app's path for links.
const joinPath = "join#"

// address returns the base URL for a link. It prefers the caller's origin, unless that is a third-party site, which
// cannot serve the link.
func (p *Service) address(origin string) string {
	foreign := cors.Match(p.cfg.Origins(), origin)
	// Without a configured URL the server knows only a loopback address, and may be behind a proxy.
	configured := !isLocal(p.cfg.Address) || isLocal(origin)
	if origin == "" || foreign && configured {
		return p.cfg.Address
	}
	return strings.TrimSuffix(origin, "/") + "/"
}

// isLocal reports whether a URL has a loopback host.
func isLocal(address string) bool {
	u, err := url.Parse(address)
	return err == nil && edge.IsLoopback(net.JoinHostPort(u.Hostname(), u.Port()))
}

type linksResult struct {
	Links []linkObject `json:"links"`
}

func (p *Service) listLinks(ctx context.Context) (any, error) {
	found, err := p.store.Links(ctx, time.Now())
	return linksResult{linksOnWire(found)}, err
}

// links lists the valid invitations and reset links. Requires the moderator or owner role.
func (p *Service) links(ctx context.Context, c caller.Caller, _ struct{}) (caller.Continuation, error) {
	return p.administer(ctx, c, accountdb.Moderator, func(ctx context.Context, _ accountdb.Account) (any, error) {
		return p.listLinks(ctx)
	})
}

type removeLinkParams struct {
	// The link ID.
	Link string `json:"link"`
}

// removeLink revokes a link. Requires the moderator or owner role.
func (p *Service) removeLink(ctx context.Context, c caller.Caller, in removeLinkParams) (caller.Continuation, error) {
	return p.administer(ctx, c, accountdb.Moderator, func(ctx context.Context, _ accountdb.Account) (any, error) {
		if err := p.store.RemoveLink(ctx, in.Link); err != nil {
			return nil, err
		}
		return p.listLinks(ctx)
	})
}

type serverParams struct {
	// An empty string removes the name.
	Name *string `json:"name,omitempty"`
	// The sign-up policy.
	Registration *string `json:"registration,omitempty" enum:"invite,approve,open,closed"`
}

type homeResult struct {
	Home *Home `json:"home"`
}

// changeServer sets the server's name or sign-up policy. Requires the owner role.
func (p *Service) changeServer(ctx context.Context, c caller.Caller, in serverParams) (caller.Continuation, error) {
	values := make(map[accountdb.Setting]string)
	if in.Name != nil {
		values[accountdb.ServerName] = *in.Name
		if *in.Name != "" {
			if err := identity.CheckName(*in.Name); err != nil {
				return nil, err
			}
		}
	}
	if in.Registration != nil {
		values[accountdb.Registration] = *in.Registration
	}
	return p.administer(ctx, c, accountdb.Owner, func(ctx context.Context, me accountdb.Account) (any, error) {
		if err := p.store.Set(ctx, values); err != nil {
			return nil, err
		}
		p.cfg.Log.Info("server settings updated", "by", me.User, "settings", values)
		p.publish(ctx, accountEvent{Server: true})
		return homeResult{p.Home(ctx, c.Identity, c.Origin)}, nil
	})
}

// FirstOwner returns the link that creates the first owner, or "" once an owner exists.
func (p *Service) FirstOwner(ctx context.Context) (string, error) {
	select {
	case <-p.cfg.DB.Opened():
	case <-ctx.Done():
		return "", ctx.Err()
	}
	secret, err := p.store.FirstOwner(ctx, identity.NewID(), time.Now())
	if err != nil || secret == "" {
		return "", err
	}
	return p.cfg.Address + joinPath + secret, nil
}
