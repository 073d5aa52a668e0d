package roomcatalog

import "time"

// IsPersistent reports whether a room is in the catalog. It does not block.
func (r *Catalog) IsPersistent(name string) bool {
	_, persistent := r.Find(name)
	return persistent
}

// CreatedAt returns when a persistent room was created, or false for an ephemeral room. It does not block.
func (r *Catalog) CreatedAt(name string) (time.Time, bool) {
	found, persistent := r.Find(name)
	return found.CreatedAt, persistent
}
