// Package codedb stores the invitations that have a short code.
package codedb

import (
	"context"
	"fmt"
	"time"

	"hubbub/internal/storage"
)

// Row is an invitation with a code. It holds no secret.
type Row struct {
	ID         string // a hash of the code
	Unsigned   string // the token without its signature
	Invitation string // the ID of its grant
	Room       string
	Creator    string
	TTL        int   // the requested lifetime, in milliseconds
	Expires    int64 // Unix milliseconds
}

func rows(ctx context.Context, from storage.Reader, condition string, args ...any) ([]Row, error) {
	all, err := storage.All(ctx, from,
		`SELECT id, unsigned, invitation, room, creator, ttl, expires_at FROM invite_codes WHERE `+condition, args,
		func(r *Row) []any {
			return []any{&r.ID, &r.Unsigned, &r.Invitation, &r.Room, &r.Creator, &r.TTL, &r.Expires}
		})
	if err != nil {
		return nil, fmt.Errorf("read invite codes: %w", err)
	}
	return all, nil
}

func first(all []Row, err error) (_ Row, found bool, _ error) {
	if len(all) == 0 {
		return Row{}, false, err
	}
	return all[0], true, nil
}

// Find returns the row with an ID.
func Find(ctx context.Context, from storage.Reader, id string) (_ Row, found bool, _ error) {
	return first(rows(ctx, from, `id = $1`, id))
}

// Newest returns the last row that a user has added for a room.
func Newest(ctx context.Context, from storage.Reader, creator, room string) (_ Row, found bool, _ error) {
	return first(rows(ctx, from, `creator = $1 AND room = $2 ORDER BY seq DESC, id LIMIT 1`, creator, room))
}

// CreatedBy returns all of a user's rows.
func CreatedBy(ctx context.Context, from storage.Reader, creator string) ([]Row, error) {
	return rows(ctx, from, `creator = $1 ORDER BY room, seq`, creator)
}

// Usage counts the rows that a new one competes with.
type Usage struct{ OfCreator, OfNetwork, Total int }

// Count returns the usage of a user and a network.
func Count(ctx context.Context, q storage.Querier, creator, network string) (n Usage, err error) {
	err = q.QueryRowContext(ctx, `SELECT (SELECT count(*) FROM invite_codes WHERE creator = $1),
		(SELECT count(*) FROM invite_codes WHERE network = $2), (SELECT count(*) FROM invite_codes)`,
		creator, network).Scan(&n.OfCreator, &n.OfNetwork, &n.Total)
	if err != nil {
		return n, fmt.Errorf("count invite codes: %w", err)
	}
	return n, nil
}

// Insert adds a row, which counts against a network's quota.
func Insert(ctx context.Context, q storage.Querier, r Row, network string) error {
	last, err := storage.One[int64](ctx, q,
		`SELECT coalesce(max(seq), 0) FROM invite_codes WHERE creator = $1 AND room = $2`, r.Creator, r.Room)
	if err == nil {
		_, err = q.ExecContext(ctx, `
			INSERT INTO invite_codes (id, unsigned, invitation, room, creator, network, ttl, seq, expires_at)
			VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)`,
			r.ID, r.Unsigned, r.Invitation, r.Room, r.Creator, network, r.TTL, last+1, r.Expires)
	}
	if err != nil {
		return fmt.Errorf("store invite code: %w", err)
	}
	return nil
}

// Disown separates a row from its creator and their network.
func Disown(ctx context.Context, q storage.Querier, id string) error {
	_, err := q.ExecContext(ctx, `UPDATE invite_codes SET creator = '', network = '' WHERE id = $1`, id)
	if err != nil {
		return fmt.Errorf("disown invite code: %w", err)
	}
	return nil
}

// DeleteCreatedBy deletes all of a user's rows.
func DeleteCreatedBy(ctx context.Context, q storage.Querier, creator string) error {
	if _, err := q.ExecContext(ctx, `DELETE FROM invite_codes WHERE creator = $1`, creator); err != nil {
		return fmt.Errorf("delete a user's invite codes: %w", err)
	}
	return nil
}

// DeleteExpired deletes the rows of invitations that have expired.
func DeleteExpired(ctx context.Context, q storage.Querier, now time.Time) error {
	if _, err := q.ExecContext(ctx, `DELETE FROM invite_codes WHERE expires_at < $1`, now.UnixMilli()); err != nil {
		return fmt.Errorf("delete expired invite codes: %w", err)
	}
	return nil
}
