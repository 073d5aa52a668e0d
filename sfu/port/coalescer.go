package port

import "time"

const (
	// coalescingPeriod is the time between coalesced reads, and so the most that they add to a packet's delay.
	coalescingPeriod = 900 * time.Microsecond
	// coalescingWindow is how long the reads are observed before each decision.
	coalescingWindow = 200 * time.Millisecond
	// Coalescing starts when it would save a third of the wake-ups, and ends when a third of them find nothing.
	minReadsPerPeriod = 1.5
	maxEmptyShare     = 1.0 / 3
	// A datagram of more than videoSize bytes counts as video, which is not coalesced: its packets come in bursts anyway,
	// and their arrival times feed the sender's bandwidth estimate.
	videoSize = 900
)

// coalescer decides when a socket is read on a timer instead of for each datagram, like a network card's interrupt
// coalescing. Waking up costs more than forwarding a packet, so this saves most with many small rooms. Below about 1,700
// datagrams a second there is little to save, and no delay is added.
type coalescer struct {
	pause time.Duration // 0: not coalescing

	// The current window.
	since        time.Duration
	reads, empty int
	video        bool
}

// observe records a read of count datagrams, and returns the time until the next, or 0 to wait for a datagram.
func (c *coalescer) observe(now time.Duration, count, longest int) time.Duration {
	c.reads++
	if count == 0 {
		c.empty++
	}
	c.video = c.video || longest > videoSize
	elapsed := now - c.since
	if elapsed < coalescingWindow {
		return c.pause
	}
	worthwhile := float64(c.reads-c.empty)*float64(coalescingPeriod) >= minReadsPerPeriod*float64(elapsed)
	if c.pause > 0 {
		worthwhile = float64(c.empty) <= maxEmptyShare*float64(c.reads)
	}
	next := coalescer{since: now}
	if worthwhile && !c.video {
		next.pause = coalescingPeriod
	}
	*c = next
	return c.pause
}
