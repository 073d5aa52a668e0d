package filedb

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"hubbub/internal/storage"
)

// The migrations that created the tables of files, sounds and emoji, and the columns of checksums.
const (
	firstSchema  = 50
	soundsSchema = 83
	emojiSchema  = 122
	sumsSchema   = 131
)

// Blob is an entry of the blob store that the database references.
type Blob struct {
	Key       string
	File      string // its ID
	Name      string // as uploaded
	Size      int64  // in bytes; -1 for a thumbnail, whose size is not recorded
	SHA256    string // in hex, as uploaded; empty if an earlier release has stored it
	Thumbnail bool

	Conversation, Seq int64  // of its message; 0 if it has none
	Room              string // empty outside rooms
	Sound, Emoji      string // its name, if it is one
}

// Blobs lists the content and the thumbnails of all complete, unexpired files. Attachments, avatars, recordings, sounds
// and emoji all are rows of one table, since only this package puts blobs into the store. The database may be a backup
// from an older version.
func Blobs(ctx context.Context, q storage.Querier) (blobs []Blob, err error) {
	var version int64
	if err := q.QueryRowContext(ctx, `SELECT max(version_id) FROM schema`).Scan(&version); err != nil {
		return nil, fmt.Errorf("list files: %w", err)
	}
	if version < firstSchema {
		return nil, nil
	}
	nameIn := func(table string, schema int64) string {
		if version < schema {
			return `''`
		}
		return `COALESCE((SELECT name FROM ` + table + ` WHERE file = f.id), '')`
	}
	sums := `f.content_sha256, f.preview_sha256`
	if version < sumsSchema {
		sums = `'', ''`
	}
	query := `SELECT f.id, f.content, f.preview, f.length, f.details, f.conversation, f.seq, COALESCE(c.name, ''), ` +
		nameIn("room_sounds", soundsSchema) + `, ` + nameIn("custom_emoji", emojiSchema) + `, ` + sums + `
		FROM files f LEFT JOIN conversations c ON c.id = f.conversation AND c.kind = 'room'
		WHERE f.content > 0 AND (f.expires_at IS NULL OR f.expires_at > $1) ORDER BY f.id`
	err = storage.Each(ctx, q, query, []any{millis(time.Now())}, func(scan func(...any) error) error {
		var b Blob
		var f File
		var content, preview int
		var details []byte
		var previewSum string
		err := scan(&b.File, &content, &preview, &f.Size, &details, &b.Conversation, &b.Seq, &b.Room, &b.Sound,
			&b.Emoji, &b.SHA256, &previewSum)
		if err != nil {
			return err
		}
		if b.Sound != "" {
			b.Seq = 0 // a placeholder that outlasts all messages
		}
		_ = json.Unmarshal(details, &f) // without them, the declared size applies
		b.Key, b.Name, b.Size = key(b.File, content), f.Name, f.Size
		if blobs = append(blobs, b); preview > 0 {
			b.Key, b.Size, b.SHA256, b.Thumbnail = key(b.File, preview), -1, previewSum, true
			blobs = append(blobs, b)
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("list files: %w", err)
	}
	return blobs, nil
}

// Expire marks a file as deleted.
func Expire(ctx context.Context, q storage.Querier, id string) error {
	_, err := q.ExecContext(ctx, `UPDATE files SET expires_at = 0 WHERE id = $1`, id)
	return err
}
