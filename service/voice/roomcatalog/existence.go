package roomcatalog

import "time"

// IsPersistent reports whether a room is in the catalog. It does not block.
func (r *Catalog) IsPersistent(name string) bool {
	_, persistent := r.Find(name)
	return persistent
}

// InvitationsSince returns the time before which an invitation was for another room of a persistent room's name, or
// false for an ephemeral room. It does not block.
func (r *Catalog) InvitationsSince(name string) (time.Time, bool) {
	e := r.current.Load().byName[name]
	if e == nil {
		return time.Time{}, false
	}
	return e.invitationsSince(), true
}
