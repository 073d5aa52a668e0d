package roomcatalog

import (
	"slices"
	"time"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// maxIssuers limits how far a host role is traced back through those who passed it on.
const maxIssuers = 8

// isAbove reports whether role a allows more than b. No role ranks with a speaker's, which is the usual default.
func isAbove(a, b string) bool {
	level := func(role string) int {
		if role == "" {
			role = roleSpeaker
		}
		return slices.Index([]string{roleBanned, roleListener, roleSpeaker, roleHost}, role)
	}
	return level(a) > level(b)
}

// DecidedBy returns the rank behind the stored ban or demotion that giving a user this role would lift, or 0. It does
// not block.
func (r *Catalog) DecidedBy(name, user, role string) policy.Rank {
	e := r.current.Load().byName[name]
	if e == nil {
		return 0
	}
	if d := e.people[user]; role == "" || isAbove(role, d.Role) {
		return d.Rank
	}
	return 0
}

// CheckAmongHosts returns an error if giving a user a role, or "banned", is more than one host may do to another. It
// does not block.
func (r *Catalog) CheckAmongHosts(c caller.Caller, name, user, role string) error {
	e := r.current.Load().byName[name]
	if e == nil || user == c.User.ID || c.RankIn(name) >= policy.Moderator {
		return nil
	}
	issuers, _ := r.hostIssuers(e, c.User.ID)
	switch d := e.people[user]; {
	case user == e.Maker:
		if e.ProtectCreator && d.Role == roleHost && role != roleHost {
			return wire.Forbidden("only server moderators may ban or demote this room's creator")
		}
	case d.Role == roleBanned && d.By != c.User.ID && slices.Contains(issuers, user):
		return wire.Forbidden("you owe your host role to this user: another host has to change their ban")
	}
	return nil
}

// rankAfter returns the rank to store with a user's new role. before is their present role, or "" if they have none.
// A restriction that is only tightened keeps the higher rank, or else the next step could undo both.
func (e *entry) rankAfter(user, before, role string, by policy.Rank) policy.Rank {
	previous := e.people[user]
	switch {
	case role == "" || isAbove(role, previous.Role):
		return 0
	case role == roleBanned || before != "" && isAbove(before, role):
		return max(previous.Rank, by)
	}
	return previous.Rank
}

// isInvited reports whether a user's own role, or one of their groups, gives them access.
func (e *entry) isInvited(user string) bool {
	d := e.people[user]
	return d.Role != "" && !d.VisitOnly || e.roleByGroups(user) != ""
}

// bannedSponsors returns who gave a user their role, who gave that user theirs, and so on, if this leads to somebody who
// is banned from the room. The role then gives no access. A host depends only on a server moderator's ban, or else one
// host could not ban another without locking themselves out.
func (e *entry) bannedSponsors(user string) (sponsors []string) {
	for d := e.people[user]; d.Role != "" && d.Role != roleBanned && len(sponsors) < maxIssuers; d = e.people[d.By] {
		if d.By == "" || d.By == d.User || e.roleByGroups(d.User) != "" {
			break
		}
		sponsors = append(sponsors, d.By)
		if ban := e.people[d.By]; ban.Role == roleBanned && (d.Role != roleHost || ban.Rank >= policy.Moderator) {
			return sponsors
		}
	}
	return nil
}

// keepsIssuer reports whether an assignment must leave a host role as it is. Otherwise hosts could detach their roles
// from whoever gave them.
func (e *entry) keepsIssuer(user, role string, by policy.Rank) bool {
	return role == roleHost && e.people[user].Role == roleHost && by < policy.Moderator
}

// hostIssuers returns who gave a user the host role, who gave it to them, and so on. restricted is set if a server
// moderator has since banned, demoted or muted one of them in the room.
func (r *Catalog) hostIssuers(e *entry, user string) (issuers []string, restricted bool) {
	isNew := func(by string) bool { return by != "" && by != user && !slices.Contains(issuers, by) }
	for by := e.hostIssuer(user); isNew(by) && len(issuers) < maxIssuers; by = e.hostIssuer(by) {
		issuers = append(issuers, by)
		mute, _ := r.cfg.Records.Get(kindServerMute, recordOwner(e.Key), by)
		restricted = restricted || max(e.people[by].Rank, decodeMute(mute).Rank) >= policy.Moderator
	}
	return issuers, restricted
}

// hostIssuer returns who gave the host role to a user or to one of their groups, or "".
func (e *entry) hostIssuer(user string) (by string) {
	switch own := e.people[user]; {
	case own.Role == roleHost:
		return own.By
	case own.Role != "":
		return ""
	}
	for _, g := range e.groups {
		if _, is := slices.BinarySearch(g.members, user); is && g.role == roleHost {
			by = max(by, g.issuer) // the same one on every node
		}
	}
	return by
}

// decidedForGuest returns the highest rank behind a ban or demotion of a guest's address, which a role of their own
// would override. network is "" if the guest's address is unknown, so that any may be theirs.
func (e *entry) decidedForGuest(network, role string) (rank policy.Rank) {
	for _, d := range e.people {
		if d.Network != "" && (network == "" || d.Network == network) && isAbove(role, d.Role) {
			rank = max(rank, d.Rank)
		}
	}
	return rank
}

// IsReplaced reports whether another user has created a persistent room of this name since a time. It does not block.
func (r *Catalog) IsReplaced(name, user string, since time.Time) bool {
	e := r.current.Load().byName[name]
	return e != nil && e.CreatedAt.After(since) && e.Maker != user
}

// isSuspended reports whether a user's host role is suspended.
func (r *Catalog) isSuspended(e *entry, user string) bool {
	issuers, restricted := r.hostIssuers(e, user)
	return restricted || slices.ContainsFunc(issuers, r.cfg.IsRestricted)
}
