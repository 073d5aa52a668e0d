package redisstore

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/online"
	"hubbub/cluster/node"
	"hubbub/cluster/redisconn"
	"hubbub/test/helpers/redis"
	"hubbub/test/helpers/wait"
)

// self returns a node with a fixed boot ID.
var self = node.Process{Name: "a", Boot: "a1"}

// newPresence creates a node's presence. Heartbeat and expiry tests give it a shorter TTL.
func newPresence(t testing.TB, r *redisconn.Redis, cfg PresenceConfig) *Presence {
	t.Helper()
	if cfg.Lifetime == 0 {
		cfg.Lifetime = time.Hour
	}
	p := NewPresence(r, cfg)
	t.Cleanup(func() { assert.NoError(t, p.Close(context.WithoutCancel(t.Context()))) })
	return p
}

// TestRedisLeaksNoKeys checks for leftovers of removed sessions and for keys without a TTL.
func TestRedisLeaksNoKeys(t *testing.T) {
	t.Parallel()
	r := redis.Open(t, redis.Start(t).URL())
	p := NewPresence(r, PresenceConfig{Self: self})
	for i := range 300 {
		s := online.Session{ID: fmt.Sprint(i), User: fmt.Sprint("user", i%7), Room: fmt.Sprint("room", i%3)}
		require.NoError(t, p.Put(t.Context(), s))
	}
	// Of users, the node and nodes.
	redis.WantKeys(t, r, 2*(7+1+1), time.Minute)
	require.NoError(t, p.Close(t.Context()))
	redis.WantKeys(t, r, 0, time.Minute)
}

// TestRedisOutOfMemory checks that a write to a full Redis fails, but is not treated as an outage.
func TestRedisOutOfMemory(t *testing.T) {
	t.Parallel()
	r := redis.Open(t, redis.Start(t, "--maxmemory-policy", "noeviction").URL())
	p := newPresence(t, r, PresenceConfig{Self: self})
	require.NoError(t, p.Put(t.Context(), online.Session{ID: "s", User: "ana"}))
	redis.Do(t, r, "CONFIG", "SET", "maxmemory", "1")
	require.Error(t, p.Put(t.Context(), online.Session{ID: "t", User: "ana"}),
		"a permanently unwritable session is not an error")
	assert.True(t, r.Available(), "a full Redis counts as unavailable")
	redis.Do(t, r, "CONFIG", "SET", "maxmemory", "0")
}

// TestRedisPresenceExpires checks that a dead node's sessions expire, while those of live nodes outlast many TTLs and a
// Redis flush.
func TestRedisPresenceExpires(t *testing.T) {
	t.Parallel()
	const lifetime = time.Second
	server := redis.Start(t)
	dying, err := redisconn.Open(redisconn.Config{URL: server.URL(), Timeout: wait.Timeout})
	require.NoError(t, err)
	a := NewPresence(dying, PresenceConfig{Self: node.Process{Name: "a", Boot: "a1"}, Lifetime: lifetime})
	r := redis.Open(t, server.URL())
	b := newPresence(t, r, PresenceConfig{Self: node.Process{Name: "b", Boot: "b1"}, Lifetime: wait.Timeout})
	require.NoError(t, a.Put(t.Context(), online.Session{ID: "s", User: "ana", Room: "lobby"}))
	known := func(want int) error {
		if ofUser, err := b.Sessions(t.Context(), "ana"); err != nil || len(ofUser) != want {
			return fmt.Errorf("sessions: %v, %w", ofUser, err)
		}
		if all, err := b.Online(t.Context(), 0); err != nil || len(all) != want {
			return fmt.Errorf("online: %v, %w", all, err)
		}
		return nil
	}
	redis.Flush(t, r)
	since := time.Now()
	wait.Success(t, "refresh beyond the lifetime", func() error {
		if time.Since(since) < 3*lifetime {
			return errors.New("too early")
		}
		return known(1)
	})
	require.NoError(t, dying.Close()) // like a crash
	wait.Success(t, "a dead node's session to expire", func() error { return known(0) })
	assert.NoError(t, a.Close(t.Context()))
}

// TestMain raises parallelism above the CPU count, since the tests mostly wait for Redis.
func TestMain(m *testing.M) {
	flag.Parse()
	if err := errors.Join(flag.Set("test.parallel", "4"), flag.Set("rapid.checks", "30")); err != nil {
		panic(err)
	}
	os.Exit(m.Run())
}
