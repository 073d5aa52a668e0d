package module

import (
	"context"

	"hubbub/api/caller"
	"hubbub/api/identity"
)

// RoomHooks follow what happens to a persistent room. They are called on the node that serves the request, for all
// modules in list order, and may block until ctx ends. They are used only on a server with a database.
type RoomHooks struct {
	// Promote is called before an occupied ephemeral room is stored, and returns how to carry over what the module has
	// of it. An error refuses the request.
	Promote func(ctx context.Context, p Promotion) (Carry, error)
	// Removed is called after a room was deleted.
	Removed func(ctx context.Context, room string)
	// Purged is called after a user's recent messages in a room were deleted. It must not block.
	Purged func(room string, by identity.Identity, user string)
	// ReadersChanged is called after a change of who can read a room, if that room announces them.
	ReadersChanged func(ctx context.Context, change ReadersChange)
}

// Promotion is a request to make an occupied ephemeral room persistent.
type Promotion struct {
	By    caller.Caller
	Room  string
	Enter string // as in the protocol
	// KeepLinks keeps what lets outsiders read or hear the room. KeepChat implies that the caller is in it.
	KeepLinks, KeepChat bool
}

// Carry takes what a module has of an ephemeral room into the persistent one. Both steps are optional, and are
// repeated while the database is unavailable. After another error the room is persistent all the same, and its creator
// learns that something is missing.
type Carry struct {
	// Store is called when the room is in the database, while the nodes still treat it as ephemeral.
	Store func(ctx context.Context, into StoredRoom) error
	// Finish is called when all reachable nodes treat it as persistent.
	Finish func(ctx context.Context, into StoredRoom) error
}

// StoredRoom has the database keys of a persistent room.
type StoredRoom struct{ Key, Conversation int64 }

// ReadersChange is one change of who can read a conversation.
type ReadersChange struct {
	Room string
	By   identity.Identity
	Kind ReadersChangeKind

	User  string // the ID of who was added or removed
	Group string // the name of a user group
	Enter string // as in the protocol
	Keep  int    // the retention of a promoted room, as in the protocol
	// KeptChat means that a promoted room has stored its earlier messages.
	KeptChat bool
}

// ReadersChangeKind is stored, and part of the protocol.
type ReadersChangeKind string

// Kinds of changes.
const (
	ReaderAdded        ReadersChangeKind = "added"
	ReaderRemoved      ReadersChangeKind = "removed"
	ReaderJoined       ReadersChangeKind = "joined"
	ReaderLeft         ReadersChangeKind = "left"
	GroupAdded         ReadersChangeKind = "group_added"
	GroupRemoved       ReadersChangeKind = "group_removed"
	EnterChanged       ReadersChangeKind = "enter"
	ModeratorsExcluded ReadersChangeKind = "moderators_excluded"
	ModeratorsAdmitted ReadersChangeKind = "moderators_admitted"
	RoomPromoted       ReadersChangeKind = "promoted"
)

// List is the modules of a server. Each method calls the [RoomHooks] field of its name.
type List []Module

// Promote stops at the first error.
func (all List) Promote(ctx context.Context, p Promotion) (carries []Carry, _ error) {
	for _, m := range all {
		if m.Rooms.Promote == nil {
			continue
		}
		carry, err := m.Rooms.Promote(ctx, p)
		if err != nil {
			return nil, err
		}
		carries = append(carries, carry)
	}
	return carries, nil
}

// Removed reports a deleted room.
func (all List) Removed(ctx context.Context, room string) {
	for _, m := range all {
		if m.Rooms.Removed != nil {
			m.Rooms.Removed(ctx, room)
		}
	}
}

// Purged reports deleted messages.
func (all List) Purged(room string, by identity.Identity, user string) {
	for _, m := range all {
		if m.Rooms.Purged != nil {
			m.Rooms.Purged(room, by, user)
		}
	}
}

// ReadersChanged reports a change of readers.
func (all List) ReadersChanged(ctx context.Context, change ReadersChange) {
	for _, m := range all {
		if m.Rooms.ReadersChanged != nil {
			m.Rooms.ReadersChanged(ctx, change)
		}
	}
}
