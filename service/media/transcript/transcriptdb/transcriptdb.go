// Package transcriptdb stores the transcripts of recordings, and the jobs that write them. Both are deleted with the
// recording's file.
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

// Line is a TranscriptLine of the protocol: one utterance in a recording.
type Line struct {
	// The index in the recording's `speakers`.
	Speaker int `json:"speaker"`
	// Milliseconds since the recording began.
	Start int64  `json:"start"`
	End   int64  `json:"end"`
	Text  string `json:"text"`
}

// Lines returns a recording's transcript so far, in order of time.
func Lines(ctx context.Context, q storage.Querier, file string) ([]Line, error) {
	lines := []Line{}
	err := storage.Each(ctx, q, `SELECT speaker, start_ms, end_ms, body FROM transcript_lines WHERE file = $1 ORDER BY start_ms, speaker`, []any{file},
		func(scan func(...any) error) error {
			var l Line
			err := scan(&l.Speaker, &l.Start, &l.End, &l.Text)
			lines = append(lines, l)
			return err
		})
	if err != nil {
		return nil, fmt.Errorf("read a transcript: %w", err)
	}
	return lines, nil
}

// AddLine stores a line. Call it in the transaction of Save.
func AddLine(ctx context.Context, q storage.Querier, file string, l Line) error {
	_, err := q.ExecContext(ctx, `INSERT INTO transcript_lines (file, speaker, start_ms, end_ms, body) VALUES ($1, $2, $3, $4, $5) ON CONFLICT DO NOTHING`,
		file, l.Speaker, l.Start, l.End, l.Text)
	if err != nil {
		return fmt.Errorf("store a transcript line: %w", err)
	}
	return nil
}

// Intervals are pairs of start and end, in milliseconds and in order.
type Intervals [][2]int64

// Job is the progress of one transcript.
type Job struct {
	File     string
	Music    []Intervals // by track
	Speaker  int         // the track to continue with
	Done     time.Duration
	Bytes    int
	Failures int
	due      int64
}

// AddJob queues a recording, unless its file is gone or it is queued already.
func AddJob(ctx context.Context, q storage.Querier, file string, music []Intervals, now time.Time) error {
	encoded, err := json.Marshal(music)
	if err == nil {
		_, err = q.ExecContext(ctx, `INSERT INTO transcript_jobs (file, music, due_at)
			SELECT id, CAST($2 AS TEXT), CAST($3 AS BIGINT) FROM files WHERE id = $1 ON CONFLICT DO NOTHING`, file, string(encoded), now.UnixMilli())
	}
	if err != nil {
		return fmt.Errorf("queue a transcript: %w", err)
	}
	return nil
}

// Next returns the job that has been due longest, or ErrNoJob. Save claims it.
func Next(ctx context.Context, q storage.Querier, now time.Time) (j Job, err error) {
	var music string
	var done int64
	err = q.QueryRowContext(ctx, `SELECT file, music, speaker, done_ms, bytes, failures, due_at FROM transcript_jobs WHERE due_at <= $1 ORDER BY due_at LIMIT 1`,
		now.UnixMilli()).Scan(&j.File, &music, &j.Speaker, &done, &j.Bytes, &j.Failures, &j.due)
	if errors.Is(err, sql.ErrNoRows) {
		return j, ErrNoJob
	}
	if err != nil {
		return j, fmt.Errorf("find a transcript job: %w", err)
	}
	j.Done = time.Duration(done) * time.Millisecond
	return j, json.Unmarshal([]byte(music), &j.Music)
}

// Save stores a job's progress, and keeps other nodes from it until due. It returns the job to pass to the next call,
// or ErrNoJob if another node has saved it in between.
func Save(ctx context.Context, q storage.Querier, j Job, due time.Time) (Job, error) {
	result, err := q.ExecContext(ctx, `UPDATE transcript_jobs SET speaker = $1, done_ms = $2, bytes = $3, failures = $4, due_at = $5 WHERE file = $6 AND due_at = $7`,
		j.Speaker, j.Done.Milliseconds(), j.Bytes, j.Failures, due.UnixMilli(), j.File, j.due)
	if err != nil {
		return j, fmt.Errorf("save a transcript job: %w", err)
	}
	if n, err := result.RowsAffected(); err != nil || n == 0 {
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
