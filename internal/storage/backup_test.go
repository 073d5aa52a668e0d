package storage_test

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/test/database"
)

func put(t *testing.T, db *storage.DB, name string) {
	t.Helper()
	database.Exec(t, db, `INSERT INTO settings (name, value) VALUES ($1, '')`, name)
}

// names returns the names that put stored, joined by spaces.
func names(t *testing.T, at storage.Location) (all string) {
	t.Helper()
	db := database.Open(t, at)
	database.Scan(t, db, &all, `SELECT group_concat(name, ' ' ORDER BY name) FROM settings`)
	require.NoError(t, db.Close())
	return all
}

func TestRestoreTakesEffectAtRestart(t *testing.T) {
	t.Parallel()
	log := slog.New(slog.DiscardHandler)
	folder := t.TempDir()
	at, backup := storage.Location{File: filepath.Join(folder, "hubbub.db")}, filepath.Join(t.TempDir(), "backup 1%.db")
	db := database.Open(t, at)
	put(t, db, "a")
	require.NoError(t, storage.Backup(t.Context(), at, backup))
	info, err := os.Stat(backup)
	require.NoError(t, err)
	require.Equal(t, os.FileMode(0o600), info.Mode())
	put(t, db, "b")

	waiting, err := storage.Restore(t.Context(), at, backup, log)
	require.NoError(t, err)
	require.True(t, waiting)
	put(t, db, "c") // the server still runs
	require.NoError(t, db.Close())
	require.Equal(t, "a", names(t, at))
	former, err := filepath.Glob(filepath.Join(folder, "hubbub.db.2*"))
	require.NoError(t, err)
	require.NotEmpty(t, former)
	require.Equal(t, "a b c", names(t, storage.Location{File: former[0]}))

	// Without a running server it takes effect immediately, even if there is no database yet.
	elsewhere := storage.Location{File: filepath.Join(t.TempDir(), "hubbub.db")}
	waiting, err = storage.Restore(t.Context(), elsewhere, backup, log)
	require.NoError(t, err)
	require.False(t, waiting)
	require.Equal(t, "a", names(t, elsewhere))
}

func TestRestoreRejectsInvalidBackups(t *testing.T) {
	t.Parallel()
	log := slog.New(slog.DiscardHandler)
	at := storage.Location{File: filepath.Join(t.TempDir(), "hubbub.db")}
	db := database.Open(t, at)
	put(t, db, "a")
	require.ErrorContains(t, storage.Backup(t.Context(), at, at.File), "own database")
	text, newer := filepath.Join(t.TempDir(), "text"), filepath.Join(t.TempDir(), "newer")
	require.NoError(t, os.WriteFile(text, []byte("Dear diary"), 0o600))
	database.Exec(t, db, `INSERT INTO schema (version_id, is_applied) VALUES (9999, 1)`)
	require.NoError(t, storage.Backup(t.Context(), at, newer))
	require.NoError(t, db.Close())
	for file, reason := range map[string]string{
		text: "not a Hubbub backup", newer: "newer Hubbub", filepath.Join(t.TempDir(), "missing"): "no such file",
		at.File: "own database",
	} {
		_, err := storage.Restore(t.Context(), at, file, log)
		require.ErrorContains(t, err, reason)
	}
	left, err := filepath.Glob(at.File + ".*")
	require.NoError(t, err)
	require.Equal(t, []string{at.File + ".lock"}, left)
}
