package agent

import (
	"math"

	"hubbub/sfu/codec"
)

// Lengths are in samples at pitchRate.
const (
	pitchRate       = 8000
	pitchDecimation = codec.Rate / pitchRate
	pitchFrame      = codec.FrameSamples / pitchDecimation
	// A voice's fundamental is 60 to 400 Hz. A higher tone repeats at a multiple of its period.
	shortestPeriod, longestPeriod = pitchRate / 400, pitchRate / 60
	// minPeriodicity is the normalized autocorrelation that vowels reach, and the noise of a room or a fan does not.
	minPeriodicity = 0.5
)

// pitchDetector tells a voice or a tone from noise. The zero value is ready to use.
type pitchDetector struct {
	recent [2 * pitchFrame]float32
}

// observe reports whether the next frame of mono audio repeats itself at the period of a voice.
func (d *pitchDetector) observe(frame []float32) bool {
	copy(d.recent[:], d.recent[pitchFrame:])
	for i := range pitchFrame {
		var sum float32
		for _, sample := range frame[i*pitchDecimation:][:pitchDecimation] {
			sum += sample
		}
		d.recent[pitchFrame+i] = sum
	}

	// Without whitening, a rumble resembles itself at any lag.
	var white [len(d.recent)]float32
	tilt := correlation(d.recent[1:], d.recent[:len(d.recent)-1])
	for i := 1; i < len(white); i++ {
		white[i] = d.recent[i] - tilt*d.recent[i-1]
	}
	for period := shortestPeriod; period <= longestPeriod; period++ {
		if correlation(white[pitchFrame:], white[pitchFrame-period:][:pitchFrame]) >= minPeriodicity {
			return true
		}
	}
	return false
}

// correlation returns the cosine similarity of two signals of one length, or 0 if one is silent.
func correlation(a, b []float32) float32 {
	var product, energyA, energyB float32
	for i, x := range a {
		product += x * b[i]
		energyA += x * x
		energyB += b[i] * b[i]
	}
	if energyA == 0 || energyB == 0 {
		return 0
	}
	return product / float32(math.Sqrt(float64(energyA)*float64(energyB)))
}
