package stt

import (
	"regexp"
	"strings"
	"time"
	"unicode"

	"hubbub/api/identity"
	"hubbub/service/media/caption/utterance"
)

// MaxText limits the text of one utterance, in code points.
const MaxText = 500

var (
	// markers are what Whisper writes in place of words, such as [BLANK_AUDIO].
	markers = regexp.MustCompile(`\[[^\]]*\]`)
	// noise is a text that only describes a sound, such as "(door closes)", or has lyrics between notes.
	noise = regexp.MustCompile(`^(\([^)]*\)|（[^）]*）|\*[^*]*\*|♪.*♪|[^\pL\pN])*$`)
)

// ExpectsText reports whether an utterance is so long and so clearly speech that it is a gap if the service finds no
// words in it.
func ExpectsText(u utterance.Utterance) bool {
	const long, clearly = 1500 * time.Millisecond, 0.7
	return u.Duration() >= long && u.Confidence >= clearly
}

// clean returns the words of a service's text on one line, or "" if it has none.
func clean(text string) string {
	text = OneLine(markers.ReplaceAllString(text, " "))
	if noise.MatchString(text) {
		return ""
	}
	if runes := []rune(text); len(runes) > MaxText {
		return string(runes[:MaxText-1]) + "…"
	}
	return text
}

// OneLine collapses white space, and removes invisible characters, which could reorder a speaker's name.
func OneLine(text string) string {
	var previous rune
	visible := strings.Map(func(r rune) rune {
		if !unicode.IsSpace(r) && identity.IsHidden(r, previous) {
			return -1
		}
		previous = r
		return r
	}, text)
	return strings.Join(strings.Fields(visible), " ")
}
