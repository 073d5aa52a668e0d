package stt

import (
	"cmp"
	"log/slog"
	"math"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/quota"
	"hubbub/service/media/caption/utterance"
	"hubbub/test/helpers/speechcorpus"
)

const corpusFolder = "../../../../.cache/speech-corpus"

// modelEngine returns an engine for the real service at MODELS. See ../README.md.
func modelEngine(t *testing.T) *Engine {
	t.Helper()
	if os.Getenv("MODELS") == "" {
		t.Skip("needs a Whisper model: run make test-speech")
	}
	settings := Settings{
		URL:      os.Getenv("MODELS"),
		Model:    cmp.Or(os.Getenv("WHISPER"), "openai/whisper-base"),
		Language: "en",
	}
	e := New(settings, nil, slog.New(slog.DiscardHandler))
	e.client.Timeout = 0 // the first request may download the model
	_, err := e.Transcribe(t.Context(), quota.Key{}, make([]int16, utterance.Rate), Hints{})
	require.NoError(t, err)
	return e
}

// captionsOf returns the text that a room would get for some audio.
func captionsOf(t *testing.T, e *Engine, pcm []float32) (text string, slowest time.Duration) {
	t.Helper()
	segmenter := utterance.NewSegmenter(func(u utterance.Utterance) {
		began := time.Now()
		caption, err := e.Transcribe(t.Context(), quota.Key{}, u.PCM, Hints{Names: []string{"Ada", "Bea"}})
		require.NoError(t, err)
		text += " " + caption
		slowest = max(slowest, time.Since(began))
	})
	segmenter.Write(pcm)
	segmenter.Flush()
	return strings.TrimSpace(text), slowest
}

// unfiltered returns the service's own text for a whole recording.
func unfiltered(t *testing.T, e *Engine, pcm []float32) string {
	t.Helper()
	samples := make([]int16, len(pcm))
	for i, sample := range pcm {
		samples[i] = int16(sample * math.MaxInt16)
	}
	result, err := e.post(t.Context(), samples, map[string]string{"model": e.settings.Model, languageField: "en"})
	require.NoError(t, err)
	return strings.ReplaceAll(*result.Text, "\n", "")
}

func wordsOf(text string) []string {
	spelled := strings.ReplaceAll(strings.ToLower(text), "mr.", "mister")
	return strings.FieldsFunc(spelled, func(r rune) bool { return !isWordPart(r) })
}

// wordErrors returns the edit distance of two texts, in words.
func wordErrors(want, got string) int {
	heard := wordsOf(got)
	row := make([]int, len(heard)+1)
	for i := range row {
		row[i] = i
	}
	for _, word := range wordsOf(want) {
		above := slices.Clone(row)
		row[0]++
		for i, other := range heard {
			row[i+1] = min(above[i], above[i+1], row[i]) + 1
			if word == other {
				row[i+1] = above[i]
			}
		}
	}
	return row[len(heard)]
}

func TestModelCaptionsSpeechAsWellAsItsOriginal(t *testing.T) {
	e := modelEngine(t)
	readings, err := speechcorpus.Readings(os.DirFS(corpusFolder))
	require.NoError(t, err)
	var words, inOriginal, inCaptions int
	var times []time.Duration
	for _, reading := range readings {
		captions, took := captionsOf(t, e, reading.Received)
		words += len(wordsOf(reading.Text))
		inOriginal += wordErrors(reading.Text, unfiltered(t, e, reading.Original))
		inCaptions += wordErrors(reading.Text, captions)
		times = append(times, took)
		if wordErrors(reading.Text, captions) > 0 {
			t.Logf("said %q, captioned %q", reading.Text, captions)
		}
	}
	slices.Sort(times)
	percent := func(errors int) float64 { return 100 * float64(errors) / float64(words) }
	t.Logf("%d words: %.1f %% errors in captions, %.1f %% in the originals; median response %s",
		words, percent(inCaptions), percent(inOriginal), times[len(times)/2].Round(10*time.Millisecond))
	assert.LessOrEqual(t, percent(inCaptions), percent(inOriginal)+2)
}

func TestModelCaptionsNoNoise(t *testing.T) {
	e := modelEngine(t)
	conditions, err := speechcorpus.HeldOut().Conditions(os.DirFS(corpusFolder))
	require.NoError(t, err)
	probe, err := e.post(t.Context(), make([]int16, utterance.Rate),
		map[string]string{"model": e.settings.Model, formatField: "verbose_json"})
	require.NoError(t, err)
	// Of 100 clips. Without the model's confidence, nothing tells the words that it finds in babble from speech.
	allowed := map[string]int{"noise/silence": 1, "noise/keyboard": 1, "noise/music": 5, "noise/babble": 5}
	if probe.Segments == nil {
		delete(allowed, "noise/babble")
	}
	for _, condition := range conditions {
		limit, isChosen := allowed[condition.Name]
		if !isChosen {
			continue
		}
		clips, err := condition.WithCount(100).Clips()
		require.NoError(t, err)
		var invented []string
		for _, clip := range clips {
			if captions, _ := captionsOf(t, e, clip.PCM); captions != "" {
				invented = append(invented, captions)
			}
		}
		t.Logf("%s: %d of %d clips have a caption: %.60q", condition.Name, len(invented), len(clips), invented)
		assert.LessOrEqual(t, len(invented), limit, condition.Name)
	}
}
