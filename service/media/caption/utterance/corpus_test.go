package utterance_test

import (
	"errors"
	"io/fs"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/service/media/caption/utterance"
	"hubbub/test/helpers/speechcorpus"
)

// percentSent returns how many of the frames with speech are in an utterance, or how many clips of noise have one.
func percentSent(clips ...speechcorpus.Clip) float64 {
	const frame = speechcorpus.FrameSamples * time.Second / speechcorpus.Rate
	var sent, all float64
	for _, clip := range clips {
		found := segment(clip.PCM)
		if clip.Speech == nil {
			sent, all = sent+float64(min(len(found), 1)), all+1
		}
		for i, speech := range clip.Speech {
			middle := time.Duration(i)*frame + frame/2
			for len(found) > 0 && endOf(found[0]) <= middle {
				found = found[1:]
			}
			if speech {
				all++
			}
			if speech && len(found) > 0 && found[0].Start <= middle {
				sent++
			}
		}
	}
	return 100 * sent / all
}

// BenchmarkCorpus scores the Segmenter, after scripts/fetch-speech-corpus. Each half takes about two minutes.
func BenchmarkCorpus(b *testing.B) {
	for name, split := range map[string]speechcorpus.Split{
		"tuning": speechcorpus.Tuning(), "held-out": speechcorpus.HeldOut(),
	} {
		b.Run(name, func(b *testing.B) {
			conditions, err := split.Conditions(os.DirFS("../../../../.cache/speech-corpus"))
			if errors.Is(err, fs.ErrNotExist) {
				b.Skip("run scripts/fetch-speech-corpus")
			}
			require.NoError(b, err)
			for _, condition := range conditions {
				b.Run(condition.Name, func(b *testing.B) { benchmarkCondition(b, condition) })
			}
		})
	}
}

func benchmarkCondition(b *testing.B, condition speechcorpus.Condition) {
	clips, err := condition.Clips()
	require.NoError(b, err)
	var sent, seconds float64
	for b.Loop() {
		sent = percentSent(clips...)
		for _, clip := range clips {
			seconds += float64(len(clip.PCM)) / utterance.Rate
		}
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(sent, "%sent")
	b.ReportMetric(100*b.Elapsed().Seconds()/seconds, "%core")
}
