package bandwidth

import "time"

// baseWindow is how long the minimum delay serves as the empty-queue baseline. The clocks drift by up to 1 ms in that
// time.
const baseWindow = 10 * time.Second

// queueDelay estimates the queuing delay to the subscriber: the minimum delay in the last two reports minus the minimum
// in the last 10 to 20 seconds. Using minima ignores keyframe bursts.
type queueDelay struct {
	began      time.Duration // start of the window, by the sender's clock
	base, last time.Duration // minima of this window and the previous one
	started    bool

	current, before time.Duration // minima of this report and the previous one
	hasSample       bool          // this report has a sample
}

func (q *queueDelay) reset() { *q = queueDelay{} }

// add adds a packet, and returns its queuing delay.
func (q *queueDelay) add(sent, arrived time.Duration) time.Duration {
	delay := arrived - sent // includes the clock offset; only differences are meaningful
	switch {
	case !q.started:
		*q = queueDelay{began: sent, base: delay, last: delay, before: delay, started: true}
	case sent-q.began > baseWindow:
		q.began, q.last, q.base = sent, q.base, delay
	}
	q.base = min(q.base, delay)
	if !q.hasSample || delay < q.current {
		q.current, q.hasSample = delay, true
	}
	return delay - min(q.base, q.last)
}

// standing ends a report and returns the standing queue delay.
func (q *queueDelay) standing() time.Duration {
	least := q.before
	if q.hasSample {
		least = min(least, q.current)
		q.before, q.hasSample = q.current, false
	}
	return least - min(q.base, q.last)
}
