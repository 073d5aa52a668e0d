package call

import (
	"context"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/cluster"
	"hubbub/cluster/node"
	"hubbub/cluster/sharedstore"
	"hubbub/test/helpers/tasks"
	"hubbub/test/helpers/testaccess"
)

// Call events from several nodes arrive reordered and duplicated. The reported states must only advance, and end with
// the final one.
func TestCallTableStatesAreMonotonic(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		b := newTable(nil, DefaultLimits(time.Minute), time.Minute)
		now := time.Now()
		c := Call{ID: "1", From: "ana", To: "ben", Expires: now.Add(ringTimeout)}
		history := []State{Ringing, Accepted, Ended}
		news := append(rapid.SliceOf(rapid.SampledFrom(history)).Draw(t, "news"), Ended)
		var notified []State
		for _, state := range news {
			c.State = state
			b.mu.Lock()
			for _, step := range b.record(c, now) {
				notified = append(notified, step.State)
			}
			b.mu.Unlock()
		}
		for i := 1; i < len(notified); i++ {
			// A client that was notified of ringing gets every later state, without gaps.
			require.True(
				t,
				progress(notified[i]) > progress(notified[i-1]) &&
					(notified[0] != Ringing || progress(notified[i]) == i),
				"of %v, these were reported: %v",
				news,
				notified,
			)
		}
		require.Equal(t, Ended, notified[len(notified)-1], "of %v, these were reported: %v", news, notified)
	})
}

// A full table ignores new calls until an entry is removed.
func TestCallTableIsBounded(t *testing.T) {
	b := newTable(nil, DefaultLimits(time.Minute), time.Minute)
	now := time.Now()
	b.mu.Lock()
	for range maxKnownCalls {
		c := Call{ID: identity.NewID(), From: "ana", To: "ben", State: Ringing, Expires: now.Add(ringTimeout)}
		require.NotEmpty(t, b.record(c, now), "full too early")
	}
	assert.Empty(t, b.record(Call{ID: "more", State: Ringing}, now), "over the limit")
	b.mu.Unlock()
	due, _ := b.takeDue(now.Add(ringTimeout))
	assert.Len(t, due, maxKnownCalls)
	b.forget(due[0].call.ID)
	b.mu.Lock()
	defer b.mu.Unlock()
	assert.NotEmpty(t, b.record(Call{ID: "more", State: Ringing}, now), "capacity is available again")
}

// flakyStore is a shared store that can be unavailable.
type flakyStore struct {
	*MemoryStore
	unavailable bool
}

func (a *flakyStore) Renew(ctx context.Context, c Call) (Call, error) {
	if a.unavailable {
		return Call{}, sharedstore.ErrUnavailable
	}
	return a.MemoryStore.Renew(ctx, c)
}

// Local calls move to the shared store once it recovers.
func TestCallTableMovesLocalCallsToTheSharedStore(t *testing.T) {
	limits := DefaultLimits(time.Minute)
	shared := &flakyStore{MemoryStore: NewMemoryStore(limits, time.Now)}
	b := newTable(shared, DefaultLimits(time.Minute), time.Minute)
	c := Call{ID: "1", From: "ana", To: "ben", State: Ringing, Expires: time.Now().Add(ringTimeout)}
	require.NoError(t, b.local.Create(t.Context(), c))
	c, _, err := b.local.Transition(t.Context(), c, Accepted)
	require.NoError(t, err)
	for _, shared.unavailable = range []bool{true, false} {
		now, err := b.renewInStore(t.Context(), c)
		require.NoError(t, err)
		assert.Equal(t, c, now)
		assert.Equal(t, shared.unavailable, b.isLocal("1"))
	}
	now, err := shared.Get(t.Context(), "1")
	require.NoError(t, err)
	assert.Equal(t, c, now)
}

// A ringing call is reported no matter how many calls finished within the last minute.
func TestCallTableEvictsFinishedCalls(t *testing.T) {
	b := newTable(nil, DefaultLimits(time.Minute), time.Minute)
	now := time.Now()
	b.mu.Lock()
	defer b.mu.Unlock()
	for range maxKnownCalls {
		b.record(Call{ID: identity.NewID(), From: "mallory", To: "ben", State: Cancelled}, now)
	}
	rings := Call{ID: "1", From: "ana", To: "ben", State: Ringing, Expires: now.Add(ringTimeout)}
	assert.NotEmpty(t, b.record(rings, now), "a new call is not reported as a change")
	assert.Equal(t, []int{maxKnownCalls, maxKnownCalls, maxKnownCalls - 1},
		[]int{len(b.calls), len(b.timers), b.finished.Len()})
}

// frameCounter is a connection that counts sent frames.
type frameCounter struct{ atomic.Int32 }

func (c *frameCounter) Send([]byte) { c.Add(1) }

type noRoom struct{ caller.Seat }

func (noRoom) Room() string { return "" }

// TestEarlyConnectDoesNotSuppressCallAnnouncement has a device find a call
// in the store that the caller's node has not announced yet.
func TestEarlyConnectDoesNotSuppressCallAnnouncement(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, all := tasks.Group(t)
		log := slog.New(slog.DiscardHandler)
		shared := NewMemoryStore(DefaultLimits(time.Minute), time.Now)
		hub := online.NewHub(ctx,
			online.Config{Nodes: cluster.Standalone(node.Process{Name: "test"}), Tasks: all, Log: log})
		calls := New(ctx, Config{
			ClockSkew: func() time.Duration { return 0 },
			Access:    testaccess.Guard(),
			Hub:       hub, Store: shared, Grace: time.Minute, Clear: func(string) {}, Tasks: all,
			Counts: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "calls"}, []string{"state"}), Log: log,
		})
		connect := func(user string) (notified *frameCounter, found int) {
			notified = new(frameCounter)
			client := &online.Client{User: user, Conn: notified, Seat: noRoom{}}
			require.NoError(t, hub.Join(client))
			calls.Begin(ctx, client, func(calls []Object) {
				found = len(calls)
				client.MarkReady()
			})
			return notified, found
		}
		caller, _ := connect("ana")
		first, _ := connect("ben")
		for i, announced := range []bool{true, false} { // false: the caller's node has died
			c := Call{
				ID: identity.NewID(), From: "ana", To: "ben", State: Ringing,
				Expires: time.Now().Add(ringTimeout).Truncate(time.Millisecond),
			}
			require.NoError(t, shared.Create(ctx, c))
			before := int32(2 * i)
			late, found := connect("ben")
			notified := func() []int32 { return []int32{caller.Load() - before, first.Load() - before, late.Load()} }
			assert.Equal(t, 1, found)
			assert.Equal(t, []int32{0, 0, 0}, notified())
			if announced {
				calls.announce(c)
			}
			time.Sleep(2 * watchInterval) // virtual time
			assert.Equal(t, []int32{1, 1, 0}, notified(), "the ringing notification")
			time.Sleep(ringTimeout) // nobody answers, and the caller's node does nothing
			assert.Equal(t, []int32{2, 2, 1}, notified(), "the end notification")
		}
	})
}
