// Package meter measures frames of 20 ms of mono PCM, for audio whose sender provides no levels.
package meter

import (
	"math"

	"hubbub/sfu/speech"
)

// Levels are in dBov, and durations in frames.
const (
	silence = -127
	// The noise floor follows a quieter frame at once, and rises by floorRise per frame. maxFloor keeps a long, loud
	// sound from counting as noise.
	minFloor, maxFloor, floorRise = -64, -44, 0.05
	// voiceMargin is how far above the noise floor a voice is.
	voiceMargin = 8
	// hangover bridges the pauses within speech.
	hangover = 50
)

// Detector tells a voice from steady noise. The zero value is ready to use.
type Detector struct {
	rise float64 // of the noise floor above minFloor
	open int     // frames until a pause begins
}

// Observe returns a frame's level as in RFC 6464.
func (d *Detector) Observe(frame []float32) speech.Level {
	level := decibels(frame)
	d.rise = max(min(d.rise+floorRise, level-minFloor, maxFloor-minFloor), 0)
	voice := level > minFloor+d.rise+voiceMargin
	if d.open = max(d.open-1, 0); voice {
		d.open = hangover
	}
	return speech.Level{Present: true, Voice: voice, Attenuation: uint8(-level)}
}

// IsOpen reports whether there was a voice within the last second.
func (d *Detector) IsOpen() bool { return d.open > 0 }

// Level returns a frame's level without the voice flag, so that any audible sound is forwarded.
func Level(frame []float32) speech.Level {
	return speech.Level{Present: true, Attenuation: uint8(-decibels(frame))}
}

func decibels(frame []float32) float64 {
	_, power := MeanAndPower(frame)
	return min(max(10*math.Log10(power), silence), 0)
}

// MeanAndPower returns the DC offset that some gateways have, and the power without it.
func MeanAndPower(pcm []float32) (mean, power float64) {
	var sum, squares float64
	for _, sample := range pcm {
		sum, squares = sum+float64(sample), squares+float64(sample*sample)
	}
	n := float64(len(pcm))
	return sum / n, max(squares/n-sum*sum/n/n, 0)
}
