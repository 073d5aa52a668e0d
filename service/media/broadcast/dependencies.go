package broadcast

import (
	"context"
	"net/netip"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/voice/roomcatalog/roomdb"
)

// Access applies the access policy. No method blocks, and all errors are protocol errors.
type Access interface {
	// Check returns an error unless the user may do an action.
	Check(who caller.Viewer, seat caller.Seat, action policy.Action, on caller.Target) error
	// RestrictionsOf returns a user's restrictions on the server and in a room.
	RestrictionsOf(user, room string) policy.Restriction
	// RankIn returns a user's rank in a room.
	RankIn(who caller.Viewer, seat caller.Seat, room string) policy.Rank
}

// Catalog has the persistent rooms. No method blocks, and all errors are protocol errors.
type Catalog interface {
	// Find returns a persistent room, or false for any other name.
	Find(name string) (roomdb.Room, bool)
	// Admit returns an error unless the user may enter a room.
	Admit(name string, who identity.Identity, network netip.Prefix) error
	// Moderated stores a moderator's action in the background, if the room is persistent.
	Moderated(
		name string, by identity.Identity, o room.ModerationRequest, target live.Person, reason string, at time.Time,
	)
	// MayChange charges a change to the rate limit, and returns an error if that is exceeded.
	MayChange(name string, by quota.Key) error
}

// RoomState describes occupied rooms. Methods with a context may query other nodes until it ends; the others read this
// node's replica.
type RoomState interface {
	// Preview returns the error that joining a room would give the user.
	Preview(ctx context.Context, name string, who room.JoinRequest) (live.Preview, error)
	// Encrypted reports whether a room is end-to-end encrypted.
	Encrypted(ctx context.Context, name string) bool
	// BroadcastKeys returns the stream keys and the listen link of an ephemeral room. Do not modify them.
	BroadcastKeys(ctx context.Context, name string) ([]room.BroadcastKey, error)
	// CreatedAt returns when a room opened, in Unix milliseconds, or 0 if it has no participants.
	CreatedAt(ctx context.Context, name string) int64
	// PublicSpeakers returns the unmuted participants with these IDs, or false unless the room shows its speakers.
	PublicSpeakers(name string, ids []string) (speakers []room.Participant, shown bool)
	// IsLocked reports whether a room is locked.
	IsLocked(name string) bool
	// FindUser returns a user in a room, or the zero Person.
	FindUser(name, user string) live.Person
}

// Rooms connects streams and players to rooms.
type Rooms interface {
	// Join adds a seat to a room. It waits for the owner node or until ctx ends, and calls j.Reply before it succeeds.
	Join(ctx context.Context, seat *live.Seat, name string, j live.JoinRequest) (entered bool, err error)
	// OpenAudience announces this node's players to a room, or returns live.ErrEmptyRoom. The caller must close the
	// Audience before it opens another for that room.
	OpenAudience(name string, listeners int, opener quota.Key) (*live.Audience, error)
	// Configure reapplies a room's policy, which includes [Service.ListenLink]. It does not wait for other nodes.
	Configure(name string)
	// ListenLinks returns the links of the ephemeral rooms on this node, by room. It takes each room's lock.
	ListenLinks() map[string]room.BroadcastKey
	// ApplyOverride applies a decision about a user, present or not, and reports whether this node owns the room.
	ApplyOverride(name string, override room.RoleOverride) (owned bool)
}

// Seat is what broadcasting needs of the caller's seat in addition to [caller.Seat].
type Seat interface {
	// ChangeBroadcast adds or removes a key of the session's ephemeral room. It waits for the owner node or until ctx
	// ends.
	ChangeBroadcast(ctx context.Context, c room.BroadcastChange) error
	// Unsaved reports whether the room has changes that no other node of the cluster has yet. It does not block.
	Unsaved() bool
}
