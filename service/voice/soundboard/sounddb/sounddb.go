// Package sounddb stores the custom sounds of persistent rooms. Their content is stored by filedb.
package sounddb

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"hubbub/internal/storage"
	"hubbub/service/chat/files/filedb"
)

// Errors of Add.
var (
	ErrNoRoom  = errors.New("persistent room not found")
	ErrTooMany = errors.New("room sound limit reached")
)

// MaxInRoom caps a room's sounds, because every joining client downloads all of them.
const MaxInRoom = 24

// Sound is a sound of a room. Its id is that of its file.
type Sound struct {
	ID, Name, Emoji string
	By              string // ID of the user who added it
}

// List returns the sounds of a room, the oldest first.
func List(ctx context.Context, from storage.Reader, room int64) (sounds []Sound, err error) {
	// A file with an expiry time counts as deleted.
	sounds, err = storage.All(ctx, from, `SELECT file, name, emoji, owner FROM room_sounds JOIN files ON files.id = file
		WHERE room = $1 AND expires_at IS NULL ORDER BY added_at, file`, []any{room},
		func(s *Sound) []any { return []any{&s.ID, &s.Name, &s.Emoji, &s.By} })
	if err != nil {
		return nil, fmt.Errorf("read the sounds of a room: %w", err)
	}
	return sounds, nil
}

// Add turns an unattached file into a room's sound. Anyone who can read the room's conversation can download it, and it
// is deleted with the room.
func Add(ctx context.Context, q storage.Querier, room int64, s Sound) error {
	// Lock the room row to serialize the limit check.
	n, err := storage.Affected(q.ExecContext(ctx, `UPDATE rooms SET key = key WHERE key = $1 AND removed_at = 0`, room))
	if err != nil {
		return fmt.Errorf("add a sound to a room: %w", err)
	}
	if n == 0 {
		return ErrNoRoom
	}
	var conversation int64
	if err := q.QueryRowContext(ctx, `SELECT conversation FROM rooms WHERE key = $1`, room).
		Scan(&conversation); err != nil {
		return fmt.Errorf("find the conversation of a room: %w", err)
	}
	present, err := List(ctx, q, room)
	if err != nil {
		return err
	}
	if len(present) >= MaxInRoom {
		return ErrTooMany
	}
	// No message has this sequence number. Deleting the conversation releases the file.
	if err := filedb.Attach(ctx, q, []filedb.File{{ID: s.ID}}, conversation, math.MaxInt32, true); err != nil {
		return err
	}
	if _, err := q.ExecContext(ctx,
		`INSERT INTO room_sounds (file, room, name, emoji, added_at) VALUES ($1, $2, $3, $4, $5)`,
		s.ID, room, s.Name, s.Emoji, time.Now().UnixMilli()); err != nil {
		return fmt.Errorf("add a sound to a room: %w", err)
	}
	return nil
}

// Remove deletes a room's sound and expires its file. It reports whether the sound existed.
func Remove(ctx context.Context, q storage.Querier, room int64, id string) (found bool, err error) {
	return release(ctx, q, `room = $1 AND file = $2`, room, id)
}

// Forget removes all sounds that a user has added.
func Forget(ctx context.Context, q storage.Querier, user string) error {
	_, err := release(ctx, q, `owner = $1`, user)
	return err
}

// release expires the files of matching sounds. The sound rows are deleted with the files.
func release(ctx context.Context, q storage.Querier, which string, args ...any) (found bool, err error) {
	n, err := storage.Affected(q.ExecContext(ctx, `UPDATE files SET expires_at = 0
		WHERE expires_at IS NULL AND id IN (SELECT file FROM room_sounds JOIN files ON files.id = file WHERE `+which+`)`,
		args...))
	if err != nil {
		return false, fmt.Errorf("remove sounds: %w", err)
	}
	return n > 0, nil
}

// Added is a sound in a user's data export.
type Added struct {
	File  string    `json:"file"`
	Room  string    `json:"room"`
	Name  string    `json:"name"`
	Emoji string    `json:"emoji"`
	Time  time.Time `json:"time"`
}

// Of returns the sounds that a user has added, the oldest first.
func Of(ctx context.Context, from storage.Reader, user string) (all []Added, err error) {
	all, err = storage.All(ctx, from, `SELECT file, rooms.name, room_sounds.name, emoji, added_at
		FROM room_sounds JOIN files ON files.id = file JOIN rooms ON rooms.key = room
		WHERE owner = $1 AND expires_at IS NULL ORDER BY added_at, file`, []any{user},
		func(a *Added) []any { return []any{&a.File, &a.Room, &a.Name, &a.Emoji, storage.Time(&a.Time)} })
	if err != nil {
		return nil, fmt.Errorf("read the sounds of a user: %w", err)
	}
	return all, nil
}
