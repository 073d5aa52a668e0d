package stt

import (
	"strings"
	"sync/atomic"
	"time"
)

// Whisper often misjudges the language of less audio than reliableAudio: it hears Italian "sei" as "say".
const reliableAudio = 3 * time.Second

// languageNames has the languages that the web app offers. OpenAI and whisper.cpp name the one that they have detected
// (openai/whisper, tokenizer.py), but a request needs its code.
const languageNames = `arabic:ar bengali:bn chinese:zh czech:cs danish:da dutch:nl english:en finnish:fi french:fr
german:de greek:el hebrew:he hindi:hi hungarian:hu indonesian:id italian:it japanese:ja korean:ko malay:ms persian:fa
polish:pl portuguese:pt romanian:ro russian:ru spanish:es swedish:sv tamil:ta thai:th turkish:tr ukrainian:uk urdu:ur
vietnamese:vi`

// UsualLanguage is the language of a speaker's last long utterance. It is assumed for their short ones, while the
// service still judges each long one, so a speaker may change languages. The zero value and nil know no language. It is
// safe for concurrent use.
type UsualLanguage struct{ code atomic.Value }

// assumeFor returns the code to send with some audio, or "".
func (u *UsualLanguage) assumeFor(audio time.Duration) string {
	if u == nil || audio >= reliableAudio {
		return ""
	}
	code, _ := u.code.Load().(string)
	return code
}

// learn notes the name or code of the language that the service has detected in some audio.
func (u *UsualLanguage) learn(detected string, audio time.Duration) {
	if u != nil && audio >= reliableAudio {
		u.code.Store(codeOf(detected))
	}
}

// codeOf returns "" for a language that is not among languageNames.
func codeOf(detected string) string {
	for entry := range strings.FieldsSeq(languageNames) {
		name, code, _ := strings.Cut(entry, ":")
		if strings.EqualFold(detected, name) || detected == code {
			return code
		}
	}
	return ""
}
