// Package roomaccess answers who can read or hear a persistent room and why, and lets its hosts revoke the ways in.
package roomaccess

import (
	"context"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/grants"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/online"
	"hubbub/api/userdata"
	"hubbub/api/wire"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/room"
	"hubbub/room/live"
)

// Access applies the access policy. No method blocks.
type Access interface {
	// Check returns a protocol error unless the user may do an action.
	Check(who caller.Viewer, seat caller.Seat, action policy.Action, on caller.Target) error
	// RestrictionsOf returns a user's restrictions on the server and in a room, which may be "".
	RestrictionsOf(user, room string) policy.Restriction
	// RankOf returns a user's rank on the server.
	RankOf(user string, admin bool) policy.Rank
}

// Catalog has the persistent rooms. No method blocks.
type Catalog interface {
	// IsPersistent reports whether it has a room.
	IsPersistent(name string) bool
	// ExcludesModerators reports whether server moderators have no rank in a room.
	ExcludesModerators(name string) bool
	// EachMember calls f for each role in a room: first users' own with who gave them, then those through a group.
	EachMember(name string, f func(user, role, by, group string))
	// IsVisitOnly reports whether a user's role gives no access to a private room.
	IsVisitOnly(name, user string) bool
	// IsHeldOut reports whether a user's role gives no access while whoever gave it is banned.
	IsHeldOut(name, user string) bool
	// CheckAmongHosts returns an error if giving a user a role, or none, is more than one host may do to another.
	CheckAmongHosts(c caller.Caller, name, user, role string) error
	// MayChange charges a change to the rate limit, and returns an error if that is exceeded.
	MayChange(name string, by quota.Key) error
	// Log adds an entry to a room's log in the background.
	Log(name string, by identity.Identity, action, detail string)
}

// Tokens says who can connect without an account. No method blocks.
type Tokens interface {
	// HaveTokens reports whether a backend can sign access tokens.
	HaveTokens() bool
	// HaveGuests reports whether clients may connect without a token.
	HaveGuests() bool
}

// Config holds the dependencies of a Service. All are required.
type Config struct {
	DB      *storage.DB
	Grants  *grants.Table
	Access  Access
	Catalog Catalog
	Tokens  Tokens
	Hub     *online.Hub
	// Account returns the state of an account. It must not block.
	Account func(user string) (_ access.Account, known bool)
	// StaffAndBots returns the user IDs of the owners, moderators and bots.
	StaffAndBots func(ctx context.Context) ([]string, error)
	// Listeners lists who listens to a room from outside with a token of their own. It may wait for other nodes.
	Listeners func(ctx context.Context, name string) []identity.User
	// Webhooks is set if a receiver gets the messages of rooms.
	Webhooks bool
	// RoleOf returns a participant's role, or "" if this node has no replica of the room. It takes the room's lock.
	RoleOf func(name, user string) room.Role
	// Roster lists who is in a room. It may wait for the room's owner node.
	Roster func(ctx context.Context, name string) ([]live.User, bool, error)
}

// Service is safe for concurrent use.
type Service struct{ cfg Config }

// New returns a Service. Call it before the node joins the cluster.
func New(cfg Config) *Service {
	s := &Service{cfg: cfg}
	rpc.Handle(
		cfg.Hub.Nodes,
		kindBearers,
		func(_ context.Context, _ node.Process, name string) ([]readerObject, error) {
			return s.localBearers(name), nil
		},
	)
	return s
}

// Module returns the service's methods.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic: "Persistent rooms",
		Methods: []caller.Method{
			caller.Serve[accessResult](
				"room_access",
				policy.ManageRoom,
				s.roomAccess,
				wire.UsesDatabase,
				wire.LargeResponse,
			),
			caller.Serve[grantsResult](
				"access_grants",
				policy.Attend,
				s.accessGrants,
				wire.UsesDatabase,
				wire.LargeResponse,
			),
			caller.Serve[revokeResult]("revoke_grants", policy.RevokeGrants, s.revoke, wire.UsesDatabase),
			caller.Serve[struct{}]("adopt_grants", policy.Attend, s.adopt, wire.UsesDatabase),
		},
		UserData: []userdata.Provider{s.cfg.Grants.UserData()},
	}
}

func (s *Service) require(name string) error {
	if !s.cfg.Catalog.IsPersistent(name) {
		return wire.NotFound("persistent room not found")
	}
	return nil
}
