package vad_test

import (
	"encoding/json"
	"math"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/service/media/caption/vad"
	"hubbub/test/helpers/speechcorpus"
)

func sentenceFrames() [][vad.FrameSamples]int16 {
	pcm := speechcorpus.Sentence()
	frames := make([][vad.FrameSamples]int16, len(pcm)/vad.FrameSamples)
	for i, sample := range pcm[:len(frames)*vad.FrameSamples] {
		frames[i/vad.FrameSamples][i%vad.FrameSamples] = int16(sample * -math.MinInt16)
	}
	return frames
}

func TestProbabilitiesMatchONNXRuntime(t *testing.T) {
	golden, err := os.ReadFile("testdata/golden.json")
	require.NoError(t, err)
	var want []float64
	require.NoError(t, json.Unmarshal(golden, &want))
	frames := sentenceFrames()
	require.Len(t, frames, len(want))
	var d vad.Detector
	for i := range frames {
		require.InDelta(t, want[i], d.Probability(&frames[i]), 1e-5, "frame %d", i)
	}
}

func TestProbabilityDoesNotAllocate(t *testing.T) {
	var d vad.Detector
	frame := &sentenceFrames()[20]
	require.Zero(t, testing.AllocsPerRun(10, func() { d.Probability(frame) }))
}

func BenchmarkProbability(b *testing.B) {
	var d vad.Detector
	frames := sentenceFrames()
	for i := 0; b.Loop(); i++ {
		d.Probability(&frames[i%len(frames)])
	}
	audio := time.Duration(b.N) * vad.FrameSamples * time.Second / speechcorpus.Rate
	b.ReportMetric(100*b.Elapsed().Seconds()/audio.Seconds(), "%core")
}
