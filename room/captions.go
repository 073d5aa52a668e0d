package room

import (
	"slices"
	"time"
)

// CaptionStatus describes a room in which a participant has turned captions on.
type CaptionStatus struct {
	// The server sends the speakers' audio to its speech-to-text service. Show this to every participant. If false,
	// captions come only from clients.
	Transcribing bool `json:"transcribing"`
}

// Captions summarizes the demand for captions. The zero value means that nobody wants them.
type Captions struct {
	Wanted       bool
	Transcribing bool // see CaptionStatus
}

// Status returns nil unless captions are wanted.
func (c Captions) Status() *CaptionStatus {
	if !c.Wanted {
		return nil
	}
	return &CaptionStatus{Transcribing: c.Transcribing}
}

// Transcribed reports whether speech reaches a speech-to-text service, now or when the recording ends.
func (i Info) Transcribed() bool { return i.Captions.Transcribing || i.Recording.Transcript }

// CaptionDemand says whether one node has participants who read captions. It is sent between nodes as JSON.
type CaptionDemand struct {
	Node   string
	Wanted bool `json:",omitempty"`
	Engine bool `json:",omitempty"` // the node has a speech-to-text service, and a viewer who may use it
	// Idle means that the node's viewers have just left. The room still shows as transcribed, but sends no audio for it.
	Idle bool `json:",omitempty"`
}

// CaptionDemands returns the nodes that want captions. Do not modify the slice: snapshots share it.
func (r *Room) CaptionDemands() []CaptionDemand { return r.captionDemands }

// CaptionDemandOf returns the demand that a node has announced.
func (r *Room) CaptionDemandOf(node string) CaptionDemand {
	if i := slices.IndexFunc(r.captionDemands, func(d CaptionDemand) bool { return d.Node == node }); i >= 0 {
		return r.captionDemands[i]
	}
	return CaptionDemand{Node: node}
}

// SetCaptionDemand replaces a node's demand. It is idempotent.
func (r *Room) SetCaptionDemand(_ time.Time, d CaptionDemand) []Event {
	before := r.Captions()
	r.captionDemands = slices.DeleteFunc(slices.Clone(r.captionDemands),
		func(other CaptionDemand) bool { return other.Node == d.Node })
	if d.Wanted {
		r.captionDemands = append(r.captionDemands, d)
	}
	if r.Captions() == before {
		return nil
	}
	return r.changed()
}

// NeedsTranscription reports whether audio goes to the speech-to-text service now.
func (r *Room) NeedsTranscription() bool {
	return r.Captions().Transcribing &&
		slices.ContainsFunc(r.captionDemands, func(d CaptionDemand) bool { return d.Engine && !d.Idle })
}

// Captions returns what participants see. The server never transcribes an encrypted room, nor a call, of which it
// cannot know whether it is encrypted.
func (r *Room) Captions() Captions {
	engine := slices.ContainsFunc(r.captionDemands, func(d CaptionDemand) bool { return d.Engine })
	return Captions{Wanted: len(r.captionDemands) > 0, Transcribing: engine && !r.Encrypted() && !IsCall(r.name)}
}
