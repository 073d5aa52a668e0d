package bridge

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

// voiceDetector tells a caller's voice from line noise. The zero value is ready to use.
type voiceDetector struct {
	rise float64 // of the noise floor above minFloor
	open int     // frames until a pause begins
}

// observe returns a frame's level as in RFC 6464.
func (d *voiceDetector) observe(frame []float32) speech.Level {
	_, power := meanAndPower(frame)
	level := min(max(10*math.Log10(power), silence), 0)
	d.rise = max(min(d.rise+floorRise, level-minFloor, maxFloor-minFloor), 0)
	voice := level > minFloor+d.rise+voiceMargin
	if d.open = max(d.open-1, 0); voice {
		d.open = hangover
	}
	return speech.Level{Present: true, Voice: voice, Attenuation: uint8(-level)}
}

func (d *voiceDetector) isOpen() bool { return d.open > 0 }

// meanAndPower returns the DC offset that some gateways have, and the power without it.
func meanAndPower(pcm []float32) (mean, power float64) {
	var sum, squares float64
	for _, sample := range pcm {
		sum, squares = sum+float64(sample), squares+float64(sample*sample)
	}
	n := float64(len(pcm))
	return sum / n, max(squares/n-sum*sum/n/n, 0)
}
