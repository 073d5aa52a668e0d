// Package onlineusers lists who is online, in one room or on all nodes.
package onlineusers

import (
	"context"
	"log/slog"

	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/cluster/rpc"
	"hubbub/internal/policy"
	"hubbub/room/live"
)

// Presence lists the sessions that other nodes have published.
type Presence interface {
	// Online returns up to limit sessions of other nodes. It waits for the shared store, and fails with
	// [sharedstore.ErrUnavailable] during an outage.
	Online(ctx context.Context, limit int) ([]online.Session, error)
}

// Config holds the dependencies of a Service. Its functions do not block unless they take a context.
type Config struct {
	Hub *online.Hub
	// Presence is nil if the nodes share no store.
	Presence Presence
	// Roster returns the users in a room on any node, or false if it is empty.
	Roster func(ctx context.Context, room string) ([]live.User, bool, error)
	// IsPersistent reports whether a room exists while it is empty.
	IsPersistent func(room string) bool
	// IsListed reports whether lists may show a room and its participants to a viewer.
	IsListed func(room string, to caller.Viewer) bool
	// Status returns a user's status.
	Status func(user string) string
	// IsInvisible reports whether a user appears offline.
	IsInvisible func(user string) bool
	// IdleChanged is called when a user's connection to this node becomes idle or active.
	IdleChanged func(user string)
	Log         *slog.Logger
}

// Service handles the users and set_idle methods. It is safe for concurrent use.
type Service struct {
	cfg   Config
	ctx   context.Context // the cached list serves many requests, so it is not read with the context of one
	cache onlineList
}

// New creates a Service. Call it before the node joins the cluster.
func New(ctx context.Context, cfg Config) *Service {
	s := &Service{cfg: cfg, ctx: ctx}
	rpc.Handle(cfg.Hub.Nodes, kindOnline, s.handleOnline)
	rpc.Handle(cfg.Hub.Nodes, kindIdle, s.handleIdle)
	rpc.Handle(cfg.Hub.Nodes, kindActive, s.handleActive)
	return s
}

// Module returns the methods.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic: "Connecting",
		Methods: []caller.Method{
			caller.ServeInline[usersResult]("users", policy.Attend, s.users, wire.LargeResponse),
			caller.ServeInline[struct{}]("set_idle", policy.Attend, s.setIdle),
		},
	}
}
