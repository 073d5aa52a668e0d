package remotecontrol

import (
	"net/http"
	"slices"
	"strconv"

	"hubbub/room"
)

// The participant attributes with which a client reports what the server cannot see.
const (
	attributeDeafened = "deafened"
	// attributeInputMode also declares that the client knows the whisper actions.
	attributeInputMode    = "inputMode"
	attributeTalkKeyMuted = "talkKeyMuted"

	pushToTalk = "push"
)

// state is what a remote control learns of a voice session. It is sent between nodes as JSON.
type state struct {
	// Muted is what the mute action toggles. With push-to-talk, that is whether a press is refused.
	Muted     bool   `json:"muted"`
	Deafened  bool   `json:"deafened"`
	InputMode string `json:"inputMode"` // "" if the client does not report it
}

func stateOf(p room.Participant) *state {
	s := &state{Muted: p.Muted, Deafened: p.Attributes[attributeDeafened] == "yes"}
	if mode := p.Attributes[attributeInputMode]; slices.Contains([]string{"open", "toggle", pushToTalk}, mode) {
		s.InputMode = mode
	}
	if s.InputMode == pushToTalk {
		s.Muted = p.Attributes[attributeTalkKeyMuted] == "yes" || s.Deafened
	}
	return s
}

// write does nothing for a nil state.
func (s *state) write(header http.Header) {
	if s == nil {
		return
	}
	header.Set("Hubbub-Muted", strconv.FormatBool(s.Muted))
	header.Set("Hubbub-Deafened", strconv.FormatBool(s.Deafened))
	if s.InputMode != "" {
		header.Set("Hubbub-Input-Mode", s.InputMode)
	}
}
