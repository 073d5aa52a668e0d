package filedb

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"

	"hubbub/internal/storage"
)

// States of a recording's transcript.
const (
	TranscriptPending = "pending"
	TranscriptReady   = "ready"
	TranscriptFailed  = "failed"
)

// Line is a TranscriptLine of the protocol: one utterance in a recording.
type Line struct {
	// The index in the recording's `speakers`.
	Speaker int `json:"speaker"`
	// Milliseconds since the recording began.
	Start int64  `json:"start"`
	End   int64  `json:"end"`
	Text  string `json:"text"`
	// The speech was not transcribed. `text` is then "[not transcribed]".
	Gap bool `json:"gap,omitempty"`
}

// PostOf returns the message that a file is attached to, or ErrNotFound.
func PostOf(ctx context.Context, q storage.Querier, id string) (conversation int64, seq int, err error) {
	err = q.QueryRowContext(ctx, `SELECT conversation, seq FROM files WHERE id = $1 AND conversation > 0`, id).
		Scan(&conversation, &seq)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, 0, ErrNotFound
	}
	if err != nil {
		return 0, 0, fmt.Errorf("find the message of a file: %w", err)
	}
	return conversation, seq, nil
}

// UpdateDetails replaces the description of a file.
func UpdateDetails(ctx context.Context, q storage.Querier, f File) error {
	details, err := json.Marshal(f)
	if err == nil {
		_, err = q.ExecContext(ctx, `UPDATE files SET details = $1 WHERE id = $2`, string(details), f.ID)
	}
	if err != nil {
		return fmt.Errorf("update the details of a file: %w", err)
	}
	return nil
}
