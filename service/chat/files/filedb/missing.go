package filedb

import (
	"context"
	"fmt"
	"time"

	"hubbub/internal/storage"
)

// Missing counts the files in an SQLite database, and those without a blob. The database may be a backup from an older
// version.
func Missing(ctx context.Context, q storage.Querier, exists func(key string) bool) (missing, all int, err error) {
	var known bool
	if err := q.QueryRowContext(ctx, `SELECT count(*) > 0 FROM sqlite_schema WHERE name = 'files'`).
		Scan(&known); err != nil ||
		!known {
		return 0, 0, err
	}
	err = storage.Each(ctx, q,
		`SELECT id, content FROM files WHERE content > 0 AND (expires_at IS NULL OR expires_at > $1)`,
		[]any{millis(time.Now())},
		func(scan func(...any) error) error {
			var id string
			var content int
			err := scan(&id, &content)
			all++
			if !exists(key(id, content)) {
				missing++
			}
			return err
		})
	if err != nil {
		return 0, 0, fmt.Errorf("list files: %w", err)
	}
	return missing, all, nil
}
