// Package roomcatalog manages persistent rooms: their settings, access control and moderation decisions.
//
// Every node has all of them in memory (loader.go), so that joins never wait for the database. [Rooms] names the parts.
package roomcatalog

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/grants"
	"hubbub/api/module"
	"hubbub/api/records"
	"hubbub/cluster/rpc"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/internal/storage/behind"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/service/voice/roomcatalog/roomdb"
)

// Who may enter a persistent room.
const (
	EnterLink    = "link"    // anyone who could enter an ephemeral room
	EnterMembers = "members" // users with an account, an access token or an invitation
	EnterInvited = "invited" // users with a role or an invitation
)

// Who joins a persistent room as a speaker. Others are listeners until a host promotes them.
const (
	SpeakAll     = "all"
	SpeakMembers = "members"
	SpeakHosts   = "hosts"
)

// Config configures Rooms.
type Config struct {
	Nodes   rpc.Peers
	Storage *storage.DB    // nil disables persistent rooms
	Records *records.Store // server mutes and group roles
	Groups  Groups
	Grants  *grants.Table
	// InvitedGuestsOnly means that no guest connects without an invitation.
	InvitedGuestsOnly bool
	Quality           int // highest audio bitrate cap; see live.Config

	Occupancy  Occupancy
	Moderation Moderation
	// Seats returns this node's seats in a room. It must not block.
	Seats func(room string) []caller.Seat
	// Identify returns a seat's current user. It must not block.
	Identify func(caller.Seat) Viewer
	// Changed is called when a room's rules may have changed. It must not block.
	Changed func()
	// Watch has a function called whenever a user's restrictions may have changed. That function does not block.
	Watch func(func())
	// Reconcile is called after a room's rules have changed, with no lock held, and before the request that has changed
	// them returns. It must not block.
	Reconcile func(room string)
	// Ranks returns users' ranks on the server. It may wait briefly for other nodes.
	Ranks func(ctx context.Context, users ...string) map[string]policy.Rank
	// AddressesOf returns the networks that a user has recently connected from. It may wait briefly for other nodes.
	AddressesOf func(ctx context.Context, user string) []string
	// WaitingBroadcast returns who can listen to an empty room from outside. It must not block.
	WaitingBroadcast func(name string) room.BroadcastStatus
	// Account returns the state of an account. It must not block.
	Account func(user string) (_ access.Account, known bool)
	// IsRestricted reports whether a user is timed out, banned from the server or disabled. It must not block.
	IsRestricted func(user string) bool
	// GuestNetwork reports whether a user is a guest, and their network if they are connected. It may wait briefly.
	GuestNetwork func(ctx context.Context, user string) (network string, guest bool)
	// Sweep is called when messages may have expired. It must not block.
	Sweep func()
	// Modules returns the server's modules. It is not called before the server has clients.
	Modules func() module.List
	Queues  *behind.Set
	Tasks   *task.Group
	Log     *slog.Logger
}

// Rooms are the parts of the feature.
type Rooms struct {
	Catalog   *Catalog
	Decisions *Decisions
	Editor    *Editor
	List      *List
}

// Catalog answers from memory what persistent rooms there are, and who may do what in them. It is safe for concurrent
// use.
type Catalog struct {
	cfg Config
	ctx context.Context
	log *slog.Logger

	mu      sync.Mutex // held while current is replaced
	current atomic.Pointer[catalog]
	hosts   atomic.Pointer[hostIndex]
}

// New loads the catalog and keeps it current until ctx is done. Call it before cfg.Nodes starts.
func New(ctx context.Context, cfg Config) Rooms {
	c := &Catalog{cfg: cfg, ctx: ctx, log: cfg.Log}
	c.current.Store(emptyCatalog(&c.cfg, cfg.Storage == nil))
	decisions := newDecisions(c)
	rpc.Handle(cfg.Nodes, kindRoleOverride, decisions.handleRoleOverride)
	rpc.Handle(cfg.Nodes, kindDefaultRole, decisions.handleDefaultRole)
	loading := &loader{Decisions: decisions, restricted: make(chan struct{}, 1)}
	if cfg.Storage != nil {
		loading.start()
	}
	return Rooms{
		Catalog:   c,
		Decisions: decisions,
		Editor: &Editor{
			Decisions:   decisions,
			mirror:      loading.mirror,
			unconfirmed: make(chan struct{}, maxUnconfirmed),
		},
		List: &List{Catalog: c},
	}
}

// Find returns a persistent room by name. It does not block.
func (r *Catalog) Find(name string) (roomdb.Room, bool) {
	e := r.current.Load().byName[name]
	if e == nil {
		return roomdb.Room{}, false
	}
	return e.Room, true
}

// NeedsInvitation reports whether guests need an invitation to a room.
func (r *Catalog) NeedsInvitation(name string) bool {
	e := r.current.Load().byName[name]
	return e != nil && e.Enter != EnterLink
}
