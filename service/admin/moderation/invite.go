package moderation

import (
	"cmp"
	"context"
	"time"

	"hubbub/api/caller"
	"hubbub/api/grants"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/room"
)

// Invitation lifetimes, in milliseconds.
const (
	minInvitation     = 1000
	maxInvitation     = 366 * defaultInvitation
	defaultInvitation = 24 * 60 * 60 * 1000
)

type inviteParams struct {
	caller.RoomParams

	// The lifetime in milliseconds, from 1,000 to 366 days; one day by default.
	TTL *int `json:"ttl,omitempty"`
}

// inviteResult is an Invitation of the protocol: a token that admits its bearer to a room. It is empty if guests need
// no token, so that a plain link suffices.
type inviteResult struct {
	Token string `json:"token,omitempty"`
	// When it expires, in Unix milliseconds.
	Expires int64 `json:"expires,omitempty"`
	// For `revoke_grants`, in a persistent room.
	ID string `json:"id,omitempty"`
}

// invite creates a token that admits its bearer to a room. It requires a host or a token with `admin`, unless the room
// is `inviting`. The token admits guests only while its creator may invite.
func (s *Service) invite(ctx context.Context, c caller.Request, in inviteParams) (any, error) {
	ttl, err := lifetimeOf(in.TTL, defaultInvitation)
	if err != nil {
		return nil, err
	}
	name, _ := in.Target(c.Caller)
	if needed, err := s.needsInvitation(name); !needed {
		return inviteResult{}, err
	}
	token, made, err := s.createInvitation(ctx, c, name, ttl)
	if err != nil {
		return nil, err
	}
	return inviteResult{Token: token, Expires: made.Expires.UnixMilli(), ID: made.Grants.ID}, nil
}

// lifetimeOf checks a requested lifetime, in milliseconds.
func lifetimeOf(requested *int, byDefault int) (int, error) {
	if requested == nil {
		return byDefault, nil
	}
	if *requested < minInvitation || *requested > maxInvitation {
		return 0, wire.Invalid("ttl is %d, must be %d to %d ms", *requested, minInvitation, maxInvitation)
	}
	return *requested, nil
}

// needsInvitation returns false if a room's address admits guests, or with an error if nothing does.
func (s *Service) needsInvitation(name string) (bool, error) {
	if room.IsCall(name) {
		return false, wire.Forbidden("nobody can be invited to a call")
	}
	return !s.cfg.Tokens.HaveGuests() || s.cfg.Catalog.NeedsInvitation(name), nil
}

// limitExpiry ends an invitation with its creator's session, unless they moderate the room. Otherwise guests could stay
// for ever by inviting themselves again.
func limitExpiry(c caller.Caller, name string, wanted time.Time) time.Time {
	isLimited := c.RankIn(name) < policy.RoomHost || c.Grants.Confined
	if isLimited && !c.Expires.IsZero() && c.Expires.Before(wanted) {
		return c.Expires
	}
	return wanted
}

// createInvitation signs and lists an invitation, and returns its token and content.
func (s *Service) createInvitation(
	ctx context.Context, c caller.Request, name string, ttl int,
) (token string, made identity.Token, err error) {
	own := s.cfg.InvitationKey() // signs where there are no API keys
	if len(own) == 0 && !s.cfg.Tokens.HaveTokens() {
		return "", made, wire.Unavailable("database unavailable")
	}
	// Tokens have one-second resolution, so round up.
	expires := time.Now().Add(time.Duration(ttl)*time.Millisecond + time.Second - 1).Truncate(time.Second)
	expires = limitExpiry(c.Caller, name, expires)
	claims := identity.InvitationTo(name, s.cfg.Catalog.IssueTime(name))
	claims.By, claims.Created = c.ActingFor(name), s.cfg.Grants.IssueTime(name)
	if c.IsInvited() { // they pass on what they were given
		claims.Via, claims.From = cmp.Or(c.Grants.Via, c.Grants.By), cmp.Or(c.Grants.From, c.Grants.ID)
	}
	token, err = s.cfg.Tokens.Invite(claims, expires, own)
	if err != nil {
		return "", made, err
	}
	claims.ID = identity.InvitationID(token)
	if s.cfg.Grants.Add(ctx, grants.OfInvitation(claims, expires), c.QuotaKey.Network, c.RankIn(name)) {
		s.cfg.Catalog.Log(name, c.Identity, "invite", "")
	}
	c.LogAction("invited", "room", name, "by", c.User.ID, "until", expires)
	return token, identity.Token{Expires: expires, Grants: claims}, nil
}
