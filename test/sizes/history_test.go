package sizes_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/internal/task"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/signaling/client"
	"hubbub/test/helpers/database"
)

// BenchmarkHistory measures a room with a long history, a tenth of it from one user.
func BenchmarkHistory(b *testing.B) {
	for _, posts := range []int{100_000, 1_000_000} {
		b.Run(fmt.Sprint("posts=", posts), func(b *testing.B) {
			d := prepare(b, fmt.Sprint("history", posts), func(d data) { talk(b, d, posts) })
			s := d.serve(b)
			c := s.connect(b, client.ConnectParams{Token: s.signIn(b, member).Token}, nil)
			list := func(b *testing.B) client.Conversation {
				all, err := c.Conversations(s.ctx)
				require.NoError(b, err)
				require.Len(b, all, 1)
				require.Equal(b, posts, all[0].Last)
				return all[0]
			}
			tea := list(b)
			s.measure(b, "list_conversations", 10, func(b *testing.B) { list(b) })
			read := func(p client.PostsParams) func(*testing.B) {
				p.Conversation, p.Limit = tea.ID, 50
				return func(b *testing.B) {
					page, err := c.Posts(s.ctx, p)
					require.NoError(b, err)
					require.Len(b, page, 50)
				}
			}
			s.measure(b, "open_at_the_end", 10, read(client.PostsParams{}))
			s.measure(b, "open_in_the_middle", 10, read(client.PostsParams{After: new(posts / 2)}))
			s.measure(b, "scroll_back", 100, func(b *testing.B) {
				read(client.PostsParams{Before: new(posts - rand.IntN(posts/2))})(b)
			})
			for name, text := range map[string]string{"frequent": word(1), "rare": word(9000), "two": word(3) + " " + word(40)} {
				s.measure(b, "search_"+name, 10, func(b *testing.B) {
					var found struct{ Posts []client.Post }
					require.NoError(b,
						c.Call(s.ctx, "search", map[string]any{"text": text, "conversation": tea.ID}, &found))
					require.NotEmpty(b, found.Posts)
				})
			}
			last := tea.Last
			s.measure(b, "post", 100, func(b *testing.B) {
				sent, err := c.Post(s.ctx, client.PostParams{Conversation: tea.ID, Text: "and another " + word(1)})
				require.NoError(b, err)
				last = sent.Seq
			})
			s.measure(b, "mark_read", 100, func(b *testing.B) { require.NoError(b, c.MarkRead(s.ctx, tea.ID, last)) })
			s.measure(b, "export", 1, func(b *testing.B) {
				who := s.HTTP
				who.Token = s.signIn(b, member).Token
				require.Greater(b, download(b, who, "/v1/account/export"), int64(posts))
			})
			copied := filepath.Join(b.TempDir(), "backup")
			d.command(b, "backup", "backup", copied)
			data{filepath.Join(b.TempDir(), "restored")}.command(b, "restore", "restore", copied)
			s.measure(b, "delete_account", 1, func(b *testing.B) {
				require.NoError(b, c.Call(s.ctx, "delete_account", map[string]any{"current": secret}, nil))
				d.await(b, `SELECT count(*) FROM forgotten`)
			})
			if posts > 100_000 {
				return // the server takes its time to remove a room: five minutes for a million posts
			}
			s.measure(b, "remove_room", 1, func(b *testing.B) {
				require.NoError(b, s.asOwner(b).RemoveRoom(s.ctx, "tea"))
				d.await(b, `SELECT count(*) FROM (SELECT 1 FROM posts LIMIT 1) AS rest`)
			})
		})
	}
}

// await waits until a count query returns 0 in a running server's database.
func (d data) await(b *testing.B, query string) {
	b.Helper()
	db, err := storage.OpenShared(b.Context(), storage.Location{File: d.database()})
	require.NoError(b, err)
	defer db.Close() //nolint:errcheck // nothing was written
	for left := 1; left > 0; time.Sleep(50 * time.Millisecond) {
		database.Scan(b, db, &left, query)
	}
}

// download reads a whole response.
func download(b *testing.B, who client.HTTP, path string) (length int64) {
	b.Helper()
	answer, err := who.Request(b.Context(), http.MethodGet, path, http.NoBody, http.Header{})
	require.NoError(b, err)
	defer answer.Body.Close() //nolint:errcheck // it was read
	length, err = io.Copy(io.Discard, answer.Body)
	require.NoError(b, err)
	return length
}

// word generates one of 10,000 three-syllable words with few shared prefixes.
func word(n uint64) string {
	var text strings.Builder
	for mixed := (n + 1) * 7919; text.Len() < 6; mixed /= 85 {
		text.WriteByte("bcdfghjklmnprstvw"[mixed%17])
		text.WriteByte("aeiou"[mixed/17%5])
	}
	return text.String()
}

// room creates a room through the protocol and returns its conversation.
func (d data) room(b *testing.B) postdb.ID {
	b.Helper()
	s := d.serve(b)
	tea, err := s.asOwner(b).MakeRoom(s.ctx, "tea", client.RoomSettings{})
	require.NoError(b, err)
	require.NoError(b, s.Stop())
	id, known := postdb.ParseID(tea.Conversation)
	require.True(b, known)
	return id
}

// talk creates a room with many posts, with a skewed word distribution. The member follows it.
func talk(b *testing.B, d data, posts int) postdb.ID {
	b.Helper()
	id := d.room(b)
	words := rand.NewZipf(rand.New(rand.NewPCG(1, 2)), 1.1, 5, 10_000)
	d.write(b, func(db *storage.DB) {
		say(b, db, posts, func(n int) postdb.Draft {
			var text strings.Builder
			for range 3 + n%10 {
				text.WriteString(word(words.Uint64()) + " ")
			}
			from := person.Person{ID: member, Name: member}
			if n%10 != 0 {
				from = person.Person{ID: fmt.Sprint("user", n%1000), Name: "Somebody"}
			}
			return postdb.Draft{
				Conversation: id,
				From:         from,
				Text:         text.String(),
				Time:         time.Now().Add(time.Duration(n-posts) * time.Minute),
			}
		})
	})
	return id
}

// say inserts messages directly into the database, in a room that the member follows.
func say(b *testing.B, db *storage.DB, posts int, draft func(n int) postdb.Draft) {
	b.Helper()
	ctx, end := context.WithCancel(b.Context())
	running := task.NewGroup(
		task.NewGuard(slog.New(slog.DiscardHandler), prometheus.NewCounter(prometheus.CounterOpts{Name: "panics"})),
	)
	defer running.Wait()
	defer end()
	store := postdb.New(ctx, postdb.Config{DB: db, Log: slog.New(slog.DiscardHandler)}, running)
	require.NoError(b, store.Follow(b.Context(), draft(0).Conversation, person.Person{ID: member, Name: member}))
	waiting := make([]*postdb.PendingAppend, 0, 2048)
	for n := range posts {
		waiting = append(waiting, store.Append(draft(n)))
		if len(waiting) == cap(waiting) || n == posts-1 {
			for _, a := range waiting {
				_, _, err := a.Wait(b.Context())
				require.NoError(b, err)
			}
			waiting = waiting[:0]
		}
	}
}
