package port

import "time"

const (
	// The period is the time between coalesced reads, and so the most that they add to a packet's delay. It is as long as
	// batchTarget datagrams take to arrive, within these limits.
	minPeriod, maxPeriod = 900 * time.Microsecond, 2900 * time.Microsecond
	batchTarget          = 10
	// maxVideoPeriod applies while video arrives, whose arrival times feed the sender's bandwidth estimate. That treats
	// packets within 5 ms as one group (draft-ietf-rmcat-gcc-02, section 5.2).
	maxVideoPeriod = 1900 * time.Microsecond
	// A datagram of more than videoSize bytes counts as video.
	videoSize = 900

	// coalescingWindow is how long the reads are observed before each decision.
	coalescingWindow = 200 * time.Millisecond
	// Coalescing starts and ends at these datagrams per second. Reads are no measure of the load: datagrams that arrive
	// during one share the next, so their number depends on the machine's speed.
	startRate, stopRate = 1500, 1200
	// It also starts only if it would save a third of the wake-ups, and ends when a third of them find nothing.
	minReadsPerPeriod = 1.5
	maxEmptyShare     = 1.0 / 3
)

// coalescer decides when a socket is read on a timer instead of for each datagram, like a network card's interrupt
// coalescing. Waking up with cold CPU caches costs more than forwarding a packet, so this saves most with many small
// rooms. A lightly loaded socket has little to save, and gets no added delay.
type coalescer struct {
	pause time.Duration // 0: not coalescing

	// The current window.
	since                   time.Duration
	reads, empty, datagrams int
	video                   bool
}

// observe records a read of count datagrams, and returns the time until the next, or 0 to wait for a datagram.
func (c *coalescer) observe(now time.Duration, count, longest int) time.Duration {
	c.reads++
	c.datagrams += count
	if count == 0 {
		c.empty++
	}
	c.video = c.video || longest > videoSize
	if elapsed := now - c.since; elapsed >= coalescingWindow {
		*c = coalescer{pause: c.nextPause(elapsed), since: now}
	}
	return c.pause
}

// nextPause evaluates a window of the given length.
func (c *coalescer) nextPause(elapsed time.Duration) time.Duration {
	rate := float64(c.datagrams) / elapsed.Seconds()
	if rate < stopRate {
		return 0
	}
	period := min(max(batchTarget*elapsed/time.Duration(c.datagrams), minPeriod), maxPeriod)
	if c.video {
		period = min(period, maxVideoPeriod)
	}
	worthwhile := float64(c.empty) <= maxEmptyShare*float64(c.reads)
	if c.pause == 0 {
		worthwhile = rate >= startRate && float64(c.reads-c.empty)*float64(period) >= minReadsPerPeriod*float64(elapsed)
	}
	if !worthwhile {
		return 0
	}
	return period
}
