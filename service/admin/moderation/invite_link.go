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
)

const (
	defaultLinkTTL = 7 * defaultInvitation
	// A link is about to expire once less than 1/expiringFraction of its lifetime is left.
	expiringFraction = 10
)

// Modes of `invite_link`.
const (
	linkReuse    = "reuse"
	linkNew      = "new"
	linkExisting = "existing"
)

type inviteLinkParams struct {
	caller.RoomParams

	// The lifetime in milliseconds, from 1,000 to 366 days. A link with another lifetime is not reused. By default any
	// link is reused, and a new one lasts a week.
	TTL *int `json:"ttl,omitempty"`
	// `reuse`, the default, creates a link only if the caller has none. `new` always does. `existing` never does, and
	// is 404 instead.
	Mode string `json:"mode,omitempty" enum:"reuse,new,existing"`
}

// inviteLinkResult is an InviteLink of the protocol: an invitation for a link. It is empty if guests need no token.
type inviteLinkResult struct {
	// A code of 23 letters, or the signed token if the server cannot store a code.
	Token string `json:"token,omitempty"`
	// When it expires, in Unix milliseconds.
	Expires int64 `json:"expires,omitempty"`
	// For `revoke_grants`, in a persistent room.
	ID string `json:"id,omitempty"`
	// The lifetime that it was requested with, in milliseconds.
	TTL int `json:"ttl,omitempty"`
	// This request has created it.
	Created bool `json:"created,omitempty"`
}

// inviteLink returns the caller's invitation to a room as a short code, and creates one if they have none that works.
// It requires the same rights as `invite`.
func (s *Service) inviteLink(ctx context.Context, c caller.Request, in inviteLinkParams) (any, error) {
	if in.Mode != "" && in.Mode != linkReuse && in.Mode != linkNew && in.Mode != linkExisting {
		return nil, wire.Invalid("mode is %.64q, must be reuse, new or existing", in.Mode)
	}
	ttl, err := lifetimeOf(in.TTL, defaultLinkTTL)
	if err != nil {
		return nil, err
	}
	name, _ := in.Target(c.Caller)
	if needed, err := s.needsInvitation(name); !needed {
		return inviteLinkResult{}, err
	}
	var outage error
	if in.Mode != linkNew {
		var link inviteLinkResult
		link, outage = s.reusableLink(ctx, c.Caller, name)
		hasLifetime := in.TTL == nil || link.TTL == ttl
		if link.Token != "" && hasLifetime {
			return link, nil
		}
	}
	if in.Mode == linkExisting {
		return nil, cmp.Or[error](outage, wire.NotFound("you have no invite link to this room"))
	}
	token, made, err := s.createInvitation(ctx, c, name, ttl)
	if err != nil {
		return nil, err
	}
	if outage == nil {
		token = s.cfg.Codes.Shorten(ctx, token, made, ttl, c.QuotaKey.Network)
	}
	link := linkOf(token, made, ttl)
	link.Created = true
	return link, nil
}

func linkOf(token string, of identity.Token, ttl int) inviteLinkResult {
	return inviteLinkResult{Token: token, Expires: of.Expires.UnixMilli(), ID: of.Grants.ID, TTL: ttl}
}

// reusableLink returns the caller's newest link to a room if it is as good as a new one, or else the zero value.
func (s *Service) reusableLink(ctx context.Context, c caller.Caller, name string) (inviteLinkResult, error) {
	key := s.cfg.InvitationKey()
	token, ttl, err := s.cfg.Codes.Newest(ctx, c.User.ID, name, key)
	if err != nil {
		return inviteLinkResult{}, err
	}
	t, valid := s.cfg.Tokens.InvitedTo(token, key)
	if !valid || isAboutToExpire(t) || !s.couldCreate(c, t) || !s.admitsEveryone(t.Grants) {
		return inviteLinkResult{}, nil
	}
	return linkOf(identity.InviteCodeOf(token), t, ttl), nil
}

func isAboutToExpire(t identity.Token) bool {
	lifetime := t.Expires.Sub(time.UnixMilli(t.Grants.Created))
	return time.Until(t.Expires) < lifetime/expiringFraction
}

// couldCreate reports whether an invitation is still the caller's, and gives no more than this session could. Another
// token of the same user may have had more rights.
func (s *Service) couldCreate(c caller.Caller, t identity.Token) bool {
	name := t.Grants.Room
	_, adopted := s.cfg.Grants.Adopter(grants.OfInvitation(t.Grants, t.Expires))
	inTime := limitExpiry(c, name, t.Expires).Equal(t.Expires)
	return !adopted && inTime && t.Grants.By == c.ActingFor(name)
}

// admitsEveryone reports whether an invitation works for all whom a new one would admit.
func (s *Service) admitsEveryone(claims identity.Grants) bool {
	if s.cfg.Grants.CheckInvitation(claims, policy.Invite) != nil {
		return false
	}
	created, persistent := s.cfg.InvitationsSince(claims.Room)
	if !persistent {
		return true
	}
	return s.cfg.Grants.Opens(claims, claims.Room, created) && !s.cfg.Catalog.HasRemovalsSince(claims)
}
