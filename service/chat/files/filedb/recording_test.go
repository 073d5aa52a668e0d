package filedb_test

import (
	"io"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/service/chat/files/filedb"
	"hubbub/test/helpers/database"
)

func TestRecordingOfARestoredBackupKeepsTheFinishedFile(t *testing.T) {
	database.Each(t, func(t *testing.T, db *storage.DB) {
		s, ctx := open(t, db), t.Context()
		finished, short := s.hello(), s.hello()
		defer blob.Discard(finished)
		defer blob.Discard(short)
		require.NoError(t, s.Blobs.Put(ctx, "show.1", finished))
		require.NoError(t, short.Truncate(2))
		u := filedb.Upload{File: filedb.File{ID: "show", Size: 2}, Owner: "ada", QuotaKey: "user ada", Length: 2}
		settle := func(storage.Querier) error { return nil }
		require.NoError(t, s.StoreRecording(ctx, u, int64(room(t, db, "tea", 30)), short, settle))

		kept := blob.Open(ctx, s.Blobs, "show.1", 5)
		stored, err := s.Get(ctx, "show")
		require.NoError(t, err)
		for size, content := range map[int]*blob.Reader{5: kept, 2: s.Open(ctx, stored)} {
			read, err := io.ReadAll(content)
			require.NoError(t, err)
			require.Len(t, read, size)
			require.NoError(t, content.Close())
		}
	})
}
