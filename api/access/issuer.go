package access

import (
	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/room"
)

// IssuerOf implements [caller.Guard].
func (c *Checker) IssuerOf(who caller.Viewer, seat caller.Seat, name string, personal bool) policy.Issuer {
	issuer := policy.Issuer{User: who.User.ID, Kind: kindOf(who.Identity)}
	if issuer.Kind == policy.TokenUser {
		issuer.Admin, issuer.Host = who.Grants.Admin, who.Grants.Role == room.Host
	}
	if personal {
		// The last revocation stands for the time of issue, so that the nodes' clocks need not agree.
		account, _ := c.facts.Account(who.User.ID)
		issuer.At = max(account.PasswordChanged.UnixMilli(), 1)
	}
	if name != "" {
		q := c.ask(who, policy.Moderate, caller.Target{})
		c.place(&q, who, seat, name)
		issuer.Host = issuer.Host || !q.standing.Persistent && q.actor.Role == policy.Host
	}
	return issuer
}

// CheckIssuer returns a protocol error unless the issuer of a credential may do an action now, wherever they are. The
// error is 401 if a new password has revoked the credential.
func (c *Checker) CheckIssuer(issuer policy.Issuer, action policy.Action, on caller.Target) error {
	if issuer.User == "" {
		return nil
	}
	if !c.facts.Loaded() {
		return wire.Unavailable("database unavailable, permissions are not loaded yet")
	}
	who, restrictions, revoked := c.identityOf(issuer, on.Room)
	if revoked {
		return wire.Unauthorized("this stopped working when its creator changed their password or was disabled")
	}
	q := c.ask(who, action, on)
	q.actor.Restrictions |= restrictions
	if q.rule.Role != policy.Outsider {
		c.place(&q, who, nil, on.Room)
		if !q.standing.Persistent || q.standing.KeptLinks && issuer.Host {
			q.recall(issuer)
		}
		q.actor.Present = true
	}
	return q.answerForIssuer()
}

// recall restores what an ephemeral room forgets: its hosts when they leave, and its settings when it is empty.
func (q *question) recall(issuer policy.Issuer) {
	switch {
	case q.standing.Demoted:
		q.actor.Role = min(q.actor.Role, policy.Speaker)
	case issuer.Host:
		q.actor.Role = policy.Host
	}
	if q.rule.Setting == policy.InvitingSetting && !issuer.Host && !q.standing.InvitesClosed {
		q.target.Level = policy.Everyone
	}
}

// identityOf returns an issuer as they would connect now.
func (c *Checker) identityOf(
	issuer policy.Issuer, name string,
) (who caller.Viewer, restrictions policy.Restriction, revoked bool) {
	who.Identity = identity.Member(identity.User{ID: issuer.User}, "", issuer.Admin)
	var gone bool
	switch issuer.Kind {
	case policy.Account, policy.Bot:
		account, known := c.facts.Account(issuer.User)
		who.Device, who.Bot, who.Grants.Admin = "issuer", issuer.Kind == policy.Bot, account.Rank >= policy.Moderator
		gone = known && !account.Active
		revoked = issuer.At != 0 && account.PasswordChanged.UnixMilli() > issuer.At
	case policy.APIKey:
		who.Key, who.Grants.Admin = true, true // also after the key's rotation
	default:
		// Their token admitted them to the room, and cannot be looked up.
		who.Guest, who.Grants.Room, gone = issuer.Kind == policy.Guest, name, c.facts.IsBanned(issuer.User)
		if issuer.Host && !who.Guest {
			who.Grants.Role = room.Host
		}
	}
	if gone {
		restrictions = policy.ServerBan
	}
	return who, restrictions, revoked
}
