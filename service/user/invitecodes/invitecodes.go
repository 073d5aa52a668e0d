// Package invitecodes translates between signed invitations and their short codes.
//
// A code decides nothing: it expands to its invitation, which is then checked like any other. The table has only a hash
// of the code and the token without its signature, so a copy of the table admits nobody.
package invitecodes

import (
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"hubbub/api/grants"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/service/user/invitecodes/codedb"
)

const (
	// maxCodes limits the table. One network may add as many as remain free. Concurrent transactions in PostgreSQL can
	// exceed a limit by one each.
	maxCodes   = 100_000
	maxPerUser = 1000

	// Lookups per network, as for device tokens.
	lookupsPerSecond = 200
	lookupBurst      = 2000

	// recentCodes is how many codes a node can still expand during a database outage.
	recentCodes = 4096

	// readTimeout leaves a visitor's request time for a recent code.
	readTimeout   = time.Second
	writeTimeout  = 3 * time.Second
	sweepInterval = time.Hour
)

var (
	errUnknown = wire.Unauthorized("the invitation is not valid: its code is unknown or has expired")
	errOutage  = wire.Unavailable("database unavailable, invite codes cannot be looked up")
	errQuota   = errors.New("the quota of invite codes is exhausted")
)

// Grants knows who has taken invitations over.
type Grants interface {
	// Adopter returns the user who has taken a grant over from its creator, if any. It does not block.
	Adopter(g grants.Grant) (_ policy.Issuer, adopted bool)
}

// Config configures Codes.
type Config struct {
	DB     *storage.DB // nil: no invitation has a code
	Tokens *identity.Tokens
	Grants Grants
	Tasks  *task.Group
	Log    *slog.Logger
}

// Codes is the table of codes. It is safe for concurrent use. A serverKey is that of [identity.Tokens.Invite].
type Codes struct {
	cfg     Config
	lookups *quota.NetworkLimiter
	recent  *lru.Cache[string, codedb.Row] // by ID; read only while the database fails
}

// New creates Codes, and deletes expired ones until ctx ends.
func New(ctx context.Context, cfg Config) *Codes {
	recent, _ := lru.New[string, codedb.Row](recentCodes) // fails only for sizes below 1
	c := &Codes{cfg: cfg, recent: recent, lookups: quota.NewNetworkLimiter(time.Second/lookupsPerSecond, lookupBurst)}
	if cfg.DB != nil {
		cfg.Tasks.Loop(ctx, func() { task.Every(ctx, sweepInterval, func() { c.sweep(ctx) }) })
	}
	return c
}

// Expand returns the signed invitation for a code, or a protocol error, and any other token as it is. network is
// charged for the lookup.
func (c *Codes) Expand(ctx context.Context, token string, network netip.Prefix, serverKey []byte) (string, error) {
	if c.cfg.DB == nil || !identity.IsInviteCode(token) {
		return token, nil
	}
	if wait := c.lookups.Admit(time.Now(), network); wait > 0 {
		return "", wire.RateLimited(wait)
	}
	if len(serverKey) == 0 && !c.cfg.Tokens.HaveTokens() { // the key is not loaded yet
		return "", errOutage
	}
	row, err := c.find(ctx, identity.IDOf(token))
	if err != nil {
		return "", err
	}
	signed, found := c.cfg.Tokens.RestoreInvitation(row.Unsigned, row.ID, serverKey)
	if !found {
		return "", errUnknown
	}
	return signed, nil
}

func (c *Codes) find(ctx context.Context, id string) (codedb.Row, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	row, found, err := codedb.Find(ctx, c.cfg.DB, id)
	switch {
	case err != nil:
		c.cfg.Log.Debug("failed to look up invite code", "err", err)
		if row, found = c.recent.Get(id); !found {
			return row, errOutage
		}
	case found:
		c.recent.Add(id, row)
	default:
		c.recent.Remove(id)
		return row, errUnknown
	}
	return row, nil
}

// Newest returns the last invitation with a code that a user has created for a room, and its requested lifetime in
// milliseconds. token is "" if there is none. It may have expired or been revoked. The error is a protocol error.
func (c *Codes) Newest(ctx context.Context, user, room string, serverKey []byte) (token string, ttl int, _ error) {
	if c.cfg.DB == nil {
		return "", 0, nil
	}
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	row, found, err := codedb.Newest(ctx, c.cfg.DB, user, room)
	if err != nil {
		c.cfg.Log.Debug("failed to look up invite code", "err", err)
		return "", 0, errOutage
	}
	if found {
		token, _ = c.cfg.Tokens.RestoreInvitation(row.Unsigned, row.ID, serverKey)
	}
	return token, row.TTL, nil
}

// Shorten stores a new invitation and returns its code. At a quota or without a database, it returns the token.
func (c *Codes) Shorten(ctx context.Context, token string, of identity.Token, ttl int, network netip.Prefix) string {
	if c.cfg.DB == nil {
		return token
	}
	code := identity.InviteCodeOf(token)
	row := codedb.Row{
		ID: identity.IDOf(code), Unsigned: identity.WithoutSignature(token), Invitation: of.Grants.ID,
		Room: of.Grants.Room, Creator: of.Grants.By.User, TTL: ttl, Expires: of.Expires.UnixMilli(),
	}
	ctx, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()
	if err := c.cfg.DB.Write(ctx, func(q storage.Querier) error { return add(ctx, q, row, network) }); err != nil {
		c.cfg.Log.Debug("invitation has no code", "room", row.Room, "err", err)
		return token
	}
	c.recent.Add(row.ID, row)
	return code
}

func add(ctx context.Context, q storage.Querier, row codedb.Row, network netip.Prefix) error {
	used, err := codedb.Count(ctx, q, row.Creator, network.String())
	if err != nil {
		return err
	}
	if used.OfCreator >= maxPerUser || used.OfNetwork >= maxCodes-used.Total {
		return errQuota
	}
	return codedb.Insert(ctx, q, row, network.String())
}

func (c *Codes) sweep(ctx context.Context) {
	err := c.cfg.DB.Write(ctx, func(q storage.Querier) error { return codedb.DeleteExpired(ctx, q, time.Now()) })
	if err != nil {
		c.cfg.Log.Debug("failed to delete expired invite codes", "err", err) // the next sweep does
	}
}
