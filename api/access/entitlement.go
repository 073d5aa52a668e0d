package access

import (
	"time"

	"hubbub/internal/policy"
	"hubbub/room"
)

// Entitlement is what a persistent room's stored rules give a user, and since when those rules apply. It is the zero
// value for an ephemeral room, which holds its own rules.
type Entitlement struct {
	// Room distinguishes rooms that had the same name.
	Room int64

	Door policy.Door
	// Barred means that the user's rank or bot account has stopped counting in the room.
	Barred bool
	// Erased means that the user's role was revoked by the deletion of an account.
	Erased bool
	// RemovesUnadmitted means that nobody stays for having been present before `enter` changed.
	RemovesUnadmitted bool

	// Role is what the user would join as if they were not Suspended. Assigned is the part of it that does not depend
	// on `speak`.
	Role, Assigned room.Role
	// Suspended means that whoever gave the user the host role is restricted.
	Suspended bool

	// When `enter`, `speak` and the user's own role last changed. Each is zero if that is unknown.
	EnterAt, SpeakAt, DecidedAt time.Time
}
