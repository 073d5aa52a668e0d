package caller

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/language"

	"hubbub/api/wire"
	"hubbub/room"
)

const (
	maxLanguage   = 35  // bytes (RFC 5646, section 4.4.1)
	maxVocabulary = 300 // code points
)

// CheckLanguage returns a protocol error unless a field is empty or a BCP 47 language tag.
func CheckLanguage(field, tag string) *wire.Error {
	if tag == "" {
		return nil
	}
	if _, err := language.Parse(tag); len(tag) > maxLanguage || err != nil {
		return wire.Invalid("%s is not a valid language tag: %.32q", field, tag)
	}
	return nil
}

// ChangeSpeech returns s with the settings that are not nil, or a protocol error.
func ChangeSpeech(s room.Speech, tag, vocabulary *string) (room.Speech, error) {
	if tag != nil {
		if err := CheckLanguage("language", *tag); err != nil {
			return s, err
		}
		s.Language = *tag
	}
	if vocabulary == nil {
		return s, nil
	}
	s.Vocabulary = strings.TrimSpace(*vocabulary)
	if n := utf8.RuneCountInString(s.Vocabulary); n > maxVocabulary {
		return s, wire.Invalid("vocabulary has %d characters, the maximum is %d", n, maxVocabulary)
	}
	for _, c := range s.Vocabulary {
		if unicode.IsControl(c) {
			return s, wire.Invalid("vocabulary contains the control character %U: separate terms with commas", c)
		}
	}
	return s, nil
}
