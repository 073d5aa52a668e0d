// Package profiles lets users read and change their own account and avatar, and look up and follow the profiles of
// others.
package profiles

import (
	"context"

	"hubbub/api/caller"
	"hubbub/api/grants"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accounthttp"
	"hubbub/service/user/accounts/accountwire"
)

// Accounts is the account core, [accounts.Service].
type Accounts interface {
	// Continuation wraps the blocking part of a method with a timeout, and maps its errors to protocol errors.
	Continuation(ctx context.Context, f func(context.Context) (any, error)) caller.Continuation
	// ProtocolError maps a store or timeout error to a protocol error. Other errors are returned as they are.
	ProtocolError(err error) error
	// Publish applies an event on all nodes. It blocks for at most [accounts.PublishTimeout] on other nodes.
	Publish(ctx context.Context, event accounts.Event)
	// SignOutOthers signs out all of a user's devices except one. It blocks on the database and on other nodes.
	SignOutOthers(ctx context.Context, user, except string) error
}

// Passwords verifies and hashes passwords. Both methods may block until ctx ends.
type Passwords interface {
	// Reauthenticate verifies the caller's current password and returns its hash, or a protocol error.
	Reauthenticate(ctx context.Context, c caller.Caller, current *string) (hash string, err error)
	// HashPassword hashes a new password.
	HashPassword(ctx context.Context, quotaKey quota.Key, secret string) (string, error)
}

// Config configures a Service.
type Config struct {
	Grants    *grants.Table
	DB        *storage.DB
	Accounts  Accounts
	Passwords Passwords
	Mount     accounthttp.MountFunc
	Watchers  *Watchers
	// Identify adds Login and Namesake to the profiles of accounts. It may block until ctx ends.
	Identify func(ctx context.Context, profiles []accountwire.PublicProfile) error
	// Acquaintances returns those of some users who share a conversation with a user. It blocks on the database.
	Acquaintances func(ctx context.Context, user string, among []string) ([]string, error)
	// ImageQueue schedules image resizing.
	ImageQueue *quota.FairQueue
}

// Service is safe for concurrent use.
type Service struct {
	cfg   Config
	store *accountdb.Store
}

// New returns a Service.
func New(cfg Config) *Service { return &Service{cfg: cfg, store: accountdb.New(cfg.DB)} }

// Module returns the service's methods, notification and routes.
func (s *Service) Module() module.Module {
	type none = accounthttp.None
	routes := []accounthttp.Route{
		accounthttp.Asset(accountwire.AvatarPath+"{id}", s.serveAvatar),
		accounthttp.Raw[none, accounthttp.Binary, pictureResult](
			"PUT /v1/account/picture",
			policy.EditProfile,
			s.putAvatar,
		),
		accounthttp.Raw[none, none, none]("DELETE /v1/account/picture", policy.UseAccount, s.deleteAvatar),
	}
	return module.Module{
		Topic: "Accounts",
		Methods: []caller.Method{
			caller.Serve[ownResult]("account", policy.UseAccount, s.own, wire.UsesDatabase),
			caller.Serve[accountwire.AccountResult](
				"change_account",
				policy.UseAccount,
				s.changeOwn,
				wire.UsesDatabase,
			),
			caller.Serve[peopleResult]("people", policy.Attend, s.people, wire.UsesDatabase),
		},
		Notifications: []wire.NotificationSpec{noticePerson.Spec()},
		Routes:        accounthttp.Specs(routes),
		Mount:         func(mux *caller.Mux) { s.cfg.Mount(mux, routes...) },
	}
}
