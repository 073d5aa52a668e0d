// Package transcriptdb stores the jobs that transcribe recordings. A job is deleted with the recording's file. The
// resulting lines are part of the recording's message; see package postdb.
package transcriptdb

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"hubbub/internal/storage"
)

// ErrNoJob means that no job is due, or that a claimed job was deleted or taken over.
var ErrNoJob = errors.New("no transcript job")

// Intervals are pairs of start and end, in milliseconds and in order.
type Intervals [][2]int64

// Job is the progress of one transcript.
type Job struct {
	File     string
	Music    []Intervals // by track
	Hints    Hints
	Speaker  int // the track to continue with
	Done     time.Duration
	Bytes    int
	Failures int
	due      int64
}

// AddJob queues a recording, unless its file is gone or it is queued already.
func AddJob(ctx context.Context, q storage.Querier, file string, music []Intervals, hints Hints, now time.Time) error {
	encodedMusic, _ := json.Marshal(music) // both have only numbers, strings and booleans
	encodedHints, _ := json.Marshal(hints)
	_, err := q.ExecContext(ctx, `INSERT INTO transcript_jobs (file, music, hints, due_at)
		SELECT id, CAST($2 AS TEXT), CAST($3 AS TEXT), CAST($4 AS BIGINT) FROM files WHERE id = $1
		ON CONFLICT DO NOTHING`, file, string(encodedMusic), string(encodedHints), now.UnixMilli())
	if err != nil {
		return fmt.Errorf("queue a transcript: %w", err)
	}
	return nil
}

// Next returns the job that has been due longest, or ErrNoJob. Save claims it.
func Next(ctx context.Context, q storage.Querier, now time.Time) (j Job, err error) {
	var music, hints string
	var done int64
	err = q.QueryRowContext(ctx, `SELECT file, music, hints, speaker, done_ms, bytes, failures, due_at
		FROM transcript_jobs WHERE due_at <= $1 ORDER BY due_at LIMIT 1`,
		now.UnixMilli()).
		Scan(&j.File, &music, &hints, &j.Speaker, &done, &j.Bytes, &j.Failures, &j.due)
	if errors.Is(err, sql.ErrNoRows) {
		return j, ErrNoJob
	}
	if err != nil {
		return j, fmt.Errorf("find a transcript job: %w", err)
	}
	j.Done = time.Duration(done) * time.Millisecond
	return j, errors.Join(json.Unmarshal([]byte(music), &j.Music), json.Unmarshal([]byte(hints), &j.Hints))
}

// Save stores a job's progress, and keeps other nodes from it until due. It returns the job to pass to the next call,
// or ErrNoJob if another node has saved it in between.
func Save(ctx context.Context, q storage.Querier, j Job, due time.Time) (Job, error) {
	n, err := storage.Affected(q.ExecContext(ctx,
		`UPDATE transcript_jobs SET speaker = $1, done_ms = $2, bytes = $3, failures = $4, due_at = $5
		WHERE file = $6 AND due_at = $7`,
		j.Speaker, j.Done.Milliseconds(), j.Bytes, j.Failures, due.UnixMilli(), j.File, j.due))
	if err != nil {
		return j, fmt.Errorf("save a transcript job: %w", err)
	}
	if n == 0 {
		return j, ErrNoJob
	}
	j.due = due.UnixMilli()
	return j, nil
}

// RemoveJob deletes a job, but not its lines.
func RemoveJob(ctx context.Context, q storage.Querier, file string) error {
	if _, err := q.ExecContext(ctx, `DELETE FROM transcript_jobs WHERE file = $1`, file); err != nil {
		return fmt.Errorf("delete a transcript job: %w", err)
	}
	return nil
}
