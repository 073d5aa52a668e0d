package roomcatalog

import (
	"cmp"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/room"
)

// Permission levels for room features. Listeners are always excluded.
const (
	Everyone = "all"
	Members  = "members" // users with an account or an access token
	Hosts    = "hosts"
	Nobody   = "off"
)

// isPermitted reports whether a user with a role meets a permission level.
func isPermitted(allowed string, who identity.Identity, role room.Role) bool {
	switch {
	case allowed == Nobody:
		return false
	case role == room.Host, who.Grants.Admin:
		return true
	case role == room.Listener:
		return false
	}
	return allowed == Everyone || allowed == Members && !who.Guest
}

// MayPlaySounds returns a protocol error unless the user may use the soundboard. Ephemeral rooms use the level
// Everyone. It does not block.
func (r *Rooms) MayPlaySounds(name string, who identity.Identity, role room.Role) error {
	allowed := Everyone
	if e := r.current.Load().byName[name]; e != nil {
		allowed = cmp.Or(e.Sounds, Everyone) // absent in rooms synced from older nodes
	}
	switch {
	case isPermitted(allowed, who, role):
		return nil
	case allowed == Nobody:
		return wire.Forbidden("the soundboard is disabled in this room")
	case role == room.Listener:
		return wire.Forbidden("listeners cannot use the soundboard")
	}
	return wire.Forbidden("only %s can use the soundboard in this room", allowed)
}

// MayRecord returns a protocol error unless the user may record the room. It does not block.
func (r *Rooms) MayRecord(name string, who identity.Identity, role room.Role) error {
	allowed := Hosts
	if e := r.current.Load().byName[name]; e != nil {
		if e.TextOnly {
			return wire.Forbidden("a text-only room cannot be recorded")
		}
		allowed = cmp.Or(e.Record, Hosts)
	}
	if !isPermitted(allowed, who, role) {
		return wire.Forbidden("only %s can record this room", allowed)
	}
	return nil
}

// MayPost returns a protocol error if the room is an announcement room that the user does not moderate. It does not
// block.
func (r *Rooms) MayPost(name string, who identity.Identity) error {
	if e := r.current.Load().byName[name]; e != nil && e.Announcement && !e.isModeratedBy(who) {
		return wire.Forbidden("only hosts can post in an announcement room")
	}
	return nil
}
