package quota

import (
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/test/helpers/wait"
)

// One network queues all that it may, while another sends occasional requests.
func TestFairQueueIsolatesFloodingNetwork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const work = 10 * time.Millisecond
		queue := NewFairQueue(4, 1000)
		var all sync.WaitGroup
		refused := 0
		for range 1000 {
			ready := make(chan bool, 1)
			all.Go(func() {
				done, ok := queue.Acquire(t.Context(), Key{Network: network(0)})
				ready <- ok
				if ok {
					time.Sleep(work)
					done()
				}
			})
			synctest.Wait()
			select {
			case ok := <-ready:
				if !ok {
					refused++
				}
			default:
			}
		}
		assert.NotZero(t, refused, "one network can take all permits")
		for range 20 {
			began := time.Now()
			done, ok := queue.Acquire(t.Context(), Key{Network: network(1), User: "ana"})
			waited := time.Since(began)
			require.True(t, ok && waited <= 0, "another network waited %s, admitted: %t", waited, ok)
			time.Sleep(work)
			done()
		}
		all.Wait()
	})
}

func TestFairQueueCancellation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		queue := NewFairQueue(1, 10)
		first, _ := queue.Acquire(t.Context(), Key{User: "ana"})
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		_, ok := queue.Acquire(ctx, Key{User: "ben"})
		require.False(t, ok, "the only permit is held twice")
		first()
		first() // does nothing
		last, ok := queue.Acquire(t.Context(), Key{User: "ben"})
		require.True(t, ok, "the permit leaked")
		last()
		assert.Zero(t, queue.used+queue.waiting+len(queue.active)+len(queue.queues)+len(queue.order),
			"state of canceled waiters leaked: %+v", queue)
	})
}

func TestFairQueueNeverExceedsPermits(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		permits := rapid.IntRange(1, 5).Draw(t, "places")
		queue := NewFairQueue(permits, 1000)
		var working []func()
		waiting := make(map[chan struct{}]Key)
		for _, step := range rapid.SliceOf(rapid.IntRange(-3, 3)).Draw(t, "steps") {
			if step < 0 && len(working) > 0 {
				working[0]()
				working = working[1:]
			} else {
				h, granted := Key{Network: network(max(step, 0))}, make(chan struct{})
				queue.enqueue(h, granted)
				waiting[granted] = h
			}
			for granted, h := range waiting {
				if wait.IsClosed(granted) {
					delete(waiting, granted)
					working = append(working, func() { queue.release(h) })
				}
			}
			require.False(t, len(working) > permits || len(working) == 0 && len(waiting) > 0,
				"%d of %d permits are taken, %d waiting", len(working), permits, len(waiting))
		}
	})
}
