// Package person stores the users that other tables refer to by integer key: account holders, token users and guests.
package person

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"hubbub/internal/storage"
)

// Person is a user of the protocol.
type Person struct {
	ID    string
	Name  string // the latest
	Guest bool   // the ID is unauthenticated and ends with the session
}

// Upsert inserts a person or updates their name, and returns their key.
func Upsert(ctx context.Context, q storage.Querier, p Person, now time.Time) (key int64, err error) {
	err = q.QueryRowContext(ctx, `
		INSERT INTO people (id, name, guest, seen_at) VALUES ($1, $2, $3, $4)
		ON CONFLICT (id) DO UPDATE SET name = excluded.name, guest = excluded.guest, seen_at = excluded.seen_at
		RETURNING key`, p.ID, p.Name, asInteger(p.Guest), now.UnixMilli()).Scan(&key)
	if err != nil {
		return 0, fmt.Errorf("upsert person %s: %w", p.ID, err)
	}
	return key, nil
}

// Find returns the key of a user ID, or false if it is not stored.
func Find(ctx context.Context, q storage.Querier, id string) (key int64, found bool, err error) {
	err = q.QueryRowContext(ctx, `SELECT key FROM people WHERE id = $1`, id).Scan(&key)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, false, nil
	}
	if err != nil {
		return 0, false, fmt.Errorf("find the person %s: %w", id, err)
	}
	return key, true, nil
}

// Get returns a stored person, or false if there is none.
func Get(ctx context.Context, q storage.Querier, id string) (p Person, found bool, err error) {
	err = q.QueryRowContext(ctx, `SELECT id, name, guest FROM people WHERE id = $1`, id).Scan(&p.ID, &p.Name, &p.Guest)
	if errors.Is(err, sql.ErrNoRows) {
		return p, false, nil
	}
	if err != nil {
		return p, false, fmt.Errorf("find the person %s: %w", id, err)
	}
	return p, true, nil
}

func asInteger(b bool) int {
	if b {
		return 1
	}
	return 0
}

// UpsertAll upserts several people and returns their keys by user ID. Transactions must call it before other writes,
// which keeps the lock order consistent and avoids deadlocks.
func UpsertAll(
	ctx context.Context, q storage.Querier, people []Person, now time.Time,
) (keys map[string]int64, err error) {
	byID := make(map[string]Person, len(people))
	for _, p := range people {
		byID[p.ID] = p
	}
	ids := slices.Sorted(maps.Keys(byID)) // the order in which rows are locked
	keys = make(map[string]int64, len(ids))
	for from, to := range storage.Chunks(len(ids)) {
		var args []any
		for _, id := range ids[from:to] {
			args = append(args, id, byID[id].Name, asInteger(byID[id].Guest), now.UnixMilli())
		}
		err := collect(
			ctx,
			q,
			keys,
			`INSERT INTO people (id, name, guest, seen_at) VALUES `+storage.Rows(to-from, "$", "$", "$", "$")+`
			ON CONFLICT (id) DO UPDATE SET name = excluded.name, guest = excluded.guest, seen_at = excluded.seen_at
			RETURNING key, id`,
			args,
		)
		if err != nil {
			return nil, fmt.Errorf("upsert %d people: %w", len(ids), err)
		}
	}
	return keys, nil
}

// Seen is a stored person with the time of their last upsert.
type Seen struct {
	Person

	At time.Time
}

// isErased is the SQL condition for a user who was deleted, or is being erased. Their row stays while others
// refer to it.
const isErased = `(seen_at = 0 OR name = '' AND guest = 1
	OR EXISTS (SELECT 1 FROM forgotten f WHERE f.person = people.key))`

// Present is the SQL condition for a row of people whose user was not deleted.
const Present = `NOT ` + isErased

// Erased returns those of ids that belong to deleted users.
func Erased(ctx context.Context, q storage.Querier, ids []string) (erased []string, err error) {
	if len(ids) == 0 {
		return nil, nil
	}
	keys := make(map[string]int64)
	placeholders, args := storage.List(ids)
	err = collect(ctx, q, keys, `SELECT key, id FROM people WHERE id IN `+placeholders+` AND `+isErased, args)
	if err != nil {
		return nil, fmt.Errorf("find deleted users: %w", err)
	}
	return slices.Sorted(maps.Keys(keys)), nil
}

// GetAll returns the stored people among ids, without those who were deleted.
func GetAll(ctx context.Context, q storage.Querier, ids []string) (found map[string]Seen, err error) {
	found = make(map[string]Seen, len(ids))
	if len(ids) == 0 {
		return found, nil
	}
	placeholders, args := storage.List(ids)
	err = storage.Each(ctx, q,
		`SELECT id, name, guest, seen_at FROM people WHERE id IN `+placeholders+` AND NOT `+isErased, args,
		func(scan func(...any) error) error {
			var s Seen
			err := scan(&s.ID, &s.Name, &s.Guest, storage.Time(&s.At))
			found[s.ID] = s
			return err
		})
	if err != nil {
		return nil, fmt.Errorf("find %d people: %w", len(ids), err)
	}
	return found, nil
}

// FindAll returns the keys of the stored people among ids.
func FindAll(ctx context.Context, q storage.Querier, ids []string) (keys map[string]int64, err error) {
	keys = make(map[string]int64, len(ids))
	if len(ids) == 0 {
		return keys, nil
	}
	placeholders, args := storage.List(ids)
	if err := collect(ctx, q, keys, `SELECT key, id FROM people WHERE id IN `+placeholders, args); err != nil {
		return nil, fmt.Errorf("find %d people: %w", len(ids), err)
	}
	return keys, nil
}

func collect(ctx context.Context, q storage.Querier, keys map[string]int64, query string, args []any) error {
	return storage.Each(ctx, q, query, args, func(scan func(...any) error) error {
		var key int64
		var id string
		err := scan(&key, &id)
		keys[id] = key
		return err
	})
}
