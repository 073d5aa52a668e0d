package backup

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRotationKeepsALastCopyThatWasUnreadable(t *testing.T) {
	t.Parallel()
	s, r := newSite(t, "", ""), &Repository{folder{root: t.TempDir()}}
	s.upload("abc", "hello")
	first, err := r.Add(t.Context(), s.Server, nil)
	require.NoError(t, err)
	require.NoError(t, os.Remove(s.Uploads.object("abc.1").String()))
	last := first.places("abc.1")[0]
	require.NoError(t, os.Remove(last.String()))
	require.NoError(t, os.Symlink(last.String(), last.String())) // ELOOP, even for root

	second, err := r.Add(t.Context(), s.Server, nil)
	require.NoError(t, err)
	require.Len(t, second.Lacking, 1)
	_, err = r.Rotate(t.Context(), second.Backup, 1)
	require.ErrorContains(t, err, "last copy of the upload abc.1")

	require.NoError(t, os.Remove(last.String()))
	write(t, last, "hello")
	third, err := r.Add(t.Context(), s.Server, nil)
	require.NoError(t, err)
	_, err = r.Rotate(t.Context(), third.Backup, 1)
	require.NoError(t, err)
	require.NoFileExists(t, first.String())
	require.Equal(t, "hello", read(t, third.places("abc.1")[0]))
}

func TestRotationKeepsABackupOfUnknownOrigin(t *testing.T) {
	t.Parallel()
	s, r := newSite(t, "", ""), &Repository{folder{root: t.TempDir()}}
	old := newBackup(r.store, "hubbub-20000101-000000/"+databaseFile)
	write(t, old.database, "a damaged database without a manifest")
	made, err := r.Add(t.Context(), s.Server, nil)
	require.NoError(t, err)
	_, err = r.Rotate(t.Context(), made.Backup, 1)
	require.ErrorContains(t, err, "may be another server's backup")
	require.FileExists(t, old.String())
}
