package storage_test

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/metricstest"
)

func TestWriteAndRead(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		insert := func(q storage.Querier) error {
			_, err := q.ExecContext(t.Context(), `INSERT INTO settings (name, value) VALUES ($1, $2)`, "greeting", "你好")
			return err
		}
		require.NoError(t, db.Write(t.Context(), insert))
		require.True(t, storage.IsDuplicate(db.Write(t.Context(), insert)))
		var value string
		database.Scan(t, db, &value, `SELECT value FROM settings WHERE name = $1`, "greeting")
		require.Equal(t, "你好", value)

		require.Error(t, db.Read(t.Context(),
			func(q storage.Querier) error { return q.QueryRowContext(t.Context(), `SELECT nonsense`).Scan(&value) }))
		seen := metricstest.Values(t, db, "")
		require.InDelta(t, 1, seen["hubbub_database_up"], 0)
		require.InDelta(t, 1, seen["hubbub_database_errors_total failed"], 0,
			"a duplicate row is not a database failure")
	})
}

func TestOpenRejectsLockedOrNewerDatabase(t *testing.T) {
	t.Parallel()
	at, log := storage.Location{File: filepath.Join(t.TempDir(), "hubbub.db")}, slog.New(slog.DiscardHandler)
	db := database.Open(t, at)
	_, err := storage.Open(t.Context(), at, log)
	require.ErrorContains(t, err, "in use by another Hubbub")

	database.Exec(t, db, `INSERT INTO schema (version_id, is_applied) VALUES (9999, 1)`)
	require.NoError(t, db.Close())
	_, err = storage.Open(t.Context(), at, log)
	require.ErrorContains(t, err, "written by a newer Hubbub")
}

func TestDatabaseFilesArePrivate(t *testing.T) {
	t.Parallel()
	at := storage.Location{File: filepath.Join(t.TempDir(), "hubbub.db")}
	require.NoError(t, os.WriteFile(at.File, nil, 0o644))
	put(t, database.Open(t, at), "a")
	files, err := filepath.Glob(at.File + "*")
	require.NoError(t, err)
	require.Len(t, files, 4)
	for _, file := range files {
		info, err := os.Stat(file)
		require.NoError(t, err)
		require.Equal(t, os.FileMode(0o600), info.Mode(), file)
	}
}

func TestPostgresOutageAndRecovery(t *testing.T) {
	t.Parallel()
	server := database.NewPostgres(t)
	db := database.Open(t, storage.Location{Postgres: server.URL()})
	write := func(name string) error {
		return db.Write(t.Context(), func(q storage.Querier) error {
			_, err := q.ExecContext(t.Context(), `INSERT INTO settings (name, value) VALUES ($1, '')`, name)
			return err
		})
	}
	require.NoError(t, write("before"))
	server.Kill()
	require.ErrorIs(t, write("away"), storage.ErrUnavailable)
	seen := metricstest.Values(t, db, "")
	require.Zero(t, seen["hubbub_database_up"])
	require.Positive(t, seen["hubbub_database_errors_total away"])
	server.Restart()
	require.NoError(t, write("after"))
	var n int
	database.Scan(t, db, &n, `SELECT count(*) FROM settings`)
	require.Equal(t, 2, n)
}
