package core

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/server"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
)

// inDatabaseFiles returns the words that occur in the server's SQLite file or its write-ahead log.
func inDatabaseFiles(t *testing.T, s *inprocess.Server, words ...string) (found []string) {
	t.Helper()
	var file string
	database.Scan(t, s.DB, &file, `SELECT file FROM pragma_database_list WHERE name = 'main'`)
	var content []byte
	for _, name := range []string{file, file + "-wal"} {
		part, err := os.ReadFile(filepath.Clean(name))
		require.NoError(t, err)
		content = append(content, part...)
	}
	for _, word := range words {
		// The search index stores words with prefix compression.
		if bytes.Contains(content, []byte(word[2:])) {
			found = append(found, word)
		}
	}
	return found
}

func TestDeletedTextIsErasedFromDatabaseFiles(t *testing.T) {
	inprocess.Test(
		t,
		func(cfg *server.Config) { scenario.TokensAndGuests(cfg); scenario.Unlimited(cfg) },
		func(t *testing.T, s *inprocess.Server) {
			owner := firstOwner(t, s)
			leaver, _ := signsUp(owner, "leaver")
			room := func(name, topic string) string {
				return owner.MustMakeRoom(name, client.RoomSettings{Topic: &topic}).Conversation
			}
			tea, removed, shortened := room("tea", ""), room("removed", "quagga"), room("shortened", "")
			direct := leaver.MustOpenConversation(client.OpenParams{User: "offline"}).ID

			deleted, edited := owner.MustPost(tea, "axolotl").Seq, owner.MustPost(tea, "bandicoot").Seq
			owner.MustPost(tea, "survivor")
			owner.MustPost(removed, "capybara")
			owner.MustPost(shortened, "dugong")
			leaver.MustPost(tea, "echidna")
			leaver.MustPost(direct, "flamingo")
			for i := range 100 { // moves the words into a merged segment of the index
				owner.MustPost(tea, fmt.Sprint("filler ", i))
			}
			words := []string{"axolotl", "bandicoot", "capybara", "dugong", "echidna", "flamingo", "quagga", "survivor"}
			require.Equal(t, words, inDatabaseFiles(t, s, words...))

			time.Sleep(time.Second)
			owner.MustCall("delete", object{"conversation": tea, "seq": deleted}, nil)
			owner.MustCall("edit", object{"conversation": tea, "seq": edited, "text": "replacement"}, nil)
			owner.MustCall("remove_room", object{"room": "removed"}, nil)
			owner.MustCall("change_room", object{"room": "shortened", "keep": 0}, nil)
			leaver.MustCall("delete_account", object{"current": testPassword}, nil)
			time.Sleep(2 * time.Minute)
			require.Equal(t, []string{"survivor"}, inDatabaseFiles(t, s, words...))

			var found struct{ Posts []client.Post }
			owner.MustCall("search", object{"text": "survivor"}, &found)
			require.Len(t, found.Posts, 1)
			owner.MustCall("delete", object{"conversation": tea, "seq": found.Posts[0].Seq}, nil)
			require.Empty(t, inDatabaseFiles(t, s.Restart(t, nil), words...), "a shutdown erases immediately")
		},
	)
}
