package accountdb

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"hubbub/internal/policy"
	"hubbub/internal/storage"
)

// MaxBans limits the server-wide bans, all of which every node holds in memory.
const MaxBans = 100_000

// Ban is a server-wide ban of a user without an account.
type Ban struct {
	BanDetails

	User      string
	Name      string    // the user's, if the moderator has given it
	Expires   time.Time // zero: never
	DecidedBy policy.Rank
}

// AddBan stores or replaces a ban, and deletes expired ones. Before it shortens a ban, it passes that one's rank to
// mayLift, and fails with its error.
func (s *Store) AddBan(ctx context.Context, b Ban, mayLift func(policy.Rank) error) error {
	expires := storage.OptionalMillis(b.Expires)
	return wrap("ban user", s.db.Write(ctx, func(q storage.Querier) error {
		rank := b.DecidedBy
		earlier, until, err := s.lockBan(ctx, q, b.User)
		switch {
		case err != nil:
		case expires != 0 && (until == 0 || expires < until):
			err = mayLift(earlier)
		default:
			rank = max(rank, earlier)
		}
		if err != nil {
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
		_, err = q.ExecContext(ctx, `
			INSERT INTO user_bans (id, reason, created_at, expires_at, decided_by, name, banned_by)
			VALUES ($1, $2, $3, $4, $5, $6, COALESCE((SELECT key FROM people WHERE people.id = $7), 0))
			ON CONFLICT (id) DO UPDATE SET reason = excluded.reason, created_at = excluded.created_at,
			expires_at = excluded.expires_at, decided_by = excluded.decided_by, name = excluded.name,
			banned_by = excluded.banned_by`,
			b.User, b.Reason, b.CreatedAt.UnixMilli(), expires, int(rank), b.Name, b.By)
		return err
	}))
}

// lockBan excludes other writers of bans and deletes the expired ones. It returns the rank and the end of a user's ban,
// or zeros if there is none.
func (s *Store) lockBan(ctx context.Context, q storage.Querier, user string) (by policy.Rank, until int64, err error) {
	if err := s.db.Serialize(ctx, q, "bans"); err != nil {
		return 0, 0, err
	}
	_, err = q.ExecContext(ctx, `DELETE FROM user_bans WHERE expires_at BETWEEN 1 AND $1`, time.Now().UnixMilli())
	if err != nil {
		return 0, 0, err
	}
	err = q.QueryRowContext(ctx, `SELECT decided_by, expires_at FROM user_bans WHERE id = $1`, user).Scan(&by, &until)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, 0, nil
	}
	return by, until, err
}

// RemoveBan deletes a user's ban, if there is one. It passes the ban's rank to mayLift, and fails with its error.
func (s *Store) RemoveBan(ctx context.Context, user string, mayLift func(policy.Rank) error) error {
	return wrap("unban user", s.db.Write(ctx, func(q storage.Querier) error {
		rank, _, err := s.lockBan(ctx, q, user)
		if err == nil {
			err = mayLift(rank)
		}
		if err == nil {
			_, err = q.ExecContext(ctx, `DELETE FROM user_bans WHERE id = $1`, user)
		}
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
	found, err = storage.All(ctx, s.db, `SELECT id, reason, created_at, expires_at, decided_by, name,
		`+bannerColumns(`banned_by`)+` FROM user_bans
		WHERE `+condition+` AND (expires_at = 0 OR expires_at > $2) ORDER BY id LIMIT $3`,
		[]any{user, now.UnixMilli(), limit},
		func(b *Ban) []any {
			return []any{
				&b.User, &b.Reason, storage.Time(&b.CreatedAt), storage.OptionalTime(&b.Expires), &b.DecidedBy, &b.Name,
				&b.By, &b.ByName,
			}
		})
	return found, wrap("list bans", err)
}
