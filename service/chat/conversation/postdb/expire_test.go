package postdb_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/service/chat/conversation/postdb"
)

func TestExpireStopsWhenThePeriodIsLifted(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		for _, id := range []postdb.ID{room(t, s, "tea", -1), room(t, s, "milk", -1)} {
			for range 250 {
				s.Append(postdb.Draft{Conversation: id, From: ada, Text: "old", Time: time.Now().AddDate(0, 0, -8)})
			}
			say(t, s, postdb.Draft{Conversation: id, From: ada, Text: "today"})
		}
		expiring, err := s.CountExpiring(t.Context(), 7)
		require.NoError(t, err)
		require.Equal(t, postdb.Expiring{Messages: 500}, expiring)

		days := 7
		deleted, err := s.Expire(t.Context(), 7, func(context.Context, storage.Querier) (int, error) {
			defer func() { days = -1 }()
			return days, nil
		})
		require.NoError(t, err)
		require.Equal(t, 200, deleted, "one batch")

		deleted, err = s.Expire(t.Context(), 7, func(context.Context, storage.Querier) (int, error) { return 7, nil })
		require.NoError(t, err)
		require.Equal(t, 300, deleted)
		require.Equal(t, 2, count(t, s.DB(), "posts"))
		require.NoError(t, s.ExportReactions(t.Context(), "ada", func(any) error { panic("there is none") }))
	})
}
