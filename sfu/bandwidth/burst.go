package bandwidth

import "time"

const (
	// Packets sent within trainGap of each other leave the server back to back.
	trainGap = 250 * time.Microsecond
	// trainBytes is the size of one sample. Feedback has a resolution of 250 µs, which averages out over that many.
	trainBytes = 16 << 10
	// burstQueue is how long a burst may occupy the bottleneck, and so delay audio.
	burstQueue = 5 * time.Millisecond
	// burstPause is how long bursts stay off after loss or queuing. A policer passes bursts at full speed, and shows
	// only by dropping them.
	burstPause = 3 * time.Second
)

// burstMeter measures the bottleneck's speed from how far it spreads packets that were sent back to back (packet
// dispersion). Unlike the estimate, this is not limited by what cameras produce.
type burstMeter struct {
	sent, arrived time.Duration // of the previous packet
	bytes         int           // of the current sample
	spread        time.Duration
	rates         [2]float64 // the last samples, in bytes per second
	notBefore     time.Duration
}

// add records a received packet. sent is on the sender's clock, arrived on the receiver's.
func (m *burstMeter) add(sent, arrived time.Duration, bytes int) {
	if gap := sent - m.sent; gap >= 0 && gap <= trainGap {
		m.bytes += bytes
		m.spread += max(arrived-m.arrived, 0)
	}
	m.sent, m.arrived = sent, arrived
	if m.bytes >= trainBytes {
		m.rates = [2]float64{float64(m.bytes) / max(m.spread, trainGap).Seconds(), m.rates[0]}
		m.bytes, m.spread = 0, 0
	}
}

// congested suspends bursts.
func (m *burstMeter) congested(now time.Duration) { m.notBefore = now + burstPause }

// allowance returns the bytes that the link takes at once without harm, or 0.
func (m *burstMeter) allowance(now time.Duration) int {
	if now < m.notBefore {
		return 0
	}
	return int(min(m.rates[0], m.rates[1]) * burstQueue.Seconds())
}
