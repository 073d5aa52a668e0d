package postdb_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/service/chat/conversation/postdb"
)

func TestPurgeContinuesAfterItsLimit(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		id := room(t, s, "tea", -1)
		var last *postdb.PendingAppend
		for range 250 {
			last = s.Append(postdb.Draft{Conversation: id, From: ada, Text: "spam"})
		}
		_, _, err := last.Wait(t.Context())
		require.NoError(t, err)
		purge := postdb.Purge{User: "ada", Since: time.Now().Add(-time.Hour), By: "bob", Limit: 220}
		for _, want := range []int{220, 30, 0} {
			deleted := 0
			more, err := s.Purge(t.Context(), purge, func(changed []postdb.Purged) { deleted += len(changed) })
			require.NoError(t, err)
			require.Equal(t, []any{want, want == purge.Limit}, []any{deleted, more})
		}
	})
}
