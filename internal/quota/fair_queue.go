package quota

import (
	"context"
	"slices"
	"sync"
)

// FairQueue is a semaphore with fair queueing. Each network has its own queue, as does each user with an unknown
// network. Queues are served round-robin, so a flooding client delays only itself. It is safe for concurrent use.
type FairQueue struct {
	permits    int // maximum concurrency
	maxWaiting int // over all queues

	mu      sync.Mutex
	used    int
	active  map[Key]int
	waiting int
	queues  map[Key][]chan struct{} // never empty; a channel is closed to grant a permit
	order   []Key                   // round-robin order of the queues
}

// NewFairQueue creates a FairQueue that runs up to permits requests and queues up to maxWaiting.
func NewFairQueue(permits, maxWaiting int) *FairQueue {
	return &FairQueue{
		permits:    permits,
		maxWaiting: maxWaiting,
		active:     make(map[Key]int),
		queues:     make(map[Key][]chan struct{}),
	}
}

// queueKey returns the key of the queue in which a client waits.
func queueKey(key Key) Key {
	if key.Network.IsValid() {
		return Key{Network: key.Network}
	}
	return key
}

// Acquire waits for a permit, which done releases. It returns false if ctx ends first or the key's queue has used its
// quota of maxWaiting.
func (t *FairQueue) Acquire(ctx context.Context, key Key) (done func(), ok bool) {
	key = queueKey(key)
	granted := make(chan struct{})
	if !t.enqueue(key, granted) {
		return nil, false
	}
	select {
	case <-granted:
	case <-ctx.Done():
		if t.cancel(key, granted) {
			return nil, false
		}
	}
	return sync.OnceFunc(func() { t.release(key) }), true
}

func (t *FairQueue) enqueue(key Key, granted chan struct{}) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.queues[key]) >= t.maxWaiting-t.waiting {
		return false
	}
	if len(t.queues[key]) == 0 {
		t.order = append(t.order, key)
	}
	t.queues[key] = append(t.queues[key], granted)
	t.waiting++
	t.dispatch()
	return true
}

// cancel returns false if the permit was granted in the meantime.
func (t *FairQueue) cancel(key Key, granted chan struct{}) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	i := slices.Index(t.queues[key], granted)
	if i >= 0 {
		t.remove(key, i)
	}
	return i >= 0
}

func (t *FairQueue) release(key Key) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.used--
	addTo(t.active, key, -1)
	t.dispatch()
}

// dispatch grants free permits round-robin. A queue may hold at most as many as are still free, so that one is left for
// the next queue. t.mu must be held.
func (t *FairQueue) dispatch() {
	for t.used < t.permits {
		i := slices.IndexFunc(t.order, func(key Key) bool { return t.active[key] < t.permits-t.used })
		if i < 0 {
			return
		}
		key := t.order[i]
		close(t.queues[key][0])
		t.used++
		addTo(t.active, key, 1)
		t.remove(key, 0)
		if len(t.queues[key]) > 0 {
			t.order = append(slices.Delete(t.order, i, i+1), key) // move to the back
		}
	}
}

// remove removes the i-th waiter of a queue. t.mu must be held.
func (t *FairQueue) remove(key Key, i int) {
	if i == 0 {
		t.queues[key] = t.queues[key][1:] // avoid shifting a long queue
	} else {
		t.queues[key] = slices.Delete(t.queues[key], i, i+1)
	}
	t.waiting--
	if len(t.queues[key]) == 0 {
		delete(t.queues, key)
		t.order = slices.DeleteFunc(t.order, func(other Key) bool { return other == key })
	}
}
