// Package personaldata exports and erases everything that the server stores about a user.
package personaldata

import (
	"cmp"
	"context"
	"log/slog"
	"net/http"
	"slices"
	"sync"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/userdata"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/service/admin/audit/auditdb"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accounthttp"
)

// Accounts is the account core, [accounts.Service].
type Accounts interface {
	// Continuation wraps the blocking part of a method with a timeout, and maps its errors to protocol errors.
	Continuation(ctx context.Context, f func(context.Context) (any, error)) caller.Continuation
	// RespondBeforeSignOut keeps the caller's session open until the response of cont is queued.
	RespondBeforeSignOut(who identity.Identity, cont caller.Continuation) caller.Continuation
	// SignOutForErasure signs out all of a user's devices except one. It blocks on the database and on other nodes.
	SignOutForErasure(ctx context.Context, user, except string) error
	// Publish applies an event on all nodes. It blocks for at most [accounts.PublishTimeout] on other nodes.
	Publish(ctx context.Context, event accounts.Event)
	// CheckTokenUser fails unless user is a valid user ID without an account. It blocks on the database.
	CheckTokenUser(ctx context.Context, user string) error
}

// Authority decides who may act on another account. [accounts.Service] implements it.
type Authority interface {
	// Confirmed returns a continuation that checks an action again with the caller's stored role, and then runs f.
	Confirmed(
		ctx context.Context, c caller.Caller, action policy.Action, f func(context.Context) (any, error),
	) caller.Continuation
	// Key is the secret that all nodes share. It does not block.
	Key() accounts.Key
}

// Config configures a Service.
type Config struct {
	DB        *storage.DB
	Accounts  Accounts
	Authority Authority
	Mount     accounthttp.MountFunc
	// Modules returns the server's modules, whose UserData is exported and erased. New does not call it.
	Modules func() []module.Module
	// Reauthenticate verifies the caller's current password, or returns a protocol error. It may block until ctx ends.
	Reauthenticate func(ctx context.Context, c caller.Caller, current *string) (hash string, err error)
	// AuthenticateKey returns a request's API key, or a protocol error.
	AuthenticateKey func(*http.Request) (identity.Identity, error)
	// Audit records an event. It must not block.
	Audit func(auditdb.Event)
	// Deleted is called for a deleted account. It must not block.
	Deleted func(user string)
	Log     *slog.Logger
	// BeforeDeletion, if not nil, is called while an account that is being deleted is still whole.
	BeforeDeletion func(ctx context.Context, user string) error
}

const (
	maxExports  = 2  // concurrent exports reading the database; one per address
	maxArchives = 16 // concurrent exports sending files
)

// Service is safe for concurrent use.
type Service struct {
	cfg       Config
	store     *accountdb.Store
	exports   *quota.Pool
	archives  *quota.Pool
	exporting sync.Map // IDs of users with an export in progress
}

// New returns a Service.
func New(cfg Config) *Service {
	return &Service{
		cfg:      cfg,
		store:    accountdb.New(cfg.DB),
		exports:  quota.NewPool(maxExports),
		archives: quota.NewPool(maxArchives),
	}
}

// providers returns the providers of all modules, in the order of export and erasure.
func (s *Service) providers() (all []userdata.Provider) {
	for _, m := range s.cfg.Modules() {
		all = append(all, m.UserData...)
	}
	slices.SortStableFunc(all, func(a, b userdata.Provider) int { return cmp.Compare(a.Stage, b.Stage) })
	return all
}

// Module returns the service's methods and routes.
func (s *Service) Module() module.Module {
	routes := []accounthttp.Route{
		accounthttp.Raw[exportQuery, accounthttp.None, accounthttp.Binary](
			"GET /v1/account/export",
			policy.UseAccount,
			s.export,
		),
		accounthttp.Raw[exportQuery, accounthttp.None, accounthttp.Binary](
			"GET /v1/users/{id}/export",
			policy.HandleUserData,
			s.exportUser,
		),
		accounthttp.Raw[ticketQuery, accounthttp.None, accounthttp.Binary](
			"GET /v1/accounts/{id}/export",
			policy.HandleAccounts,
			s.exportOther,
		),
	}
	return module.Module{
		Topic: "Accounts",
		Methods: []caller.Method{
			caller.Serve[struct{}]("delete_account", policy.SecureAccount, s.deleteOwn, wire.UsesDatabase),
			caller.Serve[ticketResult]("export_account", policy.HandleAccounts, s.issueTicket, wire.UsesDatabase),
			caller.Serve[struct{}]("remove_account", policy.HandleAccounts, s.deleteOther, wire.UsesDatabase),
		},
		Routes: accounthttp.Specs(routes),
		Mount:  func(mux *caller.Mux) { s.cfg.Mount(mux, routes...) },
	}
}
