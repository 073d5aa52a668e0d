package sounddb_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/voice/roomcatalog/roomdb"
	"hubbub/service/voice/soundboard/sounddb"
	"hubbub/test/helpers/database"
)

func TestSoundsAreDeletedWithTheirOwner(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		ctx := t.Context()
		for id, owner := range map[string]string{"kettle": "ada", "horn": "ben", "drum": "ben"} {
			database.Exec(
				t,
				db,
				`INSERT INTO files (id, owner, holder, space, length, content, metadata, details, expires_at)
				VALUES ($1, $2, $2, 5, 5, 1, '', '{}', $3)`,
				id,
				owner,
				time.Now().Add(time.Hour).UnixMilli(),
			)
		}
		require.NoError(t, db.Write(ctx, func(q storage.Querier) error {
			key, err := roomdb.Create(ctx, q, roomdb.Room{Name: "tea", CreatedAt: time.Now()},
				person.Person{ID: "ada", Name: "Ada"})
			require.NoError(t, err)
			left := func() (ids []string) {
				all, err := sounddb.List(ctx, q, key)
				require.NoError(t, err)
				for _, s := range all {
					ids = append(ids, s.By+" "+s.ID)
				}
				return ids
			}
			for _, id := range []string{"kettle", "horn", "drum"} {
				require.NoError(t, sounddb.Add(ctx, q, key, sounddb.Sound{ID: id, Name: id, Emoji: "🎵"}))
			}
			require.ErrorIs(t, sounddb.Add(ctx, q, key+1, sounddb.Sound{ID: "kettle"}), sounddb.ErrNoRoom)
			require.ElementsMatch(t, []string{"ada kettle", "ben horn", "ben drum"}, left())
			found, err := sounddb.Remove(ctx, q, key, "drum")
			require.NoError(t, err)
			require.True(t, found)
			own, err := sounddb.Of(ctx, q, "ben")
			require.NoError(t, err)
			require.Len(t, own, 1)
			require.Equal(t, "tea", own[0].Room)
			require.NoError(t, sounddb.Forget(ctx, q, "ben"))
			require.Equal(t, []string{"ada kettle"}, left())
			return nil
		}))
	})
}
