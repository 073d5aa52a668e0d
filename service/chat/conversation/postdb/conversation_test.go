package postdb_test

import (
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/tasks"
)

var (
	ada   = person.Person{ID: "ada", Name: "Ada"}
	bob   = person.Person{ID: "bob", Name: "Bob"}
	carol = person.Person{ID: "carol", Name: "Carol"}
	guest = person.Person{ID: "g-1", Name: "Guest", Guest: true}
)

// open returns a store that stops at test cleanup.
func open(t testing.TB, db *storage.DB) *postdb.Store {
	t.Helper()
	ctx, running := tasks.Group(t)
	return postdb.New(ctx, postdb.Config{DB: db, Log: slog.New(slog.DiscardHandler)}, running)
}

// each runs a test against every database backend.
func each(t *testing.T, test func(t *testing.T, s *postdb.Store)) {
	t.Helper()
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) { test(t, open(t, db)) })
}

func say(t testing.TB, s *postdb.Store, d postdb.Draft) postdb.Post {
	t.Helper()
	p, repeated, err := s.Append(d).Wait(t.Context())
	require.NoError(t, err)
	require.False(t, repeated)
	return p
}

func room(t testing.TB, s *postdb.Store, name string, keep int) (id postdb.ID) {
	t.Helper()
	require.NoError(t, s.DB().Write(t.Context(), func(q storage.Querier) (err error) {
		id, err = postdb.CreateRoom(t.Context(), q, name, keep)
		return err
	}))
	return id
}

// direct opens a direct conversation.
func direct(t testing.TB, s *postdb.Store, who, with person.Person) postdb.Conversation {
	t.Helper()
	c, err := s.OpenDirect(t.Context(), who, with)
	require.NoError(t, err)
	return c
}

// seenBy returns a user's view of a conversation.
func seenBy(t testing.TB, s *postdb.Store, id postdb.ID, who string) postdb.Conversation {
	t.Helper()
	c, _, err := s.Get(t.Context(), id, who)
	require.NoError(t, err)
	return c
}

// page returns a page of messages.
func page(t testing.TB, s *postdb.Store, q postdb.Query) []postdb.Post {
	t.Helper()
	posts, err := s.Posts(t.Context(), q)
	require.NoError(t, err)
	return posts
}

// retain sets a conversation's retention in days.
func retain(t testing.TB, s *postdb.Store, id postdb.ID, days int) {
	t.Helper()
	require.NoError(t, s.DB().Write(t.Context(),
		func(q storage.Querier) error { return postdb.SetRetention(t.Context(), q, id, days) }))
	s.Sweep()
}

func remove(t testing.TB, s *postdb.Store, id postdb.ID) {
	t.Helper()
	require.NoError(t,
		s.DB().Write(t.Context(), func(q storage.Querier) error { return postdb.Remove(t.Context(), q, id) }))
	s.Sweep()
}

func texts(posts []postdb.Post) []string {
	all := []string{}
	for _, p := range posts {
		all = append(all, p.Text)
	}
	return all
}

func TestPostRoundTrip(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		c := direct(t, s, ada, guest)
		now := time.UnixMilli(1_800_000_000_123)
		first := say(t, s, postdb.Draft{
			Conversation: c.ID,
			From:         ada,
			Text:         "Grüße, 上海 \x00👍",
			Mentions:     []string{"g-1", "*", "nobody"},
			Room:         "tea",
			Time:         now,
		})
		call := say(t, s, postdb.Draft{
			Conversation: c.ID, From: guest, Kind: postdb.KindCall, Reply: 1, Time: now,
			Call: &postdb.Call{Media: "audio", State: "ended", Duration: 90 * time.Second},
		})
		posts := page(t, s, postdb.Query{Conversation: c.ID, Limit: 50})
		require.Equal(t, []postdb.Post{first, call}, posts)
		require.Equal(t, postdb.Post{
			Conversation: c.ID, Seq: 1, Change: 1, From: ada, Time: now, Kind: postdb.KindText, Text: "Grüße, 上海 👍",
			Mentions: []string{"g-1", "*", "nobody"}, Room: "tea",
		}, first)
		require.Equal(t, 1, call.Reply)
	})
}

func TestPostPagination(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		id := room(t, s, "tea", -1)
		for n := range 10 {
			say(t, s, postdb.Draft{Conversation: id, From: ada, Text: fmt.Sprint(n + 1)})
		}
		_, _, err := s.Edit(t.Context(), id, 2, "ada", "two", postdb.Mentioned{})
		require.NoError(t, err)
		for _, c := range []struct {
			query postdb.Query
			texts []string
		}{
			{postdb.Query{Limit: 3}, []string{"8", "9", "10"}},
			{postdb.Query{Limit: 3, Before: new(4)}, []string{"1", "two", "3"}},
			{postdb.Query{Limit: 3, After: new(1)}, []string{"two", "3", "4"}},
			{postdb.Query{Limit: 5, Around: new(5)}, []string{"3", "4", "5", "6", "7"}},
			{postdb.Query{Limit: 4, Around: new(10)}, []string{"7", "8", "9", "10"}},
			{postdb.Query{Limit: 3, Changed: new(8)}, []string{"9", "10", "two"}},
			{postdb.Query{Limit: 3, After: new(10)}, []string{}},
		} {
			c.query.Conversation = id
			require.Equal(t, c.texts, texts(page(t, s, c.query)))
		}
	})
}

func TestNonceMakesAppendIdempotent(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		tea, milk := room(t, s, "tea", -1), room(t, s, "milk", 0)
		for _, id := range []postdb.ID{tea, milk} {
			draft := postdb.Draft{Conversation: id, From: ada, Text: "once", Nonce: "n"}
			together := []*postdb.PendingAppend{s.Append(draft), s.Append(draft), s.Append(draft)}
			first, repeated, err := together[0].Wait(t.Context())
			require.NoError(t, err)
			require.False(t, repeated)
			for _, a := range append(together[1:], s.Append(draft)) {
				again, repeated, err := a.Wait(t.Context())
				require.NoError(t, err)
				require.True(t, repeated)
				require.Equal(t, first.Seq, again.Seq)
				require.Equal(t, first.Text, again.Text)
			}
			draft.From = bob
			require.Equal(t, 2, say(t, s, draft).Seq)
		}
	})
}

func TestRejectedPostDoesNotFailBatch(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		id := room(t, s, "tea", -1)
		var good []*postdb.PendingAppend
		refused := person.Person{ID: "mallory", Name: "\x00\xff"} // by PostgreSQL
		for range 10 {
			good = append(good, s.Append(postdb.Draft{Conversation: id, From: ada, Text: "hi"}))
			s.Append(postdb.Draft{Conversation: id, From: refused, Text: "hi"})
			s.Append(postdb.Draft{Conversation: id + 100, From: bob, Text: "hi"})
		}
		for _, a := range good {
			_, _, err := a.Wait(t.Context())
			require.NoError(t, err)
		}
		_, _, err := s.Append(postdb.Draft{Conversation: id + 100, From: bob, Text: "hi"}).Wait(t.Context())
		require.ErrorIs(t, err, postdb.ErrNotFound)
	})
}

func TestAppendAfterPreservesOrderDuringOutage(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		d := postdb.Draft{Conversation: room(t, s, "tea", -1), From: ada, Text: "hi"}
		_, _, err := s.AppendAfter(s.AppendAfter(postdb.Failed(storage.ErrUnavailable), d), d).Wait(t.Context())
		require.ErrorIs(t, err, storage.ErrUnavailable)
		p, _, err := s.AppendAfter(s.AppendAfter(postdb.Failed(postdb.ErrNotFound), d), d).Wait(t.Context())
		require.NoError(t, err, "a rejected post does not block others")
		require.Equal(t, 2, p.Seq)
	})
}

func TestMentionedUserFollowsRoom(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		id := room(t, s, "tea", -1)
		direct(t, s, ada, bob) // creates bob's row
		say(t, s, postdb.Draft{Conversation: id, From: ada, Text: "to all", Mentions: []string{"*"}})
		_, member, err := s.Get(t.Context(), id, "bob")
		require.NoError(t, err)
		require.False(t, member, "participants of the room already know")

		say(t, s, postdb.Draft{Conversation: id, From: ada, Text: "where are you?", Mentions: []string{"bob"}})
		say(t, s, postdb.Draft{Conversation: id, From: ada, Text: "come", Mentions: []string{"bob"}})
		c, member, err := s.Get(t.Context(), id, "bob")
		require.NoError(t, err)
		require.True(t, member)
		require.Equal(t, []int{2, 2}, []int{c.Unread, c.Mentions})
		require.Equal(t, postdb.NotifyMentions, c.Notify)
		listed, err := s.List(t.Context(), "bob", 10)
		require.NoError(t, err)
		require.Equal(t, id, listed[0].ID)

		_, err = s.Change(t.Context(), id, "bob", postdb.Change{Notify: postdb.NotifyNothing})
		require.NoError(t, err)
		say(t, s, postdb.Draft{Conversation: id, From: ada, Text: "bob?", Mentions: []string{"bob"}})
		require.Equal(t, postdb.NotifyNothing, seenBy(t, s, id, "bob").Notify, "their settings remain")
	})
}

func TestAutoFollowedRoomsAreBounded(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		direct(t, s, ada, bob)
		for i := range 205 {
			say(
				t,
				s,
				postdb.Draft{
					Conversation: room(t, s, fmt.Sprint("room-", i), -1),
					From:         ada,
					Text:         "bob!",
					Mentions:     []string{"bob"},
				},
			)
		}
		listed, err := s.List(t.Context(), "bob", 500)
		require.NoError(t, err)
		for _, c := range listed {
			require.Equal(t, postdb.Room, c.Kind)
		}
		require.Len(t, listed, 199, "excluding the empty conversation")
	})
}

func TestPostChangesIncrementCounter(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		id := room(t, s, "tea", -1)
		say(t, s, postdb.Draft{Conversation: id, From: ada, Text: "coffee"})
		edited, called, err := s.Edit(t.Context(), id, 1, "ada", "tea", postdb.Mentioned{Mentions: []string{"bob"}})
		require.NoError(t, err)
		require.Equal(t, []string{"bob"}, called)
		require.Equal(t, 2, edited.Change)
		require.False(t, edited.Edited.IsZero())
		_, _, err = s.Edit(t.Context(), id, 1, "bob", "milk", postdb.Mentioned{})
		require.ErrorIs(t, err, postdb.ErrForbidden)
		_, _, err = s.Edit(t.Context(), id, 2, "ada", "milk", postdb.Mentioned{})
		require.ErrorIs(t, err, postdb.ErrNotFound)

		for _, who := range []person.Person{bob, ada, bob} {
			_, err = s.React(t.Context(), id, 1, who, "👍", false)
			require.NoError(t, err)
		}
		liked, err := s.React(t.Context(), id, 1, bob, "🍵", false)
		require.NoError(t, err)
		require.Equal(
			t,
			[]postdb.Reaction{
				{Emoji: "👍", Count: 2, Users: []string{"bob", "ada"}},
				{Emoji: "🍵", Count: 1, Users: []string{"bob"}},
			},
			liked.Reactions,
		)
		require.Equal(t, 5, liked.Change) // bob's second 👍 changed nothing
		liked, err = s.React(t.Context(), id, 1, bob, "👍", true)
		require.NoError(t, err)
		posts := page(t, s, postdb.Query{Conversation: id, Changed: new(5), Limit: 9})
		require.Equal(t, []postdb.Post{liked}, posts)

		_, err = s.Delete(t.Context(), id, 1, "bob", false)
		require.ErrorIs(t, err, postdb.ErrForbidden)
		deleted, err := s.Delete(t.Context(), id, 1, "bob", true)
		require.NoError(t, err)
		require.Equal(t, postdb.Post{
			Conversation: id, Seq: 1, Change: 7, From: ada, Time: deleted.Time, Kind: postdb.KindText, Deleted: true,
		}, deleted)
		_, err = s.React(t.Context(), id, 1, bob, "👍", false)
		require.ErrorIs(t, err, postdb.ErrNotFound)
	})
}

func TestReactionsPerPostAreBounded(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		id := room(t, s, "tea", -1)
		say(t, s, postdb.Draft{Conversation: id, From: ada, Text: "hi"})
		for n := range postdb.MaxEmoji {
			_, err := s.React(t.Context(), id, 1, bob, string(rune('🍀'+n)), false)
			require.NoError(t, err)
		}
		_, err := s.React(t.Context(), id, 1, bob, "👍", false)
		require.ErrorIs(t, err, postdb.ErrFull)
		p, err := s.React(t.Context(), id, 1, carol, "🍀", false)
		require.NoError(t, err)
		require.Equal(t, 2, p.Reactions[0].Count)
	})
}

func TestDirectConversationIsListedAfterFirstPost(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		c := direct(t, s, ada, bob)
		require.Equal(t, []person.Person{ada, bob}, c.People)
		require.Equal(t, c.ID, direct(t, s, bob, ada).ID)
		requireListed := func(who string, unread ...int) {
			t.Helper()
			all, err := s.List(t.Context(), who, 500)
			require.NoError(t, err)
			require.Len(t, all, len(unread))
			for i, n := range unread {
				require.Equal(t, n, all[i].Unread)
			}
		}
		requireListed("ada", 0)
		requireListed("bob")
		say(t, s, postdb.Draft{Conversation: c.ID, From: ada, Text: "hi"})
		requireListed("bob", 1)
		_, err := s.Change(t.Context(), c.ID, "bob", postdb.Change{Leave: true})
		require.NoError(t, err)
		requireListed("bob")
		say(t, s, postdb.Draft{Conversation: c.ID, From: ada, Text: "still there?"})
		requireListed("bob", 2)

		_, _, err = s.Append(postdb.Draft{Conversation: c.ID, From: carol, Text: "me too"}).Wait(t.Context())
		require.ErrorIs(t, err, postdb.ErrForbidden)
	})
}

func TestGroups(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		c, err := s.OpenGroup(t.Context(), ada, []person.Person{bob}, "Tea")
		require.NoError(t, err)
		say(t, s, postdb.Draft{Conversation: c.ID, From: ada, Text: "hi"})
		name := "Tea & cake"
		c, err = s.Change(t.Context(), c.ID, "bob",
			postdb.Change{Name: &name, Add: []person.Person{carol}, Notify: postdb.NotifyNothing})
		require.NoError(t, err)
		require.Equal(t, name, c.Name)
		require.Equal(t, postdb.NotifyNothing, c.Notify)
		require.ElementsMatch(t, []person.Person{ada, bob, carol}, c.People)
		require.Zero(t, seenBy(t, s, c.ID, "carol").Unread)

		var crowd []person.Person
		for n := range postdb.MaxMembers {
			crowd = append(crowd, person.Person{ID: fmt.Sprint("p", n)})
		}
		_, err = s.Change(t.Context(), c.ID, "ada", postdb.Change{Add: crowd})
		require.ErrorIs(t, err, postdb.ErrFull)
		_, err = s.OpenGroup(t.Context(), ada, crowd, "")
		require.ErrorIs(t, err, postdb.ErrFull)

		for _, who := range []string{"ada", "bob", "carol"} {
			_, err = s.Change(t.Context(), c.ID, who, postdb.Change{Leave: true})
			require.NoError(t, err)
			_, err = s.Change(t.Context(), c.ID, who, postdb.Change{Name: &name})
			require.Error(t, err)
		}
		_, _, err = s.Get(t.Context(), c.ID, "ada")
		require.ErrorIs(t, err, postdb.ErrNotFound)
	})
}

func TestEmptyConversationsAreBounded(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		sent := direct(t, s, ada, bob)
		say(t, s, postdb.Draft{Conversation: sent.ID, From: ada, Text: "hi"})
		for n := range 110 {
			direct(t, s, ada, person.Person{ID: fmt.Sprint("p", n)})
		}
		all, err := s.List(t.Context(), "ada", 500)
		require.NoError(t, err)
		require.Len(t, all, 101)
		require.Equal(t, "p109", all[0].People[1].ID)
	})
}

func TestParseID(t *testing.T) {
	t.Parallel()
	id, ok := postdb.ParseID(postdb.ID(42).String())
	require.True(t, ok)
	require.Equal(t, postdb.ID(42), id)
	for _, text := range []string{"", "0", "-1", "+1", "01", "1e3", "9999999999999999999", "x"} {
		_, ok := postdb.ParseID(text)
		require.False(t, ok, text)
	}
}
