package recorddb_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/media/recording/recorddb"
	"hubbub/test/helpers/database"
)

func TestExclusionsAreDeletedWithRecording(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		ctx := t.Context()
		require.NoError(t, db.Write(ctx, func(q storage.Querier) error {
			require.NoError(t, recorddb.Begin(ctx, q,
				recorddb.Recording{ID: "r1", Conversation: 7, Owner: person.Person{ID: "ada"}, Began: time.Now()}))
			for range 2 {
				require.NoError(t, recorddb.Exclude(ctx, q, "bea"))
			}
			started, err := recorddb.StartedBy(ctx, q, "ada")
			require.NoError(t, err)
			require.Len(t, started, 1)
			retains, err := recorddb.Retains(ctx, q, 7)
			require.NoError(t, err)
			require.False(t, retains, "a conversation that does not exist")
			excluded, err := recorddb.Excluded(ctx, q, "r1")
			require.NoError(t, err)
			require.Equal(t, []string{"bea"}, excluded)

			require.NoError(t, recorddb.Remove(ctx, q, "r1"))
			excluded, err = recorddb.Excluded(ctx, q, "r1")
			require.Empty(t, excluded)
			return err
		}))
	})
}
