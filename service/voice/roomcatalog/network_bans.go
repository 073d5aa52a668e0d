package roomcatalog

import (
	"net/netip"
	"time"

	"hubbub/api/identity"
)

// HasBannedSince reports whether a persistent room has a ban in force that covers a network, and was imposed after a
// time, give or take a minute. It does not block.
func (r *Catalog) HasBannedSince(network netip.Prefix, since time.Time) bool {
	for _, e := range r.current.Load().byKey {
		// Such a ban covers a guest who arrives now, but not one who has been here since then.
		if e.bans(identity.Identity{Guest: true}, network) &&
			!e.bans(identity.Identity{Guest: true, Since: since}, network) {
			return true
		}
	}
	return false
}
