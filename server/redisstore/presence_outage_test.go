package redisstore

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"hubbub/api/online"
	"hubbub/cluster/node"
	"hubbub/cluster/redisconn"
	"hubbub/cluster/sharedstore"
	"hubbub/test/helpers/goroutines"
	"hubbub/test/helpers/redis"
	"hubbub/test/helpers/wait"
)

// recorder captures log messages at info level and above.
type recorder struct {
	slog.Handler
	mu   sync.Mutex
	said []string
}

func (r *recorder) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelInfo }

func (r *recorder) Handle(_ context.Context, sent slog.Record) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.said = append(r.said, sent.Message)
	return nil
}

func (r *recorder) want(t *testing.T, messages ...string) {
	t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	assert.Equal(t, messages, r.said)
}

// twoNodes is two nodes that share one Redis.
type twoNodes struct {
	redis [2]*redisconn.Redis
	on    [2]*Presence
	log   *recorder // of the first
}

// With a long TTL, sessions are rewritten on Redis recovery rather than by the periodic refresh.
func newTwoNodes(t *testing.T, url string, timeout, lifetime time.Duration) *twoNodes {
	t.Helper()
	n := &twoNodes{log: &recorder{Handler: slog.DiscardHandler}}
	for i, name := range []string{"a", "b"} {
		cfg := redisconn.Config{URL: url, Timeout: timeout}
		if i == 0 {
			cfg.Logger = slog.New(n.log)
		}
		n.redis[i] = redis.OpenWith(t, cfg)
		n.on[i] = newPresence(t, n.redis[i],
			PresenceConfig{Self: node.Process{Name: name, Boot: name + "1"}, Lifetime: lifetime})
	}
	return n
}

func (n *twoNodes) put(t *testing.T, node int, sessions ...string) {
	t.Helper()
	for _, s := range sessions {
		require.NoError(t, n.on[node].Put(t.Context(), online.Session{ID: s, User: "ana", Room: "lobby"}))
	}
}

// own counts a node's local sessions.
func own(p *Presence) (sessions int) {
	for i := range p.stripes {
		for _, ids := range p.stripes[i].ids() {
			sessions += len(ids)
		}
	}
	return sessions
}

// know reports whether both nodes see the given number of sessions.
func (n *twoNodes) know(ctx context.Context, want int) error {
	for i, p := range n.on {
		ofUser, err := p.Sessions(ctx, "ana")
		if err != nil || len(ofUser)+own(p) != want {
			return fmt.Errorf("node %d, of the user: %v, %w", i, ofUser, err)
		}
		if all, err := p.Online(ctx, 0); err != nil || len(all)+own(p) != want {
			return fmt.Errorf("node %d, online: %v, %w", i, all, err)
		}
	}
	return nil
}

// wantAway checks a node's behavior while Redis is unavailable. local is its own session count.
//
//nolint:revive // the test's own context has no deadline
func (n *twoNodes) wantAway(t *testing.T, ctx context.Context, local int) {
	t.Helper()
	_, err := n.on[0].Sessions(ctx, "ana")
	require.ErrorIs(t, err, sharedstore.ErrUnavailable)
	_, err = n.on[0].Online(ctx, 0)
	require.ErrorIs(t, err, sharedstore.ErrUnavailable)
	assert.Equal(t, local, own(n.on[0]))
	assert.False(t, n.redis[0].Available(), "reported as available")
}

// TestDeployments shares presence between two nodes on the Redis deployments that the tests below do not cover.
func TestDeployments(t *testing.T) {
	for _, name := range []string{"password and database", "tls"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := newTwoNodes(t, redis.Deployments[name](t), wait.Timeout, time.Hour)
			n.put(t, 0, "a1", "a2")
			n.put(t, 1, "b1")
			require.NoError(t, n.know(t.Context(), 3))
			processes, err := (&online.Hub{Config: online.Config{Locator: n.on[0]}}).NodesOf(t.Context(), "nobody",
				"ana")
			require.NoError(t, err)
			require.ElementsMatch(t, []node.Process{{Name: "b", Boot: "b1"}}, processes)
			others, err := n.on[0].Nodes(t.Context())
			require.NoError(t, err)
			require.Equal(t, processes, others)
			require.NoError(t, n.on[0].Remove(t.Context(), "b1"), "a session belongs to the node that put it")
			require.NoError(t, n.on[0].Remove(t.Context(), "a2"))
			require.NoError(t, n.know(t.Context(), 2))
		})
	}
}

// TestRedisKilled kills Redis, losing its data, and restarts it.
func TestRedisKilled(t *testing.T) {
	t.Parallel()
	server := redis.Start(t)
	n := newTwoNodes(t, server.URL(), wait.Timeout, time.Hour)
	n.put(t, 0, "a1", "a2", "a3")
	n.put(t, 1, "b1", "b2")
	require.NoError(t, n.know(t.Context(), 5))
	for range 3 {
		server.Kill()
		n.wantAway(t, t.Context(), 3)
		// An idle node misses the outage and rewrites its sessions at the next refresh.
		_, err := n.on[1].Sessions(t.Context(), "ana")
		require.ErrorIs(t, err, sharedstore.ErrUnavailable, "on the other node")
		n.put(t, 0, "a4") // succeeds locally and is published later
		require.NoError(t, n.on[0].Remove(t.Context(), "a1"))
		n.wantAway(t, t.Context(), 3)
		n.log.want(t, "Redis unavailable")

		server.Restart()
		wait.Success(t, "presence after Redis recovers", func() error { return n.know(t.Context(), 5) })
		n.log.want(t, "Redis unavailable", "Redis available again")

		n.log.said = nil
		n.put(t, 0, "a1")
		assert.NoError(t, n.on[0].Remove(t.Context(), "a4"))
	}
}

// TestRedisHangs makes Redis accept requests without responding. If every call waited for its timeout, the context
// would expire.
func TestRedisHangs(t *testing.T) {
	t.Parallel()
	server := redis.Start(t)
	n := newTwoNodes(t, server.URL(), 2*time.Second, time.Hour)
	n.put(t, 0, "a1")
	server.Pause()
	ctx := wait.Context(t)
	for range 100 {
		n.wantAway(t, ctx, 1)
	}
	require.NoError(t, ctx.Err(), "callers block on a hung Redis")
	server.Resume()
	wait.Success(t, "presence after Redis resumes", func() error { return n.know(t.Context(), 1) })
}

// TestRedisStartsLate starts the nodes before Redis.
func TestRedisStartsLate(t *testing.T) {
	t.Parallel()
	server := redis.Start(t)
	server.Kill()
	n := newTwoNodes(t, server.URL(), wait.Timeout, time.Hour)
	n.put(t, 0, "a1")
	n.wantAway(t, t.Context(), 1)
	server.Restart()
	wait.Success(t, "presence after Redis starts", func() error { return n.know(t.Context(), 1) })
	n.log.want(t, "Redis unavailable", "Redis available again")
}

// TestRedisClusterLosesShard kills one of three masters without failover and restarts it empty. Probing another shard
// must not report Redis as recovered.
func TestRedisClusterLosesShard(t *testing.T) {
	t.Parallel()
	servers := redis.StartCluster(t)
	n := newTwoNodes(t, redis.ClusterURL(servers), wait.Timeout, time.Hour)
	n.put(t, 0, "a1")
	servers[1].Kill()
	// User keys span all shards. Query for longer than a probe takes to find the unreadable ones.
	lost, since := 0, time.Now()
	wait.Success(t, "a shard to be unreachable", func() error {
		for i := range 50 {
			if _, err := n.on[0].Sessions(
				t.Context(), fmt.Sprint("user", i),
			); errors.Is(err, sharedstore.ErrUnavailable) {
				lost++
			}
		}
		if lost == 0 || time.Since(since) < 2*time.Second {
			return errors.New("all could be read, or not for long enough")
		}
		return nil
	})
	n.log.want(t, "Redis unavailable")
	n.wantAway(t, t.Context(), 1)
	servers[1].Restart()
	wait.Success(t, "presence after the shard recovers", func() error { return n.know(t.Context(), 1) })
}

// TestRedisFailover kills the master so that its replica takes over. Replication is asynchronous, and this replica has
// none of the writes. An idle node misses the failover and rewrites its sessions at the next refresh.
func TestRedisFailover(t *testing.T) {
	t.Parallel()
	deployment := redis.StartSentinel(t)
	n := newTwoNodes(t, deployment.URL(), 2*time.Second, sessionLifetime)
	n.put(t, 0, "a1")
	n.put(t, 1, "b1")
	require.NoError(t, n.know(t.Context(), 2))
	replica := redis.Open(t, deployment.Replica.URL())
	redis.Do(t, replica, "CONFIG", "SET", "replica-read-only", "no")
	redis.Flush(t, replica)
	deployment.KillMaster(t)
	wait.Success(t, "presence after the failover", func() error { return n.know(t.Context(), 2) })
}

// TestRedisCloses checks for goroutine leaks, so it must not run in parallel.
func TestRedisCloses(t *testing.T) {
	server := redis.Start(t)
	before := goleak.IgnoreCurrent()
	for _, kill := range []bool{false, true} {
		r, err := redisconn.Open(redisconn.Config{URL: server.URL()})
		require.NoError(t, err)
		p := NewPresence(r, PresenceConfig{Self: node.Process{Name: "a", Boot: "a1"}})
		require.NoError(t, p.Put(t.Context(), online.Session{ID: "s", User: "ana"}))
		if kill {
			server.Kill()
		}
		require.NoError(t, p.Close(t.Context()))
		assert.NoError(t, r.Close())
	}
	goroutines.VerifyNone(t, before)
}
