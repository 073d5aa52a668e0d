// Package roomdb stores persistent rooms with their settings, roles and audit log.
//
// Changes are numbered, so that a node can fetch those after the last one it has seen.
package roomdb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
)

// ErrExists means that the room name is taken.
var ErrExists = errors.New("persistent room already exists")

// ErrNotFound means that the persistent room does not exist.
var ErrNotFound = errors.New("persistent room not found")

// Settings are the fields that hosts can change. They travel between nodes as JSON, under their Go names.
type Settings struct {
	Title        string // display name; empty if it equals the name
	Topic        string
	Enter, Speak string // as in the protocol
	Keep         int    // retention in days; -1 is forever, 0 stores nothing
	Limit        int    // maximum participants; 0 means the server's limit
	Asides       string // voice whispers, as in the protocol
	Sounds       string // soundboard permission, as in the protocol
	Record       string // who may record, as in the protocol
	Quality      int    // as room.Rules.Quality
	IdleAfter    int    // idle timeout in minutes; 0 disables it
	IdleRoom     string // destination for idle participants, if any
	Category     string // heading in the room list, if any
	Position     int    // in the room list, from 1; 0: not arranged
	TextOnly     bool
	Announcement bool   // only hosts post
	SlowMode     int    // seconds between a user's messages; 0 disables it
	Language     string // as in room.Speech
	Vocabulary   string

	ProtectCreator bool // from other hosts; it is set only when the room is created
	// ExcludeModerators makes server moderators need a role of their own to enter a room that needs an invitation.
	ExcludeModerators bool
	// RemoveUnadmitted removes the participants whom Enter does not admit. Otherwise those who came earlier stay.
	RemoveUnadmitted bool
	AnnounceReaders  bool // a change of who can read the room gets a system message
}

// Room is a persistent room.
type Room struct {
	Settings
	Key          int64
	Name         string
	Conversation postdb.ID
	Locked       bool
	LockedAt     time.Time // when Locked changed last; zero: never
	Inviting     bool      // everyone in the room may invite others
	InvitingAt   time.Time // when Inviting changed last; zero: never
	Maker        string    // creator's user ID; empty if the account was deleted
	Network      string    // creator's network
	CreatedAt    time.Time
	Removed      bool
	// EnterAt and SpeakAt are when Enter and Speak were last changed, as far as the audit log knows, or else CreatedAt.
	// They are zero from older nodes.
	EnterAt, SpeakAt time.Time
	// LinksSince is when the room opened as an ephemeral one, if it has kept the invitations of that time. Otherwise it
	// is zero.
	LinksSince time.Time
}

// Changes is an incremental update of the catalog.
type Changes struct {
	Last   int64 // last change number, the next cursor
	Rooms  []Room
	People []Decision // in these and other rooms
}

// Since returns everything changed after a change number, or everything for 0. Concurrent changes may be returned again
// by the next call.
func Since(ctx context.Context, q storage.Querier, after int64) (c Changes, err error) {
	if err := q.QueryRowContext(ctx, `SELECT last FROM room_changes`).Scan(&c.Last); err != nil {
		return Changes{}, fmt.Errorf("read room change number: %w", err)
	}
	if c.Last == after {
		return c, nil
	}
	if c.Rooms, err = roomsSince(ctx, q, after); err != nil {
		return Changes{}, fmt.Errorf("read persistent rooms: %w", err)
	}
	if c.People, err = decisionsSince(ctx, q, after); err != nil {
		return Changes{}, fmt.Errorf("read room roles: %w", err)
	}
	return c, nil
}

func roomsSince(ctx context.Context, q storage.Querier, after int64) ([]Room, error) {
	return storage.All(ctx, q, `
		SELECT rooms.key, rooms.name, conversation, locked, locked_at,
			inviting, inviting_at, coalesce(people.id, ''), network, created_at, removed_at <> 0,
			coalesce((SELECT max(at) FROM room_log WHERE room = rooms.key AND changes LIKE '%"enter":%'), created_at),
			coalesce((SELECT max(at) FROM room_log WHERE room = rooms.key AND changes LIKE '%"speak":%'), created_at),
			links_since, `+settingsColumns+`
		FROM rooms LEFT JOIN people ON people.key = rooms.maker
		WHERE changed > $1`, []any{after},
		func(r *Room) []any {
			return append([]any{
				&r.Key, &r.Name, &r.Conversation, &r.Locked, storage.OptionalTime(&r.LockedAt), &r.Inviting,
				storage.OptionalTime(&r.InvitingAt), &r.Maker, &r.Network, storage.OptionalTime(&r.CreatedAt),
				&r.Removed, storage.OptionalTime(&r.EnterAt), storage.OptionalTime(&r.SpeakAt),
				storage.OptionalTime(&r.LinksSince),
			}, r.fields()...)
		})
}

// Create creates a room and its conversation, with the creator as host. It ignores r's Key, Conversation, Maker and
// Removed, and returns [ErrExists] if the name is taken.
func Create(ctx context.Context, q storage.Querier, r Room, creator person.Person) (key int64, err error) {
	changed, err := nextChange(ctx, q)
	if err != nil {
		return 0, err
	}
	by, err := person.Upsert(ctx, q, creator, r.CreatedAt)
	if err != nil {
		return 0, err
	}
	// Drop any tombstone with this name, along with its roles and log.
	if _, err := q.ExecContext(ctx, `DELETE FROM rooms WHERE name = $1 AND removed_at > 0`, r.Name); err != nil {
		return 0, fmt.Errorf("delete the removed room %s: %w", r.Name, err)
	}
	conv, err := postdb.CreateRoom(ctx, q, r.Name, r.Keep)
	if err != nil {
		return 0, err
	}
	err = q.QueryRowContext(ctx, `
		INSERT INTO rooms (name, conversation, locked, locked_at, maker, network, created_at, removed_at, changed, inviting, inviting_at,
			links_since, `+settingsColumns+`)
		VALUES ($1, $2, $3, $4, $5, $6, $7, 0, $8, $9, $10, $11, `+settingsPlaceholders(12)+`) ON CONFLICT (name) DO NOTHING RETURNING key`,
		append([]any{
			r.Name, int64(conv), asInteger(r.Locked), storage.OptionalMillis(r.LockedAt), by, r.Network,
			r.CreatedAt.UnixMilli(), changed, asInteger(r.Inviting), storage.OptionalMillis(r.InvitingAt),
			storage.OptionalMillis(r.LinksSince),
		}, r.fields()...)...).Scan(&key)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, ErrExists
	}
	if err != nil {
		return 0, fmt.Errorf("create room %s: %w", r.Name, err)
	}
	maker := sql.NullInt64{Int64: by, Valid: true}
	return key, decide(ctx, q, key, by, RoleOverride{Role: "host", At: r.CreatedAt}, maker, changed)
}

// Current locks and returns a room's settings. Partial updates must start from these, because a node's cache may be
// stale.
func Current(ctx context.Context, q storage.Querier, room int64) (s Settings, err error) {
	if _, err := nextChange(ctx, q); err != nil {
		return s, err
	}
	err = q.QueryRowContext(ctx, `SELECT `+settingsColumns+` FROM rooms WHERE key = $1 AND removed_at = 0`, room).
		Scan(s.fields()...)
	if errors.Is(err, sql.ErrNoRows) {
		return s, ErrNotFound
	}
	if err != nil {
		return s, fmt.Errorf("read room settings: %w", err)
	}
	return s, nil
}

// Change updates a room's settings and its conversation's retention.
func Change(ctx context.Context, q storage.Querier, room int64, s Settings) error {
	conv, err := update(ctx, q, `
		UPDATE rooms SET changed = $1, (`+settingsColumns+`) = (`+settingsPlaceholders(3)+`)
		WHERE key = $2 AND removed_at = 0`, append([]any{room}, s.fields()...)...)
	if err != nil {
		return err
	}
	return postdb.SetRetention(ctx, q, conv, s.Keep)
}

// Lock locks or unlocks a room, unless a newer decision exists.
func Lock(ctx context.Context, q storage.Querier, room int64, locked bool, at time.Time) error {
	return unlessOlder(update(ctx, q, `
		UPDATE rooms SET changed = $1, locked = $2, locked_at = $3
		WHERE key = $4 AND removed_at = 0 AND locked_at <= $3`, asInteger(locked), at.UnixMilli(), room))
}

// AllowInviting sets whether all participants may invite others, unless a newer decision exists.
func AllowInviting(ctx context.Context, q storage.Querier, room int64, allowed bool, at time.Time) error {
	return unlessOlder(update(ctx, q, `
		UPDATE rooms SET changed = $1, inviting = $2, inviting_at = $3
		WHERE key = $4 AND removed_at = 0 AND inviting_at <= $3`, asInteger(allowed), at.UnixMilli(), room))
}

func unlessOlder(_ postdb.ID, err error) error {
	if errors.Is(err, ErrNotFound) {
		return nil
	}
	return err
}

// Remove deletes a room with its messages and roles. A tombstone remains for other nodes until [Expire] deletes it.
func Remove(ctx context.Context, q storage.Querier, room int64, now time.Time) error {
	conv, err := update(ctx, q, `
		UPDATE rooms SET changed = $1, removed_at = $2, title = '', topic = '', category = '', network = '', maker = NULL
		WHERE key = $3 AND removed_at = 0`, now.UnixMilli(), room)
	if err != nil {
		return err
	}
	if err := postdb.Remove(ctx, q, conv); err != nil {
		return err
	}
	for _, table := range []string{"room_people", "room_log"} {
		if _, err := q.ExecContext(ctx, `DELETE FROM `+table+` WHERE room = $1`, room); err != nil {
			return fmt.Errorf("delete the %s of a removed room: %w", table, err)
		}
	}
	return nil
}

// update runs a statement that must change a room, with the change number as $1. It returns the room's conversation.
func update(ctx context.Context, q storage.Querier, statement string, args ...any) (conv postdb.ID, err error) {
	changed, err := nextChange(ctx, q)
	if err != nil {
		return 0, err
	}
	err = q.QueryRowContext(ctx, statement+` RETURNING conversation`, append([]any{changed}, args...)...).Scan(&conv)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, ErrNotFound
	}
	if err != nil {
		return 0, fmt.Errorf("update persistent room: %w", err)
	}
	return conv, nil
}

// nextChange allocates a change number, which blocks other changes until the transaction ends.
func nextChange(ctx context.Context, q storage.Querier) (number int64, err error) {
	if err := q.QueryRowContext(ctx, `UPDATE room_changes SET last = last + 1 RETURNING last`).
		Scan(&number); err != nil {
		return 0, fmt.Errorf("allocate room change number: %w", err)
	}
	return number, nil
}

func asInteger(b bool) int {
	if b {
		return 1
	}
	return 0
}

// ConversationOf returns the ID of a room's conversation.
func ConversationOf(ctx context.Context, q storage.Querier, room int64) (postdb.ID, error) {
	return storage.One[postdb.ID](ctx, q, `SELECT conversation FROM rooms WHERE key = $1`, room)
}
