// Package reports lets users report messages and other users, and moderators review those reports.
//
// report.go takes a report with a copy of its message, and queue.go shows it to those who may review it: server
// moderators, and the hosts of the persistent room that it is from. The reported user is never one of them.
package reports

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/online"
	"hubbub/api/userdata"
	"hubbub/api/wire"
	"hubbub/cluster/rpc"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/service/admin/reports/reportdb"
	"hubbub/service/chat/conversation/postdb"
)

const (
	// kindChanged is the topic for new and resolved reports.
	kindChanged   = "reports"
	sweepInterval = time.Hour

	// Rate limits for new reports.
	userEvery    = time.Minute
	userBurst    = 10
	networkEvery = 20 * time.Second
	networkBurst = 30
)

// Conversations finds reported messages. Its methods block on the database and return protocol errors.
type Conversations interface {
	// Scope returns the room, or else the member IDs, of a conversation that the caller may read.
	Scope(ctx context.Context, c caller.Caller, conversation string) (room string, users []string, err error)
	// Message returns a message that is not deleted.
	Message(ctx context.Context, conversation string, seq int) (postdb.Post, error)
}

// Rooms is the catalog of persistent rooms.
type Rooms interface {
	// ConversationOf returns a room's conversation, or false unless the room is persistent. It must not block.
	ConversationOf(room string) (postdb.RoomConversation, bool)
}

// Config holds the dependencies of a Service. Only OnReport may be nil.
type Config struct {
	// SeatOf returns the same seat with the methods of [Seat].
	SeatOf func(caller.Seat) Seat

	DB            *storage.DB
	Hub           *online.Hub
	Guard         caller.Guard
	Conversations Conversations
	Rooms         Rooms
	// Names returns the users' names by ID, or a not-found error for an unknown user. It may block until ctx ends.
	Names func(ctx context.Context, c caller.Caller, users ...string) (map[string]string, error)
	// IssuerOf returns who created the key of a running stream, or "" for another user. It may wait like Ranks.
	IssuerOf func(ctx context.Context, user string) string
	// Ranks returns users' ranks on the server. It may wait briefly for other nodes.
	Ranks func(ctx context.Context, users ...string) map[string]policy.Rank
	// OnReport is called with each new report's ID and room. It must not block.
	OnReport func(id, room string)
	Tasks    *task.Group
	Log      *slog.Logger
}

// Service is safe for concurrent use.
type Service struct {
	cfg          Config
	store        *reportdb.Store
	changes      *online.Topic[change]
	userLimit    *quota.Limiter[string]
	networkLimit *quota.NetworkLimiter
}

// New returns a Service that enforces retention until ctx is done.
func New(ctx context.Context, cfg Config) *Service {
	s := &Service{
		cfg:          cfg,
		store:        reportdb.New(cfg.DB),
		userLimit:    quota.NewLimiter[string](userEvery, userBurst),
		networkLimit: quota.NewNetworkLimiter(networkEvery, networkBurst),
	}
	s.changes = online.Subscribe(cfg.Hub, kindChanged, rpc.Lasting, s.notify)
	cfg.Tasks.Loop(ctx, func() {
		task.Every(ctx, sweepInterval, func() {
			err := s.store.Sweep(ctx, time.Now())
			if err != nil && ctx.Err() == nil && !errors.Is(err, storage.ErrUnavailable) {
				cfg.Log.Warn("failed to delete expired reports", "err", err)
			}
		})
	})
	return s
}

// IsReported reports whether there is an open report about a user. It blocks on the database.
func (s *Service) IsReported(ctx context.Context, user string) (bool, error) {
	return s.store.HasOpen(ctx, user)
}

// Module returns the methods of reports.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic: "Reports",
		Methods: []caller.Method{
			caller.Serve[reportResult]("report", policy.Report, s.report, wire.UsesDatabase),
			caller.Serve[reportsResult]("reports", policy.Read, s.list, wire.UsesDatabase, wire.LargeResponse),
			caller.Serve[resolvedResult]("resolve_report", policy.Write, s.resolve, wire.UsesDatabase),
		},
		Notifications: []wire.NotificationSpec{noticeChanged.Spec()},
		UserData:      []userdata.Provider{{Name: "reports", Export: s.Export, Erase: s.EraseUser}},
	}
}

// Export calls write with each report that a user has made. Reports about them would reveal their reporters.
func (s *Service) Export(ctx context.Context, who identity.Identity, write func(any) error) error {
	all, err := s.store.By(ctx, who.User.ID)
	if err != nil {
		return err
	}
	for _, r := range all {
		record := map[string]any{"time": r.At, "user": identity.User(r.Target), "room": r.Room, "reason": r.Reason}
		if err := write(record); err != nil {
			return err
		}
	}
	return nil
}

// EraseUser deletes the reports about a user, and makes their own anonymous.
func (s *Service) EraseUser(ctx context.Context, user string) error {
	return s.store.EraseUser(ctx, user)
}
