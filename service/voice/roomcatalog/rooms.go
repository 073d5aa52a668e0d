// Package roomcatalog manages persistent rooms: their settings, access control and moderation decisions.
//
// [Rooms] mirrors all of them on every node (catalog.go), so that joins never wait for the database. The package also
// serves room lists and occupancy, for ephemeral rooms too (list.go, watch.go, prejoin.go).
package roomcatalog

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/grants"
	"hubbub/api/mirror"
	"hubbub/api/records"
	"hubbub/cluster/rpc"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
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
	Quality int // highest audio bitrate cap; see live.Config

	Occupancy  Occupancy
	Moderation Moderation
	// Seats returns this node's seats in a room. It must not block.
	Seats func(room string) []Seat
	// Identify returns a seat's current user. It must not block.
	Identify func(caller.Seat) Viewer
	// Changed is called when a room's rules may have changed. It must not block.
	Changed func()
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
	Sweep  func()
	Queues *behind.Set
	Tasks  *task.Group
	Log    *slog.Logger
}

// Rooms is the catalog of persistent rooms. It is safe for concurrent use.
type Rooms struct {
	cfg  Config
	ctx  context.Context
	log  *slog.Logger
	rate *quota.NetworkLimiter // changes, by network

	current atomic.Pointer[catalog]
	hosts   atomic.Pointer[hostIndex]
	mirror  *mirror.Mirror

	mu sync.Mutex // held while current is replaced

	decisions *behind.Queue[auditEntry]
	saved     chan struct{} // signals that the other nodes have decisions to load
	lostAt    atomic.Int64  // when a decision was last dropped, in Unix milliseconds

	restricted chan struct{} // signals that a suspension may have begun or ended

	watch     watch
	nameIndex nameIndex
}

// New loads the catalog and keeps it current until ctx is done. Call it before cfg.Nodes starts.
func New(ctx context.Context, cfg Config) *Rooms {
	r := &Rooms{
		cfg: cfg, ctx: ctx, log: cfg.Log, rate: quota.NewNetworkLimiter(time.Second/changesPerSecond, changeBurst),
		saved: make(chan struct{}, 1), restricted: make(chan struct{}, 1),
	}
	r.decisions = r.newDecisionQueue()
	r.current.Store(emptyCatalog(&r.cfg, cfg.Storage == nil))
	rpc.Handle(cfg.Nodes, kindRoleOverride, r.handleRoleOverride)
	rpc.Handle(cfg.Nodes, kindDefaultRole, r.handleDefaultRole)
	if cfg.Storage == nil {
		return r
	}
	cfg.Records.Subscribe(r.groupsChanged)
	cfg.Records.Subscribe(r.serverMutesChanged)
	rpc.Handle(cfg.Nodes, kindCatalog, r.handleCatalog)
	rpc.Handle(cfg.Nodes, kindUnsavedDecision, r.handleDecisionCopy)
	r.mirror = mirror.New(
		mirror.Config{Name: "rooms", Expire: r.expire, Nodes: cfg.Nodes, Tasks: cfg.Tasks, Log: cfg.Log}, cache{r})
	r.mirror.Start(ctx)
	r.cfg.Tasks.Loop(r.ctx, r.saveLoop)
	r.cfg.Tasks.Loop(r.ctx, r.announceLoop)
	r.cfg.Tasks.Loop(r.ctx, r.suspensionLoop)
	r.RestrictionsChanged()
	return r
}

// Find returns a persistent room by name. It does not block.
func (r *Rooms) Find(name string) (roomdb.Room, bool) {
	e := r.current.Load().byName[name]
	if e == nil {
		return roomdb.Room{}, false
	}
	return e.Room, true
}

// NeedsInvitation reports whether guests need an invitation to a room.
func (r *Rooms) NeedsInvitation(name string) bool {
	e := r.current.Load().byName[name]
	return e != nil && e.Enter != EnterLink
}
