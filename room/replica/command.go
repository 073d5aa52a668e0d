package replica

import (
	"time"

	"hubbub/cluster/node"
	"hubbub/room"
)

// Command is submitted to the owner node by a node with participants in the room. Fields that its Kind does not use are
// zero.
type Command struct {
	Kind    Kind         `json:"kind"`
	Request uint64       `json:"request,omitempty"` // assigned by the submitting node
	From    node.Process `json:"from"`
	// Seed, if set, becomes that of the entry, so that two owners that both get the command generate the same IDs.
	Seed []byte `json:"seed,omitempty"`

	Session     string `json:"session,omitempty"`
	Participant string `json:"participant,omitempty"`

	Join       *JoinParams             `json:"entrance,omitempty"`
	Change     *room.Change            `json:"change,omitempty"`
	Sources    []string                `json:"sources,omitempty"`
	Text       string                  `json:"text,omitempty"`
	Nonce      string                  `json:"nonce,omitempty"`
	Keep       int                     `json:"keep,omitempty"`
	Moderation *room.ModerationRequest `json:"order,omitempty"`
	Lost       *node.Process           `json:"lost,omitempty"`
	Adoption   *Adoption               `json:"remnant,omitempty"`
	Settings   *Settings               `json:"settings,omitempty"`
	// ClearChat, with Configure, drops the messages from before a room was promoted. Older releases keep them.
	ClearChat bool               `json:"clearChat,omitempty"`
	Override  *room.RoleOverride `json:"ruling,omitempty"`
	Quality   int                `json:"quality,omitempty"`

	Recording   *room.Recording  `json:"recording,omitempty"`
	Restriction room.Restriction `json:"restriction,omitempty"`
	Keys        *room.Keys       `json:"keys,omitempty"`

	Broadcast *room.BroadcastChange  `json:"broadcast,omitempty"`
	Captions  *room.CaptionDemand    `json:"captions,omitempty"`
	Speech    room.Speech            `json:"speech,omitzero"`
	KeyChange *room.KeyChangeRequest `json:"keyChange,omitempty"`
	Stalls    map[string]bool        `json:"stalls,omitempty"` // by participant
	// Reason is reported for a Leave. If it is empty, the reason is [room.Departed].
	Reason room.LeaveReason `json:"reason,omitempty"`
	// Automatic marks the message of a bot. It does not affect the replica.
	Automatic bool `json:"automatic,omitempty"`
}

// Settings is the part of Config that can change while the room is open.
type Settings struct {
	Limit  int  `json:"limit"`
	Guests bool `json:"guests"`
	// Quality, unless nil, replaces Config.Quality. It needs node.GroupCalls.
	Quality *int `json:"quality,omitempty"`
}

// JoinParams describes how a session joins.
type JoinParams struct {
	Request room.JoinRequest `json:"request"`
	// Muted is the requested state; nil keeps that of a resumed participant.
	Muted *bool `json:"muted,omitempty"`
	// Resumes lists the sessions that this one may resume, newest first. If one of them holds the seat, the participant
	// is kept.
	Resumes []string `json:"resumes,omitempty"`
	// NodeLost means that the resumed session's node is gone. Other participants first get a disconnect event, unless
	// they already had one.
	NodeLost bool `json:"broken,omitempty"`
	// KeepsMedia means that the participant's media on this node continues, Media that the session has new media. A
	// resume with neither is rejected if the participant has media on another node.
	KeepsMedia bool     `json:"keepsMedia,omitempty"`
	Media      bool     `json:"media,omitempty"`
	Sources    []string `json:"sources,omitempty"` // of the new media, as in Seat
}

// Position is how much of a room's log a replica has applied. It is zero for a new room.
type Position struct {
	Epoch uint64 `json:"epoch"` // of the owner that wrote the last entry
	Index uint64 `json:"index"` // of the last entry, counted from 1 over all epochs
	// Writer is that owner's boot ID. Partitioned nodes can own the room in the same epoch, with different entries at
	// the same index.
	Writer string `json:"writer,omitempty"`
}

// After reports whether p is newer than q, by epoch and then by index.
func (p Position) After(q Position) bool {
	return p.Epoch > q.Epoch || p.Epoch == q.Epoch && p.Index > q.Index
}

// Entry is a command at a log position. Time and Seed make it deterministic.
type Entry struct {
	Position
	Time    int64   `json:"time"`           // Unix milliseconds
	Seed    []byte  `json:"seed,omitempty"` // 32 random bytes, for commands that generate IDs
	Command Command `json:"command"`
	// SkipsTimedOut marks an entry that does not make a timed-out participant host. Nodes of v0.2.0 rely on it.
	SkipsTimedOut bool `json:"skipsTimedOut,omitempty"`
}

func (e *Entry) now() time.Time { return time.UnixMilli(e.Time) }

// Seat says where a participant is connected.
type Seat struct {
	node.Process
	Session string `json:"session"`
	Media   bool   `json:"media"` // the session has a media connection
	// Sources are the participant's tracks by kind ("microphone", "camera" and so on), in the order
	// of its m-lines. Never modify the slice: snapshots share it.
	Sources []string `json:"sources,omitempty"`
	// Earlier lists the sessions that this one resumes, newest first. Never modify the slice.
	Earlier []string `json:"earlier,omitempty"`
}

// maxEarlier limits Seat.Earlier.
const maxEarlier = 8

// Outcome is the result of a command.
type Outcome struct {
	Entry       Entry
	Participant room.Participant // for Join, Update, Return and Publish; for Moderate, the target's previous state
	// Origin and Guest are the results of room.Room.Origin for the target of Moderate.
	Origin string
	Guest  bool
	Events []room.Event
	// Vacated holds the seats that sessions lost, by participant. After a Join, the participant remains under another
	// session.
	Vacated map[string]Seat
	// Messages holds the new messages of Chat and Announce. For a duplicate nonce in Chat or Announce, Repeated
	// is the original message.
	Messages []room.Message
	Repeated *room.Message
	// Unsaved means that the node is in a cluster, and that no other node has confirmed the entry.
	Unsaved bool
}
