// Package mirror keeps a copy of a database table in the memory of every node, for rules that requests and media
// consult without waiting for the database.
//
//   - A change applies on all reachable nodes before its request returns. A node that misses the notice polls.
//   - During a database outage the copy stays in use, and a [Revocation] can still take access away.
//   - A node that cannot read the database copies from a peer that has read it later. Until it has a copy, callers must
//     fail closed.
//
// Most features use a [Table], which holds the rows. One with a structure of its own gives a [Cache] to a [Mirror].
package mirror

import (
	"cmp"
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/task"
)

const (
	// TombstoneRetention is how long a table with change numbers must retain deleted rows. Nodes read everything twice
	// as often.
	TombstoneRetention = 24 * time.Hour
	// WriteTimeout is how long a change should wait for the database before it becomes a [Revocation].
	WriteTimeout = 3 * time.Second

	pollInterval   = 15 * time.Second
	retryInterval  = time.Second
	expireInterval = 6 * time.Hour
	loadTimeout    = 10 * time.Second
	rpcTimeout     = 2 * time.Second
)

// Cache is a node's copy of a table. Calls of Load and Copy do not overlap, and may block until ctx ends.
type Cache interface {
	// Load applies the database's changes after a change number, or its whole content for 0. It returns the last change
	// number, or 0 if the table has none.
	Load(ctx context.Context, after int64) (last int64, err error)
	// Copy applies the whole content of another node's cache, which was loaded at readAt. That is zero if unknown.
	Copy(ctx context.Context, from node.Process, readAt time.Time) error
}

// Config configures a Mirror.
type Config struct {
	// Name identifies the table in logs and between nodes, so it must not change.
	Name string
	// Notice is the RPC kind that makes a node refresh. The default is Name + " changed".
	Notice string
	// Interval bounds how long a missed notice leaves the copy outdated. The default is 15 s.
	Interval time.Duration
	// Expire, if not nil, deletes rows past their retention. It is called every few hours.
	Expire func(ctx context.Context) error
	Nodes  rpc.Peers
	Tasks  *task.Group
	Log    *slog.Logger
}

// Mirror keeps a Cache current. It is safe for concurrent use.
type Mirror struct {
	cfg   Config
	cache Cache
	stale chan struct{} // signals a pending refresh
	// version is nil until the cache is loaded. Writers hold loading.
	version atomic.Pointer[version]

	loading    chan struct{} // capacity 1: held during Load and Copy; guards the fields below
	fullLoadAt time.Time
	failing    bool // a failure has been logged
}

// New returns a Mirror that has yet to be started.
func New(cfg Config, cache Cache) *Mirror {
	cfg.Notice, cfg.Log = cmp.Or(cfg.Notice, cfg.Name+" changed"), cfg.Log.With("table", cfg.Name)
	return &Mirror{cfg: cfg, cache: cache, stale: make(chan struct{}, 1), loading: make(chan struct{}, 1)}
}

// Start tries to load the cache, and keeps it current until ctx is done. Call it before the node joins the cluster.
func (m *Mirror) Start(ctx context.Context) {
	rpc.Handle(m.cfg.Nodes, m.cfg.Notice, func(ctx context.Context, _ node.Process, _ struct{}) (struct{}, error) {
		return struct{}{}, m.Refresh(ctx)
	})
	rpc.Handle(m.cfg.Nodes, m.cfg.Name+kindVersion, m.serveVersion)
	_ = m.Refresh(ctx) // logged and retried
	m.cfg.Tasks.Loop(ctx, func() { m.poll(ctx) })
}

// Invalidate schedules a refresh. It does not block.
func (m *Mirror) Invalidate() { task.Wake(m.stale) }

// Refresh loads what was committed before the call. After an error, it is retried in the background.
func (m *Mirror) Refresh(ctx context.Context) error {
	err := m.exclusively(ctx, func(limited context.Context) error {
		var after int64
		began := time.Now()
		if began.Sub(m.fullLoadAt) < TombstoneRetention/2 {
			after = m.version.Load().Last
		}
		last, err := m.cache.Load(limited, after)
		if err == nil && last < after {
			m.cfg.Log.Warn("the database has lost changes, reading a mirrored table again", "had", after, "has", last)
			after = 0
			last, err = m.cache.Load(limited, after)
		}
		if err != nil && !m.failing && ctx.Err() == nil {
			m.failing = true
			m.cfg.Log.Warn("failed to read a mirrored table, retrying", "loaded", m.version.Load() != nil, "err", err)
		}
		if err != nil {
			return err
		}
		m.version.Store(&version{Last: last, ReadAt: began})
		if m.failing = false; after == 0 {
			m.fullLoadAt = began
		}
		return nil
	})
	if err != nil {
		m.Invalidate()
	}
	return err
}

// Publish has all reachable nodes load a committed change, even if ctx has ended. It returns this node's error.
func (m *Mirror) Publish(ctx context.Context) error {
	err := m.Refresh(context.WithoutCancel(ctx))
	m.broadcast(ctx, m.cfg.Notice, "", struct{}{})
	return err
}

func (m *Mirror) broadcast(ctx context.Context, kind, subject string, event any) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), rpcTimeout)
	defer cancel()
	m.cfg.Nodes.Broadcast(ctx, kind, subject, event)
}

func (m *Mirror) exclusively(ctx context.Context, f func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()
	select {
	case m.loading <- struct{}{}:
		defer func() { <-m.loading }()
		return f(ctx)
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (m *Mirror) poll(ctx context.Context) {
	tick := time.NewTicker(cmp.Or(m.cfg.Interval, pollInterval))
	defer tick.Stop()
	for expiredAt := (time.Time{}); ; _ = task.Sleep(ctx, retryInterval) {
		select {
		case <-ctx.Done():
			return
		case <-m.stale:
		case <-tick.C:
		}
		if m.Refresh(ctx) != nil {
			m.copyFromPeer(ctx)
		} else if m.cfg.Expire != nil && time.Since(expiredAt) > expireInterval {
			expiredAt = time.Now()
			limited, cancel := context.WithTimeout(ctx, loadTimeout)
			if err := m.cfg.Expire(limited); err != nil && ctx.Err() == nil {
				m.cfg.Log.Warn("failed to delete expired rows", "err", err)
			}
			cancel()
		}
	}
}
