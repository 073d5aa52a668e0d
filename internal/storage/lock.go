package storage

import (
	"context"
	"fmt"
	"hash/fnv"
)

// Serialize makes the transactions that pass the same name run one after another, on all nodes. Call it in [DB.Write]
// before a check that spans rows, such as a count: PostgreSQL lets others commit between two statements
// (https://www.postgresql.org/docs/current/explicit-locking.html#ADVISORY-LOCKS). SQLite has a single writer.
func (db *DB) Serialize(ctx context.Context, q Querier, name string) error {
	if !db.Postgres() {
		return nil
	}
	key := fnv.New32a()
	_, _ = key.Write([]byte("hubbub " + name)) // never fails
	if _, err := q.ExecContext(ctx, `SELECT pg_advisory_xact_lock($1)`, int64(key.Sum32())); err != nil {
		return fmt.Errorf("lock %s: %w", name, err)
	}
	return nil
}
