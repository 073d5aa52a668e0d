// Package database provides test databases: SQLite on disk or in memory, and PostgreSQL on a private Unix socket. They
// are cleaned up with the test.
package database

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
)

// Each runs a test with every kind of database.
func Each(t *testing.T, test func(t *testing.T, db *storage.DB)) {
	t.Helper()
	t.Run("file", func(t *testing.T) {
		t.Parallel()
		test(t, File(t))
	})
	t.Run("memory", func(t *testing.T) {
		t.Parallel()
		test(t, Open(t, storage.Location{Memory: true}))
	})
	t.Run("postgres", func(t *testing.T) {
		t.Parallel()
		test(t, Open(t, storage.Location{Postgres: PostgresURL(t)}))
	})
}

// Open opens a database that is closed with the test.
func Open(t testing.TB, at storage.Location) *storage.DB {
	t.Helper()
	db, err := storage.Open(t.Context(), at, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := db.Close(); err != nil {
			t.Errorf("close the database: %v", err)
		}
	})
	return db
}

// File opens an empty, migrated SQLite database. It copies a template, which is faster than migrating.
func File(t testing.TB) *storage.DB {
	t.Helper()
	content, err := tables()
	require.NoError(t, err)
	at := storage.Location{File: filepath.Join(t.TempDir(), "hubbub.db")}
	require.NoError(t, os.WriteFile(at.File, content, 0o600))
	return Open(t, at)
}

// EmptyFile returns the content of a new SQLite database, which the caller must not change.
func EmptyFile() ([]byte, error) { return tables() }

// tables returns the file of a new database.
var tables = sync.OnceValues(func() ([]byte, error) {
	folder, err := os.MkdirTemp("", "tables")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(folder) //nolint:errcheck // the system removes it later
	at := storage.Location{File: filepath.Join(folder, "hubbub.db")}
	db, err := storage.Open(context.Background(), at, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	// Closing the last connection checkpoints the WAL (https://sqlite.org/wal.html).
	if err := db.Close(); err != nil {
		return nil, err
	}
	return os.ReadFile(at.File)
})

// Exec runs a statement in a write transaction.
func Exec(t testing.TB, db *storage.DB, query string, args ...any) {
	t.Helper()
	require.NoError(t, db.Write(t.Context(), func(q storage.Querier) error {
		_, err := q.ExecContext(t.Context(), query, args...)
		return err
	}))
}

// Scan reads a single value.
func Scan(t testing.TB, db *storage.DB, into any, query string, args ...any) {
	t.Helper()
	require.NoError(t, db.Read(t.Context(), func(q storage.Querier) error {
		return q.QueryRowContext(t.Context(), query, args...).Scan(into)
	}))
}

// Plan returns SQLite's query plan (https://sqlite.org/eqp.html). SCAN indicates a full table scan.
func Plan(t testing.TB, db *storage.DB, query string, args ...any) string {
	t.Helper()
	plan, err := storage.All(t.Context(), db, `EXPLAIN QUERY PLAN `+query, args,
		func(step *string) []any { return []any{new(int), new(int), new(int), step} })
	require.NoError(t, err)
	return strings.Join(plan, "\n")
}

// Count returns the number of rows in a table, whose name a WHERE clause may follow.
func Count(t *testing.T, db *storage.DB, table string) (n int) {
	t.Helper()
	Scan(t, db, &n, `SELECT count(*) FROM `+table)
	return n
}
