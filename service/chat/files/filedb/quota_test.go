package filedb_test

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/service/chat/files/filedb"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/tasks"
)

func TestAPIKeyRoomsAreExemptFromUserQuota(t *testing.T) {
	t.Parallel()
	db := database.File(t)
	blobs, err := blob.OpenFolder(t.TempDir())
	require.NoError(t, err)
	ctx, running := tasks.Group(t)
	store := filedb.New(ctx, filedb.Config{
		DB:     db,
		Blobs:  blobs,
		Limits: filedb.Limits{File: 10, Room: 10, Person: 15, Total: 100},
		Log:    slog.New(slog.DiscardHandler),
	}, running)
	record := func(creator string, conversation, bytes int64) error {
		return db.Write(ctx,
			func(q storage.Querier) error { return store.Reserve(ctx, q, creator, conversation, bytes) })
	}
	require.NoError(t, record("ada", 1, 10))
	require.ErrorIs(t, record("ada", 2, 10), filedb.ErrQuota)
	require.NoError(t, record("key:backend", 3, 10))
	require.NoError(t, record("key:backend", 4, 10))
	require.ErrorIs(t, record("key:backend", 5, 11), filedb.ErrQuota, "the limit of a room still applies")
}
