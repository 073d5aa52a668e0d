package roomcatalog

import (
	"net/netip"

	"hubbub/api/caller"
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
	door := policy.Door{Covered: v.Grants.MayEnter(name), Guest: v.Guest}
	if e == nil {
		return policy.Admit(door)
	}
	door.Banned = e.bans(v.Identity, v.Network)
	door.Invited = v.Grants.Admin || v.Grants.Names(name, e.CreatedAt) ||
		(e.isInvited(v.User.ID) || e.isModeratedBy(v.Identity)) && e.bannedSponsors(v.User.ID) == nil
	switch e.Enter {
	case EnterMembers:
		door.Level = policy.MembersOnly
	case EnterInvited:
		door.Level = policy.Nobody
	}
	return policy.Admit(door)
}

// admits reports whether the viewer may enter the room and read its content.
func (e *entry) admits(v Viewer) bool { return accessTo(e.Name, e, v) == policy.Admitted }

// isListedFor reports whether lists may show a room and its participants to the viewer. That takes
// the list grant or an invitation to the room, and for a persistent room also access to it.
func isListedFor(name string, e *entry, v Viewer) bool {
	if !v.Grants.List && (!hasInvitation(v.Identity) || v.Grants.Room != name) {
		return false
	}
	if v.Grants.Admin { // moderates every room, whichever one the token may join
		v.Grants.Room = "*"
	}
	return e == nil || e.admits(v)
}

func hasInvitation(who identity.Identity) bool { return who.Guest && who.Grants.Room != "*" }

// IsListed reports whether lists may show a room and its participants to the viewer. It is false for
// every room until the catalog is loaded. It does not block.
func (r *Rooms) IsListed(name string, v Viewer) bool {
	c := r.current.Load()
	return c.loaded && isListedFor(name, c.byName[name], v)
}

// Admit returns a protocol error unless the user may enter a room and read its content. It does not
// block.
func (r *Rooms) Admit(name string, who identity.Identity, network netip.Prefix) error {
	c := r.current.Load()
	switch accessTo(name, c.byName[name], Viewer{Identity: who, Network: network}) {
	case policy.NotCovered:
		return wire.Forbidden("token is not valid for this room")
	case policy.Banned:
		return wire.Banned("you are banned from this room")
	case policy.NeedsAccount:
		return wire.Forbidden("this room requires an account or an invitation")
	case policy.NeedsInvitation:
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
