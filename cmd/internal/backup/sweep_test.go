package backup

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/s3"
)

func TestBucketKeepsUploadsOfBackupWithoutManifest(t *testing.T) {
	t.Parallel()
	r, err := OpenRepository("s3+http://key:secret@" + s3.Start(t) + "/files/backups?region=us-east-1")
	require.NoError(t, err)
	lost := newSite(t, "", "")
	lost.upload("abc", "hello")
	old, err := r.Add(t.Context(), lost.Server, nil)
	require.NoError(t, err)
	require.NoError(t, r.store.remove(t.Context(), old.manifest.name))
	made, err := r.Add(t.Context(), newSite(t, "", "").Server, nil)
	require.NoError(t, err)
	_, err = r.Rotate(t.Context(), made.Backup, 7)
	require.ErrorContains(t, err, "has no manifest")
	require.Equal(t, "hello", read(t, old.places("abc.1")[0]))
}
