package roomcatalog

import "hubbub/api/access"

// Entitlement returns what a room's stored rules give a user. It returns false while this node lacks a fact that the
// rules depend on. It does not block.
func (r *Catalog) Entitlement(name string, v Viewer) (_ access.Entitlement, known bool) {
	c := r.current.Load()
	e := c.byName[name]
	if e == nil {
		return access.Entitlement{}, c.loaded
	}
	_, accountsLoaded := r.cfg.Account(v.User.ID)
	if !accountsLoaded || !r.cfg.Records.Loaded() || !r.cfg.Grants.Loaded() {
		return access.Entitlement{}, false
	}
	own, hasOwn := e.people[v.User.ID]
	door := doorTo(name, e, v)
	door.Banned = own.Role == roleBanned // a ban of an address spares the guests who are present
	withoutSpeak := entry{Room: e.Room, cfg: e.cfg, people: e.people, groups: e.groups}
	withoutSpeak.Speak = SpeakHosts
	return access.Entitlement{
		Room:              e.Key,
		Door:              door,
		Barred:            e.excludes(v.Identity) || e.isOrphan(v.Identity),
		Erased:            hasOwn && own.Role == "" && own.By == "",
		RemovesUnadmitted: e.RemoveUnadmitted,
		Role:              e.joinsAs(v.Identity),
		Assigned:          withoutSpeak.joinsAs(v.Identity),
		Suspended:         r.isSuspended(e, v.User.ID),
		EnterAt:           e.EnterAt,
		SpeakAt:           e.SpeakAt,
		DecidedAt:         own.At,
	}, true
}
