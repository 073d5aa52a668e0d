package storage_test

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

func TestMigrationLeavesOldHistoryRead(t *testing.T) {
	withOldSchema(t, 119, func(t *testing.T, at storage.Location, old *storage.DB) {
		for _, statement := range []string{
			`INSERT INTO people (id, name, guest, seen_at) VALUES ('ada', '', 0, 1), ('ben', '', 0, 1)`,
			`INSERT INTO accounts (person, login, login_key, name, name_key, password, role, state, about, created_at)
			SELECT key, id, id, id, id, '$x', 'member', 'active', '', 1 FROM people`,
			`INSERT INTO conversations (id, kind, unique_key, name, maker, last_seq, last_at, changes, keep)
			VALUES (7, 'room', 'room tea', 'tea', 0, 2, 5, 2, -1)`,
			`INSERT INTO posts (conversation, seq, change, id, sender, at, body, details, reactions)
			VALUES (7, 1, 1, -1, 0, 5, 'one', '', ''), (7, 2, 2, -2, 0, 5, 'two', '{"mentions":["*"]}', '')`,
			`INSERT INTO mentions (conversation, person, seq) VALUES (7, 0, 2)`,
			`INSERT INTO members (person, conversation, read_seq, notify) SELECT key, 7, 1, 'all' FROM people WHERE id = 'ada'`,
		} {
			database.Exec(t, old, statement)
		}
		require.NoError(t, old.Close())

		db := database.Open(t, at)
		ctx, running := tasks.Group(t)
		store := postdb.New(ctx, postdb.Config{DB: db, Log: slog.New(slog.DiscardHandler)}, running)
		_, _, err := store.Append(postdb.Draft{Conversation: 7, From: person.Person{ID: "cy"}, Text: "new"}).Wait(ctx)
		require.NoError(t, err)
		for user, want := range map[string][]int{"ada": {2, 1}, "ben": {1, 0}} {
			require.NoError(t, store.FollowRooms(ctx, user, []postdb.ID{7}))
			tea, _, err := store.Get(ctx, 7, user)
			require.NoError(t, err)
			require.Equal(t, want, []int{tea.Unread, tea.Mentions}, user)
		}
	})
}
