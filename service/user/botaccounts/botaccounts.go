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
	// Confirmed returns a continuation that checks an action again with the caller's stored role, and then runs f.
	Confirmed(
		ctx context.Context, c caller.Caller, action policy.Action, f func(context.Context) (any, error),
	) caller.Continuation
	// RankOf returns the rank of an account or API key. It does not block.
	RankOf(user string) policy.Rank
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
	// EraseRecords deletes a user's group memberships, blocks and the like. It may block until ctx ends.
	EraseRecords func(ctx context.Context, user string) error
	Log          *slog.Logger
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
			caller.Serve[botsResult]("bots", policy.ManageBots, s.bots, wire.UsesDatabase),
			caller.Serve[madeBotResult]("make_bot", policy.ManageBots, s.createBot, wire.UsesDatabase),
			caller.Serve[madeBotResult]("change_bot", policy.ManageBots, s.changeBot, wire.UsesDatabase),
			caller.Serve[botsResult]("remove_bot", policy.ManageBots, s.removeBot, wire.UsesDatabase),
		},
	}
}
