// Package pause detects that this process did not run for a while, as when its virtual machine is suspended. Its sockets
// then hold input whose senders may have continued on another node.
package pause

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/cluster/node"
	"hubbub/internal/task"
)

// checkInterval is the interval at which the process notes that it runs.
const checkInterval = 100 * time.Millisecond

// Watch reports pauses while it runs. The zero value reports none. It is safe for concurrent use.
type Watch struct {
	mu    sync.Mutex
	ranAt atomic.Int64 // Unix microseconds: the monotonic clock may stand still in a suspended virtual machine
	last  atomic.Pointer[node.Pause]
}

// Run watches until ctx ends.
func (w *Watch) Run(ctx context.Context) {
	w.ranAt.Store(time.Now().UnixMicro())
	defer w.ranAt.Store(0)
	task.Every(ctx, checkInterval, func() { w.note(time.Now()) })
}

// Last returns the latest pause. It includes one that has ended just now, whichever goroutine wakes first.
func (w *Watch) Last() node.Pause {
	if now := time.Now(); w.isOverdue(now) {
		w.note(now)
	}
	if last := w.last.Load(); last != nil {
		return *last
	}
	return node.Pause{}
}

// Report records a pause that has just ended, and that this machine's clock did not show.
func (w *Watch) Report(length time.Duration) {
	now := time.Now().Round(0)
	w.last.Store(&node.Pause{Began: now.Add(-length), Ended: now})
}

func (w *Watch) isOverdue(now time.Time) bool {
	ranAt := w.ranAt.Load()
	return ranAt != 0 && now.UnixMicro()-ranAt > node.ShortestPause.Microseconds()
}

func (w *Watch) note(now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.isOverdue(now) {
		w.last.Store(&node.Pause{Began: time.UnixMicro(w.ranAt.Load()), Ended: now.Round(0)})
	}
	w.ranAt.Store(now.UnixMicro())
}
