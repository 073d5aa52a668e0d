package room

import (
	"fmt"
	"maps"
	"time"
)

// Role determines what a participant may do.
type Role string

// Roles, from most to least privileged. All may chat.
const (
	Host     Role = "host"     // speaks and moderates
	Speaker  Role = "speaker"  // speaks
	Listener Role = "listener" // only listens
)

// Valid reports whether r is a known role.
func (r Role) Valid() bool { return r == Host || r == Speaker || r == Listener }

// State is a participant's connection state.
type State string

// Connection states. Media may still flow while reconnecting.
const (
	Active       State = "active"
	Reconnecting State = "reconnecting"
)

// LeaveReason says why a participant has left.
type LeaveReason string

// Reasons of a Left event. The values are part of the protocol.
const (
	Departed LeaveReason = "left"    // voluntarily
	TimedOut LeaveReason = "timeout" // did not resume within the grace period
	Removed  LeaveReason = "removed" // by a moderator; may join again
	Banned   LeaveReason = "banned"  // from the room or the server; may not rejoin
)

// Participant is one user in one room, as everyone in the room sees it.
type Participant struct {
	ID   string // unique in the room, kept across reconnects
	User string // the user's id, the same in all rooms
	Name string // display name
	// CSRC identifies the participant in the RTP packets that others receive (RFC 3550, section
	// 5.1). It is not 0 and unique in the room.
	CSRC  uint32
	Role  Role
	Muted bool
	Hand  bool // raised
	// ServerMuted and Restriction keep Muted set. See Silenced.
	ServerMuted bool        `json:",omitempty"`
	Restriction Restriction `json:",omitempty"`
	// HandSince is when the hand was raised, or zero. It orders the queue of raised hands.
	HandSince time.Time `json:",omitzero"`
	// Camera and Screen do not start or stop video.
	Camera, Screen bool
	State          State
	// Stalled means that their media packets have stopped. It starts no grace period. See ShownState.
	Stalled  bool `json:",omitempty"`
	JoinedAt time.Time
	// Attributes are set by the client. Never modify the map: returned participants share it.
	Attributes map[string]string
	// KeyPackage is the client's public key for end-to-end encryption, opaque to the server.
	KeyPackage string `json:",omitempty"`
	// Agent means that a program receives the room's audio as PCM.
	Agent bool `json:",omitempty"`
}

// MayPublish reports whether the participant's audio is forwarded: an unmuted speaker or host.
func (p Participant) MayPublish() bool { return !p.Muted && p.Role != Listener && !p.Silenced() }

// MayPublishScreenAudio reports whether the participant may be heard through a shared screen, muted or not. The screen
// must be announced, so that everyone sees where the audio comes from.
func (p Participant) MayPublishScreenAudio() bool {
	return p.Screen && p.Role != Listener && !p.Silenced()
}

// MayPublishVideo reports whether the participant's video is forwarded. Muting affects only audio.
func (p Participant) MayPublishVideo() bool {
	return p.Role != Listener && p.Restriction == Unrestricted
}

// ShownState returns the state that clients see.
func (p Participant) ShownState() State {
	if p.Stalled {
		return Reconnecting
	}
	return p.State
}

// Equal reports whether two participants have the same visible state.
func (p Participant) Equal(q Participant) bool {
	return p.ID == q.ID && p.User == q.User && p.Name == q.Name && p.CSRC == q.CSRC &&
		p.Role == q.Role && p.Muted == q.Muted && p.Hand == q.Hand && p.HandSince.Equal(q.HandSince) &&
		p.ServerMuted == q.ServerMuted && p.Restriction == q.Restriction &&
		p.Camera == q.Camera && p.Screen == q.Screen &&
		p.State == q.State && p.Stalled == q.Stalled && p.JoinedAt.Equal(q.JoinedAt) && p.KeyPackage == q.KeyPackage &&
		p.Agent == q.Agent && maps.Equal(p.Attributes, q.Attributes)
}

// Change is a participant's update of their own state. Nil fields are left unchanged. The caller validates lengths.
type Change struct {
	Name                        *string
	Muted, Hand, Camera, Screen *bool
	Attributes                  *map[string]string // replaces all of them; the map is copied
	KeyPackage                  *string            `json:",omitempty"`
	Agent                       *bool              `json:",omitempty"` // only a resume changes it
}

// Update applies a participant's own change. An unmuted listener is still not heard; see MayPublish. It fails with
// ErrNotFound, or with ErrSilenced if a silenced participant unmutes.
func (r *Room) Update(now time.Time, id string, c Change) (Participant, []Event, error) {
	m, ok := r.byID[id]
	if !ok {
		return Participant{}, nil, fmt.Errorf("updating %q: %w", id, ErrNotFound)
	}
	if c.Muted != nil && !*c.Muted && m.Silenced() {
		return Participant{}, nil, m.CheckVoice()
	}
	next := m.Participant
	assign(&next.Name, c.Name)
	assign(&next.Muted, c.Muted)
	if c.Hand != nil && *c.Hand != m.Hand {
		next.Hand, next.HandSince = *c.Hand, time.Time{}
		if next.Hand {
			next.HandSince = r.nextHandTime(now)
		}
	}
	assign(&next.Camera, c.Camera)
	assign(&next.Screen, c.Screen)
	assign(&next.KeyPackage, c.KeyPackage)
	assign(&next.Agent, c.Agent)
	if c.Attributes != nil {
		next.Attributes = maps.Clone(*c.Attributes)
	}
	events := r.update(m, next)
	return m.Participant, events, nil
}

// nextHandTime returns a timestamp later than that of every raised hand. That is now, unless a previous owner node's
// clock was ahead.
func (r *Room) nextHandTime(now time.Time) time.Time {
	for _, m := range r.members {
		if !now.After(m.HandSince) {
			now = m.HandSince.Add(time.Millisecond)
		}
	}
	return now
}

// update replaces a member's participant and returns an event if the change is visible.
func (r *Room) update(m *member, next Participant) []Event {
	next = next.enforced()
	if m.Equal(next) {
		return nil
	}
	m.Participant = next
	return []Event{r.record(Updated, next, "")}
}

func assign[T any](to *T, from *T) {
	if from != nil {
		*to = *from
	}
}
