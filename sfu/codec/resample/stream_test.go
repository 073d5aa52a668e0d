package resample

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// streamed converts a second of a tone in frames of 20 ms, and returns the second half.
func streamed(s *Stream, from int, frequency float64) (out []float32) {
	in := make([]float32, from)
	for i := range in {
		in[i] = float32(math.Sin(2 * math.Pi * frequency * float64(i) / float64(from)))
	}
	for frame := range slices.Chunk(in, from/50) {
		out = s.Append(out, frame)
	}
	return out[len(out)/2:]
}

func TestStreamKeepsAToneAndAddsNothing(t *testing.T) {
	t.Parallel()
	for _, rates := range [][2]int{{48000, 16000}, {48000, 22050}, {8000, 16000}, {44100, 48000}, {24000, 24000}} {
		t.Run(fmt.Sprint(rates), func(t *testing.T) {
			t.Parallel()
			out := streamed(NewStream(rates[0], rates[1]).Fresh(), rates[0], 1000)
			require.Len(t, out, rates[1]/2)
			var sine, cosine, power float64
			for i, sample := range out {
				s, c := math.Sincos(2 * math.Pi * 1000 * float64(i) / float64(rates[1]))
				sine, cosine, power = sine+s*float64(sample), cosine+c*float64(sample), power+float64(sample*sample)
			}
			n := float64(len(out))
			amplitude := 2 * math.Hypot(sine, cosine) / n
			require.InDelta(t, 1, amplitude, 0.01)
			require.InDelta(t, amplitude*amplitude/2, power/n, 1e-5, "distortion")
		})
	}
}

func TestStreamRemovesWhatTheLowerRateCannotCarry(t *testing.T) {
	t.Parallel()
	require.Less(t, slices.Max(streamed(NewStream(48000, 22050), 48000, 15000)), float32(0.001))
}
