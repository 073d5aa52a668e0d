package signaling

import (
	"context"
	"net/http"
	"net/netip"
	"reflect"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/objects"
	"hubbub/api/online"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/policy"
	"hubbub/room"
)

// Features are what the server's services add to the endpoint: their modules, and the decisions that sessions need.
type Features struct {
	// Modules are served in addition to this package's own methods. Method names and routes must be unique.
	Modules []module.Module
	Greeter Greeter
	// AdmitToCall returns a protocol error unless a session may join the room of a call. It may wait for the call store
	// and for other nodes.
	AdmitToCall func(ctx context.Context, c *online.Client, room string, how CallJoin) error
	Access      caller.Guard
	Invitations Invitations
	InviteCodes InviteCodes
	// Accounts and Bans are nil without a database.
	Accounts Accounts
	Bans     Bans
	// NameFor returns the name that a user connects with, which a timeout keeps them from changing. It must not block.
	NameFor func(identity.Identity) string
	// StoredName returns a user's last known name, or "". It may wait for the database. Optional.
	StoredName func(ctx context.Context, user string) (string, error)
	// Erasing is called on every node before the sessions of a token user end for erasure. It must not block. Optional.
	Erasing func(user string)
}

// CallJoin is how a session asks for the room of a call.
type CallJoin struct {
	// TakeOver moves the call from another session of the user.
	TakeOver bool
	// Rejoin is set if the client returns without the user's doing.
	Rejoin bool
}

// Invitations knows what has become of invitations since they were signed. Its methods do not block.
type Invitations interface {
	// CheckInvitation returns a protocol error if one is revoked, or those behind it may not do an action now.
	CheckInvitation(claims identity.Grants, action policy.Action) error
	// UseInvitation notes who has opened one, unless its room is ephemeral.
	UseInvitation(claims identity.Grants, expires time.Time, by identity.Identity) (listed bool)
}

// Greeter builds the response to connect.
type Greeter interface {
	// Greet calls reply once before it returns, with the result of session and what the features add. It may wait for
	// storage. Notifications for the client are discarded until reply is called.
	Greet(ctx context.Context, by caller.Caller, c *online.Client, session func() objects.Session, reply func(any))
	// ResultType returns the type of the response, for the protocol reference.
	ResultType() reflect.Type
}

// Accounts authenticates the devices of users with an account. Only methods with a context block.
type Accounts interface {
	// TrustedCookie returns the device token in a request's cookie, or "" if the page's origin may not use it.
	TrustedCookie(r *http.Request) string
	// Authenticate returns the user of a device token, or a protocol error. network is charged for the lookup.
	Authenticate(ctx context.Context, token string, network netip.Prefix) (identity.Identity, error)
	// Recheck verifies in the background that a device is still signed in, and ends its sessions otherwise.
	Recheck(who identity.Identity)
	// AwaitRecheck is Recheck, and waits briefly for its result.
	AwaitRecheck(ctx context.Context, who identity.Identity)
	// HasAccount reports whether a user ID belongs to an account.
	HasAccount(ctx context.Context, user string) (bool, error)
	// InvitationKey returns the key that all nodes share through the database, or nil until it is loaded.
	InvitationKey() []byte
}

// Bans knows who is banned from the server.
type Bans interface {
	// CheckBan returns a protocol error for a banned user. It does not block.
	CheckBan(who identity.Identity) error
}

// Catalog decides who may enter persistent rooms. Only Redeem blocks.
type Catalog interface {
	// Admit returns a protocol error unless the user may enter a room, persistent or not.
	Admit(name string, who identity.Identity, network netip.Prefix) error
	// RoleFor returns the role that a user joins a persistent room with, or false for an ephemeral room.
	RoleFor(name string, who identity.Identity) (room.Role, bool)
	// DefaultSince returns when the room's default role last changed, or zero if the user's role is not that default.
	DefaultSince(name string, who identity.Identity) time.Time
	// IsPersistent reports whether a room is stored.
	IsPersistent(name string) bool
	// Redeem stores a user's access to an invitation's room, unless they were removed from it since, or have it,
	// or the invitation is for an earlier room of that name.
	Redeem(ctx context.Context, who identity.User, invitation identity.Grants) (added bool, _ error)
}

// Cluster is the other nodes, where clients may resume their sessions.
type Cluster interface {
	rpc.Peers
	// AwaitReady blocks until this node has joined the cluster or ctx ends.
	AwaitReady(ctx context.Context)
	// HasDeparted reports whether a process left or lost its last link within the given time.
	HasDeparted(p node.Process, within time.Duration) bool
	// ClockSkew returns how far this node's clock is ahead of the cluster's time. It does not block.
	ClockSkew() time.Duration
	// IsLinked reports whether a process has sent this one anything within the link timeout.
	IsLinked(p node.Process) bool
	// IsRefused reports whether a running cluster does not admit this node. It does not block.
	IsRefused() bool
	// LastPause returns the latest pause of this process. It does not block.
	LastPause() node.Pause
	// SetDraining announces that this node is shutting down.
	SetDraining()
}

// Presence publishes this node's sessions to the others. Its methods wait for the shared store, and catch up by
// themselves after an outage.
type Presence interface {
	// Put adds or updates a session.
	Put(ctx context.Context, s online.Session) error
	// Remove deletes a session, if it was put.
	Remove(ctx context.Context, session string) error
}
