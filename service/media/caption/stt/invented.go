package stt

import (
	"bytes"
	"compress/zlib"
	"math"
	"regexp"
	"slices"
	"strings"

	"hubbub/service/media/caption/vad"
)

// A segment is dropped if the model doubts that it is speech, and is unsure of its words, as in Whisper's own decoder
// (openai/whisper, transcribe.py). Invented stock phrases have confident words, so a higher doubt is enough by itself.
const doubtful, unsure, noSpeech = 0.6, -1.0, 0.8

// Some services report no usable doubt, and others little for a crowd's babble. So the words alone decide below an
// average log probability of guessed, or of guessedInNoise in noisy audio.
// The values are chosen with whisper-base on speechcorpus.Tuning.
const guessed, guessedInNoise = -1.3, -0.8

// Audio is noisy if its loud frames are less than clearDecibels above its quiet ones. A single voice in a quiet room has
// more than 22 dB, and babble mostly less than 12.
const clearDecibels = 18

// stockPhrase matches the letters of what Whisper most often writes for noise. People say it too, so it counts only
// in noisy audio.
var stockPhrase = regexp.MustCompile(
	`^(?:thank(?:s|you)(?:(?:very|so)much)?(?:for(?:watching|listening))?|bye|[谢謝]{2}(?:大家|[观觀]看)?)+$`)

// isInvented reports whether a segment is probably not what anybody said.
func (s segment) isInvented(inNoise bool) bool {
	isBelow := func(limit float64) bool { return s.AvgLogprob != nil && *s.AvgLogprob < limit }
	switch {
	case s.NoSpeechProb > noSpeech, s.NoSpeechProb > doubtful && (s.AvgLogprob == nil || isBelow(unsure)):
		return true
	case isBelow(guessed), isLoop(s.Text), isSignature(s.Text):
		return true
	}
	return inNoise && (isBelow(guessedInNoise) || stockPhrase.MatchString(letters(s.Text)) || isRepetition(s.Text))
}

// isSignature reports whether a text is one that only Whisper produces: a credit, or "you" without punctuation, which
// is its word for silence.
func isSignature(text string) bool {
	return credit.MatchString(text) || strings.EqualFold(strings.TrimSpace(text), "you")
}

// isRepetition reports whether a text is only the same words, three times or more.
func isRepetition(text string) bool {
	said := letters(text)
	if said == "" {
		return false
	}
	period := strings.Index((said + said)[1:], said) + 1
	return 3*period <= len(said) && period > 1
}

// isNoisy reports whether the level of some audio varies less than that of a voice by itself.
func isNoisy(pcm []int16) bool {
	var energies []float64
	for frame := range slices.Chunk(pcm, vad.FrameSamples) {
		var energy float64
		for _, sample := range frame {
			energy += float64(sample) * float64(sample)
		}
		energies = append(energies, energy)
	}
	if len(energies) == 0 {
		return false
	}
	slices.Sort(energies)
	quiet, loud := energies[len(energies)/10], energies[len(energies)*9/10]
	return loud < quiet*math.Pow(10, clearDecibels/10.0)
}

// credit matches a text that is only the credit of subtitles, in several languages. Whisper has learned it from videos,
// and gives it confidently for noise (openai/whisper, discussion 928).
var credit = regexp.MustCompile(`(?i)^\s*(?:由\s*Amara\.org.{0,8}字幕|` +
	`(?:字幕|subt[ií]t|sous-titr|untertitel|legendas|sottotitoli|ondertitel|napisy).{0,45}Amara\.org)` +
	`(?:\s*(?:community|-Community|gemeenschap|社[区區群]提供))?[\s.。!]*$`)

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
