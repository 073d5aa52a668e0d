package roomcatalog

import (
	"cmp"
	"maps"
	"slices"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/service/voice/roomcatalog/roomdb"
)

// Names lists the persistent rooms. It does not block.
func (r *Catalog) Names() []string { return slices.Collect(maps.Keys(r.current.Load().byName)) }

// Title returns a persistent room's display name, or false for any other name. It does not block.
func (r *Catalog) Title(name string) (string, bool) {
	found, persistent := r.Find(name)
	return cmp.Or(found.Title, found.Name), persistent
}

// EachMember calls f for each user who has a role in a room, of their own or else through a group, which is then named.
// by is who gave an own role. f is called again for each further group. It does not block.
func (r *Catalog) EachMember(name string, f func(user, role, by, group string)) {
	e := r.current.Load().byName[name]
	if e == nil {
		return
	}
	for user, d := range e.people {
		if d.Role != "" && d.Role != roleBanned && (e.Enter != EnterInvited || admitsBy(d)) {
			f(user, d.Role, d.By, "")
		}
	}
	for _, g := range r.groupsOf(e) {
		for _, user := range r.cfg.Groups.Members(g.ID) {
			if e.roleByGroups(user) != "" {
				f(user, e.role(user), "", g.Name)
			}
		}
	}
}

// IsVisitOnly reports whether a user's role was given during a visit, and so gives no access to a private room. It does
// not block.
func (r *Catalog) IsVisitOnly(name, user string) bool {
	e := r.current.Load().byName[name]
	return e != nil && e.people[user].VisitOnly && !e.isInvited(user)
}

// IsHeldOut reports whether a user's role gives no access while whoever gave it is banned. It does not block.
func (r *Catalog) IsHeldOut(name, user string) bool {
	e := r.current.Load().byName[name]
	return e != nil && e.bannedSponsors(user) != nil
}

// admitsBy reports whether a stored role can give access to a private room. One that was given during a visit does only
// for a host.
func admitsBy(d roomdb.Decision) bool { return !d.VisitOnly || d.Role == roleHost }

// Log adds an entry to a persistent room's log in the background.
func (r *Decisions) Log(name string, by identity.Identity, action, detail string) {
	if e := r.current.Load().byName[name]; e != nil {
		record := roomdb.AuditRecord{By: caller.PersonOf(by), Action: action, Detail: shorten(detail), At: nowMillis()}
		r.enqueue(auditEntry{room: e.Key, record: record})
	}
}
