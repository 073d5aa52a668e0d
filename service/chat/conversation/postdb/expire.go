package postdb

import (
	"context"
	"fmt"
	"time"

	"hubbub/internal/storage"
)

// RetentionFunc reads the server-wide retention within a transaction, in days. -1 is forever.
type RetentionFunc func(ctx context.Context, q storage.Querier) (days int, err error)

// expirePage is the number of conversations that one query of Expire finds.
const expirePage = 100

// cutoffOf returns the Unix time in milliseconds before which posts have expired.
func cutoffOf(days int) int64 { return time.Now().AddDate(0, 0, -days).UnixMilli() }

// Expire deletes the posts of all conversations that are older than days, in small transactions with pauses. Each
// deletes no more than current allows, so a longer period applies immediately. The count is valid with an error too.
func (s *Store) Expire(ctx context.Context, days int, current RetentionFunc) (deleted int, err error) {
	before := cutoffOf(days)
	for last := int64(0); ; {
		ids, err := storage.Column[int64](ctx, s.cfg.DB,
			`SELECT c.id FROM conversations c WHERE c.id > $1 AND c.kind <> 'removed'
				AND (SELECT `+plausibleTime+` FROM posts p WHERE p.conversation = c.id ORDER BY p.seq LIMIT 1) < $2
				ORDER BY c.id LIMIT $4`, last, before, time.Now().Add(clockTolerance).UnixMilli(), expirePage)
		if err != nil {
			return deleted, fmt.Errorf("find conversations with expired posts: %w", err)
		}
		if len(ids) == 0 {
			return deleted, nil
		}
		// The pauses between conversations matter as much as those within one: most have less than a batch.
		err = untilDone(ctx, func(ctx context.Context) (bool, error) {
			last, ids = ids[0], ids[1:]
			n, err := s.deleteBefore(ctx, ID(last), before, current)
			deleted += n
			return len(ids) == 0 || n >= sweepBatch, err // a long one has had its pauses
		})
		if err != nil {
			return deleted, fmt.Errorf("delete expired posts of conversation %d: %w", last, err)
		}
	}
}

// Expiring is what a retention period would delete.
type Expiring struct {
	Messages int
	Files    int   // attachments and recordings
	Bytes    int64 // of the files
}

// CountExpiring counts what is older than days. It reads all posts, but takes no lock.
func (s *Store) CountExpiring(ctx context.Context, days int) (e Expiring, err error) {
	before := cutoffOf(days)
	err = s.cfg.DB.Read(ctx, func(q storage.Querier) error {
		err := q.QueryRowContext(ctx, `SELECT count(*) FROM posts WHERE at < $1 AND details NOT IN ($2, $3)`,
			before, deletedDetails, purgedDetails).Scan(&e.Messages)
		if err != nil {
			return err
		}
		return q.QueryRowContext(ctx, `SELECT count(*), CAST(COALESCE(sum(f.length), 0) AS BIGINT)
			FROM files f CROSS JOIN posts p WHERE f.conversation > 0 AND f.expires_at IS NULL
			AND p.conversation = f.conversation AND p.seq = f.seq AND p.at < $1`, before).Scan(&e.Files, &e.Bytes)
	})
	if err != nil {
		return e, fmt.Errorf("count expiring posts: %w", err)
	}
	return e, nil
}
