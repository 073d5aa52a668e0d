package stt

import (
	"slices"
	"strings"
	"time"
)

// transcription is a successful response.
type transcription struct {
	Text     *string
	Segments []segment `json:"segments"` // only in verbose_json
	// DetectedLanguageProbability is an addition of whisper.cpp, for which it runs the model a second time.
	DetectedLanguageProbability *float64 `json:"detected_language_probability"`
	// Language is a name or a code, in verbose_json.
	Language any `json:"language"`

	inNoise bool // see isNoisy
}

// segment has the fields that OpenAI, whisper.cpp and Speaches share. vLLM sends null as no_speech_prob.
type segment struct {
	Text         string
	Start, End   float64  // in seconds
	NoSpeechProb float64  `json:"no_speech_prob"`
	AvgLogprob   *float64 `json:"avg_logprob"`
}

// maxSkipped is the audio, in seconds, that segments may leave uncovered. An utterance has only far shorter pauses, but
// a model's timestamps are rough.
const maxSkipped = 3

// timesOf converts positions in the audio to seconds.
func timesOf(pcm []int16, samples []int) (seconds []float64) {
	for _, n := range samples {
		seconds = append(seconds, durationOf(pcm[:min(n, len(pcm))]).Seconds())
	}
	return seconds
}

// isSkip reports whether a stretch without a segment is long, or has the middle half of one of several utterances,
// which end at the given times.
func isSkip(from, to float64, ends []float64) bool {
	const quarter = 0.25
	var start float64
	for _, end := range ends {
		if margin := (end - start) * quarter; len(ends) > 1 && from < start+margin && end-margin < to {
			return true
		}
		start = end
	}
	return to-from > maxSkipped
}

// withSkips returns the segments, and an omission for each stretch of the audio that the model has skipped.
func (t transcription) withSkips(audio time.Duration, ends []float64) (all []segment) {
	if len(t.Segments) == 0 || slices.ContainsFunc(t.Segments, func(s segment) bool { return s.End <= 0 }) {
		return t.Segments // they have no times
	}
	var covered float64
	for _, s := range t.Segments {
		if isSkip(covered, s.Start, ends) {
			all = append(all, segment{NoSpeechProb: 1})
		}
		all, covered = append(all, s), max(covered, s.End)
	}
	if isSkip(covered, audio.Seconds(), ends) {
		all = append(all, segment{NoSpeechProb: 1})
	}
	return all
}

// spoken returns the text of some audio, with an omission for each segment that the model has skipped or may have
// invented. ends are those of its utterances, in seconds.
func (t transcription) spoken(audio time.Duration, ends ...float64) string {
	isInvented := func(s segment) bool { return s.isInvented(t.inNoise) }
	if credit.MatchString(*t.Text) || len(t.Segments) == 0 && isInvented(segment{Text: *t.Text}) {
		return omission
	}
	segments := t.withSkips(audio, ends)
	// whisper.cpp ends each segment with a line break, which can be inside a word.
	wrapped := len(segments) > 1 && strings.Contains(strings.TrimSpace(*t.Text), "\n")
	if !wrapped && !slices.ContainsFunc(segments, isInvented) {
		return *t.Text
	}
	var parts []string
	separator := " "
	for _, s := range segments {
		if strings.HasPrefix(s.Text, " ") {
			separator = "" // the segments have their own spaces
		}
		if isInvented(s) {
			s.Text = " " + omission + " "
		}
		parts = append(parts, s.Text)
	}
	return strings.Join(parts, separator)
}
