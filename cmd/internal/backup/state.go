package backup

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"time"

	"hubbub/internal/storage"
)

// statePrefix, followed by the repository, names the row of the settings table that the nodes of a cluster share.
const statePrefix = "backup schedule "

// record is the state of a schedule.
type record struct {
	Health

	Last    time.Time `json:"last,omitzero"`
	Failure string    `json:"failure,omitempty"`
	Retry   time.Time `json:"retry,omitzero"` // after a failure
	// Lease is the time until which a node is taken to be making a backup.
	Lease time.Time `json:"lease,omitzero"`
}

// changeShared applies change to the stored record, excluding other nodes, and returns the result.
func changeShared(ctx context.Context, db *storage.DB, name string, change func(*record)) (r record, err error) {
	err = db.Write(ctx, func(q storage.Querier) error {
		if err := db.Serialize(ctx, q, name); err != nil {
			return err
		}
		before, err := storage.One[string](ctx, q, `SELECT value FROM settings WHERE name = $1`, name)
		if err != nil && !errors.Is(err, sql.ErrNoRows) {
			return err
		}
		r = record{}
		_ = json.Unmarshal([]byte(before), &r) // without a record, a backup is due
		change(&r)
		after, err := json.Marshal(r)
		if err != nil || string(after) == before {
			return err
		}
		_, err = q.ExecContext(ctx, `INSERT INTO settings (name, value) VALUES ($1, $2)
			ON CONFLICT (name) DO UPDATE SET value = excluded.value`, name, string(after))
		return err
	})
	return r, err
}

// forgetSchedules removes the records from a snapshot, in which they would say that a backup is being made.
func forgetSchedules(ctx context.Context, q storage.Querier) error {
	_, err := q.ExecContext(ctx, `DELETE FROM settings WHERE name LIKE $1`, statePrefix+"%")
	return err
}
