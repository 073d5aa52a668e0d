package caption

import (
	"encoding/json"
	"strings"

	"hubbub/api/wire"
)

// phoneUserPrefix begins the user ID of a phone caller.
const phoneUserPrefix = "phone:"

// listenerEvent is a caption notification as listeners outside the room get it. It never has a user ID.
type listenerEvent struct {
	Type    string           `json:"type"`
	ID      string           `json:"id"`
	Voice   string           `json:"voice,omitempty"` // the same for all of a speaker's captions
	Speaker *listenerSpeaker `json:"speaker,omitempty"`
	Text    string           `json:"text,omitempty"`
	Final   bool             `json:"final,omitempty"`
}

// listenerSpeaker has no name for a phone caller, since that can be part of their number.
type listenerSpeaker struct {
	Name  string `json:"name,omitempty"`
	Phone bool   `json:"phone,omitempty"`
}

// ForListeners converts the frame of a caption notification to the JSON for listeners outside the room, or returns nil
// if it is not for them. It names the speaker only if named is set.
func ForListeners(frame []byte, named bool) []byte {
	var notification struct {
		Method string
		Params captionEvent // the fields of the others are among its own
	}
	if json.Unmarshal(frame, &notification) != nil {
		return nil
	}
	in := notification.Params
	switch notification.Method {
	case string(noticePending), string(noticeCaption), string(noticeGap), string(noticeCanceled):
	default:
		return nil
	}
	event := listenerEvent{
		Type: strings.TrimPrefix(notification.Method, "caption_"),
		ID:   in.ID, Voice: in.Participant, Text: in.Text, Final: in.Final,
	}
	switch {
	case !named || in.Participant == "":
	case strings.HasPrefix(in.User.ID, phoneUserPrefix):
		event.Speaker = &listenerSpeaker{Phone: true}
	default:
		event.Speaker = &listenerSpeaker{Name: in.User.Name}
	}
	return wire.Encode(event)
}
