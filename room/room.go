// Package room models one voice room: its participants, chat and moderation state. See [Room].
package room

import (
	"errors"
	"time"
)

// Errors of Room commands. Most are wrapped, so use errors.Is.
var (
	// ErrFull means that the participant limit is reached.
	ErrFull = errors.New("the room is full")
	// ErrBanned means that the user is banned for the lifetime of the room.
	ErrBanned = errors.New("banned from this room")
	// ErrAddressBanned means that guests from this address are banned.
	ErrAddressBanned = errors.New("guests from this address are banned from this room")
	// ErrLocked means that the room is locked to new participants.
	ErrLocked = errors.New("the room is locked")
	// ErrForbidden means that the participant lacks permission for the command.
	ErrForbidden = errors.New("not allowed")
	// ErrNotFound means that the participant is not in the room.
	ErrNotFound = errors.New("no such participant")
	// ErrInvalid means an unknown action or role, or an attempt to remove oneself.
	ErrInvalid = errors.New("invalid")
)

// Config has the settings of a Room. It is not part of a Snapshot.
type Config struct {
	// Limit is the maximum number of participants; 0 means unlimited.
	Limit int
	// Grace is how long a participant may stay disconnected. After that they leave with the reason
	// TimedOut.
	Grace time.Duration
	// History is the number of messages retained, oldest evicted first. 0 retains none.
	History int
	// HistoryBytes limits their memory. Each counts as its strings plus 256 bytes. The newest is always retained. 0
	// means unlimited.
	HistoryBytes int
	// Guests enables automatic host promotion: the first speaker becomes host, and when the last host leaves, the
	// earliest remaining speaker does.
	Guests bool
	// Quality is the maximum audio bitrate in kbit/s; 0 means unlimited.
	Quality int
	// NewID generates unique participant and message IDs.
	NewID func() string
	// NewCSRC proposes the CSRC of a new participant. It is called again while the result is 0 or
	// in use in this room.
	NewCSRC func() uint32
}

// Room is a state machine that takes commands (Join, Update, Moderate, Chat, …) and returns events.
//
// It is deterministic: the caller supplies the time and the IDs, so the same commands produce the same events on every
// node. It is not safe for concurrent use. Returned participants, events, messages and snapshots are never modified
// afterwards.
//
// A room has ended when Len drops back to 0; the caller then discards it.
type Room struct {
	cfg       Config
	name      string
	createdAt time.Time
	version   int
	merges    int // see Info.Merges

	members []*member // in join order
	byID    map[string]*member
	byUser  map[string]*member
	csrcs   map[uint32]struct{}

	chat chatLog

	decisions decisions
	mutes     decisions // server mutes
	locked    bool
	lockedAt  time.Time // last change of locked
	inside    []string  // see Rules.Inside

	inviting   bool      // everyone may invite
	invitingAt time.Time // last change of inviting

	quality       int       // the hosts' choice; 0: none
	qualityAt     time.Time // last change of quality
	speech        Speech
	speechAt      time.Time // last change of speech
	recording     Recording
	broadcast     Broadcast
	keys          Keys
	skipsTimedOut bool       // see SkipTimedOut; not part of a snapshot
	keyChange     *KeyChange // nil if the room has its first key

	captionDemands []CaptionDemand
}

// member is a participant with its private state.
type member struct {
	Participant
	// granted is the role in the token of the last Join, "" if it had none. A member with such a
	// role is never promoted automatically. Joining again with the same token does not undo a
	// host's later decision.
	granted Role
	// origin is the participant's address, see JoinRequest.
	origin string
	// keyID is the same for all members, see JoinRequest.
	keyID string
	// deadline is the end of the grace period while State is Reconnecting.
	deadline time.Time
}

// New creates an empty room.
func New(name string, now time.Time, cfg Config) *Room {
	return &Room{
		cfg:       cfg,
		name:      name,
		createdAt: now,
		byID:      make(map[string]*member),
		byUser:    make(map[string]*member),
		csrcs:     make(map[uint32]struct{}),
		chat:      newChatLog(cfg.History, cfg.HistoryBytes),
	}
}

// Info describes a room without its participants.
type Info struct {
	Name      string
	Version   int // of the last event; 0 before the first
	CreatedAt time.Time
	Limit     int  // 0: none
	Locked    bool // newcomers may not join
	Inviting  bool // all participants may invite, not only hosts
	Quality   int  // audio bitrate per participant, in kbit/s
	Recording Recording
	Broadcast BroadcastStatus
	Captions  Captions
	Speech    Speech
	Encrypted bool // end-to-end
	Keys      Keys
	KeyChange *KeyChange // the last one, or nil
	// Merges changes when the two sides of a network partition are merged, which renumbers the messages of one.
	Merges int
}

// Info returns the room's description.
func (r *Room) Info() Info {
	return Info{
		Name:      r.name,
		Version:   r.version,
		CreatedAt: r.createdAt,
		Limit:     r.limit(),
		Locked:    r.locked,
		Inviting:  r.inviting,
		Quality:   r.Quality(),
		Recording: r.recording,
		Broadcast: r.broadcastStatus(),
		Encrypted: r.Encrypted(),
		Keys:      r.keys,
		KeyChange: r.keyChange,
		Captions:  r.Captions(),
		Speech:    r.speech,
		Merges:    r.merges,
	}
}

// Len returns the number of participants, including those who are reconnecting.
func (r *Room) Len() int { return len(r.members) }

// Participants returns all participants in order of joining.
func (r *Room) Participants() []Participant {
	all := make([]Participant, len(r.members))
	for i, m := range r.members {
		all[i] = m.Participant
	}
	return all
}

// Participant returns the participant with this id.
func (r *Room) Participant(id string) (Participant, bool) {
	if m, ok := r.byID[id]; ok {
		return m.Participant, true
	}
	return Participant{}, false
}

// ByUser returns a user's participant. A user has at most one per room, across all devices.
func (r *Room) ByUser(user string) (Participant, bool) {
	if m, ok := r.byUser[user]; ok {
		return m.Participant, true
	}
	return Participant{}, false
}

// EventKind is the kind of an Event.
type EventKind string

// The kinds of events: three about a participant, and Changed about the room itself.
const (
	Joined  EventKind = "joined"
	Updated EventKind = "updated"
	Left    EventKind = "left"
	Changed EventKind = "changed" // the room was locked or unlocked, has other settings, or is recorded
)

// Event is a change to the room or a participant. All participants receive it, in Version order.
//
// Each event increments the room's version, so applying events v+1, v+2, … to the state at v gives the current state.
// Clients rely on this to detect missed events. A command with no visible effect produces no event.
type Event struct {
	Kind        EventKind
	Version     int         // of the room, this event included
	Participant Participant // after the event; for Left, before it; empty for Changed
	Reason      LeaveReason // for Left only
	Room        Info        // for Changed only
	KeyChanged  bool        // for Left only: removed because the new key was not for them
}

// record creates a participant event and increments the version.
func (r *Room) record(kind EventKind, p Participant, reason LeaveReason) Event {
	r.version++
	return Event{Kind: kind, Version: r.version, Participant: p, Reason: reason}
}
