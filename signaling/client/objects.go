package client

import (
	"encoding/json"
	"fmt"
)

// Participant finds a participant by id.
func (r Room) Participant(id string) (Participant, bool) {
	for _, p := range r.Participants {
		if p.ID == id {
			return p, true
		}
	}
	return Participant{}, false
}

// RoomSummary is an entry of the list of rooms.
type RoomSummary struct {
	Name         string `json:"name"`
	Participants int    `json:"participants"`
}

// Notification is a JSON-RPC notification from the server.
type Notification struct {
	Method string
	Params json.RawMessage
}

// Decode decodes the params into v, which depending on the method is one of the …Event structs, a [Message] or a
// [Whisper].
func (n Notification) Decode(v any) error {
	if err := json.Unmarshal(n.Params, v); err != nil {
		return fmt.Errorf("decoding the notification %s: %w", n.Method, err)
	}
	return nil
}
