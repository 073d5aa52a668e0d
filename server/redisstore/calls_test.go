package redisstore

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/cluster/redisconn"
	"hubbub/cluster/sharedstore"
	"hubbub/service/voice/call"
	"hubbub/test/helpers/callsuite"
	"hubbub/test/helpers/redis"
	"hubbub/test/helpers/wait"
)

func TestRedisCalls(t *testing.T) {
	redis.Each(t, func(t *testing.T, r *redisconn.Redis) {
		callsuite.Run(t, func(t *testing.T, limits call.Limits, now func() time.Time) call.Store {
			redis.Flush(t, r)
			return NewCalls(r, limits, now, noSkew)
		})
	})
}

// TestRedisCallsOwnClock uses the Redis server's clock, as in production.
func TestRedisCallsOwnClock(t *testing.T) {
	t.Parallel()
	r := redis.Open(t, redis.Start(t).URL())
	limits := call.DefaultLimits(time.Second)
	m := NewCalls(r, limits, nil, noSkew)
	c := call.Call{ID: "1", From: "ana", To: "ben", State: call.Ringing, Expires: time.Now().Add(time.Minute)}
	require.NoError(t, m.Create(t.Context(), c))
	c, changed, err := m.Transition(t.Context(), c, call.Accepted)
	require.NoError(t, err)
	require.True(t, changed)
	wait.Until(t, "an unrenewed call expires", func() bool {
		calls, err := m.OfUser(t.Context(), "ana")
		return err == nil && len(calls) == 0
	})
	_, err = m.Renew(t.Context(), c)
	require.NoError(t, err)
	// Keys: all calls, active calls, two users, one network.
	redis.WantKeys(t, r, 5, time.Hour)
}

func TestRedisCallsUnavailable(t *testing.T) {
	t.Parallel()
	server := redis.Start(t)
	r := redis.Open(t, server.URL())
	m := NewCalls(r, call.DefaultLimits(time.Minute), nil, noSkew)
	require.NoError(t, m.Create(t.Context(), call.Call{ID: "1", From: "ana", To: "ben"}))
	server.Kill()
	c := call.Call{ID: "1", From: "ana", To: "ben", State: call.Ringing}
	for name, do := range map[string]func(ctx context.Context) error{
		"create":     func(ctx context.Context) error { return m.Create(ctx, c) },
		"transition": func(ctx context.Context) error { _, _, err := m.Transition(ctx, c, call.Accepted); return err },
		"renew":      func(ctx context.Context) error { _, err := m.Renew(ctx, c); return err },
		"get":        func(ctx context.Context) error { _, err := m.Get(ctx, "1"); return err },
		"of user":    func(ctx context.Context) error { _, err := m.OfUser(ctx, "ana"); return err },
	} {
		require.ErrorIs(t, do(t.Context()), sharedstore.ErrUnavailable, name)
	}
}

// The two stores stand for two nodes.
func TestRedisCallTransitionsConcurrently(t *testing.T) {
	t.Parallel()
	r := redis.Open(t, redis.Start(t).URL())
	callsuite.RunConcurrent(t, func() []call.Store {
		redis.Flush(t, r)
		limits := call.DefaultLimits(time.Minute)
		return []call.Store{NewCalls(r, limits, nil, noSkew), NewCalls(r, limits, nil, noSkew)}
	})
}

func noSkew() time.Duration { return 0 }

func TestCallFromANodeWithAWrongClockRingsAsLong(t *testing.T) {
	t.Parallel()
	const skew = -2 * time.Minute
	r, limits := redis.Open(t, redis.Start(t).URL()), call.DefaultLimits(time.Minute)
	slow := NewCalls(r, limits, nil, func() time.Duration { return skew })
	expires := time.Now().Add(30 * time.Second).Truncate(time.Millisecond)
	require.NoError(t, slow.Create(t.Context(), call.Call{ID: "1", From: "ana", To: "ben", Expires: expires.Add(skew)}))
	for store, want := range map[*Calls]time.Time{NewCalls(r, limits, nil, noSkew): expires, slow: expires.Add(skew)} {
		c, err := store.Get(t.Context(), "1")
		require.NoError(t, err)
		require.WithinDuration(t, want, c.Expires, 0)
	}
}
