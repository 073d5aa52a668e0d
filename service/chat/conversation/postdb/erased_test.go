package postdb_test

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/tasks"
)

func TestDraftOfErasedUserStoresNothing(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		ctx, running := tasks.Group(t)
		s := postdb.New(ctx, postdb.Config{
			DB: db, Log: slog.New(slog.DiscardHandler),
			IsErased: func(d postdb.Draft) bool { return d.From.ID == "gone" },
		}, running)
		id := room(t, s, "tea", -1)
		var queued []*postdb.PendingAppend
		for _, from := range []string{"ada", "gone", "ada"} {
			queued = append(queued, s.Append(postdb.Draft{Conversation: id, From: person.Person{ID: from}, Text: "hi"}))
		}
		_, _, err := queued[1].Wait(ctx)
		require.ErrorIs(t, err, postdb.ErrForbidden)
		last, _, err := queued[2].Wait(ctx)
		require.NoError(t, err)
		require.Equal(t, 2, last.Seq)
		var rows int
		database.Scan(t, db, &rows, `SELECT count(*) FROM people WHERE id = 'gone'`)
		require.Zero(t, rows)
	})
}
