package bandwidth

import "time"

const (
	// The swing is measured over swingSpan of send time, and averaged over swingWeight such spans.
	swingSpan   = 250 * time.Millisecond
	swingWeight = 5
	// Jitter is taken to be a multiple of the swing, which shows only part of its range, less swingFloor. It shows even less
	// where packets wait for each other and arrive in bunches.
	swingFactor        = 2
	bunchedSwingFactor = 3
	swingFloor         = 25 * time.Millisecond
	maxJitter          = 120 * time.Millisecond

	// A link is faster than the estimate if more than minBunched of the packets arrive at bunchedFactor times that rate.
	bunchedFactor = 4
	minBunched    = 0.15
	bunchedWeight = 1.0 / 64
)

// jitterMeter measures by how much the delay varies for other reasons than a queue. Jitter shows as swing: delay that both
// rises and falls within a short time, whereas a queue changes steadily.
type jitterMeter struct {
	// The open span: its start, its lowest and highest delay, their largest rise and fall, and its largest packet in bytes.
	began                       time.Duration
	lowest, highest, rise, fall time.Duration
	largest                     int

	swing   time.Duration // average
	arrived time.Duration // of the previous packet
	bunched float64       // the average share of packets that arrive far faster than the link is known to be
}

// add adds a packet. rate is what the link is known to carry, in bits per second.
func (m *jitterMeter) add(sent, arrived time.Duration, bytes int, rate float64) {
	delay := arrived - sent
	if m.largest > 0 && sent-m.began >= swingSpan {
		swing := min(m.rise, m.fall)
		if m.bunched < minBunched {
			// On a slow link, one large packet among small ones is enough for a swing.
			swing = max(swing-time.Duration(float64(m.largest)*8/rate*float64(time.Second)), 0)
		}
		m.swing, m.largest = m.swing+(swing-m.swing)/swingWeight, 0
	}
	if m.largest == 0 {
		m.began, m.lowest, m.highest, m.rise, m.fall = sent, delay, delay, 0, 0
	}
	m.lowest, m.highest, m.largest = min(m.lowest, delay), max(m.highest, delay), max(m.largest, bytes, 1)
	m.rise, m.fall = max(m.rise, delay-m.lowest), max(m.fall, m.highest-delay)

	bunched := 0.0
	if bunchedFactor*(arrived-m.arrived).Seconds()*rate < float64(bytes)*8 {
		bunched = 1
	}
	m.arrived, m.bunched = arrived, m.bunched+bunchedWeight*(bunched-m.bunched)
}

// value returns the jitter.
func (m *jitterMeter) value() time.Duration {
	jitter := swingFactor * m.swing
	if m.bunched >= minBunched {
		jitter = bunchedSwingFactor * m.swing
	}
	return min(max(jitter-swingFloor, 0), maxJitter)
}
