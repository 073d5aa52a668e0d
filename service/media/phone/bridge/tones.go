package bridge

import (
	"math"
	"slices"

	"hubbub/sfu/meter"
)

// Durations are in hops of 5 ms. A tone of 40 ms is a key and one of 23 ms is none, and an interruption of 10 ms does not
// make two keys of one.
const (
	hopsPerSecond = 200
	// windowMs resolves the rows, which are 73 Hz apart, and still admits frequencies that are off by 1.5 %.
	windowMs                           = 13
	hopsToMute, hopsToPress, hopsToEnd = 2, 5, 6

	// The limits are ratios of power. minTone is -42 dBov.
	minTone = 6e-5
	// The column may be 6 dB louder or 10 dB quieter than the row, since lines attenuate high frequencies.
	maxTwist, minTwist = 4, 0.1
	// minPurity is the two tones' share of the signal. It is what rejects speech and music.
	minPurity = 0.77
)

const toneKeys = "123456789*0#"

// toneDetector finds the keys that a phone sends as tones in its audio (in-band DTMF), with the Goertzel algorithm.
type toneDetector struct {
	rate         int
	coefficients [7]float64 // of the four rows and three columns
	pending      []float32

	candidate, pressed byte
	hits, misses       int // consecutive hops with the candidate, and without the pressed key
}

func newToneDetector(rate int) toneDetector {
	d := toneDetector{rate: rate}
	for i, frequency := range [...]float64{697, 770, 852, 941, 1209, 1336, 1477} {
		d.coefficients[i] = 2 * math.Cos(2*math.Pi*frequency/float64(rate))
	}
	return d
}

// pause ends the present tone.
func (d *toneDetector) pause() { d.pending, d.candidate, d.pressed = d.pending[:0], 0, 0 }

// observe calls press for each key that starts in pcm, and reports whether pcm has part of one.
func (d *toneDetector) observe(pcm []float32, press func(byte)) (sounding bool) {
	d.pending = append(d.pending, pcm...)
	rest := d.pending
	for size := d.rate * windowMs / 1000; len(rest) >= size; rest = rest[d.rate/hopsPerSecond:] {
		key := d.keyIn(rest[:size])
		if d.hits++; key != d.candidate {
			d.candidate, d.hits = key, 1
		}
		if d.misses++; key == d.pressed {
			d.misses = 0
		} else if d.misses >= hopsToEnd {
			d.pressed = 0
		}
		if key != 0 && key != d.pressed && d.hits >= hopsToPress {
			d.pressed, d.misses = key, 0
			press(key)
		}
		sounding = sounding || d.pressed != 0 || key != 0 && d.hits >= hopsToMute
	}
	d.pending = d.pending[:copy(d.pending, rest)]
	return sounding
}

// mayBegin reports whether a sound begins within a frame. The onset of a tone is too short for observe, but long enough
// for a listener's program to read the key.
func (d *toneDetector) mayBegin(frame []float32) bool {
	const edgeMs, rise = 3, 4 // an edge spans the beat of any two tones
	edge := min(d.rate*edgeMs/1000, len(frame))
	_, first := meter.MeanAndPower(frame[:edge])
	_, last := meter.MeanAndPower(frame[len(frame)-edge:])
	return last >= minTone && last > rise*first
}

// keyIn returns the key whose two tones fill a window, or 0.
func (d *toneDetector) keyIn(window []float32) byte {
	mean, total := meter.MeanAndPower(window)
	if total < 2*minTone {
		return 0
	}
	var last, before, power [7]float64
	for _, sample := range window {
		x := float64(sample) - mean
		for i, c := range &d.coefficients {
			last[i], before[i] = x+c*last[i]-before[i], last[i]
		}
	}
	n := float64(len(window))
	for i, c := range &d.coefficients {
		power[i] = 2 * (last[i]*last[i] + before[i]*before[i] - c*last[i]*before[i]) / (n * n)
	}
	rows, columns := power[:4], power[4:]
	row, column := slices.Max(rows), slices.Max(columns)
	if min(row, column) < minTone || column > maxTwist*row || column < minTwist*row || row+column < minPurity*total {
		return 0
	}
	return toneKeys[len(columns)*max(slices.Index(rows, row), 0)+max(slices.Index(columns, column), 0)]
}
