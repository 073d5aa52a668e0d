package phone

import (
	"context"
	"net/netip"

	"hubbub/api/identity"
	"hubbub/cluster/rpc"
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

// Catalog has the persistent rooms. No method blocks.
type Catalog interface {
	// Find returns a persistent room, or false for any other name.
	Find(name string) (roomdb.Room, bool)
	// Admit returns a protocol error unless the user may enter a room.
	Admit(name string, who identity.Identity, network netip.Prefix) error
	// MayModerate reports whether a user moderates a persistent room.
	MayModerate(name string, who identity.Identity) bool
}

// Rooms describes occupied rooms. Methods with a context may query other nodes until it ends.
type Rooms interface {
	// Roster lists a room's users, or returns false if the room is not open.
	Roster(ctx context.Context, name string) ([]live.User, bool)
	// CreatedAt returns when a room opened, in Unix milliseconds, or 0 if it is not open.
	CreatedAt(ctx context.Context, name string) int64
	// Encrypted reports whether a room is end-to-end encrypted.
	Encrypted(ctx context.Context, name string) bool
	// Preview returns the error that joining a room would give the user.
	Preview(ctx context.Context, name string, who room.JoinRequest) (live.Preview, error)
	// FindUser returns a user in a room according to this node's replica, or the zero Person.
	FindUser(name, user string) live.Person
}
