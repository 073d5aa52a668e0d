// Package accounts implements sign-up, sign-in, account self-service and server administration, as described in
// docs/protocol/accounts.md.
//
// [Service] is the entry point. http.go lists the HTTP routes and own_account.go the RPC methods. devices.go
// authenticates device tokens, from a cache during a database outage.
package accounts

import (
	"context"
	"encoding/hex"
	"errors"
	"log/slog"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/time/rate"

	"hubbub/api/endpoint"
	"hubbub/api/identity"
	"hubbub/api/userdata"
	"hubbub/api/wire"
	"hubbub/cluster/rpc"
	"hubbub/internal/quota"
	"hubbub/internal/safehttp"
	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/service/admin/audit"
	"hubbub/service/integration/webhook"
	"hubbub/service/user/accounts/accountdb"
	"hubbub/service/user/accounts/oidc"
	"hubbub/service/user/accounts/password"
)

// Sessions gives access to this node's client sessions.
type Sessions interface {
	// SignOut ends the user's sessions on the devices for which ended returns true. It does not block.
	SignOut(user string, ended func(device string) bool)
	// Devices returns the devices on which a user has sessions.
	Devices(user string) []string
	// Renew applies the account's current name and grants to the user's sessions. A guest session is upgraded to the
	// account, on the device named in who. It does not block.
	Renew(who identity.Identity)
	// Guest returns the guest that owns a resume token, or false if it is not a guest's.
	Guest(ctx context.Context, resume string) (identity.User, bool)
}

// Config configures a Service. Invited, UserData and Endpoints are optional.
type Config struct {
	DB       *storage.DB
	Nodes    rpc.Peers
	Sessions Sessions
	// Address is the web app's public URL, with a trailing slash.
	Address string
	// Guests allows access without an account or token.
	Guests bool
	// Translation reports whether message translation is enabled.
	Translation bool
	// LinkPreviews reports whether link previews are enabled.
	LinkPreviews bool
	// Origins returns the allowed CORS origins; "*" allows all.
	Origins func() []string
	// Network returns the network whose quota a request counts against.
	Network func(*http.Request) netip.Prefix
	// Invited is called for an account created through an invitation to rooms.
	Invited   func(ctx context.Context, who identity.User, rooms []string) error
	UserData  []userdata.Provider
	Endpoints []endpoint.Endpoint
	// ClientAddress returns a request's client address, for the audit log.
	ClientAddress func(*http.Request) netip.Addr
	// AuthenticateKey returns a request's API key, or a protocol error.
	AuthenticateKey func(*http.Request) (identity.Identity, error)
	// Disconnect ends the sessions that a user has without an account, on this node. It does not block.
	Disconnect func(user string)
	Audit      *audit.Log
	Hooks      *webhook.Hooks
	// OnFormerKey, if not nil, receives the key that signed invitations before the database was migrated.
	OnFormerKey func(identity.APIKey)
	// OIDC configures an optional OpenID Connect provider.
	OIDC oidc.Settings
	// SyncGroups is called with the current values of a user's role claim.
	SyncGroups func(ctx context.Context, user string, values []string) error
	// AllowRequestsTo lists hosts exempt from SSRF protection when fetching avatars.
	AllowRequestsTo safehttp.Hosts
	// PasswordCost is the password hashing cost. Hashes with another cost cannot be verified.
	PasswordCost password.Cost
	// ImageQueue schedules image resizing.
	ImageQueue *quota.FairQueue
	// MaxFileSize returns the upload limit in bytes, or 0 if uploads are disabled.
	MaxFileSize func() int64
	// MaxRecordingDuration returns 0 if recording is disabled.
	MaxRecordingDuration func() time.Duration
	Refused              prometheus.Counter // counts rejected sign-ins
	Tasks                *task.Group
	Log                  *slog.Logger
}

// Per-address limits for HTTP requests and for sign-ups without an invitation.
const (
	requestsPerSecond = 5
	requestBurst      = 60
	signUpInterval    = 300 // seconds
	signUpBurst       = 12
	maxExports        = 2  // concurrent exports reading the database; one per address
	maxArchives       = 16 // concurrent exports sending files

	// These are high because a whole office behind one address may reconnect after an outage.
	lookupsPerSecond = 200
	lookupBurst      = 2000
	avatarsPerSecond = 100
	avatarBurst      = 2000
)

// deviceCacheSize limits the devices that can authenticate during a database outage. Each takes about 500 bytes.
const deviceCacheSize = 20_000

// Service manages accounts on this node. It is safe for concurrent use.
type Service struct {
	cfg            Config
	store          *accountdb.Store
	deviceCache    *lru.Cache[string, cachedDevice] // by device ID
	reads          readGuard                        // of accounts and devices
	rechecks       chan deviceRef
	signOuts       pendingSignOuts
	bans           banList
	serverSettings atomic.Pointer[serverSettings]
	hasher         *password.Hasher
	attempts       *password.Attempts
	requests       *quota.NetworkLimiter
	signUps        *quota.NetworkLimiter // one token per second
	exports        *quota.Pool
	archives       *quota.Pool
	exporting      sync.Map              // IDs of users with an export in progress
	lookups        *quota.NetworkLimiter // device lookups in the database
	views          *quota.NetworkLimiter // avatar requests and Endpoints
	passkeys       passkeys
	provider       *oidc.Provider // nil if OIDC is not configured
	avatarClient   *http.Client   // fetches avatars from picture claims
	logoutWarnings rate.Sometimes // throttles warnings about logout tokens, which are unauthenticated input
	watchers       *profileWatchers
	dbDown         atomic.Bool // a database outage has been logged
	http.Handler

	revalidator *revalidator // nil if provider sign-ins are not revalidated
}

// serverSettings holds the server-wide settings.
type serverSettings struct {
	name         string
	registration string
	signingKey   []byte
}

// New returns a Service that runs until ctx is done.
func New(ctx context.Context, cfg Config) *Service {
	known, _ := lru.New[string, cachedDevice](deviceCacheSize) // fails only for sizes below 1
	p := &Service{
		cfg: cfg, store: accountdb.New(cfg.DB), deviceCache: known, rechecks: make(chan deviceRef, 1024),
		hasher: password.NewHasher(cfg.PasswordCost), attempts: password.NewAttempts(),
		requests: quota.NewNetworkLimiter(time.Second/requestsPerSecond, requestBurst), signUps: quota.NewNetworkLimiter(time.Second, signUpInterval*signUpBurst),
		lookups: quota.NewNetworkLimiter(time.Second/lookupsPerSecond, lookupBurst), views: quota.NewNetworkLimiter(time.Second/avatarsPerSecond, avatarBurst),
		exports: quota.NewPool(maxExports), archives: quota.NewPool(maxArchives), passkeys: newPasskeys(cfg),
		watchers: newProfileWatchers(ctx, cfg.Tasks), logoutWarnings: rate.Sometimes{Interval: time.Minute},
	}
	p.serverSettings.Store(&serverSettings{registration: registrationInvite})
	if cfg.OIDC.Issuer != "" {
		p.provider, p.avatarClient = oidc.New(cfg.OIDC, cfg.Log), newAvatarClient(cfg.OIDC.Issuer, cfg.AllowRequestsTo)
		cfg.Tasks.Loop(ctx, func() { p.provider.Run(ctx) })
	}
	p.Handler = p.routes()
	rpc.Handle(cfg.Nodes, kindAccountEvent, p.handleEvent)
	p.initSettings(ctx)
	p.initBans(ctx)
	cfg.Tasks.Loop(ctx, func() { p.recheckLoop(ctx) })
	if p.managingIssuer() != "" {
		p.revalidator = newRevalidator(p)
		cfg.Tasks.Loop(ctx, func() { p.revalidator.run(ctx) })
	}
	return p
}

// initSettings loads the server settings and stores the public URL for the CLI.
func (p *Service) initSettings(ctx context.Context) {
	_ = p.loadSettings(ctx) // retried in the background once the database is available
	if err := p.store.Set(ctx, map[accountdb.Setting]string{accountdb.Address: p.cfg.Address}); err != nil && !p.isUnavailable(err) {
		p.cfg.Log.Warn("failed to store the public URL for the CLI", "err", err)
	}
}

// Sign-up policies.
const (
	registrationInvite  = "invite"  // invitation required
	registrationApprove = "approve" // invitation or approval required
	registrationOpen    = "open"
	registrationClosed  = "closed" // no sign-ups
)

// loadSettings reloads the server settings. On error the previous values remain.
func (p *Service) loadSettings(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, dbTimeout)
	defer cancel()
	values, err := p.store.Settings(ctx)
	if err == nil && values[accountdb.SigningKey] == "" {
		values[accountdb.SigningKey], err = p.store.SetOnce(ctx, accountdb.SigningKey, newSecret())
	}
	if err != nil {
		p.isUnavailable(err)
		return err
	}
	now := &serverSettings{name: values[accountdb.ServerName], registration: values[accountdb.Registration]}
	if now.registration == "" {
		now.registration = registrationInvite
	}
	now.signingKey, _ = hex.DecodeString(values[accountdb.SigningKey])
	p.serverSettings.Store(now)
	if former := new(identity.APIKey); former.UnmarshalText([]byte(values[accountdb.FormerKey])) == nil && p.cfg.OnFormerKey != nil {
		p.cfg.OnFormerKey(*former)
	}
	return nil
}

// dbTimeout limits how long a client waits for the database.
const dbTimeout = 5 * time.Second

// isUnavailable reports whether err indicates a database outage. It logs the start and end of each outage once.
func (p *Service) isUnavailable(err error) bool {
	unavailable := errors.Is(err, storage.ErrUnavailable) || errors.Is(err, context.DeadlineExceeded)
	if unavailable && p.dbDown.CompareAndSwap(false, true) {
		p.cfg.Log.Warn("database unavailable, authenticating cached devices only", "err", err)
	}
	if err == nil && p.dbDown.CompareAndSwap(true, false) {
		p.cfg.Log.Info("database available again, sign-in restored")
	}
	return unavailable
}

// toProtocolError maps a store or timeout error to a protocol error.
func (p *Service) toProtocolError(err error) error {
	if err == nil {
		p.isUnavailable(nil)
		return nil
	}
	if _, ok := errors.AsType[*wire.Error](err); ok {
		return err
	}
	switch {
	case errors.Is(err, accountdb.ErrNotFound):
		return wire.NotFound("account or link not found")
	case errors.Is(err, accountdb.ErrPasswordChanged):
		return wire.Unauthorized("incorrect login or password")
	case errors.Is(err, accountdb.ErrLoginTaken):
		return wire.Conflict("login is already taken")
	case errors.Is(err, accountdb.ErrIdentityTaken):
		return wire.Conflict("identity is already linked to another account")
	case errors.Is(err, accountdb.ErrLastSignInMethod):
		return wire.Conflict("cannot remove the last sign-in method: set a password first")
	case errors.Is(err, accountdb.ErrLastOwner):
		return wire.Conflict("cannot remove the last owner: appoint another owner first")
	case errors.Is(err, accountdb.ErrBot):
		return errBot
	case errors.Is(err, accountdb.ErrFull), errors.Is(err, accountdb.ErrPasskeyExists):
		return wire.Conflict("%s", err)
	case p.isUnavailable(err):
		return wire.Unavailable("database unavailable")
	}
	return err
}
