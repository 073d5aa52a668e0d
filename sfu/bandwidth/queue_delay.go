package bandwidth

import "time"

const (
	// baseWindow is how long the minimum delay serves as the empty-queue baseline. The clocks drift by up to 1 ms in that
	// time.
	baseWindow = 10 * time.Second

	// swingWeight is the inverse of a report's weight in the average swing.
	swingWeight = 12
	// Jitter is taken to be swingFactor times the swing, which shows only part of its range, less swingFloor. It shows half
	// as much where packets wait for each other and arrive in bunches.
	swingFactor = 3
	swingFloor  = 25 * time.Millisecond
	maxJitter   = 120 * time.Millisecond

	// A link is faster than the estimate if more than minBunched of the packets arrive at bunchedFactor times that rate.
	bunchedFactor = 4
	minBunched    = 0.15
	bunchedWeight = 1.0 / 64
)

// queueDelay estimates the queuing delay to the subscriber: the minimum delay in the last two reports minus the minimum
// in the last 10 to 20 seconds. Using minima ignores keyframe bursts.
//
// Jitter lifts the minimum of a few packets above that of many, and is subtracted. It shows as swing: delay that both
// rises and falls within one report, whereas a queue changes steadily.
type queueDelay struct {
	began      time.Duration // start of the window, by the sender's clock
	base, last time.Duration // minima of this window and the previous one
	started    bool

	current, before time.Duration // minima of this report and the previous one
	hasSample       bool          // this report has a sample

	// Within this report: the highest delay, its largest rise and fall, and the largest packet in bytes.
	highest, rise, fall time.Duration
	largest             int

	swing time.Duration // average

	arrived time.Duration // of the previous packet
	rate    float64       // as last passed to standing
	bunched float64       // the average share of packets that arrive far faster than that
}

func (q *queueDelay) reset() { *q = queueDelay{} }

func (q *queueDelay) add(sent, arrived time.Duration, bytes int) {
	delay := arrived - sent // includes the clock offset; only differences are meaningful
	switch {
	case !q.started:
		*q = queueDelay{began: sent, base: delay, last: delay, before: delay, started: true}
	case sent-q.began > baseWindow:
		q.began, q.last, q.base = sent, q.base, delay
	}
	q.base = min(q.base, delay)
	bunched := 0.0
	if q.rate > 0 && bunchedFactor*(arrived-q.arrived).Seconds()*q.rate < float64(bytes)*8 {
		bunched = 1
	}
	q.arrived, q.bunched = arrived, q.bunched+bunchedWeight*(bunched-q.bunched)
	if !q.hasSample {
		q.current, q.highest, q.rise, q.fall, q.largest, q.hasSample = delay, delay, 0, 0, 0, true
	}
	q.current, q.highest, q.largest = min(q.current, delay), max(q.highest, delay), max(q.largest, bytes)
	q.rise, q.fall = max(q.rise, delay-q.current), max(q.fall, q.highest-delay)
}

// standing ends a report and returns the standing queue delay. rate is what the link is known to carry, in bits per
// second.
func (q *queueDelay) standing(rate float64) time.Duration {
	least := q.before
	if q.hasSample {
		least = min(least, q.current)
		q.before, q.hasSample = q.current, false
		// On a slow link, one large packet among small ones is enough for a swing.
		var serialization time.Duration
		if q.rate = rate; q.bunched < minBunched {
			serialization = time.Duration(float64(q.largest) * 8 / rate * float64(time.Second))
		}
		q.swing += (max(min(q.rise, q.fall)-serialization, 0) - q.swing) / swingWeight
	}
	return max(least-min(q.base, q.last)-q.jitter(), 0)
}

// jitter returns by how much the delay varies for other reasons than a queue.
func (q *queueDelay) jitter() time.Duration {
	swing := q.swing
	if q.bunched >= minBunched {
		swing *= 2
	}
	return min(max(swingFactor*swing-swingFloor, 0), maxJitter)
}
