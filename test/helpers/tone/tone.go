// Package tone generates sine tones as Opus, and measures them in decoded audio.
package tone

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"

	"hubbub/sfu/codec"
)

// Amplitude is that of the generated tones.
const Amplitude = 0.2

// Frame returns the nth frame of a tone.
func Frame(frequency, amplitude float64, n int) []float32 {
	pcm := make([]float32, codec.FrameSize)
	for i := range codec.FrameSamples {
		sample := float32(amplitude * math.Sin(2*math.Pi*frequency*float64(n*codec.FrameSamples+i)/codec.Rate))
		pcm[2*i], pcm[2*i+1] = sample, sample
	}
	return pcm
}

// Packets returns one second of a tone in packets of 20 ms. With a whole frequency they can be played in a loop.
func Packets(frequency float64) [][]byte {
	const perSecond = 50
	encoder := codec.NewEncoder(codec.EncoderConfig{MonoBitrate: 32_000})
	var packets [][]byte
	for n := range 2 * perSecond {
		packet, err := encoder.Encode(Frame(frequency, Amplitude, n), false)
		if err != nil {
			panic(err)
		}
		packets = append(packets, bytes.Clone(packet))
	}
	return packets[perSecond:] // without the encoder's start
}

// Level returns the median amplitude of a frequency in the left channel's frames. It is exact for multiples of 50 Hz.
func Level(pcm []float32, frequency float64) float64 {
	var levels []float64
	for ; len(pcm) >= codec.FrameSize; pcm = pcm[codec.FrameSize:] {
		var re, im float64
		for i := range codec.FrameSamples {
			sin, cos := math.Sincos(2 * math.Pi * frequency * float64(i) / codec.Rate)
			re, im = re+float64(pcm[2*i])*cos, im+float64(pcm[2*i])*sin
		}
		levels = append(levels, 2*math.Hypot(re, im)/codec.FrameSamples)
	}
	if len(levels) == 0 {
		return 0
	}
	slices.Sort(levels)
	return levels[len(levels)/2]
}

// Heard reports whether a tone of this package is in the audio at about its level.
func Heard(pcm []float32, frequency float64) bool {
	return math.Abs(Level(pcm, frequency)-Amplitude) < Amplitude/4
}

// Absent reports whether a frequency is at least 26 dB below a tone's level.
func Absent(pcm []float32, frequency float64) bool { return Level(pcm, frequency) < Amplitude/20 }

// FromBytes parses little-endian float32 PCM.
func FromBytes(raw []byte) []float32 {
	pcm := make([]float32, len(raw)/4)
	for i := range pcm {
		pcm[i] = math.Float32frombits(binary.LittleEndian.Uint32(raw[4*i:]))
	}
	return pcm
}
