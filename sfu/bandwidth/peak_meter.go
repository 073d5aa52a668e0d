package bandwidth

import (
	"math"
	"time"
)

const (
	peakBucket   = 500 * time.Millisecond
	peakHalfLife = 5 * time.Second
)

// peakMeter measures a rate that comes and goes, such as that of speech. It holds the peak across pauses, so that video
// does not grow into each of them.
type peakMeter struct {
	began time.Duration // of the open bucket
	bytes int
	peak  float64 // bits per second, as of began
}

func (m *peakMeter) add(now time.Duration, bytes int) {
	if now-m.began >= peakBucket {
		m.peak, m.began, m.bytes = m.rate(now), now, 0
	}
	m.bytes += bytes
}

// rate returns bits per second.
func (m *peakMeter) rate(now time.Duration) float64 {
	decay := func(d time.Duration) float64 { return math.Exp2(-float64(max(d, 0)) / float64(peakHalfLife)) }
	age := now - m.began
	return max(m.peak*decay(age), float64(m.bytes)*8/peakBucket.Seconds()*decay(age-peakBucket))
}
