package database

import (
	"testing"

	"hubbub/internal/storage"
	"hubbub/test/helpers/wait"
)

// Overlap runs first in a PostgreSQL transaction and commits once second blocks on one of its locks. Thus second starts
// before the changes are visible and finishes afterwards.
func Overlap(t *testing.T, db *storage.DB, first func(storage.Querier) error, second func() error) {
	t.Helper()
	done := make(chan error, 1)
	err := db.Write(t.Context(), func(q storage.Querier) error {
		if err := first(q); err != nil {
			return err
		}
		go func() { done <- second() }()
		wait.Until(t, "the second transaction to need the first one's lock", func() bool {
			waiting, err := storage.One[int](t.Context(), db, `SELECT count(*) FROM pg_stat_activity
					WHERE datname = current_database() AND wait_event_type = 'Lock'`)
			return err == nil && waiting > 0
		})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := <-done; err != nil {
		t.Fatal(err)
	}
}
