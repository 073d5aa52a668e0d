// Package passkeys implements sign-in with WebAuthn (level 3) credentials, and their registration. Each of the server's
// host names is a separate relying party with its own credentials.
package passkeys

import (
	"context"
	"log/slog"

	lru "github.com/hashicorp/golang-lru/v2"

	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accounthttp"
)

// Accounts is the account core, [accounts.Service].
type Accounts interface {
	// Key returns the key that all nodes share. It is empty until the database has been read, and does not block.
	Key() accounts.Key
	// Continuation wraps the blocking part of a method with a timeout, and maps its errors to protocol errors.
	Continuation(ctx context.Context, f func(context.Context) (any, error)) caller.Continuation
	// IsUnavailable reports whether err indicates a database outage, and logs its start and end.
	IsUnavailable(err error) bool
}

// SignIn finishes sign-in attempts.
type SignIn interface {
	// Complete stores the device, sets the cookie and returns the response. It blocks on the database.
	Complete(ctx context.Context, r *accounthttp.Request, a accountdb.Account, d accounts.IssuedDevice) (any, error)
	// CountRejection counts and audits err if it is a rejection. It does not block.
	CountRejection(r *accounthttp.Request, method, user string, err error)
}

// Config configures a Service.
type Config struct {
	DB       *storage.DB
	Accounts Accounts
	SignIn   SignIn
	Mount    accounthttp.MountFunc
	// Address is the web app's public URL.
	Address string
	// Origins returns the allowed CORS origins.
	Origins func() []string
	Log     *slog.Logger
}

// Service is safe for concurrent use.
type Service struct {
	cfg   Config
	store *accountdb.Store
	used  *lru.Cache[string, struct{}] // consumed challenges, to prevent replay
}

// New returns a Service.
func New(cfg Config) *Service {
	used, _ := lru.New[string, struct{}](maxUsed) // fails only for sizes below 1
	return &Service{cfg: cfg, store: accountdb.New(cfg.DB), used: used}
}

// Module returns the service's methods and route.
func (s *Service) Module() module.Module {
	routes := []accounthttp.Route{
		accounthttp.JSON[passkeySignInResult]("/v1/account/passkey", policy.Discover, s.signInByPasskey),
	}
	return module.Module{
		Topic: "Accounts",
		Methods: []caller.Method{
			caller.Serve[newPasskeyResult]("add_passkey", policy.SecureAccount, s.addPasskey, wire.UsesDatabase),
			caller.Serve[passkeysResult]("remove_passkey", policy.UseAccount, s.removePasskey, wire.UsesDatabase),
		},
		Routes: accounthttp.Specs(routes),
		Mount:  func(mux *caller.Mux) { s.cfg.Mount(mux, routes...) },
	}
}

// Available reports whether a web origin can use passkeys.
func (s *Service) Available(origin string) bool { return s.relyingParty(origin) != nil }
