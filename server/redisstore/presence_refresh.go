package redisstore

import (
	"context"
	"errors"
	"hash/maphash"
	"maps"
	"slices"
	"sync"
	"time"

	"hubbub/api/online"
	"hubbub/cluster/redisconn"
	"hubbub/cluster/sharedstore"
)

// writeBatchSize limits the sessions per Redis write, so that other requests can interleave.
const writeBatchSize = 100

// stripe holds a subset of this node's sessions. Its lock is held during their Redis writes, so each session's writes
// happen in call order. That includes the refresh, which could otherwise resurrect a removed session.
type stripe struct {
	mu       sync.Mutex
	sessions map[string]online.Session
}

func (p *Presence) stripe(session string) *stripe {
	return &p.stripes[maphash.String(p.seed, session)%uint64(len(p.stripes))]
}

// ids returns the stripe's session IDs in batches of at most writeBatchSize.
func (shard *stripe) ids() [][]string {
	shard.mu.Lock()
	defer shard.mu.Unlock()
	return slices.Collect(slices.Chunk(slices.Collect(maps.Keys(shard.sessions)), writeBatchSize))
}

// lookup returns those of the sessions that are still in the stripe. The caller holds the lock.
func (shard *stripe) lookup(ids []string) []online.Session {
	some := make([]online.Session, 0, len(ids))
	for _, id := range ids {
		if s, ok := shard.sessions[id]; ok {
			some = append(some, s)
		}
	}
	return some
}

// refreshLoop rewrites this node's sessions before they expire and when Redis recovers.
func (p *Presence) refreshLoop(ctx context.Context, recovered <-chan struct{}) {
	ticker := time.NewTicker(p.cfg.Lifetime / 3)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		case <-recovered:
		}
		if err := p.writeAll(ctx); err != nil && ctx.Err() == nil && !errors.Is(err, sharedstore.ErrUnavailable) {
			p.cfg.Logger.Warn("failed to refresh presence", "err", err)
		}
	}
}

func (p *Presence) writeAll(ctx context.Context) error {
	for i := range p.stripes {
		shard := &p.stripes[i]
		for _, ids := range shard.ids() {
			if err := p.writeBatch(ctx, shard, ids); err != nil {
				return err
			}
		}
	}
	return nil
}

func (p *Presence) writeBatch(ctx context.Context, shard *stripe, ids []string) error {
	shard.mu.Lock()
	defer shard.mu.Unlock()
	return p.redis.Run(ctx, p.putCommands(shard.lookup(ids)...)...)
}

// Close stops refreshing and removes this node's sessions if Redis is reachable.
func (p *Presence) Close(ctx context.Context) error {
	p.stop()
	p.writer.Wait()
	for i := range p.stripes {
		shard := &p.stripes[i]
		for _, ids := range shard.ids() {
			if err := p.removeBatch(ctx, shard, ids); err != nil {
				return ignoreUnavailable("removing a node's sessions", err)
			}
		}
	}
	return ignoreUnavailable("removing a node", p.redis.Run(ctx, &redisconn.Command{
		Script: presenceRemove, Keys: nodesGroup.keys(), Args: []any{nodeEntry(p.cfg.Self)},
	}))
}

func (p *Presence) removeBatch(ctx context.Context, shard *stripe, ids []string) error {
	shard.mu.Lock()
	defer shard.mu.Unlock()
	some := shard.lookup(ids)
	for _, s := range some {
		delete(shard.sessions, s.ID)
	}
	return p.redis.Run(ctx, removeCommands(some...)...)
}
