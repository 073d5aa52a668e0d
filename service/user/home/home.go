// Package home describes the server to its clients, and lets owners change its name and sign-up policy.
package home

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accounthttp"
	"hubbub/service/user/accounts/accountwire"
)

// Accounts is the account core, [accounts.Service].
type Accounts interface {
	// Settings returns the server-wide settings. It does not block.
	Settings() accounts.Settings
	// AccountOf returns the account of a signed-in caller. It blocks briefly if the device is not cached.
	AccountOf(ctx context.Context, who identity.Identity) accountdb.Account
	// Administer is like a continuation that first checks the caller's server role in the database.
	Administer(
		ctx context.Context, c caller.Caller, required accountdb.Role, f accounts.AdminFunc,
	) (caller.Continuation, error)
	// Publish applies an event on all nodes. It blocks for at most [accounts.PublishTimeout] on other nodes.
	Publish(ctx context.Context, event accounts.Event)
}

// Config configures a Service. Its functions must not block.
type Config struct {
	DB       *storage.DB
	Accounts Accounts
	Mount    accounthttp.MountFunc
	// Guests allows access without an account or token.
	Guests bool
	// Translation reports whether message translation is enabled.
	Translation bool
	// LinkPreviews reports whether link previews are enabled.
	LinkPreviews bool
	// Passkeys reports whether a web origin can use passkeys.
	Passkeys func(origin string) bool
	// Provider returns the single sign-on provider, or nil.
	Provider func() *accounts.ProviderInfo
	// MaxFileSize returns the upload limit in bytes, or 0 if uploads are disabled.
	MaxFileSize func() int64
	// MaxRecordingDuration returns 0 if recording is disabled.
	MaxRecordingDuration func() time.Duration
	Log                  *slog.Logger
}

// Service is safe for concurrent use.
type Service struct {
	cfg   Config
	store *accountdb.Store
}

// New returns a Service.
func New(cfg Config) *Service { return &Service{cfg: cfg, store: accountdb.New(cfg.DB)} }

// Module returns the service's method and route.
func (s *Service) Module() module.Module {
	routes := []accounthttp.Route{
		accounthttp.Raw[accounthttp.None, accounthttp.None, accounts.Home]("GET /v1/home", policy.Discover, s.home),
	}
	return module.Module{
		Topic:   "Accounts",
		Methods: []caller.Method{caller.Serve[homeResult]("change_server", policy.ManageServer, s.changeServer, wire.UsesDatabase)},
		Routes:  accounthttp.Specs(routes),
		Mount:   func(mux *caller.Mux) { s.cfg.Mount(mux, routes...) },
	}
}

// Home returns the server information for a caller. origin is empty for non-browser clients.
func (s *Service) Home(ctx context.Context, who identity.Identity, origin string) *accounts.Home {
	settings := s.cfg.Accounts.Settings()
	info := &accounts.Home{
		Name:         settings.Name,
		Registration: settings.Registration,
		Lasting:      s.cfg.DB.Persistent(),
		Passkeys:     s.cfg.Passkeys(origin),
		Guests:       s.cfg.Guests,
		Translates:   s.cfg.Translation,
		Previews:     s.cfg.LinkPreviews,
		Provider:     s.cfg.Provider(),
	}
	if maxSize := s.cfg.MaxFileSize(); maxSize > 0 {
		info.Files = &accounts.FileLimits{Most: maxSize, Recording: s.cfg.MaxRecordingDuration().Milliseconds()}
	}
	if who.Device != "" {
		info.Account = new(accountwire.AccountOf(s.cfg.Accounts.AccountOf(ctx, who)))
	}
	return info
}

// home describes the server without connecting. The `connect` response contains the same object.
func (s *Service) home(ctx context.Context, r *accounthttp.Request) (int, any, error) {
	who, err := r.Caller(ctx)
	if err != nil && !errors.Is(err, accounts.ErrDeviceUnknown) {
		who = identity.Identity{}
	}
	return http.StatusOK, s.Home(ctx, who, r.Origin()), nil
}

type serverParams struct {
	// An empty string removes the name.
	Name *string `json:"name,omitempty"`
	// The sign-up policy.
	Registration *string `json:"registration,omitempty" enum:"invite,approve,open,closed"`
}

type homeResult struct {
	Home *accounts.Home `json:"home"`
}

// changeServer sets the server's name or sign-up policy. Requires the owner role.
func (s *Service) changeServer(ctx context.Context, c caller.Caller, in serverParams) (caller.Continuation, error) {
	values := make(map[accountdb.Setting]string)
	if in.Name != nil {
		values[accountdb.ServerName] = *in.Name
		if *in.Name != "" {
			if err := identity.CheckName(*in.Name); err != nil {
				return nil, err
			}
		}
	}
	if in.Registration != nil {
		values[accountdb.Registration] = *in.Registration
	}
	return s.cfg.Accounts.Administer(
		ctx,
		c,
		accountdb.Owner,
		func(ctx context.Context, me accountdb.Account) (any, error) {
			if err := s.store.Set(ctx, values); err != nil {
				return nil, err
			}
			s.cfg.Log.Info("server settings updated", "by", me.User, "settings", values)
			s.cfg.Accounts.Publish(ctx, accounts.Event{Server: true})
			return homeResult{s.Home(ctx, c.Identity, c.Origin)}, nil
		},
	)
}
