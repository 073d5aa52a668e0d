package filedb

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strconv"
	"time"

	"hubbub/api/identity"
	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
)

// Recording is a RecordedTalk of the protocol: the contents of a room recording's ZIP file. Each speaker has an Ogg
// Opus track. All tracks start at the same time, so they can be played together.
type Recording struct {
	// In milliseconds.
	Duration int64 `json:"duration"`
	// Why it ended: it was stopped, the room emptied, it reached the maximum duration, the file quota ran out, or its
	// node was lost.
	End string `json:"end" enum:"stopped,empty,long,full,lost"`
	// In order of first speech.
	Speakers []Speaker `json:"speakers"`
	// The location of the JSON timeline of who speaks when.
	Turns Part `json:"turns"`
	// The state of its transcript, if the host chose one. A failed transcript may have some lines.
	Transcript string `json:"transcript,omitempty" enum:"pending,ready,failed"`
}

// Find returns a part by its URL name: "turns", or a speaker's index.
func (r *Recording) Find(name string) (p Part, ok bool) {
	if name == "turns" {
		return r.Turns, true
	}
	i, err := strconv.Atoi(name)
	if err != nil || i < 0 || i >= len(r.Speakers) {
		return p, false
	}
	return r.Speakers[i].Sound, true
}

// Reasons why a recording ended.
const (
	EndStopped = "stopped"
	EndEmpty   = "empty"
	EndLong    = "long"
	EndFull    = "full"
	EndLost    = "lost"
)

// Speaker is a RecordedSpeaker of the protocol: one track of a recording.
type Speaker struct {
	User identity.User `json:"user"`
	// Whether this is screen share audio.
	Screen bool `json:"screen,omitempty"`
	// The speaking time in milliseconds.
	Spoken int64 `json:"spoken"`
	// The location of the audio.
	Sound Part `json:"sound"`
}

// Part is a PartOfFile of the protocol: a byte range of a file.
type Part struct {
	// Its name in the ZIP file.
	Name string `json:"name"`
	// The offset of the first byte.
	Offset int64 `json:"offset"`
	Size   int64 `json:"size"`
}

// Reserve charges a growing recording to both the room's limit and the quota key.
func (s *Store) Reserve(ctx context.Context, q storage.Querier, quotaKey string, conversation, bytes int64) error {
	// First, to keep the lock order; see charge.
	if err := s.charge(ctx, q, quotaKey, bytes); err != nil {
		return err
	}
	var files, running int64
	if err := q.QueryRowContext(ctx, `SELECT coalesce(sum(space), 0) FROM files WHERE recorded = $1 AND recorded > 0
		AND (expires_at IS NULL OR expires_at > $2)`, conversation, millis(time.Now())).Scan(&files); err != nil {
		return fmt.Errorf("count the recordings of a room: %w", err)
	}
	if err := q.QueryRowContext(ctx, `SELECT coalesce(sum(space), 0) FROM recordings WHERE conversation = $1`, conversation).
		Scan(&running); err != nil {
		return fmt.Errorf("count the recordings of a room: %w", err)
	}
	if files+running+bytes > s.Limits().Room {
		return ErrQuota
	}
	return nil
}

// Unreserve undoes Reserve.
func Unreserve(ctx context.Context, q storage.Querier, quotaKey string, bytes int64) error {
	return refund(ctx, q, quotaKey, bytes)
}

// StoreRecording stores a recording of size u.Length, for its owner to post. settle releases the reserved space in the
// same transaction. It is idempotent.
func (s *Store) StoreRecording(
	ctx context.Context, u Upload, conversation int64, content *os.File, settle func(storage.Querier) error,
) error {
	known, err := s.Upload(ctx, u.ID, u.Owner)
	switch {
	case err == nil && known.Complete:
		return nil
	case errors.Is(err, ErrNotFound):
		err = s.beginRecording(ctx, u, conversation, settle)
	}
	if storage.IsDuplicate(err) {
		return nil // already attached
	}
	if err != nil {
		return err
	}
	return s.Complete(ctx, u, content, nil)
}

// countBlobs returns how many consecutive blobs the store has for a file.
func (s *Store) countBlobs(ctx context.Context, id string) int {
	for n := 0; ; n++ {
		content, err := s.Blobs.Get(ctx, key(id, n+1), 0)
		if err != nil { // a bucket that may not be listed responds 403 for a missing key
			return n
		}
		_ = content.Close() // nothing was read
	}
}

func (s *Store) beginRecording(
	ctx context.Context, u Upload, conversation int64, settle func(storage.Querier) error,
) error {
	details, err := json.Marshal(u.File)
	if err != nil {
		return err
	}
	// A restored backup can hold a recording that was finished later. Undoing the restore needs that file, so it is
	// neither overwritten nor tidied up, and is deleted with this one.
	earlier := s.countBlobs(ctx, u.ID)
	space := u.Length + overhead
	err = s.DB.Write(ctx, func(q storage.Querier) error {
		if _, _, err := count(ctx, q, u.QuotaKey, space); err != nil {
			return err
		}
		if err := settle(q); err != nil {
			return err
		}
		_, err := q.ExecContext(
			ctx,
			`INSERT INTO files (id, owner, holder, space, length, metadata, details, expires_at, recorded, blobs, tidy)
			VALUES ($1, $2, $3, $4, $5, '', $6, $7, $8, $9, $10)`,
			u.ID,
			u.Owner,
			u.QuotaKey,
			space,
			u.Length,
			string(details),
			millis(time.Now().Add(unattachedTTL)),
			conversation,
			earlier,
			min(earlier, 1),
		)
		return err
	})
	if err != nil {
		return fmt.Errorf("create recording file: %w", err)
	}
	return nil
}

// OpenPart opens a byte range of a file. The caller must close it.
func (s *Store) OpenPart(ctx context.Context, k Stored, p Part) *blob.Reader {
	return blob.OpenPart(ctx, s.Blobs, key(k.ID, k.content), p.Offset, p.Size)
}
