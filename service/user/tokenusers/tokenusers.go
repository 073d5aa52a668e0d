// Package tokenusers lets a backend ban and erase the users of its access tokens, who have no account.
package tokenusers

import (
	"context"
	"log/slog"
	"time"

	"hubbub/api/caller"
	"hubbub/api/mirror"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/cluster/rpc"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/service/user/accounts/accountdb"
)

// Accounts is the account core, [accounts.Service].
type Accounts interface {
	// Confirmed returns a continuation that checks an action again with the caller's stored role, and then runs f.
	Confirmed(
		ctx context.Context, c caller.Caller, action policy.Action, f func(context.Context) (any, error),
	) caller.Continuation
	// RankOf returns the rank of an account or API key. It does not block.
	RankOf(user string) policy.Rank
	// Continuation wraps the blocking part of a method with a timeout, and maps its errors to protocol errors.
	Continuation(ctx context.Context, f func(context.Context) (any, error)) caller.Continuation
	// CheckTokenUser fails unless user is a valid user ID without an account. It blocks on the database.
	CheckTokenUser(ctx context.Context, user string) error
}

// Config configures a Service.
type Config struct {
	DB       *storage.DB
	Nodes    rpc.Peers
	Accounts Accounts
	// Disconnect ends the sessions that a user has without an account, on this node. It must not block.
	Disconnect func(user string, reason room.LeaveReason)
	// IsModerator reports whether a user is connected with a token that has `admin`. It may block until ctx ends.
	IsModerator func(ctx context.Context, user string) bool
	// BansChanged is called when a ban may have begun or ended on this node. It must not block.
	BansChanged func()
	// Erase deletes what other services store about a user. It is idempotent, and may block until ctx ends.
	Erase func(ctx context.Context, user string) error
	// Deleted is called for an erased user. It must not block.
	Deleted func(user string)
	Tasks   *task.Group
	Log     *slog.Logger
	// BanAddresses decides whether a user's ban covers later guests from their addresses. It blocks on the database.
	BanAddresses func(ctx context.Context, user string, covers bool) error
}

// Service is safe for concurrent use.
type Service struct {
	cfg   Config
	store *accountdb.Store
	bans  *mirror.Table[mirroredBan]
}

// New returns a Service that keeps its bans current until ctx is done. Call it before the node joins the cluster.
func New(ctx context.Context, cfg Config) *Service {
	s := &Service{cfg: cfg, store: accountdb.New(cfg.DB)}
	s.bans = mirror.NewTable(
		mirror.Config{Name: "user bans", Interval: time.Minute, Nodes: cfg.Nodes, Tasks: cfg.Tasks, Log: cfg.Log},
		mirror.Source[mirroredBan]{Read: s.readBans, Changed: s.bansChanged})
	rpc.Handle(cfg.Nodes, kindUserEvent, s.handleUserEvent)
	s.bans.Start(ctx)
	return s
}

// Module returns the service's methods.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic: "Administration",
		Methods: []caller.Method{
			caller.Serve[struct{}]("ban_user", policy.ManageAccounts, s.banUser, wire.UsesDatabase),
			caller.Serve[struct{}]("unban_user", policy.ManageAccounts, s.unbanUser, wire.UsesDatabase),
			caller.Serve[bansResult]("banned_users", policy.ManageAccounts, s.bannedUsers, wire.UsesDatabase),
			caller.Serve[struct{}]("erase_user", policy.HandleUserData, s.eraseUser, wire.UsesDatabase),
		},
	}
}
