package utterance_test

import (
	"math/rand/v2"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/service/media/caption/utterance"
	"hubbub/test/helpers/fakestt"
	"hubbub/test/helpers/speechcorpus"
)

const ms = time.Millisecond

func segment(pcm []float32) (found []utterance.Utterance) {
	s := utterance.NewSegmenter(func(u utterance.Utterance) { found = append(found, u) })
	s.Write(pcm)
	s.Flush()
	return found
}

func endOf(u utterance.Utterance) time.Duration { return u.Start + u.Duration() }

// noise returns a noise at a level in dBFS.
func noise(kind speechcorpus.Noise, seed uint64, d time.Duration, level float64) []float32 {
	pcm := fakestt.Silence(d)
	return speechcorpus.Mix(pcm, kind(rand.New(rand.NewPCG(seed, 0)), len(pcm)), level)
}

func TestSegmenterEmitsOnlySpeech(t *testing.T) {
	pause, phrase := fakestt.Silence(time.Second), fakestt.Speech(time.Second)
	var melody []float32
	for i := range 20 { // a note every 300 ms, each a little louder or softer
		note := fakestt.Tone(float64(300+100*(i%5)), 300*ms)
		for j := range note {
			note[j] *= 0.7 + 0.15*float32(i%3)
		}
		melody = append(melody, note...)
	}
	keystroke := append(fakestt.Tone(2000, 40*ms), fakestt.Silence(120*ms)...)
	breath, err := os.ReadFile("testdata/breath.wav") // synthetic
	require.NoError(t, err)
	onFan := noise(speechcorpus.Fan, 1, 7*time.Second, -40)
	speechcorpus.Mix(onFan[5*utterance.Rate:], phrase, -25)
	type spans = [][2]time.Duration
	for name, c := range map[string]struct {
		audio []float32
		want  spans // with 320 ms before the speech, and 192 ms after it
	}{
		"silence":       {pause, nil},
		"phrase":        {slices.Concat(pause, phrase, pause), spans{{680 * ms, 2192 * ms}}},
		"one syllable":  {slices.Concat(pause, fakestt.Speech(250*ms), pause), spans{{680 * ms, 1442 * ms}}},
		"short pause":   {slices.Concat(phrase, fakestt.Silence(400*ms), phrase, pause), spans{{0, 2592 * ms}}},
		"long pause":    {slices.Concat(phrase, pause, phrase, pause), spans{{0, 1192 * ms}, {1680 * ms, 3192 * ms}}},
		"typing":        {slices.Repeat(keystroke, 10), nil},
		"beep":          {append(fakestt.Tone(1000, 500*ms), pause...), nil},
		"melody":        {append(melody, pause...), nil},
		"breath":        {fakestt.FromWave(breath), nil},
		"faint echo":    {speechcorpus.Mix(fakestt.Silence(time.Second), phrase, -68), nil},
		"fan":           {noise(speechcorpus.Fan, 1, 10*time.Second, -34), nil},
		"phrase on fan": {onFan, spans{{4680 * ms, 6192 * ms}}},
		"monologue, cut at a breath": {
			slices.Concat(fakestt.Speech(6*time.Second), fakestt.Silence(140*ms), fakestt.Speech(4*time.Second), pause),
			spans{{0, 6070 * ms}, {6070 * ms, 10332 * ms}},
		},
		"monologue that ends just before the cut": {
			append(fakestt.Speech(7700*ms), pause...), spans{{0, 7892 * ms}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			found := segment(c.audio)
			require.Len(t, found, len(c.want))
			for i, u := range found {
				require.InDelta(t, c.want[i][0], u.Start, float64(64*ms))
				require.InDelta(t, c.want[i][1], endOf(u), float64(160*ms), "the detector's probability decays")
			}
		})
	}
}

func TestSpeechInLoudNoiseIsSent(t *testing.T) {
	const level, lead = -26, 4 * time.Second
	for name, c := range map[string]struct {
		noise speechcorpus.Noise
		snr   float64
	}{
		"hum":   {speechcorpus.Hum, 0},
		"white": {speechcorpus.White, 3},
		"pink":  {speechcorpus.Pink, 3},
		"fan":   {speechcorpus.Fan, 3},
	} {
		t.Run(name, func(t *testing.T) {
			pcm := noise(c.noise, 1, lead+4*time.Second, level-c.snr)
			speechcorpus.Mix(pcm[lead*utterance.Rate/time.Second:], fakestt.Speech(2500*ms), level)
			found := segment(pcm)
			require.Len(t, found, 1)
			require.LessOrEqual(t, found[0].Start, lead)
			require.GreaterOrEqual(t, endOf(found[0]), lead+2500*ms)
		})
	}
}

func TestWordsAfterLongNoiseAreSent(t *testing.T) {
	const words, interval = 4, 15
	pcm := noise(speechcorpus.Pink, 1, (words*interval+1)*time.Second, -29)
	for i := 1; i <= words; i++ {
		speechcorpus.Mix(pcm[i*interval*utterance.Rate:], fakestt.Speech(400*ms), -26)
	}
	require.Len(t, segment(pcm), words)
}

func TestNoisesAreNotSent(t *testing.T) {
	for name, kind := range map[string]speechcorpus.Noise{
		"breath": speechcorpus.Breath, "knocks": speechcorpus.Knocks, "tones": speechcorpus.CallTones,
	} {
		for seed := range uint64(5) {
			require.Zero(t, percentSent(speechcorpus.Clip{PCM: noise(kind, seed, 2*time.Second, -20)}), name, seed)
		}
	}
}

func TestSpeakingBeginsEarlyAndEndsWithTheUtterance(t *testing.T) {
	var found []utterance.Utterance
	s := utterance.NewSegmenter(func(u utterance.Utterance) { found = append(found, u) })
	s.Write(noise(speechcorpus.Knocks, 1, time.Second, -20))
	_, speaking := s.Speaking()
	require.False(t, speaking)

	s.Write(fakestt.Speech(250 * ms))
	start, speaking := s.Speaking()
	require.True(t, speaking)
	require.Empty(t, found)

	s.Skip(time.Second)
	_, speaking = s.Speaking()
	require.False(t, speaking)
	require.Len(t, found, 1)
	require.Equal(t, start, found[0].Start)
}

func TestIdleEndsAnUtteranceAndKeepsThePreRollOfTheNext(t *testing.T) {
	var found []utterance.Utterance
	s := utterance.NewSegmenter(func(u utterance.Utterance) { found = append(found, u) })
	s.Write(append(fakestt.Speech(time.Second), fakestt.Silence(550*ms)...))
	s.Idle(10 * ms)
	require.Empty(t, found)
	s.Idle(200 * ms)
	require.Len(t, found, 1)

	s.Write(fakestt.Speech(time.Second))
	s.Idle(utterance.EndPause)
	require.Len(t, found, 2)
	require.Less(t, found[1].Start, 1400*ms)
}

func TestCutLeavesNoUtteranceWithoutWords(t *testing.T) {
	for d := 7800 * ms; d <= 8000*ms; d += 100 * ms {
		for _, u := range segment(append(fakestt.Speech(d), fakestt.Silence(time.Second)...)) {
			require.Less(t, u.Start, d-300*ms)
		}
	}
}

func TestUtterancesAreOrderedBoundedAndAsAnnounced(t *testing.T) {
	speech := fakestt.Speech(10 * time.Second)
	rapid.Check(t, func(t *rapid.T) {
		var end, position time.Duration
		var announced, emitted []time.Duration
		s := utterance.NewSegmenter(func(u utterance.Utterance) {
			require.GreaterOrEqual(t, u.Start, end)
			require.LessOrEqual(t, u.Duration(), 8*time.Second)
			end, emitted = endOf(u), append(emitted, u.Start)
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
			if start, ok := s.Speaking(); ok {
				announced = append(announced, start)
			}
		}
		s.Flush()
		require.LessOrEqual(t, end, position)
		require.Subset(t, emitted, announced)
	})
}
