// Package clock provides a fake clock for tests.
package clock

import (
	"sync/atomic"
	"time"
)

// Clock is safe for concurrent use.
type Clock struct{ nanoseconds atomic.Int64 }

// New returns a clock set to a fixed time.
func New() *Clock {
	c := new(Clock)
	c.nanoseconds.Store(time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC).UnixNano())
	return c
}

// Now returns the clock's time.
func (c *Clock) Now() time.Time { return time.Unix(0, c.nanoseconds.Load()).UTC() }

// Advance moves the clock, back for a negative duration.
func (c *Clock) Advance(d time.Duration) { c.nanoseconds.Add(int64(d)) }
