package sizes_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
)

// BenchmarkAccounts measures many accounts that follow one room, a tenth of them connected.
func BenchmarkAccounts(b *testing.B) {
	for _, n := range []int{1000, 10_000} {
		b.Run(fmt.Sprint("accounts=", n), func(b *testing.B) {
			d := prepare(b, fmt.Sprint("accounts", n), func(d data) {
				tea := int64(d.room(b))
				d.write(b, func(db *storage.DB) {
					database.Exec(b, db, `WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < $1)
						INSERT INTO people (id, name, guest, seen_at) SELECT 'user' || i, 'Person ' || i, 0, 0 FROM n`, n)
					database.Exec(
						b,
						db,
						`INSERT INTO accounts (person, login, login_key, name, name_key, password, role, state, about, created_at)
						SELECT p.key, p.id, p.id, p.name, lower(p.name), a.password, 'member', 'active', '', 0
						FROM people p CROSS JOIN accounts a WHERE a.login = $1 AND p.id LIKE 'user%'`,
						member,
					)
					database.Exec(
						b,
						db,
						`INSERT INTO members (person, conversation, read_seq, notify) SELECT person, $1, 0, 'mentions' FROM accounts WHERE true
						ON CONFLICT DO NOTHING`,
						tea,
					)
					database.Exec(b, db,
						`INSERT INTO devices (id, person, secret, label, created_at, used_at)
						SELECT 'device' || person, person, x'00', '', $1, $1 FROM accounts`,
						time.Now().UnixMilli())
					database.Exec(
						b,
						db,
						`INSERT INTO push_devices SELECT id, person, 'https://push.invalid/' || id, x'00', x'00', '', 0 FROM devices`,
					)
					addAccess(b, db)
				})
			})
			s := d.serve(b)
			c := s.asOwner(b)
			s.measure(b, "list_all_in_pages", 1, func(b *testing.B) {
				listed := 0
				for after := ""; ; {
					var page struct{ Accounts []client.Account }
					require.NoError(b, c.Call(s.ctx, "accounts", map[string]any{"after": after}, &page))
					if len(page.Accounts) == 0 {
						break
					}
					listed, after = listed+len(page.Accounts), page.Accounts[len(page.Accounts)-1].Login
				}
				require.Equal(b, n+2, listed)
			})
			s.measure(b, "find_somebody", 100, func(b *testing.B) {
				found, err := c.FindPeople(s.ctx, "person 77")
				require.NoError(b, err)
				require.NotEmpty(b, found)
			})
			measureAccess(b, s, c, n)
			s.measure(b, "sign_in", 10, func(b *testing.B) { s.signIn(b, "user77") })
			require.NoError(b, c.Call(s.ctx, "change_server", map[string]any{"registration": "open"}, nil))
			tea, err := c.OpenConversation(s.ctx, client.OpenParams{Room: "tea"})
			require.NoError(b, err)
			s.measure(b, "post_to_all", 20, func(b *testing.B) {
				_, err := c.Post(s.ctx, client.PostParams{Conversation: tea.ID, Text: "hello"})
				require.NoError(b, err)
				time.Sleep(100 * time.Millisecond) // in which the server finds out whose devices it pushes to
			})
			added := 0
			s.measure(b, "sign_up", 10, func(b *testing.B) {
				added++
				_, err := s.SignUp(s.ctx,
					client.NewAccount{Login: fmt.Sprint("new", added), Name: "New", Password: secret})
				require.NoError(b, err)
			})
			s.measure(b, "connect_a_tenth", 1, func(b *testing.B) {
				for i := range n / 10 {
					s.connect(b, client.ConnectParams{Name: fmt.Sprint("Guest ", i)}, nil)
				}
				s.measure(b, "who_is_online", 10, func(b *testing.B) {
					online, err := c.Users(s.ctx, "")
					require.NoError(b, err)
					require.Len(b, online, n/10+1)
				})
			})
		})
	}
}
