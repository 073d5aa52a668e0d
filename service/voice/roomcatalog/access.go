package roomcatalog

import (
	"cmp"
	"net/netip"
	"time"

	"hubbub/api/caller"
	"hubbub/api/grants"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Viewer is the subject of an access check. Guests are also banned by their network; the zero Prefix
// is an unknown network.
type Viewer = caller.Viewer

// accessTo is the one access check for rooms: joins, lists, history, search, downloads, exports and
// notifications all go through it. e is nil for an ephemeral room, whose bans and lock live in the
// room itself and apply to joins only.
func accessTo(name string, e *entry, v Viewer) policy.Admission {
	return policy.Admit(doorTo(name, e, v))
}

func doorTo(name string, e *entry, v Viewer) policy.Door {
	door := policy.Door{Covered: v.Grants.MayEnter(name), Guest: v.Guest}
	if e == nil {
		return door
	}
	door.Banned, door.Level = e.bans(v.Identity, v.Network), levelOfEnter(e.Enter)
	door.Covered = door.Covered && !e.hasRevoked(v.Identity)
	member := (e.isInvited(v.User.ID) || e.isModeratedBy(v.Identity)) && e.bannedSponsors(v.User.ID) == nil
	switch {
	case e.isOrphan(v.Identity):
	case e.excludes(v.Identity): // moderators manage the groups
		own := e.people[v.User.ID]
		door.Invited = member && own.Role != "" && !own.VisitOnly
	default:
		door.Invited = member || v.Grants.Admin || e.isNamedBy(v.Grants) && !e.hasRemoved(v.Identity)
	}
	return door
}

func levelOfEnter(enter string) policy.Level {
	switch enter {
	case EnterMembers:
		return policy.MembersOnly
	case EnterInvited:
		return policy.Nobody
	}
	return policy.Everyone
}

func (e *entry) isNamedBy(claims identity.Grants) bool {
	switch {
	case claims.NotPrivate && e.Enter == EnterInvited:
		return e.wasKept(claims)
	case claims.ID == "" || e.cfg == nil:
		return claims.Names(e.Name, e.invitationsSince())
	}
	return e.cfg.Grants.Opens(claims, e.Name, e.invitationsSince())
}

// hasRemoved reports whether a guest was removed from a private room since their invitation was created. Without
// RemoveUnadmitted, the invitation still admits them.
func (e *entry) hasRemoved(who identity.Identity) bool {
	d, isDecided := e.people[who.User.ID]
	isRevoked := isDecided && d.Role == "" && !d.VisitOnly && d.By != d.User
	isStrict := e.RemoveUnadmitted && e.Enter == EnterInvited
	return who.Guest && isStrict && isRevoked && d.At.UnixMilli() > who.Grants.Created
}

// wasKept reports whether a host has chosen to keep an invitation, when the room was narrowed or promoted.
func (e *entry) wasKept(claims identity.Grants) bool {
	if claims.Room != e.Name || e.cfg == nil {
		return false
	}
	wasPromotedAsPrivate := !e.LinksSince.IsZero() && e.EnterAt.Equal(e.CreatedAt)
	return wasPromotedAsPrivate && claims.Created <= e.CreatedAt.UnixMilli() ||
		e.cfg.Grants.WasKept(claims, e.invitationsSince())
}

// invitationsSince returns the time before which an invitation was for another room of this name.
func (e *entry) invitationsSince() time.Time { return cmp.Or(e.LinksSince, e.CreatedAt) }

func (e *entry) hasRevoked(who identity.Identity) bool {
	return who.Grants.ID != "" && who.Grants.Room == e.Name && e.cfg != nil &&
		e.cfg.Grants.IsRevoked(grants.OfInvitation(who.Grants, who.Expires))
}

// excludes reports whether a server moderator's rank gives them no access to the room.
func (e *entry) excludes(who identity.Identity) bool {
	if !e.ExcludeModerators || e.Enter != EnterInvited || !who.Grants.Admin || who.Key || who.Signer != "" {
		return false
	}
	account, known := e.cfg.Account(who.User.ID)
	return account.Rank != 0 && account.Rank < policy.Owner || !known && who.Device != ""
}

// isOrphan reports whether a user is a bot whose creator, who knows its token, is disabled.
func (e *entry) isOrphan(who identity.Identity) bool {
	if e.Enter != EnterInvited || who.Guest || e.cfg == nil {
		return false
	}
	bot, _ := e.cfg.Account(who.User.ID)
	if bot.Creator == "" {
		return false
	}
	creator, _ := e.cfg.Account(bot.Creator)
	return creator.Rank != 0 && !creator.Active
}

// admits reports whether the viewer may enter the room and read its content.
func (e *entry) admits(v Viewer) bool { return accessTo(e.Name, e, v) == policy.Admitted }

// isListedFor reports whether lists may show a room and its participants to the viewer. That takes
// the list grant or an invitation to the room, and for a persistent room also access to it.
func isListedFor(name string, e *entry, v Viewer) bool {
	if !v.Grants.List && (!v.IsInvited() || v.Grants.Room != name) {
		return false
	}
	if v.Grants.Admin { // moderates every room, whichever one the token may join
		v.Grants.Room = "*"
	}
	return e == nil || e.admits(v)
}

// IsListed reports whether lists may show a room and its participants to the viewer. It is false for
// every room until the catalog is loaded. It does not block.
func (r *Catalog) IsListed(name string, v Viewer) bool {
	c := r.current.Load()
	return c.loaded && isListedFor(name, c.byName[name], v)
}

// Admit returns a protocol error unless the user may enter a room and read its content. It does not
// block.
func (r *Catalog) Admit(name string, who identity.Identity, network netip.Prefix) error {
	c := r.current.Load()
	switch accessTo(name, c.byName[name], Viewer{Identity: who, Network: network}) {
	case policy.NotCovered:
		if who.Grants.MayEnter(name) {
			return wire.Forbidden("a host has revoked the invitation")
		}
		return wire.Forbidden("token is not valid for this room")
	case policy.Banned:
		return wire.Banned("you are banned from this room")
	case policy.NeedsAccount:
		return wire.Forbidden("this room requires an account or an invitation")
	case policy.NeedsInvitation:
		if c.byName[name].isOrphan(who) {
			return wire.Forbidden("this bot's creator is disabled: it needs a new token to enter private rooms")
		}
		if c.byName[name].bannedSponsors(who.User.ID) != nil {
			return wire.Forbidden("whoever let you into this room is banned from it: ask a host for a new invitation")
		}
		return wire.Forbidden("this room requires an invitation")
	case policy.Admitted:
	}
	if !c.loaded || !r.cfg.Records.Loaded() {
		return wire.Unavailable("database unavailable, room permissions are not loaded yet")
	}
	return nil
}
