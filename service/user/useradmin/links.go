package useradmin

import (
	"context"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"hubbub/api/caller"
	"hubbub/api/grants"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/cors"
	"hubbub/internal/edge"
	"hubbub/internal/policy"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
)

// Link limits.
const (
	maxLinkRooms = 20
	maxLinkUses  = 10_000
	resetTTL     = 24 * time.Hour
)

// linkObject is a Link of the protocol: a first-owner, invitation or password reset link.
type linkObject struct {
	ID   string             `json:"id"`
	Kind accountdb.LinkKind `json:"kind"`
	// The account that it resets.
	User string `json:"user,omitempty"`
	// Rooms that it also grants access to.
	Rooms []string `json:"rooms"`
	// The remaining uses. Absent if unlimited.
	Uses *int `json:"uses,omitempty"`
	// Unix time in milliseconds. Absent if the link never expires.
	Expires int64 `json:"expires,omitempty"`
	// Unix time in milliseconds.
	CreatedAt int64 `json:"createdAt"`
	// The creator's user ID. Absent for links from the command line and from earlier releases.
	Maker string `json:"maker,omitempty"`
	// The full URL, for the creator of a `copyable` invitation.
	Link string `json:"link,omitempty"`
	// For an invitation: whose rights it has now, how it was used, and whether it is suspended.
	Grant *grants.Object `json:"grant,omitempty"`
	// Never set: every moderator can revoke every link.
	Locked bool `json:"locked,omitempty"`
}

func (s *Service) linksOnWire(c caller.Caller, links []accountdb.Link, invitations []grants.Grant) []linkObject {
	all := make([]linkObject, len(links))
	for i, l := range links {
		all[i] = linkObject{
			l.ID,
			l.Kind,
			l.User,
			append([]string{}, l.Rooms...),
			l.Uses,
			caller.Millis(l.Expires),
			l.CreatedAt.UnixMilli(),
			l.Issuer.User,
			"",
			nil,
			false,
		}
		if at := slices.IndexFunc(invitations, func(g grants.Grant) bool { return g.ID == l.ID }); at >= 0 {
			all[i].Grant = &s.cfg.Grants.Describe(invitations[at : at+1])[0]
			all[i].Grant.Suspended = s.cfg.IsSuspended(l)
		}
		if l.Secret != "" && l.Issuer.User == c.User.ID {
			all[i].Link = s.address(c.Origin) + joinPath + l.Secret
		}
	}
	return all
}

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
	// Stores an invitation's secret, and not only its hash, so that `links` gives it to its creator again.
	Copyable bool `json:"copyable,omitempty"`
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
		if ttl < accounts.MinTTL || ttl > accounts.MaxTTL {
			return wire.Invalid("ttl is %d, must be between %d and %d ms", ttl, accounts.MinTTL, accounts.MaxTTL)
		}
		l.Expires = l.CreatedAt.Add(time.Duration(ttl) * time.Millisecond)
	}
	return nil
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

// Escalation implements [caller.Escalating].
func (in linkParams) Escalation(caller.Caller) policy.Action {
	if in.Kind == accountdb.ResetLink {
		return policy.ManageServer
	}
	return ""
}

// createLink creates an invitation (moderators and owners) or a password reset link (owners only). A reset link is
// single-use and valid for one day. A link works only while its creator could create it again.
func (s *Service) createLink(ctx context.Context, c caller.Caller, in linkParams) (caller.Continuation, error) {
	l := accountdb.Link{ID: identity.NewID(), Kind: in.Kind, Rooms: in.Rooms, CreatedAt: time.Now()}
	if in.Kind == accountdb.ResetLink {
		if in.User == "" {
			return nil, wire.InvalidParams("user is required")
		}
		l = resetLink(in.User, l.CreatedAt)
	} else if err := in.checkInvitation(&l); err != nil {
		return nil, err
	}
	return s.cfg.Accounts.Confirmed(ctx, c, l.Kind.Action(), func(ctx context.Context) (any, error) {
		for _, name := range l.Rooms {
			if err := c.May(policy.AssignRoles, caller.Target{Room: name}); err != nil {
				return nil, err
			}
		}
		// An intruder in an owner's account must not keep a way into others.
		l.Issuer = c.ActingFor("")
		secret := identity.NewID()
		if in.Copyable && l.Kind == accountdb.InviteLink {
			l.Secret = secret
		}
		if err := s.store.AddLink(ctx, l, secret); err != nil {
			return nil, err
		}
		s.cfg.Log.Info("link created", "by", c.User.ID, "kind", l.Kind, "for", l.User, "until", l.Expires)
		return newLinkResult{l.ID, s.address(c.Origin) + joinPath + secret, secret, caller.Millis(l.Expires)}, nil
	}), nil
}

// resetLink returns a single-use password reset link that is valid for one day.
func resetLink(user string, now time.Time) accountdb.Link {
	once := 1
	return accountdb.Link{
		ID:        identity.NewID(),
		Kind:      accountdb.ResetLink,
		User:      user,
		Uses:      &once,
		Expires:   now.Add(resetTTL),
		CreatedAt: now,
	}
}

// joinPath is the web app's path for links.
const joinPath = "join#"

// address returns the base URL for a link. It prefers the caller's origin, unless that is a third-party site, which
// cannot serve the link.
func (s *Service) address(origin string) string {
	foreign := cors.Match(s.cfg.Origins(), origin)
	// Without a configured URL the server knows only a loopback address, and may be behind a proxy.
	configured := !isLocal(s.cfg.Address) || isLocal(origin)
	if origin == "" || foreign && configured {
		return s.cfg.Address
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

func (s *Service) listLinks(ctx context.Context, c caller.Caller) (any, error) {
	found, err := s.store.Links(ctx, time.Now())
	if err != nil {
		return nil, err
	}
	s.cfg.Grants.AwaitUses(ctx, "")
	invitations, err := s.cfg.Grants.In(ctx, "")
	return linksResult{s.linksOnWire(c, found, invitations)}, err
}

// links lists the unexpired invitations and reset links. Requires the moderator or owner role.
func (s *Service) links(ctx context.Context, c caller.Caller, _ struct{}) (caller.Continuation, error) {
	return s.cfg.Accounts.Confirmed(ctx, c, policy.ManageAccounts, func(ctx context.Context) (any, error) {
		return s.listLinks(ctx, c)
	}), nil
}

type removeLinkParams struct {
	// The link ID.
	Link string `json:"link"`
}

// removeLink revokes a link. Requires an API key, or the moderator or owner role.
func (s *Service) removeLink(ctx context.Context, c caller.Caller, in removeLinkParams) (caller.Continuation, error) {
	return s.cfg.Accounts.Confirmed(ctx, c, policy.ManageAccounts, func(ctx context.Context) (any, error) {
		if err := s.store.RemoveLink(ctx, in.Link); err != nil {
			return nil, err
		}
		return s.listLinks(ctx, c)
	}), nil
}

// FirstOwner returns the link that creates the first owner, or "" once an owner exists.
func (s *Service) FirstOwner(ctx context.Context) (string, error) {
	select {
	case <-s.cfg.DB.Opened():
	case <-ctx.Done():
		return "", ctx.Err()
	}
	secret, err := s.store.FirstOwner(ctx, identity.NewID(), time.Now())
	if err != nil || secret == "" {
		return "", err
	}
	return s.cfg.Address + joinPath + secret, nil
}
