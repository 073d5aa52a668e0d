package call_test

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/cluster/redisconn"
	"hubbub/service/voice/call"
	"hubbub/test/redis"
	"hubbub/test/wait"
)

func TestMemoryCalls(t *testing.T) {
	testCalls(t, func(_ *testing.T, limits call.Limits, now func() time.Time) call.Store {
		return call.NewMemoryStore(limits, now)
	})
}

func TestRedisCalls(t *testing.T) {
	redis.Each(t, func(t *testing.T, r *redisconn.Redis) {
		testCalls(t, func(t *testing.T, limits call.Limits, now func() time.Time) call.Store {
			redis.Flush(t, r)
			return call.NewRedisStore(r, limits, now)
		})
	})
}

// TestRedisCallsOwnClock uses the Redis server's clock, as in production.
func TestRedisCallsOwnClock(t *testing.T) {
	t.Parallel()
	r := redis.Open(t, redis.Start(t).URL())
	limits := call.DefaultLimits(time.Second)
	m := call.NewRedisStore(r, limits, nil)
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
	m := call.NewRedisStore(r, call.DefaultLimits(time.Minute), nil)
	require.NoError(t, m.Create(t.Context(), call.Call{ID: "1", From: "ana", To: "ben"}))
	server.Kill()
	c := call.Call{ID: "1", From: "ana", To: "ben", State: call.Ringing}
	for name, do := range map[string]func(ctx context.Context) error{
		"create":     func(ctx context.Context) error { return m.Create(ctx, c) },
		"transition": func(ctx context.Context) error { _, _, err := m.Transition(ctx, c, call.Accepted); return err },
		"keep":       func(ctx context.Context) error { _, err := m.Renew(ctx, c); return err },
		"get":        func(ctx context.Context) error { _, err := m.Get(ctx, "1"); return err },
		"of user":    func(ctx context.Context) error { _, err := m.OfUser(ctx, "ana"); return err },
	} {
		require.ErrorIs(t, do(t.Context()), redisconn.ErrUnavailable, name)
	}
}

// attempt is one device's transition of a ringing call.
type attempt struct {
	call int
	to   call.State
	from int // index of the store to use
}

// TestCallTransitionsConcurrently races random transitions from several nodes. Exactly one transition out of a state
// succeeds, and no user is ever in two accepted calls.
func TestCallTransitionsConcurrently(t *testing.T) {
	t.Parallel()
	r := redis.Open(t, redis.Start(t).URL())
	memory := func() []call.Store {
		return []call.Store{call.NewMemoryStore(call.DefaultLimits(time.Hour), time.Now)}
	}
	shared := func() []call.Store {
		redis.Flush(t, r)
		limits := call.DefaultLimits(time.Minute)
		return []call.Store{call.NewRedisStore(r, limits, nil), call.NewRedisStore(r, limits, nil)}
	}
	for name, stores := range map[string]func() []call.Store{"memory": memory, "redis": shared} {
		t.Run(name, func(t *testing.T) {
			rapid.Check(t, func(rt *rapid.T) { transitConcurrently(t.Context(), rt, stores()) })
		})
	}
}

func transitConcurrently(ctx context.Context, t *rapid.T, stores []call.Store) {
	users := []string{"ana", "ben", "cleo", "dora"}
	var calls []call.Call
	for i, from := range users {
		for _, to := range users[i+1:] {
			c := call.Call{
				ID: from + to, From: from, To: to, State: call.Ringing, Expires: time.Now().Add(time.Hour).Truncate(time.Millisecond),
			}
			require.NoError(t, stores[0].Create(ctx, c))
			calls = append(calls, c)
		}
	}
	attempts := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) attempt {
		return attempt{
			call: rapid.IntRange(0, len(calls)-1).Draw(t, "call"),
			to: rapid.SampledFrom([]call.State{
				call.Accepted, call.Accepted, call.Declined, call.Cancelled, call.Missed,
			}).Draw(t, "to"),
			from: rapid.IntRange(0, len(stores)-1).Draw(t, "store"),
		}
	}), 1, 24).Draw(t, "attempts")

	var mu sync.Mutex
	moved := make(map[int]call.State)
	var devices sync.WaitGroup
	for _, a := range attempts {
		devices.Go(func() {
			_, changed, err := stores[a.from].Transition(ctx, calls[a.call], a.to)
			busy := errors.Is(err, call.ErrBusy) && a.to == call.Accepted && !changed
			assert.True(t, err == nil || busy, "%s to %s: %t, %v", calls[a.call].ID, a.to, changed, err)
			mu.Lock()
			defer mu.Unlock()
			if changed {
				assert.NotContains(t, moved, a.call, "the call transitioned twice")
				moved[a.call] = a.to
			}
		})
	}
	devices.Wait()
	busy := make(map[string]bool)
	for i, c := range calls {
		now, err := stores[len(stores)-1].Get(ctx, c.ID)
		require.NoError(t, err)
		require.Equal(t, cmp.Or(moved[i], call.Ringing), now.State, c.ID)
		if now.State == call.Accepted {
			require.False(t, busy[c.From] || busy[c.To], "a user is in %s and another call", c.ID)
			busy[c.From], busy[c.To] = true, true
		}
	}
}
