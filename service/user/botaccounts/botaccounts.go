// Package botaccounts lets moderators and owners create bot accounts and manage their tokens.
package botaccounts

import (
	"context"
	"log/slog"

	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
)

// Accounts is the account core, [accounts.Service].
type Accounts interface {
	// Administer is like a continuation that first checks the caller's server role in the database.
	Administer(
		ctx context.Context, c caller.Caller, required accountdb.Role, f accounts.AdminFunc,
	) (caller.Continuation, error)
	// Publish applies an event on all nodes. It blocks for at most [accounts.PublishTimeout] on other nodes.
	Publish(ctx context.Context, event accounts.Event)
}

// Config configures a Service.
type Config struct {
	DB       *storage.DB
	Accounts Accounts
	// Created and Deleted are called for each new and removed bot. They must not block.
	Created func(accountdb.Account)
	Deleted func(user string)
	Log     *slog.Logger
}

// Service is safe for concurrent use.
type Service struct {
	cfg   Config
	store *accountdb.Store
}

// New returns a Service.
func New(cfg Config) *Service { return &Service{cfg: cfg, store: accountdb.New(cfg.DB)} }

// Module returns the service's methods.
func (s *Service) Module() module.Module {
	return module.Module{
		Topic: "Bots",
		Methods: []caller.Method{
			caller.Serve[botsResult]("bots", policy.ManageAccounts, s.bots, wire.UsesDatabase),
			caller.Serve[madeBotResult]("make_bot", policy.ManageAccounts, s.createBot, wire.UsesDatabase),
			caller.Serve[madeBotResult]("change_bot", policy.ManageAccounts, s.changeBot, wire.UsesDatabase),
			caller.Serve[botsResult]("remove_bot", policy.ManageAccounts, s.removeBot, wire.UsesDatabase),
		},
	}
}
