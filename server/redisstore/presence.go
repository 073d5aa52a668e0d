package redisstore

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"hash/maphash"
	"log/slog"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"hubbub/api/online"
	"hubbub/cluster/node"
	"hubbub/cluster/redisconn"
	"hubbub/cluster/sharedstore"
)

var (
	//go:embed lua/presence_put.lua
	presencePutSource string
	//go:embed lua/presence_read.lua
	presenceReadSource string
	//go:embed lua/presence_remove.lua
	presenceRemoveSource string

	presencePut    = redis.NewScript(presencePutSource)
	presenceRead   = redis.NewScript(presenceReadSource)
	presenceRemove = redis.NewScript(presenceRemoveSource)
)

// sessionLifetime is the default TTL of a session's presence entry.
const sessionLifetime = 15 * time.Second

// PresenceConfig configures a Presence.
type PresenceConfig struct {
	Self node.Process // written into every session by Put
	// Alive reports whether a process is running; the sessions of dead ones are ignored. It must not block. If it is
	// nil, such sessions only disappear when their TTL expires.
	Alive func(node.Process) bool
	// Lifetime is the TTL of a session's entry, which is refreshed three times per TTL. Zero means 15 s.
	Lifetime time.Duration
	Logger   *slog.Logger // nil discards
}

// Presence shares who is connected to which node through Redis. Each node periodically rewrites all its sessions, so
// they persist while it runs, reappear soon after a Redis outage or data loss, and expire after it dies.
type Presence struct {
	redis *redisconn.Redis
	cfg   PresenceConfig

	stripes [64]stripe
	seed    maphash.Seed // hashes sessions to stripes

	stop   context.CancelFunc
	writer sync.WaitGroup
}

// NewPresence creates an empty Presence. Close it before r.
func NewPresence(r *redisconn.Redis, cfg PresenceConfig) *Presence {
	if cfg.Lifetime <= 0 {
		cfg.Lifetime = sessionLifetime
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	ctx, stop := context.WithCancel(context.Background())
	p := &Presence{redis: r, cfg: cfg, seed: maphash.MakeSeed(), stop: stop}
	for i := range p.stripes {
		p.stripes[i].sessions = make(map[string]online.Session)
	}
	recovered := r.Recovered()
	p.writer.Go(func() { p.refreshLoop(ctx, recovered) })
	return p
}

// Put adds or updates a local session. It sets Process to this node; User must never change. If Redis is unavailable,
// Put returns nil and the session is written on recovery.
func (p *Presence) Put(ctx context.Context, s online.Session) error {
	s.Process = p.cfg.Self
	shard := p.stripe(s.ID)
	shard.mu.Lock()
	defer shard.mu.Unlock()
	shard.sessions[s.ID] = s
	return ignoreUnavailable("writing a session", p.redis.Run(ctx, p.putCommands(s)...))
}

// Remove deletes a local session. If Redis is unavailable, other nodes see the session until its TTL expires.
func (p *Presence) Remove(ctx context.Context, session string) error {
	shard := p.stripe(session)
	shard.mu.Lock()
	defer shard.mu.Unlock()
	s, known := shard.sessions[session]
	if !known {
		return nil
	}
	delete(shard.sessions, session)
	return ignoreUnavailable("removing a session", p.redis.Run(ctx, removeCommands(s)...))
}

// Sessions returns the sessions that users have on other nodes, in no particular order.
func (p *Presence) Sessions(ctx context.Context, users ...string) ([]online.Session, error) {
	groups := make([]group, len(users))
	for i, user := range users {
		groups[i] = userGroup(user)
	}
	found, err := p.read(ctx, 0, groups)
	if err != nil {
		return nil, fmt.Errorf("reading the sessions of users: %w", err)
	}
	return found, nil
}

// Online returns up to limit sessions of other nodes, or all if limit is 0. Selection and order are unspecified.
func (p *Presence) Online(ctx context.Context, limit int) ([]online.Session, error) {
	nodes, err := p.Nodes(ctx)
	if err != nil {
		return nil, err
	}
	groups := make([]group, len(nodes))
	for i, n := range nodes {
		groups[i] = nodeGroup(n)
	}
	found, err := p.read(ctx, limit, groups)
	if err != nil {
		return nil, fmt.Errorf("listing online sessions: %w", err)
	}
	if limit > 0 && len(found) > limit {
		found = found[:limit]
	}
	return found, nil
}

// ignoreUnavailable wraps a write error. It returns nil if Redis is unavailable, since the refresh loop catches up
// later.
func ignoreUnavailable(what string, err error) error {
	if err == nil || errors.Is(err, sharedstore.ErrUnavailable) {
		return nil
	}
	return fmt.Errorf("%s: %w", what, err)
}

// Nodes returns the other live processes that have sessions.
func (p *Presence) Nodes(ctx context.Context) ([]node.Process, error) {
	entries, err := p.read(ctx, 0, []group{nodesGroup})
	if err != nil {
		return nil, fmt.Errorf("listing nodes: %w", err)
	}
	nodes := make([]node.Process, len(entries))
	for i, e := range entries {
		nodes[i] = e.Process
	}
	return nodes, nil
}

// read returns up to limit sessions per group, omitting those of this node and of dead nodes.
func (p *Presence) read(ctx context.Context, limit int, groups []group) (found []online.Session, err error) {
	if len(groups) == 0 {
		return nil, nil
	}
	calls := make([]*redisconn.Command, len(groups))
	for i, g := range groups {
		calls[i] = &redisconn.Command{Script: presenceRead, Keys: g.keys(), Args: []any{limit}}
	}
	if err := p.redis.Run(ctx, calls...); err != nil {
		return nil, err
	}
	for _, c := range calls {
		records, err := c.Reply.StringSlice()
		if err != nil {
			return nil, err
		}
		for _, encoded := range records {
			s, err := decodeSession(encoded)
			if err != nil {
				return nil, err
			}
			// This node's own entries are either known locally or stale.
			if s.Process.Name != p.cfg.Self.Name && (p.cfg.Alive == nil || p.cfg.Alive(s.Process)) {
				found = append(found, s)
			}
		}
	}
	return found, nil
}
