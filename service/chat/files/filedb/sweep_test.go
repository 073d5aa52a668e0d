package filedb_test

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/test/helpers/database"
)

func TestNoFileIsDeletedWhileRestoreIsStaged(t *testing.T) {
	t.Parallel()
	at := storage.Location{File: filepath.Join(t.TempDir(), "hubbub.db")}
	empty, err := database.EmptyFile()
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(at.File, empty, 0o600))
	synctest.Test(t, func(t *testing.T) {
		s, backup := open(t, database.Open(t, at)), filepath.Join(t.TempDir(), "backup.db")
		s.file("needed")
		require.NoError(t, storage.Backup(t.Context(), at, backup))
		waiting, err := storage.Restore(t.Context(), at, backup, storage.Extras{}, slog.New(slog.DiscardHandler))
		require.NoError(t, err)
		require.True(t, waiting)
		require.NoError(t, s.Remove(t.Context(), "ada", "needed"))
		synctest.Wait()
		require.Equal(t, 1, s.left())

		require.NoError(t, storage.CancelRestore(at))
		s.Sweep()
		synctest.Wait()
		require.Zero(t, s.left())
	})
}
