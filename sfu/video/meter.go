package video

import (
	"math"
	"time"

	"hubbub/sfu/track"
	"hubbub/sfu/video/encoding"
)

const (
	// A meter keeps meterValues samples of meterInterval each. The median of three ignores the interval with a
	// keyframe, which is ten times a normal frame and over before a subscriber could react.
	meterInterval = 500 * time.Millisecond
	meterValues   = 3

	// A screen is idle between pages, so its peak rate is what counts: the rate that delivers its largest recent frame in
	// frameTime, and its largest burst of frames, without keyframes, in about burstTime. It fades with peakHalfLife.
	frameTime    = 1500 * time.Millisecond
	burstTime    = 2500 * time.Millisecond
	peakHalfLife = 30 * time.Second

	// A layer counts as disabled, as browsers do on a congested uplink, when it has been idle while others of its source
	// send: for idleFrames of its frame intervals, and for as long as its last frame takes at its bitrate, since an
	// encoder skips frames to make up for a large one. minPatience and maxPatience bound that.
	idleFrames  = 3
	minPatience = 600 * time.Millisecond
	maxPatience = 8 * time.Second
	// maxFrameInterval is the longest gap that counts as a frame interval.
	maxFrameInterval = 1500 * time.Millisecond
)

// meter measures one simulcast layer's bitrate per temporal layer. It is not safe for concurrent use.
type meter struct {
	receivedAt time.Duration // of the last packet
	begun      time.Duration // of the current interval
	counting   [track.MaxTemporalLayers]int
	values     [meterValues][track.MaxTemporalLayers]int // bits/s of each layer by itself
	count      int                                       // how many values there have been

	burst, peak float64 // bits/s: a moving average over burstTime, and its fading maximum
	keyBytes    int     // of keyframes in the current interval
	isKey       bool    // the newest frame is one

	timestamp     uint32 // of the newest frame
	frameBytes    int    // its size so far
	frameAt       time.Duration
	frameInterval time.Duration // rises at once and falls slowly
}

// observe counts a packet.
func (m *meter) observe(now time.Duration, bytes int, info *encoding.FrameInfo, timestamp uint32) {
	if m.receivedAt == 0 || now-m.receivedAt > trackIdleTimeout {
		m.endInterval(now)
		m.count, m.timestamp, m.frameBytes, m.frameAt, m.isKey = 0, timestamp, 0, now, false
	} else if now-m.begun >= meterInterval {
		m.endInterval(now)
	}
	m.receivedAt = now
	m.counting[min(info.Temporal, track.MaxTemporalLayers-1)] += bytes
	if int32(timestamp-m.timestamp) > 0 {
		m.frameInterval = max(min(now-m.frameAt, maxFrameInterval), m.frameInterval*7/8)
		m.timestamp, m.frameBytes, m.frameAt, m.isKey = timestamp, 0, now, false
	}
	m.frameBytes += bytes
	if m.isKey = m.isKey || info.Keyframe; m.isKey {
		m.keyBytes += bytes
	}
	m.peak = max(m.peak, float64(m.frameBytes)*8/frameTime.Seconds())
}

func (m *meter) endInterval(now time.Duration) {
	elapsed := max(now-m.begun, meterInterval)
	value := &m.values[m.count%meterValues]
	for i, counted := range m.counting {
		value[i] = int(int64(counted) * 8 * int64(time.Second) / int64(elapsed))
	}
	m.burst = m.openBurst()
	m.peak = max(m.burst, m.peak*math.Exp2(-float64(min(elapsed, trackIdleTimeout))/float64(peakHalfLife)))
	m.burst *= math.Exp(-float64(elapsed-meterInterval) / float64(burstTime))
	m.count++
	m.begun, m.counting, m.keyBytes = now, [track.MaxTemporalLayers]int{}, 0
}

// openBurst returns the moving average with the current interval.
func (m *meter) openBurst() float64 {
	bytes := -m.keyBytes
	for _, counted := range m.counting {
		bytes += counted
	}
	kept := math.Exp(-float64(meterInterval) / float64(burstTime))
	return kept*m.burst + (1-kept)*float64(bytes)*8/meterInterval.Seconds()
}

// measured reports whether there are enough samples for a rate.
func (m *meter) measured() bool { return m.count >= 2 }

// rates returns the cumulative bitrate per temporal layer and the number of layers. Without enough samples, it returns
// the assumed rate and one layer.
func (m *meter) rates(assumed int) (rates [track.MaxTemporalLayers]int, temporal uint8) {
	if !m.measured() {
		for i := range rates {
			rates[i] = assumed
		}
		return rates, 1
	}
	sum := 0
	temporal = 1
	for i := range rates {
		sum += m.median(i)
		rates[i] = sum
		if m.median(i) > 0 {
			temporal = uint8(i + 1)
		}
	}
	return rates, temporal
}

// peakRate returns a screen's rate.
func (m *meter) peakRate() int { return int(max(m.peak, m.openBurst())) }

// patience returns how long the layer may be idle without having stopped. assumed is as for rates.
func (m *meter) patience(assumed int) time.Duration {
	return max(minPatience, idleFrames*m.frameInterval, m.stall(assumed))
}

// stall returns how long an encoder may skip frames after the newest one.
func (m *meter) stall(assumed int) time.Duration {
	const margin = 1.5
	rates, _ := m.rates(assumed)
	// Content that hardly changes is far below the encoder's target rate.
	rate := max(rates[track.MaxTemporalLayers-1], assumed/2)
	return min(time.Duration(margin*float64(m.frameBytes)*8/float64(rate)*float64(time.Second)), maxPatience)
}

// median returns the median of a layer's last values. Of two values it is the lower one.
func (m *meter) median(layer int) int {
	a, b := m.values[0][layer], m.values[1][layer]
	low, high := min(a, b), max(a, b)
	if m.count < meterValues {
		return low
	}
	return max(low, min(high, m.values[2][layer]))
}
