// Package keydb stores the stream keys and listen links of persistent rooms.
package keydb

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"hubbub/internal/policy"
	"hubbub/internal/storage"
	"hubbub/room"
)

// ErrNoRoom means that the persistent room does not exist.
var ErrNoRoom = errors.New("persistent room not found")

// All returns the keys of all rooms, ordered by room name.
func All(ctx context.Context, from storage.Reader) ([]Keys, error) { return read(ctx, from, "") }

// IssuedBy is All for the keys that a user has created.
func IssuedBy(ctx context.Context, from storage.Reader, user string) ([]Keys, error) {
	return read(ctx, from, "AND k.issuer_user = $1", user)
}

// Keys are the keys of one room. They are sent between nodes as JSON.
type Keys struct {
	Name string
	Room int64               // its database key, which a later room of the same name does not share
	All  []room.BroadcastKey // oldest first
}

// Key identifies the room in a mirror.
func (k Keys) Key() string { return k.Name }

func read(ctx context.Context, from storage.Reader, condition string, args ...any) ([]Keys, error) {
	var all []Keys
	query := `SELECT r.name, k.room, k.id, k.name, k.secret, k.created_at, k.issuer, k.show_speakers, k.paused
		FROM broadcast_keys k JOIN rooms r ON r.key = k.room
		WHERE r.removed_at = 0 ` + condition + ` ORDER BY r.name, k.created_at, k.id`
	err := storage.Each(ctx, from, query, args, func(scan func(...any) error) error {
		var name string
		var roomKey int64
		var k room.BroadcastKey
		err := scan(&name, &roomKey, &k.ID, &k.Name, &k.Secret, storage.Time(&k.CreatedAt),
			storage.OptionalJSON(&k.Issuer), &k.ShowSpeakers, &k.Paused)
		if len(all) == 0 || all[len(all)-1].Room != roomKey {
			all = append(all, Keys{Name: name, Room: roomKey})
		}
		all[len(all)-1].All = append(all[len(all)-1].All, k)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("read broadcast keys: %w", err)
	}
	return all, nil
}

// Add adds a key unless one has its ID. It fails with ErrNoRoom and room.ErrTooManyKeys.
func Add(ctx context.Context, q storage.Querier, roomKey int64, k room.BroadcastKey) error {
	// Lock the room row to serialize the limit check.
	n, err := storage.Affected(q.ExecContext(ctx, `UPDATE rooms SET key = key WHERE key = $1 AND removed_at = 0`,
		roomKey))
	if err != nil {
		return fmt.Errorf("add broadcast key: %w", err)
	}
	if n == 0 {
		return ErrNoRoom
	}
	present, err := read(ctx, q, "AND k.room = $1", roomKey)
	if err != nil {
		return err
	}
	for _, others := range present {
		if err := k.CheckRoomFor(others.All); err != nil {
			return err
		}
	}
	issuer, err := json.Marshal(k.Issuer)
	if err != nil {
		return fmt.Errorf("encode the issuer of a broadcast key: %w", err)
	}
	if _, err := q.ExecContext(
		ctx,
		`INSERT INTO broadcast_keys (room, id, name, secret, created_at, issuer_user, issuer, paused)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8) ON CONFLICT DO NOTHING`,
		roomKey,
		k.ID,
		k.Name,
		k.Secret,
		k.CreatedAt.UnixMilli(),
		k.Issuer.User,
		string(issuer),
		k.Paused,
	); err != nil {
		return fmt.Errorf("add broadcast key: %w", err)
	}
	return nil
}

// Remove deletes a key, if it exists.
func Remove(ctx context.Context, q storage.Querier, roomKey int64, id string) error {
	if _, err := q.ExecContext(ctx, `DELETE FROM broadcast_keys WHERE room = $1 AND id = $2`, roomKey, id); err != nil {
		return fmt.Errorf("remove broadcast key: %w", err)
	}
	return nil
}

// ShowSpeakers sets whether a room's listen link, if it has one, shows who is speaking.
func ShowSpeakers(ctx context.Context, q storage.Querier, roomKey int64, show bool) error {
	return setOnLink(ctx, q, roomKey, "show_speakers", show)
}

// Pause pauses or resumes a room's listen link, if it has one.
func Pause(ctx context.Context, q storage.Querier, roomKey int64, paused bool) error {
	return setOnLink(ctx, q, roomKey, "paused", paused)
}

func setOnLink(ctx context.Context, q storage.Querier, roomKey int64, column string, value bool) error {
	if _, err := q.ExecContext(
		ctx, `UPDATE broadcast_keys SET `+column+` = $1 WHERE room = $2 AND id = $3`,
		value, roomKey, room.ListenLinkID,
	); err != nil {
		return fmt.Errorf("change the listen link: %w", err)
	}
	return nil
}

// Withdraw deletes the key with a secret, if it exists, or only has it hide who is speaking, or only pauses it.
func Withdraw(ctx context.Context, q storage.Querier, secret string, onlySpeakers, onlyPause bool) error {
	query := `DELETE FROM broadcast_keys WHERE secret = $1`
	if onlySpeakers {
		query = `UPDATE broadcast_keys SET show_speakers = FALSE WHERE secret = $1`
	} else if onlyPause {
		query = `UPDATE broadcast_keys SET paused = TRUE WHERE secret = $1`
	}
	if _, err := q.ExecContext(ctx, query, secret); err != nil {
		return fmt.Errorf("withdraw broadcast key: %w", err)
	}
	return nil
}

// SetIssuer replaces the issuer of a key, if it exists.
func SetIssuer(ctx context.Context, q storage.Querier, roomKey int64, id string, to policy.Issuer) error {
	issuer, err := json.Marshal(to)
	if err == nil {
		_, err = q.ExecContext(ctx, `UPDATE broadcast_keys SET issuer_user = $1, issuer = $2
			WHERE room = $3 AND id = $4`, to.User, string(issuer), roomKey, id)
	}
	if err != nil {
		return fmt.Errorf("change the issuer of a broadcast key: %w", err)
	}
	return nil
}

// RemoveIssuedBy deletes the keys that a user has created.
func RemoveIssuedBy(ctx context.Context, q storage.Querier, user string) error {
	if _, err := q.ExecContext(
		ctx, `DELETE FROM broadcast_keys WHERE issuer_user = $1 AND issuer_user <> ''`, user,
	); err != nil {
		return fmt.Errorf("remove a user's broadcast keys: %w", err)
	}
	return nil
}
