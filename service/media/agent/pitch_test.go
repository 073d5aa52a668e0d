package agent

import (
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/sfu/codec"
	"hubbub/sfu/codec/resample"
	"hubbub/sfu/mix"
	"hubbub/sfu/track"
	"hubbub/test/helpers/speechcorpus"
)

// speechStart returns the first frame of a clip from the given one in which its speaker counts as speaking, or -1.
func speechStart(clip []float32, from int) int {
	h := newHearing(openAudioParams{Rate: 16000}, &slowConn{backlog: true}, seatWithAda{})
	pcm := resample.NewStream(speechcorpus.Rate, codec.Rate).Append(nil, clip)
	stereo := make([]float32, codec.FrameSize)
	for n := range len(pcm) / codec.FrameSamples {
		for i := range stereo {
			stereo[i] = pcm[n*codec.FrameSamples+i/2]
		}
		source := mix.Source{Participant: "ada", Kind: track.Microphone}
		h.send(mix.Frame{{Source: source, PCM: stereo}}, func(mix.Source) bool { return true })
		if n >= from && h.speakers["ada"].event.Speaking {
			return n
		}
	}
	return -1
}

func TestSteadyNoiseIsNoSpeech(t *testing.T) {
	t.Parallel()
	const seconds, frames = 3, 150
	random := rand.New(rand.NewPCG(1, 2))
	noises := map[string]speechcorpus.Noise{"white": speechcorpus.White, "pink": speechcorpus.Pink}
	for name, noise := range noises {
		for _, level := range []float64{-48, -42, -36} {
			clip := make([]float32, (seconds+1)*speechcorpus.Rate)
			speechcorpus.Mix(clip, noise(random, len(clip)), level)
			speechcorpus.Mix(clip[seconds*speechcorpus.Rate:], sine(180, 1, speechcorpus.Rate, 1000), -20)
			require.InDelta(t, frames+speechOnset/2, speechStart(clip, 0), speechOnset/2,
				"a tone after %s noise at %v dBFS", name, level)
		}
	}
}

// BenchmarkSpeaking scores the speaking event, after scripts/fetch-speech-corpus: in how many clips it comes, and how
// long after the speech has begun.
func BenchmarkSpeaking(b *testing.B) {
	conditions, err := speechcorpus.HeldOut().Conditions(os.DirFS("../../../.cache/speech-corpus"))
	if errors.Is(err, fs.ErrNotExist) {
		b.Skip("run scripts/fetch-speech-corpus")
	}
	require.NoError(b, err)
	for _, condition := range conditions {
		b.Run(condition.Name, func(b *testing.B) {
			clips, err := condition.Clips()
			require.NoError(b, err)
			var delays []int
			for b.Loop() {
				delays = delays[:0]
				for _, clip := range clips {
					onset := max(slices.Index(clip.Speech, true), 0)
					if start := speechStart(clip.PCM, onset); start >= 0 {
						delays = append(delays, start-onset+1)
					}
				}
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(100*float64(len(delays))/float64(len(clips)), "%speaking")
			if slices.Sort(delays); len(delays) > 0 {
				b.ReportMetric(float64(delays[len(delays)/2])*codec.FrameDuration.Seconds()*1000, "median-ms")
			}
		})
	}
}
