package room

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"hubbub/internal/policy"
)

// MaxStreamKeys limits the stream keys of a room.
const MaxStreamKeys = 10

// ListenLinkID is the ID of the BroadcastKey that is a room's public listen link.
const ListenLinkID = "link"

// ErrTooManyKeys means that a room has MaxStreamKeys stream keys.
var ErrTooManyKeys = errors.New("stream key limit reached")

// BroadcastStatus describes who can listen to a room from outside.
type BroadcastStatus struct {
	// The number of players that get the room's mix, by WHEP or the listen link.
	Listeners int `json:"listeners"`
	// The public listen link is on, and neither paused nor suspended.
	Public bool `json:"public"`
	// The link's page names who is speaking.
	ShowSpeakers bool `json:"showSpeakers,omitempty"`
}

// OrNil returns nil unless the room is being broadcast.
func (s BroadcastStatus) OrNil() *BroadcastStatus {
	if s == (BroadcastStatus{}) {
		return nil
	}
	return &s
}

// BroadcastKey is a stream key or the public listen link. It is sent between nodes as JSON.
type BroadcastKey struct {
	ID   string
	Name string // of the participant who streams with it
	// Secret is the SHA-256 hash of a stream key, or the link's token itself, which hosts can read again.
	Secret    string
	CreatedAt time.Time
	Issuer    policy.Issuer `json:",omitzero"`
	// ShowSpeakers is set on a listen link whose page names who is speaking.
	ShowSpeakers bool `json:",omitempty"`
	// Paused is set on a listen link that stays valid, but carries nothing.
	Paused bool `json:",omitempty"`
	// Suspended is set on an ephemeral room's listen link whose issuer could not create it now. It decides no access.
	Suspended bool `json:",omitempty"`
}

// LinkAmong returns the listen link among a room's keys.
func LinkAmong(keys []BroadcastKey) (link BroadcastKey, found bool) {
	if i := slices.IndexFunc(keys, BroadcastKey.IsLink); i >= 0 {
		return keys[i], true
	}
	return link, false
}

// Stream marks a participant as an encoder's. `mute_everyone` spares it, since it cannot unmute itself. Only the server
// sets it, unlike the attribute `source`.
type Stream struct {
	Participant string
	// Issuer is the user who created its stream key, if any. A block of them covers the stream.
	Issuer string `json:",omitempty"`
}

// NodeListeners counts the listeners that one node serves.
type NodeListeners struct {
	Node  string
	Count int
}

// Broadcast is a room's broadcast state. It is sent between nodes as JSON. Never modify its slices: snapshots share
// them.
type Broadcast struct {
	// Keys are those of an ephemeral room, and end with it. A persistent room's keys are in the database, and
	// StoredLink is set if its listen link is among them.
	Keys       []BroadcastKey  `json:",omitempty"`
	StoredLink bool            `json:",omitempty"`
	Listeners  []NodeListeners `json:",omitempty"`
	Streams    []Stream        `json:",omitempty"` // some may have left
	// StoredSpeakers is the ShowSpeakers of the stored link.
	StoredSpeakers bool `json:",omitempty"`
}

// IsStream reports whether a participant is a [Stream].
func (b Broadcast) IsStream(participant string) bool {
	return slices.ContainsFunc(b.Streams, func(s Stream) bool { return s.Participant == participant })
}

// Status summarizes the state.
func (b Broadcast) Status() BroadcastStatus {
	s := BroadcastStatus{Public: b.StoredLink, ShowSpeakers: b.StoredLink && b.StoredSpeakers}
	if link, found := LinkAmong(b.Keys); found && !link.Paused && !link.Suspended {
		s.Public, s.ShowSpeakers = true, link.ShowSpeakers
	}
	for _, l := range b.Listeners {
		s.Listeners += l.Count
	}
	return s
}

// ListenersOn returns the number of listeners that a node serves.
func (b Broadcast) ListenersOn(node string) int {
	if i := slices.IndexFunc(b.Listeners, func(l NodeListeners) bool { return l.Node == node }); i >= 0 {
		return b.Listeners[i].Count
	}
	return 0
}

// IsLink reports whether the key is the listen link.
func (k BroadcastKey) IsLink() bool { return k.ID == ListenLinkID }

// CheckRoomFor returns ErrTooManyKeys unless the key may be added to the others.
func (k BroadcastKey) CheckRoomFor(others []BroadcastKey) error {
	if !k.IsLink() && len(slices.DeleteFunc(slices.Clone(others), BroadcastKey.IsLink)) >= MaxStreamKeys {
		return fmt.Errorf("%w (%d per room)", ErrTooManyKeys, MaxStreamKeys)
	}
	return nil
}

// BroadcastChange is one change of a room's broadcast state; one field is set. It is sent between nodes as JSON.
type BroadcastChange struct {
	AddKey    *BroadcastKey  `json:",omitempty"` // unless one has its ID
	RemoveKey string         `json:",omitempty"` // its ID
	Listeners *NodeListeners `json:",omitempty"`
	// StoredLink also drops the keys from before the room became persistent.
	StoredLink *bool   `json:",omitempty"`
	AddStream  *Stream `json:",omitempty"`
	// These change the listen link, if there is one.
	ShowSpeakers *bool `json:",omitempty"`
	Paused       *bool `json:",omitempty"`
	Suspended    *bool `json:",omitempty"`
}

// Broadcast returns the room's broadcast state.
func (r *Room) Broadcast() Broadcast { return r.broadcast }

// ChangeBroadcast applies a change. It is idempotent. It fails with ErrTooManyKeys, and with ErrNeedsPlaintext if it
// would open an encrypted room to the outside.
func (r *Room) ChangeBroadcast(_ time.Time, c BroadcastChange) ([]Event, error) {
	if r.Encrypted() && (c.AddKey != nil || c.Listeners != nil && c.Listeners.Count > 0) {
		return nil, fmt.Errorf("broadcasting is %w", ErrNeedsPlaintext)
	}
	b, before := &r.broadcast, r.broadcastStatus()
	switch {
	case c.AddKey != nil:
		if slices.ContainsFunc(b.Keys, func(k BroadcastKey) bool { return k.ID == c.AddKey.ID }) {
			break
		}
		if err := c.AddKey.CheckRoomFor(b.Keys); err != nil {
			return nil, err
		}
		b.Keys = append(slices.Clip(b.Keys), *c.AddKey)
	case c.RemoveKey != "":
		b.Keys = slices.DeleteFunc(slices.Clone(b.Keys), func(k BroadcastKey) bool { return k.ID == c.RemoveKey })
	case c.Listeners != nil:
		b.Listeners = slices.DeleteFunc(slices.Clone(b.Listeners),
			func(l NodeListeners) bool { return l.Node == c.Listeners.Node })
		if c.Listeners.Count > 0 {
			b.Listeners = append(b.Listeners, *c.Listeners)
		}
	case c.StoredLink != nil:
		b.Keys, b.StoredLink = nil, *c.StoredLink
		b.StoredSpeakers = b.StoredSpeakers && b.StoredLink
	case c.ShowSpeakers != nil:
		b.StoredSpeakers = *c.ShowSpeakers && b.StoredLink
		b.changeLink(func(link *BroadcastKey) { link.ShowSpeakers = *c.ShowSpeakers })
	case c.Paused != nil:
		b.changeLink(func(link *BroadcastKey) { link.Paused = *c.Paused })
	case c.Suspended != nil:
		b.changeLink(func(link *BroadcastKey) { link.Suspended = *c.Suspended })
	case c.AddStream != nil:
		b.Streams = append(slices.DeleteFunc(slices.Clone(b.Streams), func(s Stream) bool {
			return s.Participant == c.AddStream.Participant || r.byID[s.Participant] == nil
		}), *c.AddStream)
	}
	if r.broadcastStatus() == before {
		return nil, nil
	}
	return r.changed(), nil
}

func (b *Broadcast) changeLink(change func(*BroadcastKey)) {
	if i := slices.IndexFunc(b.Keys, BroadcastKey.IsLink); i >= 0 {
		b.Keys = slices.Clone(b.Keys)
		change(&b.Keys[i])
	}
}

// broadcastStatus is what participants see. Nobody can listen to an encrypted room, even if it has a link.
func (r *Room) broadcastStatus() BroadcastStatus {
	if r.Encrypted() {
		return BroadcastStatus{}
	}
	return r.broadcast.Status()
}
