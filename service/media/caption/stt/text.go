package stt

import (
	"regexp"
	"strings"
	"unicode"

	"hubbub/api/identity"
)

// MaxText limits the text of one utterance, in code points.
const MaxText = 500

// omission stands for words that are missing within a text.
const omission = "[…]"

var (
	// omissions are runs of them, and of Whisper's markers for speech that it did not understand.
	omissions = regexp.MustCompile(
		`(?i)(\[(…|[^\]]*(inaudible|unintelligible|indistinct|crosstalk|foreign|speaking)[^\]]*)\]\s*)+`)
	// markers are what Whisper writes in place of words, such as [BLANK_AUDIO].
	markers = regexp.MustCompile(`\[[^\]]*\]`)
	// noise is a text that only describes a sound, such as "(door closes)", or has lyrics between notes.
	noise = regexp.MustCompile(`^(\([^)]*\)|（[^）]*）|\*[^*]*\*|♪.*♪|[^\pL\pN])*$`)
)

// clean returns the words of a service's text on one line, or "" if it has none.
func clean(text string) string {
	parts := omissions.Split(text, -1)
	for i, part := range parts {
		parts[i] = markers.ReplaceAllString(part, " ")
	}
	text = OneLine(strings.Join(parts, " "+omission+" "))
	if noise.MatchString(OneLine(strings.Join(parts, " "))) || isLoop(text) {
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
