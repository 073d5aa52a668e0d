package accountdb

import (
	"context"
	"time"

	"hubbub/internal/storage"
)

// BanDetails say when, by whom and why a user was banned.
type BanDetails struct {
	CreatedAt time.Time
	Reason    string
	// By is a user ID. It is read as empty if that user is unknown or erased, as an API key is.
	By     string
	ByName string // their present name; only read
}

// bannerColumns selects By and ByName for a column that has a key in people.
func bannerColumns(key string) string {
	from := ` FROM people WHERE key = ` + key + ` AND name <> ''), '')`
	return `COALESCE((SELECT id` + from + `, COALESCE((SELECT name` + from
}

// storeBanDetails stores the details of an account's ban, or clears them once it is active. Repeating a ban keeps the
// first one's, so that nobody overwrites those of a higher rank.
func storeBanDetails(ctx context.Context, q storage.Querier, key int64, before State, c Changes) (err error) {
	switch {
	case c.State != nil && *c.State == Active:
		_, err = q.ExecContext(ctx,
			`UPDATE accounts SET banned_at = 0, banned_by = 0, ban_reason = '' WHERE person = $1`, key)
	case c.Ban != nil:
		query := `UPDATE accounts SET banned_at = $1, ban_reason = $2,
			banned_by = COALESCE((SELECT key FROM people WHERE id = $3), 0) WHERE person = $4`
		if before == Disabled {
			query += ` AND banned_at = 0`
		}
		_, err = q.ExecContext(ctx, query, c.Ban.CreatedAt.UnixMilli(), c.Ban.Reason, c.Ban.By, key)
	}
	return err
}
