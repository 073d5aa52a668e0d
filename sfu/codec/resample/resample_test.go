package resample_test

import (
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"hubbub/sfu/codec/resample"
)

func sine(frequency float64, rate int) []float32 {
	pcm := make([]float32, rate/5)
	for i := range pcm {
		pcm[i] = float32(math.Sin(2 * math.Pi * frequency * float64(i) / float64(rate)))
	}
	return pcm
}

// gain returns the level of a clip's middle in dB, relative to a full-scale sine.
func gain(pcm []float32) float64 {
	middle := pcm[len(pcm)/4 : len(pcm)*3/4]
	var power float64
	for _, sample := range middle {
		power += float64(sample) * float64(sample)
	}
	return 10 * math.Log10(2*power/float64(len(middle)))
}

func TestDecimatorPassesSpeechAndRejectsAliases(t *testing.T) {
	decimate := func(frequency float64) (out []float32) {
		d := resample.NewDecimator(2)
		for frame := range slices.Chunk(sine(frequency, 16000), 320) {
			out = d.Append(out, frame)
		}
		return out
	}
	assert.Len(t, decimate(300), 1600)
	assert.InDelta(t, 0, gain(decimate(300)), 0.1)
	assert.InDelta(t, 0, gain(decimate(3000)), 0.1)
	assert.Less(t, gain(decimate(4600)), -60.0)
}

func TestConvert(t *testing.T) {
	for _, from := range []int{8000, 16000, 22050, 44100} {
		out := resample.Convert(sine(1000, from), from, 16000)
		assert.InDeltaSlice(t, sine(1000, 16000)[800:2400], out[800:2400], 0.01, "from %d Hz", from)
	}
	assert.Less(t, gain(resample.Convert(sine(10000, 44100), 44100, 16000)), -60.0)
}
