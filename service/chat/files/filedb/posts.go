package filedb

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"hubbub/internal/storage"
)

// Unattached is a file that can be attached to a message.
type Unattached struct {
	File

	Owner string
}

// FindUnattached returns the complete, unattached files among ids.
func FindUnattached(ctx context.Context, q storage.Querier, ids []string) (map[string]Unattached, error) {
	found := make(map[string]Unattached, len(ids))
	if len(ids) == 0 {
		return found, nil
	}
	placeholders, args := storage.List(ids)
	now := millis(time.Now())
	err := storage.Each(ctx, q,
		`SELECT id, owner, details, expires_at FROM files
		WHERE conversation = 0 AND content > 0 AND id IN `+placeholders, args,
		func(scan func(...any) error) error {
			var id, details string
			var f Unattached
			var expires int64
			if err := scan(&id, &f.Owner, &details, &expires); err != nil {
				return fmt.Errorf("find files: %w", err)
			}
			if err := json.Unmarshal([]byte(details), &f.File); err != nil {
				return fmt.Errorf("decode metadata of file %s: %w", id, err)
			}
			if expires > now {
				found[id] = f
			}
			return nil
		})
	if err != nil {
		return nil, fmt.Errorf("find files: %w", err)
	}
	return found, nil
}

// Attach attaches files to a message. If the message is not retained, they expire after an hour.
func Attach(ctx context.Context, q storage.Querier, files []File, conversation int64, seq int, retained bool) error {
	expires := any(nil)
	if !retained {
		expires = millis(time.Now().Add(ephemeralTTL))
	}
	for _, f := range files {
		n, err := storage.Affected(q.ExecContext(ctx, `UPDATE files SET conversation = $1, seq = $2, expires_at = $3
			WHERE id = $4 AND conversation = 0 AND expires_at > $5`,
			conversation, seq, expires, f.ID, millis(time.Now())))
		if err != nil {
			return fmt.Errorf("attach file: %w", err)
		}
		if n == 0 {
			return fmt.Errorf("attach file %s: %w", f.ID, ErrNotFound) // attached or deleted concurrently
		}
	}
	return nil
}

// release repeats the partial index's condition, so that the index is used.
const release = `UPDATE files SET expires_at = 0 WHERE conversation = $1 AND conversation > 0 AND seq BETWEEN $2 AND $3`

// Release revokes access to the files of messages first to last. Their blobs are deleted soon after.
func Release(ctx context.Context, q storage.Querier, conversation int64, first, last int) error {
	_, err := q.ExecContext(ctx, release, conversation, first, last)
	if err != nil {
		return fmt.Errorf("release attachments: %w", err)
	}
	return nil
}
