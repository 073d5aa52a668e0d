package postdb_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/service/chat/conversation/postdb"
	"hubbub/test/helpers/database"
)

func TestExportAndErasureFindUnindexedPosts(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		tea := room(t, s, "tea", -1)
		say(t, s, postdb.Draft{Conversation: tea, From: ada, Text: "indexed"})
		say(t, s, postdb.Draft{Conversation: tea, From: ada, Text: "lost"})
		database.Exec(t, s.DB(), `DELETE FROM search WHERE rowid = (SELECT max(id) FROM posts)`)

		var exported []postdb.Post
		require.NoError(t, s.Export(t.Context(), "ada", func(p postdb.Post) error {
			exported = append(exported, p)
			return nil
		}))
		require.Equal(t, []string{"indexed", "lost"}, texts(exported))
		require.NoError(t, s.EraseUser(t.Context(), "ada"))
		var left int
		database.Scan(t, s.DB(), &left, `SELECT count(*) FROM posts WHERE sender <> 0 OR body <> ''`)
		require.Zero(t, left)
	})
}
