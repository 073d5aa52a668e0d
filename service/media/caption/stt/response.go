package stt

import (
	"bytes"
	"compress/zlib"
	"slices"
	"strings"
)

// A segment is dropped if the model doubts that it is speech, and is unsure of its words, as in Whisper's own decoder
// (openai/whisper, transcribe.py). Invented stock phrases have confident words, so a higher doubt is enough by itself.
const doubtful, unsure, noSpeech = 0.6, -1.0, 0.8

// transcription is a successful response.
type transcription struct {
	Text     *string
	Segments []segment `json:"segments"` // only in verbose_json
	// DetectedLanguageProbability is an addition of whisper.cpp, for which it runs the model a second time.
	DetectedLanguageProbability *float64 `json:"detected_language_probability"`
}

// segment has the fields that OpenAI, whisper.cpp and Speaches share. vLLM sends null as no_speech_prob.
type segment struct {
	Text         string
	NoSpeechProb float64  `json:"no_speech_prob"`
	AvgLogprob   *float64 `json:"avg_logprob"`
}

func (s segment) isInvented() bool {
	return s.NoSpeechProb > noSpeech || s.NoSpeechProb > doubtful && (s.AvgLogprob == nil || *s.AvgLogprob < unsure) ||
		isLoop(s.Text)
}

// isLoop reports whether a model got stuck repeating itself. This is Whisper's own test (compression_ratio_threshold),
// which not every service applies or reports.
func isLoop(text string) bool {
	const maxRatio, shortest = 2.4, 60 // people do repeat a few words
	if len(text) < shortest {
		return false
	}
	var compressed bytes.Buffer
	w := zlib.NewWriter(&compressed)
	_, _ = w.Write([]byte(text)) // writing to a buffer cannot fail
	_ = w.Close()
	return float64(len(text)) > maxRatio*float64(compressed.Len())
}

// spoken returns the text with an omission for each segment that the model may have invented.
func (t transcription) spoken() string {
	// whisper.cpp ends each segment with a line break, which can be inside a word.
	wrapped := len(t.Segments) > 1 && strings.Contains(strings.TrimSpace(*t.Text), "\n")
	if !wrapped && !slices.ContainsFunc(t.Segments, segment.isInvented) {
		return *t.Text
	}
	var parts []string
	separator := " "
	for _, s := range t.Segments {
		if strings.HasPrefix(s.Text, " ") {
			separator = "" // the segments have their own spaces
		}
		if s.isInvented() {
			s.Text = " " + omission + " "
		}
		parts = append(parts, s.Text)
	}
	return strings.Join(parts, separator)
}
