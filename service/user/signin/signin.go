// Package signin implements sign-up, password sign-in, password reset and sign-out over HTTP. Passkeys and single
// sign-on use it to create accounts and to complete their sign-ins.
package signin

import (
	"context"
	"log/slog"
	"net/netip"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"hubbub/api/caller"
	"hubbub/api/grants"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/service/admin/audit/auditdb"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/accounthttp"
	"hubbub/service/user/signin/password"
)

// Accounts is the account core, [accounts.Service].
type Accounts interface {
	// Settings returns the server-wide settings. It does not block.
	Settings() accounts.Settings
	// SignedIn caches a stored device and upgrades the user's guest sessions. It may block on the database.
	SignedIn(ctx context.Context, a accountdb.Account, device accountdb.Device)
	// Refresh reads a user's standing from the database, or returns a protocol error.
	Refresh(ctx context.Context, user string) error
	// Publish applies an event on all nodes. It blocks for at most [accounts.PublishTimeout] on other nodes.
	Publish(ctx context.Context, event accounts.Event)
}

// AuditLog records security events. No method blocks.
type AuditLog interface {
	Record(e auditdb.Event)
	// SignInFailed records rejected credentials. user is the account, if there is one.
	SignInFailed(from netip.Addr, method, user string)
}

// Config configures a Service.
type Config struct {
	DB       *storage.DB
	Accounts Accounts
	Mount    accounthttp.MountFunc
	Audit    AuditLog
	Managed  Managed

	Grants *grants.Table
	// PasswordCost is the password hashing cost. Hashes with another cost cannot be verified.
	PasswordCost password.Cost
	// Guest returns the guest that owns a resume token, or false if it is not a guest's. It may block until ctx ends.
	Guest func(ctx context.Context, resume string) (identity.User, bool)
	// ExcludesModerators reports whether a room keeps server moderators out. It must not block.
	ExcludesModerators func(room string) bool
	// IsReplaced reports whether another user has created a room of this name since a time. It must not block.
	IsReplaced func(room, user string, since time.Time) bool
	// KeepInvitations gives a new account the rooms that it was invited to as a guest.
	KeepInvitations func(ctx context.Context, who identity.User) error
	// WouldAdd reports whether Invited would give a user access to a room, and WasRemovedAfter whether they have lost
	// theirs after a time. Neither blocks.
	WouldAdd        func(user, room string) bool
	WasRemovedAfter func(user, room string, t time.Time) bool
	// Invited, if not nil, is called for an account created through an invitation to rooms.
	Invited func(ctx context.Context, who identity.User, rooms []string) error
	// Created is called with a new account. It must not block.
	Created func(accountdb.Account)
	// Changed is called after a password reset. It may block briefly.
	Changed func(ctx context.Context, user string)
	Refused prometheus.Counter // counts rejected sign-ins
	Log     *slog.Logger
	// IsAddressBanned reports whether a ban from the server covers a network. It must not block.
	IsAddressBanned func(netip.Prefix) bool
	// IsAddressTimedOut reports whether a user's timeout covers a network. It must not block.
	IsAddressTimedOut func(netip.Prefix) bool
	// HasRoomBanSince reports whether a ban from a room, imposed after a time, covers a network. It must not block.
	HasRoomBanSince func(netip.Prefix, time.Time) bool
	// NoteAddress is called with a new account's network, so that a ban can cover it. It must not block.
	NoteAddress func(identity.User, netip.Prefix)
}

// Service is safe for concurrent use.
type Service struct {
	cfg                  Config
	store                *accountdb.Store
	hasher               *password.Hasher
	attempts             *password.Attempts
	signUps, linkSignUps *quota.NetworkLimiter
}

// New returns a Service.
func New(cfg Config) *Service {
	return &Service{
		cfg:         cfg,
		store:       accountdb.New(cfg.DB),
		hasher:      password.NewHasher(cfg.PasswordCost),
		attempts:    password.NewAttempts(),
		signUps:     quota.NewNetworkLimiter(signUpInterval, signUpBurst),
		linkSignUps: quota.NewNetworkLimiter(signUpInterval, linkSignUpBurst),
	}
}

// Module returns the service's routes.
func (s *Service) Module() module.Module {
	routes := []accounthttp.Route{
		accounthttp.JSON[signedInResult]("/v1/account/sign_up", policy.Discover, s.signUp),
		accounthttp.JSON[signedInResult]("/v1/account/sign_in", policy.Discover, s.signIn),
		accounthttp.JSON[signedInResult]("/v1/account/reset", policy.Discover, s.reset),
		accounthttp.JSON[invitedResult]("/v1/account/link", policy.Discover, s.describeLink),
		accounthttp.JSON[accounthttp.None]("/v1/account/sign_out", policy.Discover, s.signOut),
	}
	return module.Module{
		Topic: "Accounts",
		Methods: []caller.Method{
			caller.Serve[acceptLinkResult]("accept_link", policy.UseAccount, s.acceptLink, wire.UsesDatabase),
		},
		Routes: accounthttp.Specs(routes),
		Mount:  func(mux *caller.Mux) { s.cfg.Mount(mux, routes...) },
	}
}
