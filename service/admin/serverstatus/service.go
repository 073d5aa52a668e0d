// Package serverstatus serves the admin view: the state of the nodes and their storage (status.go), live rooms with
// each participant's connection (rooms.go), the audit log (audit.go), and the health check (check.go). Only owners and
// API keys may read them.
package serverstatus

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/netip"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"hubbub/api/caller"
	"hubbub/api/wire"
	"hubbub/cluster/rpc"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/room/live"
	"hubbub/service/admin/audit/auditdb"
	"hubbub/service/integration/webhook"
	"hubbub/sfu"
)

// Host describes the process around the server. All fields are optional.
type Host struct {
	Version    string
	DataFolder string
	// Backup returns the state of scheduled backups. It does not block.
	Backup func() Backup
	// PendingRestore returns when a staged restore expires, or zero. It does not block.
	PendingRestore func() time.Time
	// Check runs the checks of `hubbub doctor`, and passes each result to report.
	Check func(ctx context.Context, report func(Check))
	// Relays returns the addresses from which this node's TURN server sends for its clients.
	Relays func() []netip.AddrPort
	// Bucket is the bucket and folder of the uploads, without the host, which nodes may reach by different names.
	Bucket string
	// Unreachable returns those of "redis" and "s3" that are configured and do not respond before ctx ends.
	Unreachable func(ctx context.Context) []string
}

// Backup is the state of scheduled backups.
type Backup struct {
	Last, Next       time.Time
	Failure          string // of the last attempt
	Missing, Damaged int    // uploads; see backupStatus
}

// Rooms reports on the rooms that have participants.
type Rooms interface {
	// Participants counts this node's participants. It does not block.
	Participants() int
	// Connected counts those whose media has connected, and those among them who use a WebSocket. It does not block.
	Connected() (all, webSockets int)
	// List returns the participant count of every room in the cluster, by name. The caller owns the map.
	List(ctx context.Context) map[string]int
	// Inspect collects a room's state from its nodes, and may block until ctx ends. It fails for an empty room.
	Inspect(ctx context.Context, name string) (live.Inspection, error)
}

// Media is this node's SFU. Its methods do not block.
type Media interface {
	prometheus.Collector
	Connectivity() sfu.Connectivity
}

// AuditLog reads the audit log.
type AuditLog interface {
	// List returns entries, newest first. It blocks on the database, and may return [storage.ErrUnavailable].
	List(ctx context.Context, filter auditdb.Query) ([]auditdb.Entry, error)
	// Retention returns how long entries are retained.
	Retention() time.Duration
}

// Config configures a Service.
type Config struct {
	Host

	Nodes rpc.Peers
	Rooms Rooms
	Media Media
	DB    *storage.DB
	Audit AuditLog
	// FileUsage returns the size of all stored files and their quota, in bytes. It is nil without file storage.
	FileUsage func(context.Context) (used, limit int64, err error)
	// Webhooks returns the state of webhook deliveries. It is nil without webhooks.
	Webhooks func(context.Context) (webhook.View, error)
	// Confirm checks an action again with the caller's stored role. It returns 503 if only the node's copy allows it.
	Confirm  func(context.Context, caller.Caller, policy.Action) error
	Draining func() bool
	// ClockSkew returns how far this node's clock is ahead of the cluster's time. It does not block.
	ClockSkew func() time.Duration
	// Buffered counts the messages that wait for the database.
	Buffered func() int
	// DatabaseID is equal on nodes that share a database, or empty while unknown. It does not block.
	DatabaseID func() string
	Tasks      *task.Group
	Log        *slog.Logger
}

// queryTimeout limits the wait for the database and for other nodes. The view is needed most when they fail.
const queryTimeout = 2 * time.Second

// Service is safe for concurrent use.
type Service struct {
	cfg     Config
	started time.Time
	history *history
	checker checker
}

// New returns a Service that samples this node's load until ctx is done.
func New(ctx context.Context, cfg Config) *Service {
	s := &Service{
		cfg: cfg, started: time.Now(), history: newHistory(cfg.Media, cfg.Rooms.Participants),
		checker: checker{ctx: ctx},
	}
	rpc.Handle(cfg.Nodes, kindCheck, s.serveCheck)
	rpc.Handle(cfg.Nodes, kindStatus, s.serveStatus)
	rpc.Handle(cfg.Nodes, kindRelays, s.serveRelays)
	rpc.Handle(cfg.Nodes, kindDataID, s.serveDataID)
	cfg.Tasks.Loop(ctx, func() { s.history.run(ctx) })
	if !cfg.Nodes.IsStandalone() && cfg.DB.Persistent() {
		cfg.Tasks.Loop(ctx, func() { s.compareLoop(ctx) })
	}
	return s
}

// authorized returns a continuation that runs f if the caller still may inspect the server, also during a
// database outage.
func (s *Service) authorized(ctx context.Context, c caller.Caller, f func() (any, error)) (caller.Continuation, error) {
	return func() (any, error) {
		ctx, cancel := context.WithTimeout(ctx, queryTimeout)
		defer cancel()
		err := s.cfg.Confirm(ctx, c, policy.InspectServer)
		refusal, is := errors.AsType[*wire.Error](err)
		if outage := is && refusal.Code == http.StatusServiceUnavailable; err != nil && !outage {
			return nil, err
		}
		return f()
	}, nil
}
