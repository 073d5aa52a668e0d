package postdb

import (
	"context"
	"errors"
	"fmt"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/task"
)

const (
	// eraseInterval is the shortest pause between two erasures.
	eraseInterval = time.Minute
	// erasePauseFactor is the pause after an erasure, as a multiple of its duration. With sweepPauseFactor, it keeps
	// the rewriting of a large index to 1% of the database's write time.
	erasePauseFactor = 20
	// eraseOnShutdown bounds the last erasure. An unfinished one continues after the next start.
	eraseOnShutdown = 3 * time.Second
	// mergePages is how many pages of the search index one transaction writes.
	mergePages = 100
	// firstTombstonePage is the lowest id that a page of tombstones has in the table search_data: see
	// FTS5_TOMBSTONE_ROWID in SQLite's ext/fts5/fts5_index.c.
	firstTombstonePage = 1 << 53
)

// eraseLoop removes from SQLite's files what secure_delete leaves of deleted and edited messages: their words in the
// search index, and old pages in the write-ahead log. It runs until ctx is done, and then once more.
func (s *Store) eraseLoop(ctx context.Context) {
	for pause := eraseInterval; task.Sleep(ctx, pause) == nil; {
		began := time.Now()
		s.erase(ctx)
		pause = max(eraseInterval, erasePauseFactor*time.Since(began))
	}
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), eraseOnShutdown)
	defer cancel()
	s.erase(last)
}

func (s *Store) erase(ctx context.Context) {
	err := errors.Join(s.compactIndex(ctx), s.cfg.DB.TruncateLog(ctx))
	if err != nil && ctx.Err() == nil && !errors.Is(err, storage.ErrUnavailable) {
		s.cfg.Log.Warn("failed to erase deleted messages from the database file", "err", err)
	}
}

// compactIndex rewrites the search index in small transactions if it holds deleted rows. FTS5 only
// marks them with tombstones, and keeps their words until it merges their segment
// (https://sqlite.org/fts5.html#the_merge_command).
func (s *Store) compactIndex(ctx context.Context) error {
	dirty, err := storage.One[bool](ctx, s.cfg.DB, `SELECT EXISTS (SELECT 1 FROM search_data WHERE id >= $1)`,
		int64(firstTombstonePage))
	if err != nil || !dirty {
		return err
	}
	pages := -mergePages // a negative number starts a merge of all segments, a positive one continues it
	return untilDone(ctx, func(ctx context.Context) (done bool, err error) {
		done, err = storage.WriteValue(ctx, s.cfg.DB, func(q storage.Querier) (bool, error) {
			return mergeIndex(ctx, q, pages)
		})
		pages = mergePages
		return done, err
	})
}

// mergeIndex runs one step of a merge. A step that had work to do changes at least two rows.
func mergeIndex(ctx context.Context, q storage.Querier, pages int) (done bool, err error) {
	var before, after int64
	if err := q.QueryRowContext(ctx, `SELECT total_changes()`).Scan(&before); err != nil {
		return false, err
	}
	if _, err := q.ExecContext(ctx, `INSERT INTO search (search, rank) VALUES ('merge', $1)`, pages); err != nil {
		return false, fmt.Errorf("merge the search index: %w", err)
	}
	err = q.QueryRowContext(ctx, `SELECT total_changes()`).Scan(&after)
	return after-before < 2, err
}
