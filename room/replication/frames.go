package replication

import (
	"encoding/json"

	"hubbub/cluster/node"
	"hubbub/cluster/ownership"
	"hubbub/room/replica"
)

// generation is sent for nodes of v0.2.0, which merge differently unless it is 8. It never changes: a new command kind
// needs a [node.Capability] instead.
const generation = 8

// Frame is a frame on the stream between a follower and the owner node, as JSON. One field is set.
//
//	follower ──► owner          owner ──► follower
//	Hello                       Refused, Want or Welcome
//	CatchUp (reply to Want)     Welcome
//	Command                     Entry or Reject
//	Ack, Status, Dismissed      Moved, Dismissed
type Frame struct {
	Hello   *Hello `json:"hello,omitempty"`
	Refused string `json:"refused,omitempty"`
	// Want requests the entries after a position, or else the follower's snapshot.
	Want    *replica.Position `json:"want,omitempty"`
	CatchUp *CatchUp          `json:"knowledge,omitempty"`
	Welcome *CatchUp          `json:"welcome,omitempty"`
	Command *replica.Command  `json:"command,omitempty"`
	Entry   *replica.Entry    `json:"entry,omitempty"`
	Ack     *replica.Position `json:"ack,omitempty"` // last position the follower applied
	Reject  *Reject           `json:"reject,omitempty"`
	Moved   *ownership.Claim  `json:"moved,omitempty"` // of the new owner
	Status  *Status           `json:"status,omitempty"`
	// Dismissed tells an idle follower that the room has ended, or that another node has all of its replica.
	// The follower confirms it with the same frame.
	Dismissed bool `json:"dismissed,omitempty"`
}

// Hello is a follower's first frame.
type Hello struct {
	Status

	Room     string           `json:"room"`
	Epoch    uint64           `json:"epoch"` // of the claim that led to the owner
	Position replica.Position `json:"position"`
	Route    uint32           `json:"route"` // the follower's media route
	// Generation is always generation.
	Generation int `json:"generation,omitempty"`
	// Spare is when the follower's room was created, in Unix milliseconds, if its replica is only a standby's.
	Spare int64 `json:"spare,omitempty"`
}

// Status is what a follower wants of the room.
type Status struct {
	Idle    bool    `json:"idle,omitempty"`    // it needs no media, and ends when it is dismissed
	Leaving bool    `json:"leaving,omitempty"` // it is draining
	Bridge  *Bridge `json:"bridge,omitempty"`
}

// Bridge is a follower's offer to take the room over, for a node that cannot reach the owner.
type Bridge struct {
	For     node.Process   `json:"for"`
	Reaches []node.Process `json:"reaches"` // the nodes that the follower can reach
}

// CatchUp brings a replica up to date, with either the missing entries or a snapshot.
type CatchUp struct {
	Entries  []replica.Entry   `json:"entries,omitempty"`
	Snapshot *replica.Snapshot `json:"snapshot,omitempty"`
	// Remnants come with a follower's snapshot. One may be the end of the room that the owner continues.
	Remnants []replica.Snapshot `json:"remnants,omitempty"`
	// Generation is always generation.
	Generation int `json:"generation,omitempty"`
}

// Reject is the owner's refusal of a follower's command.
type Reject struct {
	Request uint64          `json:"request"`
	Error   json.RawMessage `json:"error"` // from Config.EncodeError
}

// catchUpFrom returns what a replica at the given position needs to match r.
func catchUpFrom(r *replica.Replica, at replica.Position) *CatchUp {
	if entries, ok := r.Since(at); ok && at.Index > 0 {
		return &CatchUp{Entries: entries, Generation: generation}
	}
	return &CatchUp{Snapshot: new(r.Snapshot()), Generation: generation}
}
