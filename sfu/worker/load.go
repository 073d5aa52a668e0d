package worker

import (
	"sync"
	"sync/atomic"
	"time"
)

const (
	// loadWindow is how long a worker's load is averaged. One slow window may be a hiccup of the machine, so an overload
	// takes two.
	loadWindow = 200 * time.Millisecond
	// An overload starts above the first share of time at work, and ends below the second.
	startShare, stopShare = 0.75, 0.55
	// mergingGain is how many times more the same audio costs as plain packets (cmd/bench/measurements.md).
	mergingGain = 2.2

	// An overload ends after a calm of shortestCalm. That doubles, up to longestCalm, each time that it returns within
	// relapseTime: under a CPU quota, a worker is either calm or stalled.
	shortestCalm, longestCalm = 5 * time.Second, 5 * time.Minute
	relapseTime               = time.Minute
)

// loadSample is a worker's cumulative counters at one time.
type loadSample struct {
	at, worked      time.Duration
	packets, merged uint64 // sent
}

// overload decides whether a worker is so busy that listeners should get merged packets.
type overload struct {
	last      loadSample
	wasHigh   bool // in the last window
	on        bool
	calm      time.Duration // that ends it
	calmSince time.Duration
	endedAt   time.Duration
}

// observe evaluates the window that ends with a sample.
func (o *overload) observe(s loadSample) {
	share := float64(s.worked-o.last.worked) / float64(s.at-o.last.at)
	mergedShare := float64(s.merged-o.last.merged) / float64(max(s.packets-o.last.packets, 1))
	shareIfPlain := share * (1 + (mergingGain-1)*mergedShare)
	isHigh := share > startShare
	switch {
	case !o.on && isHigh && o.wasHigh:
		o.begin(s.at)
	case o.on && shareIfPlain >= stopShare:
		o.calmSince = s.at
	case o.on && s.at-o.calmSince >= o.calm:
		o.on, o.endedAt = false, s.at
	}
	o.last, o.wasHigh = s, isHigh
}

func (o *overload) begin(now time.Duration) {
	if relapses := o.calm > 0 && now-o.endedAt < relapseTime; relapses {
		o.calm = min(2*o.calm, longestCalm)
	} else {
		o.calm = shortestCalm
	}
	o.on, o.calmSince = true, now
}

// loadMeter adds up the time that a worker's goroutines are at work. That includes waiting for a CPU.
type loadMeter struct {
	windowEnd atomic.Int64

	mu       sync.Mutex
	overload overload
}

// worked accounts for work from began until now, and evaluates the load once per window.
func (l *Worker) worked(began time.Duration) {
	now := l.Now()
	l.Counters.Worked.Add(uint64(max(now-began, 0)))
	m := &l.load
	if int64(now) < m.windowEnd.Load() || !m.mu.TryLock() {
		return
	}
	defer m.mu.Unlock()
	if now-m.overload.last.at < loadWindow {
		return
	}
	m.windowEnd.Store(int64(now + loadWindow))
	m.overload.observe(loadSample{
		at: now, worked: time.Duration(l.Counters.Worked.Load()),
		packets: l.Counters.PacketsOut.Load() + l.Counters.Video.PacketsOut.Load(), merged: l.Counters.Merged.Load(),
	})
	l.setOverloaded(m.overload.on)
}

func (l *Worker) setOverloaded(on bool) {
	switch {
	case l.Counters.Overloaded.Swap(on) == on:
	case on:
		l.Overloaded.Add(1)
	default:
		l.Overloaded.Add(-1)
	}
}
