package roomcatalog

import (
	"context"
	"time"

	"hubbub/room"
	"hubbub/room/live"
	"hubbub/room/occupancy"
)

// Occupancy describes the occupied rooms of the cluster. Methods with a context may query other nodes until it ends,
// and leave out those that do not respond.
type Occupancy interface {
	// Occupancy returns all occupied rooms by name, from a cache no older than age. Do not modify the result.
	Occupancy(ctx context.Context, age time.Duration) map[string]*occupancy.Occupancy
	// Roster lists a room's users, or returns false if the room is not open.
	Roster(ctx context.Context, name string) ([]live.User, bool, error)
	// Encrypted reports whether a room is end-to-end encrypted.
	Encrypted(ctx context.Context, name string) bool
	// CreatedAt returns when an occupied room opened, in Unix milliseconds, or 0.
	CreatedAt(ctx context.Context, name string) int64
	// Limit returns the server-wide participant limit per room; 0 means unlimited. It does not block.
	Limit() int
}

// Moderation applies settings and decisions to occupied rooms. Only Moderate waits for other nodes, but all methods
// take the room's lock.
type Moderation interface {
	// Configure reapplies a room's policy if this node owns the room. It calls [Catalog.Policy].
	Configure(name string)
	// ApplyOverride applies a decision to a room, and returns false unless this node owns it.
	ApplyOverride(name string, override room.RoleOverride) (owned bool)
	// Moderate performs a request from outside the room. It returns live.ErrEmptyRoom if the room is empty.
	Moderate(ctx context.Context, name, user string, req room.ModerationRequest) (live.Person, live.Receipt, error)
	// DecisionAbout returns the last decision about a user that this node knows, or the zero value.
	DecisionAbout(name, user string) room.Decision
	// FindUser returns a user in a room according to this node's replica, or the zero Person.
	FindUser(name, user string) live.Person
}

// Groups are the user groups that can have a role in a room. No method blocks.
type Groups interface {
	// Name returns a group's name, or false if it does not exist.
	Name(id string) (string, bool)
	// Members returns the sorted IDs of a group's members.
	Members(id string) []string
}
