package live

import (
	"encoding/json"
	"fmt"
	"slices"

	"hubbub/cluster/link"
	"hubbub/cluster/ownership"
	"hubbub/room/replica"
)

// roomFrame is a frame on the stream between a follower and the owner node. Exactly one field is set.
//
//	follower ──► owner          owner ──► follower
//	Hello                       Route, then Refused, Want or Welcome
//	CatchUp (reply to Want)
//	Command                     Entry or Reject
//	Ack                         Moved
//	Caption                     Caption
type roomFrame struct {
	Hello   *helloFrame `json:"hello,omitempty"`
	Route   *uint32     `json:"route,omitempty"` // the owner's media route
	Refused string      `json:"refused,omitempty"`
	// Want is the owner's position. It requests the entries after it.
	Want    *replica.Position `json:"want,omitempty"`
	CatchUp *catchUp          `json:"knowledge,omitempty"`
	Welcome *catchUp          `json:"welcome,omitempty"`
	Command *replica.Command  `json:"command,omitempty"`
	Entry   *replica.Entry    `json:"entry,omitempty"`
	Ack     *replica.Position `json:"ack,omitempty"` // last position the follower applied
	Reject  *rejectFrame      `json:"reject,omitempty"`
	Moved   *ownership.Claim  `json:"moved,omitempty"` // of the new owner
	Caption *Caption          `json:"caption,omitempty"`
}

type helloFrame struct {
	Room     string           `json:"room"`
	Epoch    uint64           `json:"epoch"` // of the claim that led to the owner
	Position replica.Position `json:"position"`
	Route    uint32           `json:"route"` // the follower's media route
	// Generation is the [replica.Generation] of the follower.
	Generation int `json:"generation,omitempty"`
}

// catchUp brings a replica up to date, with either the missing entries or a snapshot.
type catchUp struct {
	Entries  []replica.Entry   `json:"entries,omitempty"`
	Snapshot *replica.Snapshot `json:"snapshot,omitempty"`
}

type rejectFrame struct {
	Request uint64          `json:"request"`
	Error   json.RawMessage `json:"error"` // from Encoder.EncodeError
}

// catchUpFrom returns what a replica at the given position and [replica.Generation] needs to match r.
func catchUpFrom(r *replica.Replica, at replica.Position, generation int) *catchUp {
	isUnknown := func(e replica.Entry) bool { return e.Generation() > generation }
	if entries, ok := r.Since(at); ok && !slices.ContainsFunc(entries, isUnknown) {
		return &catchUp{Entries: entries}
	}
	s := r.Snapshot()
	return &catchUp{Snapshot: &s}
}

// writeFrame sends a frame without blocking. An error means that the stream has ended.
func writeFrame(s *link.Stream, f roomFrame) error {
	b, err := json.Marshal(f)
	if err != nil {
		return fmt.Errorf("encode room frame: %w", err)
	}
	return s.WriteFrame(b)
}

func readFrame(s *link.Stream) (roomFrame, error) {
	var f roomFrame
	b, err := s.ReadFrame()
	if err != nil {
		return f, err
	}
	if err := json.Unmarshal(b, &f); err != nil {
		return f, fmt.Errorf("decode room frame: %w", err)
	}
	return f, nil
}
