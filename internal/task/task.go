// Package task isolates the work for one client or room, so that a panic does not crash the process. See [Guard] and
// [Group].
package task

import (
	"context"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// Guard recovers from panics, logs and counts them. Safe for concurrent use.
type Guard struct {
	log    *slog.Logger
	panics prometheus.Counter
}

// NewGuard creates a Guard that increments panics for each recovered panic.
func NewGuard(log *slog.Logger, panics prometheus.Counter) *Guard {
	return &Guard{log: log, panics: panics}
}

// Run calls f. It returns false when f has panicked.
func (g *Guard) Run(f func()) (completed bool) {
	defer func() {
		if completed {
			return
		}
		if reason := recover(); reason != nil {
			g.panics.Inc()
			g.log.Error("recovered from panic",
				"panic", fmt.Sprint(reason), "stack", string(debug.Stack()))
		}
	}()
	f()
	return true
}

// Group runs guarded goroutines and waits for them. Unlike with [sync.WaitGroup.Add], they may start during Wait, since
// other nodes still send requests during shutdown.
type Group struct {
	guard   *Guard
	noLoops bool

	mu      sync.Mutex
	running int
	idle    sync.Cond // running has become 0
}

// NewGroup creates an empty Group.
func NewGroup(guard *Guard) *Group {
	g := &Group{guard: guard}
	g.idle.L = &g.mu
	return g
}

// NewGroupWithoutLoops is like NewGroup for a process that does no background work: [Group.Loop] does nothing.
func NewGroupWithoutLoops(guard *Guard) *Group {
	g := NewGroup(guard)
	g.noLoops = true
	return g
}

// Go runs f on a goroutine of its own.
func (g *Group) Go(f func()) { g.start(func() { g.guard.Run(f) }) }

func (g *Group) start(f func()) {
	g.count(1)
	go func() {
		defer g.count(-1)
		f()
	}()
}

func (g *Group) count(change int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.running += change; g.running == 0 {
		g.idle.Broadcast()
	}
}

// Wait waits until no goroutine runs.
func (g *Group) Wait() {
	g.mu.Lock()
	defer g.mu.Unlock()
	for g.running > 0 {
		g.idle.Wait()
	}
}

// restartDelay is the delay before a loop restarts after a panic.
const restartDelay = time.Second

// Loop runs f on a goroutine of its own, and again after a panic, until f returns or ctx ends.
func (g *Group) Loop(ctx context.Context, f func()) {
	if g.noLoops {
		return
	}
	g.start(func() {
		for !g.guard.Run(f) {
			if Sleep(ctx, restartDelay) != nil {
				return
			}
		}
	})
}

// UntilTick returns the time to the next multiple of interval. Timers that fire together wake the process only once.
func UntilTick(interval time.Duration) time.Duration {
	left := interval - time.Duration(time.Now().UnixNano())%interval
	if left < interval/50 { // the last tick came early, because the wall clock is being adjusted
		left += interval
	}
	return left
}

// Ticker is like time.Ticker, but ticks together with the others, on whole seconds or multiples of a shorter interval.
// The first tick may therefore come up to a second early. Call Ticked after each.
type Ticker struct {
	*time.Ticker

	interval time.Duration // until Ticked has set it
}

// NewTicker starts a Ticker, which the caller must stop.
func NewTicker(interval time.Duration) *Ticker {
	grid := min(interval, time.Second)
	return &Ticker{time.NewTicker(interval - grid + UntilTick(grid)), interval}
}

// Ticked ends the shorter first interval.
func (t *Ticker) Ticked() {
	if t.interval > 0 {
		t.Reset(t.interval)
		t.interval = 0
	}
}

// Every calls f at each tick of a Ticker until ctx ends.
func Every(ctx context.Context, interval time.Duration, f func()) {
	tick := NewTicker(interval)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			tick.Ticked()
			f()
		case <-ctx.Done():
			return
		}
	}
}

// Sleep waits for d, or returns ctx.Err if ctx ends first.
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Wake signals ch, which must have capacity 1, without blocking.
func Wake(ch chan struct{}) {
	select {
	case ch <- struct{}{}:
	default:
	}
}
