package callsuite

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

	"hubbub/service/voice/call"
)

// attempt is one device's transition of a ringing call.
type attempt struct {
	call int
	to   call.State
	from int // index of the store to use
}

// RunConcurrent races random transitions from several nodes. Exactly one transition out of a state succeeds, and no
// user is ever in two accepted calls. open returns each node's handle to the same empty store.
func RunConcurrent(t *testing.T, open func() []call.Store) {
	rapid.Check(t, func(rt *rapid.T) { transitConcurrently(t.Context(), rt, open()) })
}

func transitConcurrently(ctx context.Context, t *rapid.T, stores []call.Store) {
	users := []string{"ana", "ben", "cleo", "dora"}
	var calls []call.Call
	for i, from := range users {
		for _, to := range users[i+1:] {
			c := call.Call{
				ID:      from + to,
				From:    from,
				To:      to,
				State:   call.Ringing,
				Expires: time.Now().Add(time.Hour).Truncate(time.Millisecond),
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
