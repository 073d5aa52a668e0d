package task

import (
	"container/list"
	"context"
	"sync"
	"time"
)

// Urgency orders those who wait for a turn. Lower values go first.
type Urgency int

// Values of Urgency.
const (
	Urgent Urgency = iota
	Normal
	Background
	urgencies
)

// Turns limits how many operations run at a time. When thousands start at once, each would otherwise take as long as all
// together, time out and be repeated. A turn ends after its lease at the latest, so operations that only wait, as for a
// dead node, cannot hold up the others for long. It is safe for concurrent use.
type Turns struct {
	lease time.Duration

	mu      sync.Mutex
	free    int
	waiting [urgencies]list.List // of chan struct{}, closed to grant a turn
}

// NewTurns returns Turns for so many operations at a time.
func NewTurns(concurrent int, lease time.Duration) *Turns {
	return &Turns{free: concurrent, lease: lease}
}

// Take waits for a turn, or returns the error of ctx. done ends the turn, and is idempotent.
func (t *Turns) Take(ctx context.Context, urgency Urgency) (done func(), err error) {
	if err := t.await(ctx, urgency); err != nil {
		return nil, err
	}
	passOn := sync.OnceFunc(t.passOn)
	expiry := time.AfterFunc(t.lease, passOn)
	return func() {
		expiry.Stop()
		passOn()
	}, nil
}

func (t *Turns) await(ctx context.Context, urgency Urgency) error {
	t.mu.Lock()
	if t.free > 0 {
		t.free--
		t.mu.Unlock()
		return nil
	}
	granted := make(chan struct{})
	place := t.waiting[urgency].PushBack(granted)
	t.mu.Unlock()
	select {
	case <-granted:
		return nil
	case <-ctx.Done():
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	select {
	case <-granted:
		return nil
	default:
		t.waiting[urgency].Remove(place)
		return ctx.Err()
	}
}

func (t *Turns) passOn() {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i := range t.waiting {
		if first := t.waiting[i].Front(); first != nil {
			close(t.waiting[i].Remove(first).(chan struct{})) //nolint:forcetypeassert // it has nothing else
			return
		}
	}
	t.free++
}
