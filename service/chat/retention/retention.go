// Package retention enforces the server-wide retention period for messages, and previews what one would delete. The
// period is one of the server's settings.
package retention

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
)

// interval is the time between sweeps, and so about how long a message outlasts the period.
const interval = 10 * time.Minute

// Posts is the message store, [postdb.Store]. Its methods block on the database.
type Posts interface {
	Expire(ctx context.Context, days int, current postdb.RetentionFunc) (deleted int, err error)
	CountExpiring(ctx context.Context, days int) (postdb.Expiring, error)
}

// Accounts is the account core, [accounts.Service].
type Accounts interface {
	// Settings returns the server-wide settings. It does not block.
	Settings() accounts.Settings
	// Confirmed returns a continuation that checks an action again with the caller's stored role, and then runs f.
	Confirmed(
		ctx context.Context, c caller.Caller, action policy.Action, f func(context.Context) (any, error),
	) caller.Continuation
}

// Config configures a Service.
type Config struct {
	DB       *storage.DB
	Accounts Accounts
	Posts    Posts
	// ExpireWhispers deletes undelivered whispers from before a time. It blocks on the database.
	ExpireWhispers func(ctx context.Context, before time.Time) error
	// OnFilesReleased is called after messages were deleted. It must not block. Optional.
	OnFilesReleased func()
	Tasks           *task.Group
	Log             *slog.Logger
}

// Service is safe for concurrent use.
type Service struct {
	cfg  Config
	wake chan struct{}
}

// New returns a Service that deletes expired messages until ctx is done.
func New(ctx context.Context, cfg Config) *Service {
	s := &Service{cfg: cfg, wake: make(chan struct{}, 1)}
	cfg.Tasks.Loop(ctx, func() { s.run(ctx) })
	return s
}

// SettingsChanged applies a new period immediately. It does not block.
func (s *Service) SettingsChanged() { task.Wake(s.wake) }

func (s *Service) run(ctx context.Context) {
	var on bool
	for {
		wasOn := on // a last sweep clears the claim
		if on = s.cfg.Accounts.Settings().RetentionDays != accountdb.Forever; on || wasOn {
			if err := s.sweep(ctx); err != nil && ctx.Err() == nil && !errors.Is(err, storage.ErrUnavailable) {
				s.cfg.Log.Warn("failed to delete expired messages", "err", err)
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-s.wake:
		case <-time.After(interval):
		}
	}
}

// sweep deletes what has expired, if it is this node's turn.
func (s *Service) sweep(ctx context.Context) error {
	days, err := claim(ctx, s.cfg.DB)
	if err != nil || days == accountdb.Forever {
		return err
	}
	before := time.Now().AddDate(0, 0, -days)
	if err := s.cfg.ExpireWhispers(ctx, before); err != nil {
		return err
	}
	renewed := time.Now()
	deleted, err := s.cfg.Posts.Expire(ctx, days, func(ctx context.Context, q storage.Querier) (int, error) {
		if time.Since(renewed) > interval/4 {
			renewed = time.Now()
			if err := storeClaim(ctx, q, days); err != nil {
				return 0, err
			}
		}
		return accountdb.Retention(ctx, q)
	})
	if deleted > 0 {
		s.cfg.Log.Info("expired messages deleted", "messages", deleted, "retention_days", days, "before", before)
		if s.cfg.OnFilesReleased != nil {
			s.cfg.OnFilesReleased()
		}
	}
	return err
}

// Module returns the service's method.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic: "Administration",
		Methods: []caller.Method{
			caller.Serve[previewResult]("preview_retention", policy.ManageServer, s.preview, wire.UsesDatabase),
		},
	}
}

type previewParams struct {
	// The retention period in days.
	Days int `json:"days" range:"1,3650"`
}

type previewResult struct {
	// The messages of all rooms, group chats and direct conversations that are older.
	Messages int `json:"messages"`
	// Their attachments and recordings.
	Files int `json:"files"`
	// The size of those files.
	Bytes int64 `json:"bytes"`
}

// preview counts what `change_server` with this `retentionDays` would delete immediately. It changes nothing. Requires
// the owner role.
func (s *Service) preview(ctx context.Context, c caller.Caller, in previewParams) (caller.Continuation, error) {
	return s.cfg.Accounts.Confirmed(ctx, c, policy.ManageServer, func(ctx context.Context) (any, error) {
		expiring, err := s.cfg.Posts.CountExpiring(ctx, in.Days)
		return previewResult(expiring), err
	}), nil
}
