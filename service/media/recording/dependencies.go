package recording

import (
	"context"
	"os"

	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/room"
	"hubbub/room/live"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/voice/roomcatalog/roomdb"
)

// Catalog has the persistent rooms. No method blocks, and all errors are protocol errors.
type Catalog interface {
	// Find returns a persistent room, or false for any other name.
	Find(name string) (roomdb.Room, bool)
	// MayChange charges a change to the rate limit, and returns an error if that is exceeded.
	MayChange(name string, by quota.Key) error
}

// Rooms are the occupied rooms. Methods with a context wait for the owner node or until it ends, and return
// live.ErrEmptyRoom for a room without participants.
type Rooms interface {
	// Inspect returns a room's state.
	Inspect(ctx context.Context, name string) (live.Inspection, error)
	// SetRecording starts or stops a recording from outside the room.
	SetRecording(ctx context.Context, name string, r room.Recording, start bool) error
	// StopRecording ends a recording if the room is open on this node. It does not wait for the outcome.
	StopRecording(name, id string)
	// Participant returns a participant of a room on this node, and their address. It takes the room's lock.
	Participant(name, id string) (p room.Participant, origin string, here bool)
}

// Files stores finished recordings, and accounts for the space of running ones.
type Files interface {
	// Reserve charges bytes to the room and the quota key, within q's transaction. The error is filedb.ErrQuota if
	// either is full.
	Reserve(ctx context.Context, q storage.Querier, quotaKey string, conversation, bytes int64) error
	// StoreRecording stores content as an unattached upload, and calls settle in the same transaction. It is idempotent.
	StoreRecording(
		ctx context.Context, u filedb.Upload, conversation int64, content *os.File, settle func(storage.Querier) error,
	) error
	// Remove deletes a user's upload, unless a message references it.
	Remove(ctx context.Context, owner, id string) error
}
