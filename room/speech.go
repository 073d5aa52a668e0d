package room

import (
	"cmp"
	"time"
)

// LanguageAttribute is the participant attribute with the language that they speak, as a BCP 47 tag.
const LanguageAttribute = "captionLanguage"

// Speech describes what is spoken in a room, to guide its transcription. It is sent between nodes as JSON.
type Speech struct {
	Language   string `json:",omitempty"` // a BCP 47 tag; "": the server's
	Vocabulary string `json:",omitempty"` // terms, separated by commas
}

// LanguageOf returns the language that a participant speaks, or "" if neither they nor the room name one.
func (s Speech) LanguageOf(p Participant) string {
	return cmp.Or(p.Attributes[LanguageAttribute], s.Language)
}

// SetSpeech replaces the room's language and vocabulary.
func (r *Room) SetSpeech(now time.Time, s Speech) []Event {
	if r.speech == s {
		return nil
	}
	r.speech, r.speechAt = s, now
	return r.changed()
}
