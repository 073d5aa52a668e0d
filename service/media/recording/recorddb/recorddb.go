// Package recorddb stores recordings in progress and their audio chunks. The rows are deleted once the file is posted.
package recorddb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
)

// ErrGone is returned when a recording accepts no more chunks.
var ErrGone = errors.New("the recording is gone")

// Recording is a recording that is running or not yet posted.
type Recording struct {
	ID           string
	Conversation int64
	Room         string
	Owner        person.Person // started it
	Holder       string        // whose storage quota is charged
	Began        time.Time
	Ended        time.Time // zero while it runs
	Cause        string    // why it ended
	Transcript   bool      // it is transcribed once it is posted

	Heartbeat time.Time // last heartbeat
	Space     int64     // reserved bytes
	Bytes     int64     // total size of its chunks
}

// Chunk is the audio that one node captured between two writes.
type Chunk struct {
	Recording string
	At        time.Duration // since the recording started
	Writer    string
	Number    int
	Last      bool // the writer has ended
	Content   []byte
}

// Begin inserts a recording.
func Begin(ctx context.Context, q storage.Querier, r Recording) error {
	guest := 0
	if r.Owner.Guest {
		guest = 1
	}
	transcript := 0
	if r.Transcript {
		transcript = 1
	}
	_, err := q.ExecContext(
		ctx,
		`INSERT INTO recordings (id, conversation, room, owner, name, guest, holder, space, began_at, heard_at, transcript)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $9, $10)`,
		r.ID,
		r.Conversation,
		r.Room,
		r.Owner.ID,
		r.Owner.Name,
		guest,
		r.Holder,
		r.Space,
		r.Began.UnixMilli(),
		transcript,
	)
	if err != nil {
		return fmt.Errorf("begin a recording: %w", err)
	}
	return nil
}

// Add stores a chunk and returns the updated recording, or ErrGone.
func Add(ctx context.Context, q storage.Querier, p Chunk, now time.Time) (r Recording, err error) {
	r.ID = p.Recording
	err = q.QueryRowContext(ctx, `UPDATE recordings SET heard_at = $1, bytes = bytes + $2 WHERE id = $3 AND claimed_at = 0
		RETURNING conversation, room, owner, holder, space, bytes, ended_at`, now.UnixMilli(), len(p.Content), p.Recording).
		Scan(&r.Conversation, &r.Room, &r.Owner.ID, &r.Holder, &r.Space, &r.Bytes, storage.OptionalTime(&r.Ended))
	if errors.Is(err, sql.ErrNoRows) {
		return r, ErrGone
	}
	if err != nil {
		return r, fmt.Errorf("update recording heartbeat: %w", err)
	}
	if len(p.Content) == 0 && !p.Last && p.Number > 0 {
		return r, nil // heartbeat only
	}
	if p.Content == nil {
		p.Content = []byte{} // not NULL
	}
	last := 0
	if p.Last {
		last = 1
	}
	_, err = q.ExecContext(
		ctx,
		`INSERT INTO recording_pieces (recording, at, writer, number, last, content) VALUES ($1, $2, $3, $4, $5, $6)
		ON CONFLICT DO NOTHING`,
		p.Recording,
		p.At.Milliseconds(),
		p.Writer,
		p.Number,
		last,
		p.Content,
	)
	if err != nil {
		return r, fmt.Errorf("store recording chunk: %w", err)
	}
	return r, nil
}

// AddSpace increases a recording's reserved space.
func AddSpace(ctx context.Context, q storage.Querier, id string, more int64) error {
	_, err := q.ExecContext(ctx, `UPDATE recordings SET space = space + $1 WHERE id = $2`, more, id)
	if err != nil {
		return fmt.Errorf("update reserved recording space: %w", err)
	}
	return nil
}

// End marks a recording as ended. The first cause wins.
func End(ctx context.Context, q storage.Querier, id, cause string, now time.Time) error {
	_, err := q.ExecContext(ctx, `UPDATE recordings SET ended_at = $1, cause = $2 WHERE id = $3 AND ended_at = 0`,
		now.UnixMilli(), cause, id)
	if err != nil {
		return fmt.Errorf("end a recording: %w", err)
	}
	return nil
}

// Ended returns the recordings that have ended or had no heartbeat since silent, except those claimed since claimed.
func Ended(ctx context.Context, from storage.Reader, silent, claimed time.Time) ([]Recording, error) {
	return list(ctx, from, `(ended_at > 0 OR heard_at < $1) AND claimed_at < $2`,
		silent.UnixMilli(), claimed.UnixMilli())
}

// StartedBy returns the recordings that a user has started.
func StartedBy(ctx context.Context, q storage.Querier, user string) ([]Recording, error) {
	return list(ctx, q, `owner = $1`, user)
}

func list(ctx context.Context, from storage.Reader, condition string, args ...any) (found []Recording, err error) {
	found, err = storage.All(ctx, from,
		`SELECT id, conversation, room, owner, name, guest, holder, space, bytes, began_at, heard_at, ended_at,
		cause, transcript FROM recordings WHERE `+condition+` ORDER BY began_at`, args,
		func(r *Recording) []any {
			return []any{
				&r.ID, &r.Conversation, &r.Room, &r.Owner.ID, &r.Owner.Name, &r.Owner.Guest, &r.Holder, &r.Space,
				&r.Bytes, storage.OptionalTime(&r.Began), storage.OptionalTime(&r.Heartbeat),
				storage.OptionalTime(&r.Ended), &r.Cause, &r.Transcript,
			}
		})
	if err != nil {
		return nil, fmt.Errorf("list recordings: %w", err)
	}
	return found, nil
}

// Retains reports whether a conversation exists and retains its messages. A removed one has keep 0.
func Retains(ctx context.Context, q storage.Querier, conversation int64) (retains bool, err error) {
	err = q.QueryRowContext(ctx, `SELECT count(*) > 0 FROM conversations WHERE id = $1 AND keep <> 0`, conversation).
		Scan(&retains)
	if err != nil {
		return false, fmt.Errorf("read the retention of a recorded room: %w", err)
	}
	return retains, nil
}

// Exclude leaves a user's tracks out of all recordings that are not posted yet.
func Exclude(ctx context.Context, q storage.Querier, user string) error {
	// The update locks the rows, so that none is deleted before the insert refers to it.
	if _, err := q.ExecContext(ctx, `UPDATE recordings SET bytes = bytes`); err != nil {
		return fmt.Errorf("lock recordings: %w", err)
	}
	_, err := q.ExecContext(ctx, `INSERT INTO recording_exclusions (recording, speaker)
		SELECT id, CAST($1 AS TEXT) FROM recordings WHERE true ON CONFLICT DO NOTHING`, user)
	if err != nil {
		return fmt.Errorf("exclude a user from recordings: %w", err)
	}
	return nil
}

// Excluded returns the users whose tracks are left out of a recording.
func Excluded(ctx context.Context, q storage.Querier, id string) (users []string, err error) {
	users, err = storage.Column[string](ctx, q, `SELECT speaker FROM recording_exclusions WHERE recording = $1`, id)
	if err != nil {
		return nil, fmt.Errorf("read the users excluded from a recording: %w", err)
	}
	return users, nil
}

// Writing reports whether a node may still add chunks.
func Writing(ctx context.Context, q storage.Querier, id string) (writing bool, err error) {
	err = q.QueryRowContext(ctx, `SELECT count(*) > 0 FROM (
		SELECT writer FROM recording_pieces WHERE recording = $1 GROUP BY writer HAVING max(last) = 0) AS open`, id).Scan(&writing)
	if err != nil {
		return false, fmt.Errorf("check recording writers: %w", err)
	}
	return writing, nil
}

// Claim claims a recording for finalization. It reports false if another claim is no older than since.
func Claim(ctx context.Context, q storage.Querier, id string, now, since time.Time) (bool, error) {
	n, err := storage.Affected(q.ExecContext(ctx,
		`UPDATE recordings SET claimed_at = $1 WHERE id = $2 AND claimed_at < $3`,
		now.UnixMilli(), id, since.UnixMilli()))
	if err != nil {
		return false, fmt.Errorf("claim a recording: %w", err)
	}
	return n == 1, nil
}

// Unclaim allows a failed finalization to be retried. The recording still accepts no chunks.
func Unclaim(ctx context.Context, q storage.Querier, id string) error {
	if _, err := q.ExecContext(ctx, `UPDATE recordings SET claimed_at = 1 WHERE id = $1`, id); err != nil {
		return fmt.Errorf("release recording claim: %w", err)
	}
	return nil
}

// Chunks returns up to limit chunks that follow after, in time order. The zero Chunk starts at the beginning.
func Chunks(ctx context.Context, from storage.Reader, id string, after Chunk, limit int) (found []Chunk, err error) {
	if after.Writer == "" {
		after.At = -time.Millisecond
	}
	err = storage.Each(ctx, from, `SELECT at, writer, number, content FROM recording_pieces
		WHERE recording = $1 AND (at, writer, number) > ($2, $3, $4) ORDER BY at, writer, number LIMIT $5`,
		[]any{id, after.At.Milliseconds(), after.Writer, after.Number, limit}, func(scan func(...any) error) error {
			p := Chunk{Recording: id}
			var at int64
			err := scan(&at, &p.Writer, &p.Number, &p.Content)
			p.At = time.Duration(at) * time.Millisecond
			found = append(found, p)
			return err
		})
	if err != nil {
		return nil, fmt.Errorf("read a recording: %w", err)
	}
	return found, nil
}

// ReleaseSpace clears a recording's reservation and returns its size.
func ReleaseSpace(ctx context.Context, q storage.Querier, id string) (space int64, err error) {
	err = q.QueryRowContext(ctx, `SELECT space FROM recordings WHERE id = $1`, id).Scan(&space)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, nil
	}
	if err == nil {
		_, err = q.ExecContext(ctx, `UPDATE recordings SET space = 0 WHERE id = $1`, id)
	}
	if err != nil {
		return 0, fmt.Errorf("release recording space: %w", err)
	}
	return space, nil
}

// Remove deletes a recording and its chunks.
func Remove(ctx context.Context, q storage.Querier, id string) error {
	if _, err := q.ExecContext(ctx, `DELETE FROM recordings WHERE id = $1`, id); err != nil {
		return fmt.Errorf("delete recording: %w", err)
	}
	return nil
}
