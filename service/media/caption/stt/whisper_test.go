package stt

import (
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/quota"
	"hubbub/service/media/caption/utterance"
	"hubbub/test/helpers/speechcorpus"
)

// sentenceOver returns a human voice at -26 dBFS over a steady sound of an amplitude.
func sentenceOver(amplitude int16) []int16 {
	sentence := speechcorpus.Sentence()
	var pcm []int16
	for i, sample := range speechcorpus.Mix(make([]float32, len(sentence)), sentence, -26) {
		pcm = append(pcm, int16(sample*32_000)+amplitude*int16(i%3-1))
	}
	return pcm
}

// The responses are those of whisper-base to noise.
func TestNoisyAudioNeedsAConfidentText(t *testing.T) {
	with := func(text string, logprob float64) string {
		return fmt.Sprintf(`{"text":%q,"segments":[{"text":%[1]q,"no_speech_prob":0,"avg_logprob":%v}]}`, text, logprob)
	}
	for _, c := range []struct{ body, clear, noisy string }{
		{with(" Seven of clubs.", -0.4), "Seven of clubs.", "Seven of clubs."},
		{with(" Let's start with the next one.", -1.17), "Let's start with the next one.", ""},
		{with(" all this.", -2.57), "", ""},
		{with(" Let's go. Let's go. Let's go.", -0.65), "Let's go. Let's go. Let's go.", ""},
		{`{"text":" Thank you very much."}`, "Thank you very much.", ""},
		{`{"text":"謝謝觀看"}`, "謝謝觀看", ""},
		{`{"text":" Thank you, Ada."}`, "Thank you, Ada.", "Thank you, Ada."},
		{`{"text":" you"}`, "", ""},
		{`{"text":" You?"}`, "You?", "You?"},
	} {
		e := newEngine(io.Discard, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, c.body) })
		for amplitude, want := range map[int16]string{0: c.clear, 1_500: c.noisy} {
			text, err := e.Transcribe(t.Context(), quota.Key{}, sentenceOver(amplitude), Hints{})
			require.NoError(t, err)
			assert.Equal(t, want, text, "%s over %d", c.body, amplitude)
		}
	}
}

func TestShortUtterancesGetTheSpeakersUsualLanguage(t *testing.T) {
	var sent, detected string
	serve := func(w http.ResponseWriter, r *http.Request) {
		sent = r.FormValue(languageField)
		fmt.Fprintf(w, `{"text":"ciao","language":%q}`, detected)
	}
	e := New(
		Settings{URL: "http://stt.invalid", Transport: handlerTransport(serve)},
		nil,
		slog.New(slog.DiscardHandler),
	)
	usual := new(UsualLanguage)
	for i, step := range []struct {
		seconds                int
		chosen, detected, want string
	}{
		{1, "", "spanish", ""},
		{4, "", "italian", ""},
		{1, "", "italian", "it"},
		{4, "de", "german", "de"},
		{1, "", "italian", "it"},
		{4, "", "en", ""},
		{1, "", "en", "en"},
		{4, "", "welsh", ""},
		{1, "", "welsh", ""},
	} {
		detected = step.detected
		pcm := make([]int16, step.seconds*utterance.Rate)
		_, err := e.Transcribe(t.Context(), quota.Key{}, pcm, Hints{Language: step.chosen, Usual: usual})
		require.NoError(t, err)
		assert.Equal(t, step.want, sent, "step %d", i)
	}
}

func TestChinesePromptShowsTheScript(t *testing.T) {
	for tag, want := range map[string]string{
		"zh-CN": simplifiedSample + ", Ada.", "zh-TW": traditionalSample + ", Ada.", "zh-Hant": traditionalSample + ", Ada.",
		"zh": "Ada.", "ja-JP": "Ada.",
	} {
		assert.Equal(t, want, promptOf(Hints{Language: tag, Names: []string{"Ada"}}.terms()), tag)
	}
	assert.True(t, echoes(traditionalSample+"。", Hints{Language: "zh-TW", Names: []string{"Ada"}}.terms()))
}

func TestSlowWhisperCppGetsHalfAWindowForShortAudio(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var window, retries string
		var takes time.Duration
		e := newEngine(io.Discard, func(w http.ResponseWriter, r *http.Request) {
			window, retries = r.FormValue("audio_ctx"), r.FormValue("temperature_inc")
			time.Sleep(takes)
			if r.FormValue("no_language_probabilities") == "" {
				fmt.Fprint(w, `{"text":"hello","detected_language_probability":0.9}`)
			} else {
				fmt.Fprint(w, `{"text":"hello"}`)
			}
		})
		for i, step := range []struct {
			audio, takes int // seconds
			want         string
		}{{2, 2, ""}, {2, 0, ""}, {2, 2, ""}, {2, 0, halfWindowFrames}, {20, 0, ""}} {
			takes = time.Duration(step.takes) * time.Second
			_, err := e.Transcribe(t.Context(), quota.Key{}, make([]int16, step.audio*utterance.Rate), Hints{})
			require.NoError(t, err)
			assert.Equal(t, step.want, window, "step %d", i)
		}
		assert.Equal(t, "0", retries)
	})
}

func TestLanguageThatCausesABareServerErrorIsLeftOutOnce(t *testing.T) {
	var sent []string
	e := newEngine(io.Discard, func(w http.ResponseWriter, r *http.Request) {
		sent = append(sent, r.FormValue(languageField))
		if r.FormValue(languageField) == "gsw" {
			http.Error(w, "Internal Server Error", http.StatusInternalServerError)
			return
		}
		fmt.Fprint(w, `{"text":"hello"}`)
	})
	for _, language := range []string{"", "gsw", "gsw"} {
		text, err := e.Transcribe(t.Context(), quota.Key{}, nil, Hints{Language: language})
		require.NoError(t, err)
		assert.Equal(t, "hello", text)
	}
	assert.Equal(t, []string{"zh", "gsw", "", "gsw", ""}, sent)
}
