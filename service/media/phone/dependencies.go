package phone

import (
	"context"

	"hubbub/api/caller"
	"hubbub/cluster/rpc"
	"hubbub/internal/policy"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/voice/roomcatalog/roomdb"
)

// Cluster is the nodes that share the SIP trunk.
type Cluster interface {
	rpc.Peers
	// AwaitReady blocks until this node has joined the cluster or ctx ends.
	AwaitReady(ctx context.Context)
}

// Access applies the access policy. No method blocks, and all errors are protocol errors.
type Access interface {
	// Check returns an error unless the user may do an action.
	Check(who caller.Viewer, seat caller.Seat, action policy.Action, on caller.Target) error
	// RestrictionsOf returns a user's restrictions on the server and in a room, which may be "".
	RestrictionsOf(user, room string) policy.Restriction
	// Watch has f called whenever a rule may have changed. f must not block.
	Watch(f func())
}

// Catalog has the persistent rooms. No method blocks.
type Catalog interface {
	// Find returns a persistent room, or false for any other name.
	Find(name string) (roomdb.Room, bool)
}

// Rooms describes occupied rooms. Methods with a context may query other nodes until it ends.
type Rooms interface {
	// Roster lists a room's users, or returns false if the room is not open.
	Roster(ctx context.Context, name string) ([]live.User, bool, error)
	// CreatedAt returns when a room opened, in Unix milliseconds, or 0 if it is not open.
	CreatedAt(ctx context.Context, name string) int64
	// Encrypted reports whether a room is end-to-end encrypted.
	Encrypted(ctx context.Context, name string) bool
	// Preview returns the error that joining a room would give the user.
	Preview(ctx context.Context, name string, who room.JoinRequest) (live.Preview, error)
}
