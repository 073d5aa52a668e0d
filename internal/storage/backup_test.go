package storage_test

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/logcapture"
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

	waiting, err := storage.Restore(t.Context(), at, backup, storage.Extras{}, log)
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
	waiting, err = storage.Restore(t.Context(), elsewhere, backup, storage.Extras{}, log)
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
		_, err := storage.Restore(t.Context(), at, file, storage.Extras{}, log)
		require.ErrorContains(t, err, reason)
	}
	left, err := filepath.Glob(at.File + ".*")
	require.NoError(t, err)
	require.Equal(t, []string{at.File + ".lock"}, left)
}

// stage restores a backup with the setting "backup" and a key, while a server runs on one with "live". It stops the
// server.
func stage(t *testing.T) (at storage.Location, key string) {
	t.Helper()
	at, backup := storage.Location{File: filepath.Join(t.TempDir(), "hubbub.db")}, filepath.Join(t.TempDir(), "backup")
	key = filepath.Join(filepath.Dir(at.File), "key")
	require.NoError(t, os.WriteFile(key, []byte("live"), 0o600))
	db := database.Open(t, at)
	put(t, db, "backup")
	require.NoError(t, storage.Backup(t.Context(), at, backup))
	database.Exec(t, db, `UPDATE settings SET name = 'live'`)
	_, err := storage.Restore(t.Context(), at, backup, storage.Extras{Files: map[string]string{"key": "backup"}},
		slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	_, pending := storage.PendingRestore(at)
	require.True(t, pending)
	require.NoError(t, db.Close())
	return at, key
}

func TestStagedRestoreIsAllOrNothing(t *testing.T) {
	t.Parallel()
	late := time.Now().Add(-storage.RestoreTTL - time.Minute)
	for name, c := range map[string]struct {
		then func(at storage.Location) error
		want string
	}{
		"restart":   {func(storage.Location) error { return nil }, "backup"},
		"cancelled": {storage.CancelRestore, "live"},
		"expired":   {func(at storage.Location) error { return os.Chtimes(at.File+".restored", late, late) }, "live"},
		"killed while switching, and restarted much later": {func(at storage.Location) error {
			return errors.Join(os.Chtimes(at.File+".restored", late, late),
				os.Rename(at.File+".restored", at.File+".restoring-1"), os.Rename(at.File, at.File+".1"))
		}, "backup"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			at, key := stage(t)
			require.NoError(t, c.then(at))
			require.Equal(t, c.want, names(t, at))
			require.Equal(t, c.want, logcapture.File(t, key))
			left, err := filepath.Glob(at.File + ".restor*")
			require.NoError(t, err)
			require.Empty(t, left)
		})
	}
}
