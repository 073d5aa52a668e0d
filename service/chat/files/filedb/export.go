package filedb

import (
	"context"
	"fmt"
	"time"

	"hubbub/internal/storage"
)

// exportPage is the number of files per query.
const exportPage = 500

// Each calls do with each of a user's files, in ID order. No transaction is open during do, so it may block.
func (s *Store) Each(ctx context.Context, owner string, do func(Stored) error) error {
	for last := ""; ; {
		files, err := s.after(ctx, owner, last)
		if err != nil {
			return fmt.Errorf("list user's files: %w", err)
		}
		for _, k := range files {
			if err := do(k); err != nil {
				return err
			}
		}
		if len(files) < exportPage {
			return nil
		}
		last = files[len(files)-1].ID
	}
}

// Count returns the number of files that [Store.Each] would list.
func Count(ctx context.Context, db *storage.DB, owner string) (n int, err error) {
	return storage.One[int](ctx, db, `SELECT count(*) FROM files
		WHERE owner = $1 AND content > 0 AND (expires_at IS NULL OR expires_at > $2)`, owner, millis(time.Now()))
}

// after returns the next files of a user after an id.
func (s *Store) after(ctx context.Context, owner, last string) (files []Stored, err error) {
	return storage.All(ctx, s.DB, `SELECT conversation, content, preview, details FROM files
		WHERE owner = $1 AND id > $2 AND content > 0 AND (expires_at IS NULL OR expires_at > $3)
		ORDER BY id LIMIT $4`, []any{owner, last, millis(time.Now()), exportPage},
		func(k *Stored) []any {
			k.Owner = owner
			return []any{&k.Conversation, &k.content, &k.preview, storage.JSON(&k.File)}
		})
}
