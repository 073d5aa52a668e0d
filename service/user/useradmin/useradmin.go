// Package useradmin lets moderators and owners manage accounts, invitations and password reset links. It also has the
// operations of the command line.
package useradmin

import (
	"context"
	"log/slog"

	"hubbub/api/caller"
	"hubbub/api/grants"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accountwire"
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
	// RespondBeforeSignOut keeps the caller's session open until the response of cont is queued.
	RespondBeforeSignOut(who identity.Identity, cont caller.Continuation) caller.Continuation
}

// Config configures a Service.
type Config struct {
	DB       *storage.DB
	Accounts Accounts
	Grants   *grants.Table
	// IsSuspended reports whether a link admits nobody. It must not block.
	IsSuspended func(accountdb.Link) bool
	// Address is the web app's public URL, with a trailing slash.
	Address string
	// Origins returns the allowed CORS origins; "*" allows all.
	Origins func() []string
	// Updated is called with an account that was disabled. It must not block.
	Updated func(accountdb.Account)
	Log     *slog.Logger
	// BanAddresses decides whether a user's ban covers later guests from their addresses. It blocks on the database.
	BanAddresses func(ctx context.Context, user string, covers bool) error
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
		Topic: "Accounts",
		Methods: []caller.Method{
			caller.Serve[accountsResult]("accounts", policy.ManageAccounts, s.list, wire.UsesDatabase),
			caller.Serve[accountwire.AccountResult](
				"change_person",
				policy.ManageAccounts,
				s.changePerson,
				wire.UsesDatabase,
			),
			caller.Serve[struct{}]("ban_accounts", policy.ManageAccounts, s.banAccounts, wire.UsesDatabase),
			caller.Serve[newLinkResult]("make_link", policy.ManageAccounts, s.createLink, wire.UsesDatabase),
			caller.Serve[linksResult]("links", policy.ManageAccounts, s.links, wire.UsesDatabase),
			caller.Serve[linksResult]("remove_link", policy.ManageAccounts, s.removeLink, wire.UsesDatabase),
		},
	}
}
