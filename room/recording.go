package room

import (
	"errors"
	"fmt"
	"time"
)

// ErrRecorded means that the room is already being recorded.
var ErrRecorded = errors.New("room is already being recorded")

// Recording describes an active audio recording; the zero value means none. It is sent between nodes as JSON.
type Recording struct {
	ID    string
	By    string // ID of the user who started it
	Name  string // of that user
	Since time.Time
	// Transcript means that the recording will be transcribed when it ends.
	Transcript bool `json:",omitempty"`
}

// Recording returns the active recording, or the zero value.
func (r *Room) Recording() Recording { return r.recording }

// Record starts a recording. It fails with ErrRecorded if another is active, and with ErrNeedsPlaintext.
func (r *Room) Record(now time.Time, rec Recording) ([]Event, error) {
	switch {
	case rec.ID == "":
		return nil, ErrInvalid
	case r.Encrypted():
		return nil, fmt.Errorf("recording is %w", ErrNeedsPlaintext)
	case r.recording.ID == rec.ID:
		return nil, nil
	case r.recording.ID != "":
		return nil, ErrRecorded
	}
	rec.Since = now
	r.recording = rec
	return r.changed(), nil
}

// StopRecording ends the recording with this ID, if it is active.
func (r *Room) StopRecording(_ time.Time, id string) []Event {
	if id == "" || r.recording.ID != id {
		return nil
	}
	r.recording = Recording{}
	return r.changed()
}
