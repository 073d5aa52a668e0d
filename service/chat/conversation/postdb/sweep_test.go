package postdb_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/wait"
)

// count returns a table's row count.
func count(t testing.TB, db *storage.DB, table string) (n int) {
	t.Helper()
	database.Scan(t, db, &n, `SELECT count(*) FROM `+table)
	return n
}

func TestSweepAppliesRetention(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		db := s.DB()
		tea, milk, water := room(t, s, "tea", -1), room(t, s, "milk", -1), room(t, s, "water", 0)
		require.NoError(t, s.Follow(t.Context(), tea, bob))
		for _, id := range []postdb.ID{tea, milk, water} {
			for day := range 300 {
				s.Append(postdb.Draft{
					Conversation: id,
					From:         ada,
					Text:         "hello",
					Mentions:     []string{"ada"},
					Time:         time.Now().AddDate(0, 0, day-300).Add(12 * time.Hour),
				})
			}
			require.Equal(t, 301, say(t, s, postdb.Draft{Conversation: id, From: ada, Text: "today"}).Seq)
		}
		require.Equal(t, 602, count(t, db, "posts"))
		retain(t, s, tea, 7)
		wait.Until(t, "expired messages are gone", func() bool { return count(t, db, "posts") == 301+8 })
		posts := page(t, s, postdb.Query{Conversation: tea, Limit: 50})
		require.Equal(t, 294, posts[0].Seq)
		require.Equal(t, 8, seenBy(t, s, tea, "bob").Unread, "deleted messages are not unread")
		require.Equal(t, 302, say(t, s, postdb.Draft{Conversation: tea, From: ada, Text: "on"}).Seq)

		remove(t, s, milk)
		_, _, err := s.Get(t.Context(), milk, "ada")
		require.ErrorIs(t, err, postdb.ErrNotFound)
		require.NotEqual(t, milk, room(t, s, "milk", -1))
		wait.Until(t, "expired messages are gone", func() bool { return count(t, db, "conversations") == 3 })
		require.Equal(t, []int{9, 9, 7}, []int{count(t, db, "posts"), count(t, db, "search"), count(t, db, "mentions")})
	})
}

func TestSweepDeletesUnreferencedGuests(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		db := s.DB()
		tea := room(t, s, "tea", -1)
		follower, writer, other := guest, guest, guest
		follower.ID, writer.ID, other.ID = "g-2", "g-3", "g-4"
		require.NoError(t, s.Follow(t.Context(), tea, follower))
		say(t, s, postdb.Draft{Conversation: tea, From: writer, Text: "hi"})
		persistent := direct(t, s, ada, guest)
		say(t, s, postdb.Draft{Conversation: persistent.ID, From: guest, Text: "hi"})
		direct(t, s, other, follower)

		// A week passes.
		database.Exec(t, db, `UPDATE people SET seen_at = seen_at - 604800000`)
		database.Exec(t, db, `UPDATE conversations SET last_at = last_at - 604800000`)
		wait.Until(t, "expired messages are gone", func() bool {
			s.Sweep()
			return count(t, db, "people") == 3 && count(t, db, "conversations") == 2
		})
		require.Equal(t, 2, count(t, db, "members"), "the room has no followers")
		require.Equal(t, []person.Person{ada, guest}, seenBy(t, s, persistent.ID, "ada").People)
	})
}

func TestSweepDeletesInactiveTokenUsers(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		db := s.DB()
		tea := room(t, s, "tea", -1)
		require.NoError(t, s.Follow(t.Context(), tea, ada))
		say(t, s, postdb.Draft{Conversation: tea, From: bob, Text: "hi"})
		require.NoError(t, db.Write(t.Context(), func(q storage.Querier) error {
			for _, p := range []person.Person{carol, {ID: "young"}} {
				if _, err := person.Upsert(t.Context(), q, p, time.Now()); err != nil {
					return err
				}
			}
			_, err := q.ExecContext(
				t.Context(),
				`UPDATE people SET seen_at = seen_at - 17280000000 WHERE id <> 'young'`,
			) // 200 days
			return err
		}))
		wait.Until(t, "expired messages are gone", func() bool {
			s.Sweep()
			return count(t, db, "people") == 3
		})
		require.NoError(t, db.Read(t.Context(), func(q storage.Querier) error {
			left, err := person.FindAll(t.Context(), q, []string{"ada", "bob", "carol", "young"})
			require.Len(t, left, 3)
			require.NotContains(t, left, "carol")
			return err
		}))
	})
}

// A one-day retention is reverted just as the sweep starts deleting.
func TestPostFromTheFutureDoesNotStopRetention(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		tea, milk := room(t, s, "tea", -1), room(t, s, "milk", -1)
		for _, days := range []int{900, -100, 900, -100, 900, -1} {
			for _, id := range []postdb.ID{tea, milk} {
				say(t, s, postdb.Draft{Conversation: id, From: ada, Text: "hi", Time: time.Now().AddDate(0, 0, days)})
			}
		}
		retain(t, s, tea, 30)
		wait.Until(t, "expired messages are gone", func() bool { return count(t, s.DB(), "posts") == 2+6 })
		require.Equal(t, 5, page(t, s, postdb.Query{Conversation: tea, Limit: 5})[0].Seq)
		deleted, err := s.Expire(
			t.Context(),
			30,
			func(context.Context, storage.Querier) (int, error) { return 30, nil },
		)
		require.NoError(t, err)
		require.Equal(t, 4, deleted, "by the server's retention")
	})
}

func TestSweepHonorsConcurrentRetentionChange(t *testing.T) {
	t.Parallel()
	db := database.Open(t, storage.Location{Postgres: database.PostgresURL(t)})
	s := open(t, db)
	tea, milk, water := room(t, s, "tea", -1), room(t, s, "milk", -1), room(t, s, "water", -1)
	for _, id := range []postdb.ID{tea, milk, water} {
		say(t, s, postdb.Draft{Conversation: id, From: ada, Text: "hello", Time: time.Now().AddDate(0, 0, -8)})
	}
	posts := func(id postdb.ID) int { return len(page(t, s, postdb.Query{Conversation: id, Limit: 5})) }
	retain(t, s, water, 1)
	wait.Until(t, "the store to scan all rooms", func() bool { return posts(water) == 0 })
	keep := func(id postdb.ID, days int) func(storage.Querier) error {
		return func(q storage.Querier) error {
			_, err := q.ExecContext(t.Context(), `UPDATE conversations SET keep = $1 WHERE id = $2`, days, int64(id))
			return err
		}
	}
	require.NoError(t, db.Write(t.Context(), keep(tea, 1)))
	database.Overlap(t, db, keep(tea, -1), func() error {
		retain(t, s, milk, 1)
		return nil
	})
	wait.Until(t, "the next room's messages to be deleted", func() bool { return posts(milk) == 0 })
	require.Equal(t, 1, posts(tea))
}
