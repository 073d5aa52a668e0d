package utterance_test

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/service/media/caption/utterance"
	"hubbub/test/fakestt"
)

const ms = time.Millisecond

func withNoise(amplitude float64, pcm []float32) []float32 {
	random := rand.New(rand.NewPCG(1, 2))
	for i := range pcm {
		pcm[i] += float32(random.NormFloat64() * amplitude)
	}
	return pcm
}

func TestSegmenterEmitsOnlySpeech(t *testing.T) {
	pause, phrase := fakestt.Silence(time.Second), fakestt.Phrase(400, time.Second)
	var melody []float32
	for i := range 20 { // a note every 300 ms, each a little louder or softer
		note := fakestt.Tone(float64(300+100*(i%5)), 300*ms)
		for j := range note {
			note[j] *= 0.7 + 0.15*float32(i%3)
		}
		melody = append(melody, note...)
	}
	for name, c := range map[string]struct {
		audio []float32
		want  [][2]time.Duration // with margins of 200 ms
	}{
		"silence":       {pause, nil},
		"phrase":        {slices.Concat(pause, phrase, pause), [][2]time.Duration{{800 * ms, 2200 * ms}}},
		"one syllable":  {slices.Concat(pause, phrase[:utterance.Rate/4], pause), [][2]time.Duration{{800 * ms, 1450 * ms}}},
		"short pause":   {slices.Concat(phrase, fakestt.Silence(400*ms), phrase, pause), [][2]time.Duration{{0, 2600 * ms}}},
		"long pause":    {slices.Concat(phrase, pause, phrase, pause), [][2]time.Duration{{0, 1200 * ms}, {1800 * ms, 3200 * ms}}},
		"typing":        {append(slices.Repeat(append(fakestt.Tone(2000, 40*ms), fakestt.Silence(120*ms)...), 10), pause...), nil},
		"beep":          {append(fakestt.Tone(1000, 500*ms), pause...), nil},
		"melody":        {append(melody, pause...), nil},
		"fan":           {withNoise(0.02, fakestt.Silence(10*time.Second)), nil},
		"phrase on fan": {withNoise(0.01, slices.Concat(fakestt.Silence(5*time.Second), phrase, pause)), [][2]time.Duration{{4800 * ms, 6200 * ms}}},
		"monologue, cut at a breath": {
			slices.Concat(fakestt.Phrase(400, 6*time.Second), fakestt.Silence(100*ms),
				fakestt.Phrase(400, 4*time.Second), pause),
			[][2]time.Duration{{0, 6040 * ms}, {6040 * ms, 10300 * ms}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			var found []utterance.Utterance
			utterance.NewSegmenter(func(u utterance.Utterance) { found = append(found, u) }).Write(c.audio)
			require.Len(t, found, len(c.want))
			for i, u := range found {
				require.InDelta(t, c.want[i][0], u.Start, float64(40*ms))
				require.InDelta(t, c.want[i][1], u.Start+u.Duration(), float64(40*ms))
			}
		})
	}
}

func TestUtterancesAreOrderedAndBounded(t *testing.T) {
	speech := fakestt.Phrase(400, 10*time.Second)
	rapid.Check(t, func(t *rapid.T) {
		var end, position time.Duration
		s := utterance.NewSegmenter(func(u utterance.Utterance) {
			require.GreaterOrEqual(t, u.Start, end)
			require.LessOrEqual(t, u.Duration(), 8*time.Second)
			end = u.Start + u.Duration()
		})
		for range rapid.IntRange(1, 6).Draw(t, "steps") {
			n := rapid.IntRange(0, len(speech)).Draw(t, "samples")
			d := time.Duration(n) * time.Second / utterance.Rate
			if position += d; rapid.Bool().Draw(t, "skip") {
				s.Skip(d)
			} else {
				s.Write(speech[:n])
			}
			require.Equal(t, position, s.Position())
		}
		s.Flush()
		require.LessOrEqual(t, end, position)
	})
}
