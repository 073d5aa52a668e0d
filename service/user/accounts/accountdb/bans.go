package accountdb

import (
	"context"
	"time"

	"hubbub/internal/storage"
)

// MaxBans limits the server-wide bans, all of which every node holds in memory.
const MaxBans = 100_000

// Ban is a server-wide ban of a user without an account.
type Ban struct {
	User      string
	Reason    string
	CreatedAt time.Time
	Expires   time.Time // zero: never
}

// AddBan stores or replaces a ban, and deletes expired ones.
func (s *Store) AddBan(ctx context.Context, b Ban) error {
	var expires int64
	if !b.Expires.IsZero() {
		expires = b.Expires.UnixMilli()
	}
	return wrap("ban user", s.db.Write(ctx, func(q storage.Querier) error {
		if _, err := q.ExecContext(
			ctx, `DELETE FROM user_bans WHERE expires_at BETWEEN 1 AND $1`, b.CreatedAt.UnixMilli(),
		); err != nil {
			return err
		}
		var others int
		if err := q.QueryRowContext(ctx, `SELECT count(*) FROM user_bans WHERE id <> $1`, b.User).
			Scan(&others); err != nil {
			return err
		}
		if others >= MaxBans {
			return &LimitError{Resource: "ban", Limit: MaxBans, Scope: "server"}
		}
		_, err := q.ExecContext(ctx, `INSERT INTO user_bans (id, reason, created_at, expires_at) VALUES ($1, $2, $3, $4)
			ON CONFLICT (id) DO UPDATE SET reason = excluded.reason, created_at = excluded.created_at, expires_at = excluded.expires_at`,
			b.User, b.Reason, b.CreatedAt.UnixMilli(), expires)
		return err
	}))
}

// RemoveBan deletes a user's ban, if there is one.
func (s *Store) RemoveBan(ctx context.Context, user string) error {
	return wrap("unban user", s.db.Write(ctx, func(q storage.Querier) error {
		_, err := q.ExecContext(ctx, `DELETE FROM user_bans WHERE id = $1`, user)
		return err
	}))
}

// Bans returns the bans in force of the users after the given one, ordered by user ID.
func (s *Store) Bans(ctx context.Context, after string, limit int, now time.Time) ([]Ban, error) {
	return s.bans(ctx, `id > $1`, after, limit, now)
}

// BansOf returns a user's ban, if one is in force.
func (s *Store) BansOf(ctx context.Context, user string, now time.Time) ([]Ban, error) {
	return s.bans(ctx, `id = $1`, user, 1, now)
}

func (s *Store) bans(ctx context.Context, condition, user string, limit int, now time.Time) (found []Ban, err error) {
	err = s.db.Read(ctx, func(q storage.Querier) error {
		return storage.Each(ctx, q, `SELECT id, reason, created_at, expires_at FROM user_bans
			WHERE `+condition+` AND (expires_at = 0 OR expires_at > $2) ORDER BY id LIMIT $3`, []any{user, now.UnixMilli(), limit},
			func(scan func(...any) error) error {
				var b Ban
				var created, expires int64
				err := scan(&b.User, &b.Reason, &created, &expires)
				if b.CreatedAt = time.UnixMilli(created); expires != 0 {
					b.Expires = time.UnixMilli(expires)
				}
				found = append(found, b)
				return err
			})
	})
	return found, wrap("list bans", err)
}
