package transcriptdb

// maxLanguages limits the changes of language in a track. Further ones replace the last.
const maxLanguages = 256

// Hints guide the transcription of a recording. They are stored as JSON.
type Hints struct {
	Vocabulary string  `json:"vocabulary,omitempty"`
	Tracks     []Track `json:"tracks,omitempty"`
}

// Track describes one speaker's audio.
type Track struct {
	// Stream marks a broadcast encoder, whose audio is transcribed even if it belongs to a screen.
	Stream    bool       `json:"stream,omitempty"`
	Languages []Language `json:"languages,omitempty"` // in order
}

// Language is what a speaker speaks from some time on.
type Language struct {
	From int64  `json:"from"` // in milliseconds
	Tag  string `json:"tag"`  // BCP 47; "": the server's
}

// Track returns the hints of a track. Jobs of earlier releases have none.
func (h Hints) Track(i int) Track {
	if i >= len(h.Tracks) {
		return Track{}
	}
	return h.Tracks[i]
}

// SetLanguage records the language at a time, which must not be before that of an earlier call.
func (t *Track) SetLanguage(at int64, tag string) {
	if n := len(t.Languages); n == 0 && tag == "" || n > 0 && t.Languages[n-1].Tag == tag {
		return
	}
	t.Languages = append(t.Languages[:min(len(t.Languages), maxLanguages-1)], Language{at, tag})
}

// LanguageAt returns the language at a time in milliseconds, or "".
func (t Track) LanguageAt(at int64) (tag string) {
	for _, l := range t.Languages {
		if l.From <= at {
			tag = l.Tag
		}
	}
	return tag
}
