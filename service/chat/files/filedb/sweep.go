package filedb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/task"
)

const (
	sweepInterval = time.Minute
	sweepBatch    = 100
	// sweepGrace protects a file that a node with a slow clock is attaching.
	sweepGrace = time.Minute
)

// sweep deletes unreferenced files until ctx is done.
func (s *Store) sweep(ctx context.Context) {
	ticker := time.NewTicker(sweepInterval)
	defer ticker.Stop()
	failing := false
	for {
		err := errors.Join(s.sweepExpired(ctx), s.sweepLeftovers(ctx))
		if unavailable := errors.Is(err, storage.ErrUnavailable); err != nil && !failing && !unavailable &&
			ctx.Err() == nil {
			s.Log.Warn("failed to delete expired files", "err", err)
		}
		failing = err != nil
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		case <-s.freed:
		}
	}
}

// Sweep schedules the deletion of released files. It does not block.
func (s *Store) Sweep() { task.Wake(s.freed) }

// stale is a file that is to be deleted, with the number of its blobs.
type stale struct {
	id    string
	blobs int
}

func (s *Store) sweepExpired(ctx context.Context) error {
	for {
		before := millis(time.Now().Add(-sweepGrace))
		expired, err := s.list(ctx, `SELECT id, blobs FROM files WHERE expires_at < $1 ORDER BY expires_at LIMIT $2`,
			before, sweepBatch)
		if err != nil {
			return fmt.Errorf("find expired files: %w", err)
		}
		for _, f := range expired {
			if s.DB.RestorePending() { // the backup may reference the file
				return nil
			}
			if err := s.remove(ctx, f, before); err != nil {
				return err
			}
		}
		if len(expired) < sweepBatch {
			return nil
		}
	}
}

// remove deletes a file that expired before a time.
func (s *Store) remove(ctx context.Context, f stale, before int64) error {
	for number := 1; number <= f.blobs; number++ {
		if err := s.Blobs.Delete(ctx, key(f.id, number)); err != nil {
			return fmt.Errorf("delete a file: %w", err)
		}
	}
	return s.DB.Write(ctx, func(q storage.Querier) error {
		// Lock the total first; see charge.
		if _, err := q.ExecContext(ctx, `UPDATE file_space SET bytes = bytes WHERE holder = ''`); err != nil {
			return err
		}
		var quotaKey string
		var space int64
		err := q.QueryRowContext(ctx, `DELETE FROM files WHERE id = $1 AND expires_at < $2 RETURNING holder, space`, f.id, before).
			Scan(&quotaKey, &space)
		if errors.Is(err, sql.ErrNoRows) {
			return nil // another node has deleted it
		}
		if err != nil {
			return fmt.Errorf("delete file row: %w", err)
		}
		return refund(ctx, q, quotaKey, space)
	})
}

// sweepLeftovers removes upload parts left by a node that stopped.
func (s *Store) sweepLeftovers(ctx context.Context) error {
	untidy, err := s.list(ctx, `SELECT id, blobs FROM files WHERE tidy = 0 AND content > 0 ORDER BY id LIMIT $1`,
		sweepBatch)
	for _, f := range untidy {
		if err := s.deleteParts(ctx, f.id); err != nil {
			return err
		}
	}
	return err
}

// deleteParts deletes a complete file's unneeded blobs.
func (s *Store) deleteParts(ctx context.Context, id string) error {
	var blobs, content, preview int
	err := s.DB.Read(ctx, func(q storage.Querier) error {
		return q.QueryRowContext(ctx, `SELECT blobs, content, preview FROM files
			WHERE id = $1 AND content > 0 AND (tidy = 0 OR recorded = 0)`, id).
			Scan(&blobs, &content, &preview)
	})
	if errors.Is(err, sql.ErrNoRows) {
		return nil
	}
	if err != nil {
		return err
	}
	for number := 1; number <= blobs; number++ {
		if number == content || number == preview {
			continue
		}
		if err := s.Blobs.Delete(ctx, key(id, number)); err != nil {
			return fmt.Errorf("delete parts of an upload: %w", err)
		}
	}
	return s.DB.Exec(ctx, `UPDATE files SET tidy = 1 WHERE id = $1 AND blobs = $2`, id, blobs)
}

// Remove deletes one of a user's unattached uploads, or all if id is empty.
func (s *Store) Remove(ctx context.Context, owner, id string) error {
	err := s.DB.Exec(ctx,
		`UPDATE files SET expires_at = 0 WHERE owner = $1 AND conversation = 0 AND (id = $2 OR $2 = '')`, owner, id)
	if err != nil {
		return fmt.Errorf("delete an upload: %w", err)
	}
	s.Sweep()
	return nil
}

func (s *Store) list(ctx context.Context, query string, args ...any) (all []stale, err error) {
	return storage.All(ctx, s.DB, query, args, func(f *stale) []any { return []any{&f.id, &f.blobs} })
}
