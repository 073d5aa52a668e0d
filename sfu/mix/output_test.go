package mix

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/codec"
	"hubbub/test/helpers/tone"
)

// loudPacket decodes to 26,000 times full scale.
const loudPacket = "\xf8\x61\xf9\xe5\xd9\x05\x04\xdd\x4e\x8a\x59\xb7\xda\xc0\x0c\xef\x59\x97\x0a\x7e\xb8"

func decibels(ratio float64) float64 { return 20 * math.Log10(ratio) }

func TestDamagedPacketLeavesOtherVoicesAlone(t *testing.T) {
	m, output := New(codec.NewDecoder), NewOutput(nil)
	own, other := tone.Packets(700), tone.Packets(400)
	own[20] = []byte(loudPacket)
	var pcm []float32
	for n := range 50 {
		m.Push(packetOf("mal", n, own[n]))
		m.Push(packetOf("ada", n, other[n]))
		if pcm = output.Sum(m.Next(), ""); n >= 10 {
			require.InDelta(t, 0, decibels(tone.Level(pcm, 400)/tone.Amplitude), 0.5, "frame %d", n)
		}
	}
	assert.True(t, tone.Heard(pcm, 700), "its own speaker recovers")
	assert.Equal(t, Stats{Damaged: 20 * time.Millisecond}, m.TakeStats())
}

func TestEachVoiceIsBoundedBeforeTheSum(t *testing.T) {
	for _, amplitude := range []float64{1.5, codec.MaxPeak, 26_000, math.Inf(1), math.NaN()} {
		output := NewOutput(nil)
		for n := range 12 {
			f := Frame{{Source: Source{CSRC: 1}, PCM: tone.Frame(400, tone.Amplitude, n)}}
			if n == 2 {
				f = append(f, Voice{Source: Source{CSRC: 2}, PCM: tone.Frame(3000, amplitude, n)})
			}
			pcm := output.Sum(f, "")
			require.LessOrEqual(t, peakOf(pcm), float32(ceiling+1e-5))
			switch level := decibels(tone.Level(pcm, 400) / tone.Amplitude); {
			case n >= 7:
				require.InDelta(t, 0, level, 0.01, "amplitude %v, 100 ms later", amplitude)
			case n > 0:
				require.InDelta(t, 0, level, 3, "amplitude %v, frame %d", amplitude, n)
			}
		}
	}
}

func TestLimiterLowersGainBeforePeaks(t *testing.T) {
	var l Limiter
	var in, out signal
	for part := range slices.Chunk(speechSignal()[:3*codec.Rate], codec.FrameSamples) {
		var pcm []float32
		for _, sample := range part {
			pcm = append(pcm, 12*sample, 12*sample)
		}
		in = appendLeft(in, pcm)
		l.Apply(pcm)
		out = appendLeft(out, pcm)
	}
	require.Greater(t, peakOf(in), float32(2))
	require.InDelta(t, ceiling, peakOf(out), 1e-5)
	for i := 1; i+lookAhead < len(out); i++ {
		if in[i] != 0 && in[i-1] != 0 {
			if step := out[i+lookAhead]/in[i] - out[i+lookAhead-1]/in[i-1]; max(step, -step) > 1.0/lookAhead {
				t.Fatalf("the gain jumps by %v at sample %d, which flattens a peak", step, i)
			}
		}
	}
}

func TestClipsPlayOnceAndFewAtATime(t *testing.T) {
	m, _ := counted()
	for i := range MaxClips + 1 {
		m.Play(Clip{PCM: slices.Repeat([]float32{float32(i)}, codec.FrameSamples*3/2)})
	}
	require.Len(t, m.Next(), MaxClips)
	last := m.Next()[0].PCM
	assert.Equal(t, []float32{1, 1, 0, 0}, last[codec.FrameSize/2-2:][:4], "the oldest was stopped")
	assert.Empty(t, m.Next())
}
