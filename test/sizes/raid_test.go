package sizes_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
)

// BenchmarkRaid measures the ban of 100 accounts with 10,000 messages, a tenth of which mention a connected member.
func BenchmarkRaid(b *testing.B) {
	const accounts, posts = 100, 10_000
	raiders := make([]string, accounts)
	for i := range raiders {
		raiders[i] = fmt.Sprint("raider", i+1)
	}
	d := prepare(b, "", func(d data) {
		tea := talk(b, d, posts)
		d.write(b, func(db *storage.DB) {
			say(b, db, posts, func(n int) postdb.Draft {
				from := person.Person{ID: raiders[n%accounts], Name: "Raider"}
				draft := postdb.Draft{
					Conversation: tea,
					From:         from,
					Text:         "free coins at example.org " + word(uint64(n)),
				}
				if n%10 == 0 {
					draft.Mentions = []string{member}
				}
				return draft
			})
			database.Exec(
				b,
				db,
				`INSERT INTO accounts (person, login, login_key, name, name_key, password, role, state, about, created_at)
				SELECT key, id, id, name, lower(name), '', 'member', 'active', '', 0 FROM people WHERE id LIKE 'raider%'`,
			)
		})
	})
	s := d.serve(b)
	ada, bea := s.asOwner(b), s.connect(b, client.ConnectParams{Token: s.signIn(b, member).Token}, nil)
	tea, err := bea.OpenConversation(s.ctx, client.OpenParams{Room: "tea"})
	require.NoError(b, err)
	s.measure(b, "ban_and_purge", 1, func(b *testing.B) {
		require.NoError(b, ada.Call(s.ctx, "ban_accounts",
			map[string]any{"users": raiders, "address": true, "resetProfile": true}, nil))
		deleted := 0
		for more := true; more; {
			result, err := ada.PurgeUsers(s.ctx, raiders, "", time.Time{})
			require.NoError(b, err)
			deleted, more = deleted+result.Deleted, result.More
		}
		require.Equal(b, posts, deleted)
	})
	s.measure(b, "open_the_room_afterwards", 10, func(b *testing.B) {
		now, err := bea.OpenConversation(s.ctx, client.OpenParams{Room: "tea"})
		require.NoError(b, err)
		require.Zero(b, now.Mentions)
		var page struct{ Posts []client.Post }
		require.NoError(b, bea.Call(s.ctx, "posts", map[string]any{"conversation": tea.ID, "skipPurged": true}, &page))
		require.False(b, page.Posts[0].Deleted)
	})
}
