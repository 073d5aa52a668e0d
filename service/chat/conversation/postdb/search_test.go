package postdb_test

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/wait"
)

func TestSearchRespectsAccess(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		tea := room(t, s, "tea", -1)
		private := direct(t, s, ada, bob)
		say(t, s, postdb.Draft{Conversation: tea, From: ada, Text: "我们在上海见，好吗？"})
		say(t, s, postdb.Draft{Conversation: private.ID, From: bob, Text: "去上海市的火车"})
		say(t, s, postdb.Draft{Conversation: tea, From: bob, Text: "The café in 上海 opens at 8"})
		say(t, s, postdb.Draft{Conversation: tea, From: bob, Text: "上 海"})
		say(t, s, postdb.Draft{Conversation: tea, From: carol, Text: "old"})
		_, _, err := s.Edit(t.Context(), tea, 4, "carol", "Shanghai 2026", postdb.Mentioned{})
		require.NoError(t, err)
		_, err = s.Delete(t.Context(), tea, 3, "bob", false)
		require.NoError(t, err)

		for _, c := range []struct {
			search postdb.Search
			texts  []string
		}{
			{postdb.Search{Who: "ada", Rooms: []postdb.ID{tea}, Text: "上海"}, []string{"The café in 上海 opens at 8", "去上海市的火车", "我们在上海见，好吗？"}},
			{postdb.Search{Who: "carol", Rooms: []postdb.ID{tea}, Text: "上海"}, []string{"The café in 上海 opens at 8", "我们在上海见，好吗？"}},
			{postdb.Search{Who: "ada", Text: "上海"}, []string{"去上海市的火车"}},
			{postdb.Search{Who: "carol", Text: "上海"}, []string{}},
			{postdb.Search{Who: "nobody", Text: "上海"}, []string{}},
			{postdb.Search{Who: "carol", Only: private.ID, Text: "上海"}, []string{}},
			{postdb.Search{Who: "ada", Rooms: []postdb.ID{tea}, Only: private.ID, Text: "火车 上海"}, []string{"去上海市的火车"}},
			{postdb.Search{Who: "ada", Rooms: []postdb.ID{tea}, Text: "上海", From: "bob"}, []string{"The café in 上海 opens at 8", "去上海市的火车"}},
			{postdb.Search{Who: "ada", Rooms: []postdb.ID{tea}, Text: "上海", From: "nobody"}, []string{}},
			{postdb.Search{Who: "ada", Rooms: []postdb.ID{tea}, Text: "cafe ope"}, []string{"The café in 上海 opens at 8"}},
			{postdb.Search{Who: "ada", Rooms: []postdb.ID{tea}, Text: "见"}, []string{"我们在上海见，好吗？"}},
			{postdb.Search{Who: "ada", Rooms: []postdb.ID{tea}, Text: "old"}, []string{}},
			{postdb.Search{Who: "ada", Rooms: []postdb.ID{tea}, Text: "shang"}, []string{"Shanghai 2026"}},
			{postdb.Search{Who: "ada", Rooms: []postdb.ID{tea}, Text: "\"' OR * & | ! ( <->"}, []string{}},
			{postdb.Search{Who: "ada", Rooms: []postdb.ID{tea}, Text: ""}, []string{}},
			{postdb.Search{Who: "ada", Rooms: []postdb.ID{tea}, From: "carol"}, []string{"Shanghai 2026"}},
		} {
			c.search.Limit = 50
			posts, next, err := s.Search(t.Context(), c.search)
			require.NoError(t, err)
			require.Equal(t, c.texts, texts(posts), "%+v", c.search)
			require.Empty(t, next)
		}
	})
}

// appendAll appends the drafts and waits until all are stored.
func appendAll(t testing.TB, s *postdb.Store, drafts []postdb.Draft) {
	t.Helper()
	for batch := range slices.Chunk(drafts, 2048) {
		var all []*postdb.PendingAppend
		for _, d := range batch {
			all = append(all, s.Append(d))
		}
		for i, a := range all {
			_, _, err := a.Wait(t.Context())
			for errors.Is(err, storage.ErrUnavailable) && batch[i].Nonce != "" { // a busy machine can time out
				_, _, err = s.Append(batch[i]).Wait(t.Context())
			}
			require.NoError(t, err)
		}
	}
}

// countFound pages through all results. The numbers in the messages must descend.
func countFound(t *testing.T, s *postdb.Store, search postdb.Search, format string) (count int) {
	t.Helper()
	last := math.MaxInt
	for {
		found, next, err := s.Search(t.Context(), search)
		require.NoError(t, err)
		for _, p := range found {
			var n int
			_, err := fmt.Sscanf(p.Text, format, &n)
			require.NoError(t, err)
			require.Less(t, n, last)
			last = n
			count++
		}
		if next == "" {
			return count
		}
		search.Before = next
	}
}

// There are more recent messages than the sequential scan covers, and before them more matches than the query sorts.
func TestPostgreSQLSearchBeyondRecentPosts(t *testing.T) {
	t.Parallel()
	s := open(t, database.Open(t, storage.Location{Postgres: database.PostgresURL(t)}))
	const posts, later = 5200, 10_100
	tea, coffee := room(t, s, "tea", -1), room(t, s, "coffee", -1)
	drafts := []postdb.Draft{{Conversation: tea, From: ada, Text: "first 0"}}
	for n := range posts {
		drafts = append(drafts, postdb.Draft{Conversation: tea, From: ada, Text: fmt.Sprint("cup ", n)})
	}
	appendAll(t, s, drafts)
	appendAll(t, s, slices.Repeat([]postdb.Draft{{Conversation: coffee, From: ada, Text: "beans"}}, later))
	search := postdb.Search{Who: "bob", Rooms: []postdb.ID{tea}, Text: "cup", Limit: 200}
	require.Equal(t, posts, countFound(t, s, search, "cup %d"))
	search.Text = "first"
	require.Equal(t, 1, countFound(t, s, search, "first %d"))
	search.Text = "beans"
	require.Zero(t, countFound(t, s, search, ""))
}

// There are more conversations than a query lists explicitly.
func TestSearchPagination(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		const posts = 2100
		ids, hidden := rooms(t, s, 20), room(t, s, "hidden", -1)
		var drafts []postdb.Draft
		for n := range posts {
			drafts = append(drafts,
				postdb.Draft{Conversation: ids[n%len(ids)], From: ada, Text: fmt.Sprint("tea and cake ", n)})
			if n%10 == 0 {
				drafts = append(drafts, postdb.Draft{Conversation: hidden, From: ada, Text: "tea without cake"})
			}
		}
		appendAll(t, s, drafts)
		for _, readable := range [][]postdb.ID{ids, ids[:3]} {
			wanted := posts / len(ids) * len(readable)
			search := postdb.Search{Who: "bob", Rooms: readable, Text: `"tea and cake"`, Limit: 200}
			require.Equal(t, wanted, countFound(t, s, search, "tea and cake %d"))
		}
		_, _, err := s.Search(t.Context(), postdb.Search{Who: "bob", Rooms: ids, Text: "tea", Before: "x"})
		require.Error(t, err)
	})
}

func TestExportAndEraseUser(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		tea := room(t, s, "tea", -1)
		gone := room(t, s, "gone", -1)
		c := direct(t, s, ada, bob)
		require.NoError(t, s.Follow(t.Context(), tea, ada))
		for n := range 250 {
			s.Append(postdb.Draft{Conversation: tea, From: ada, Text: fmt.Sprint("mine ", n)})
		}
		say(t, s, postdb.Draft{Conversation: c.ID, From: ada, Text: "secret"})
		say(t, s, postdb.Draft{Conversation: c.ID, From: bob, Text: "hello ada", Mentions: []string{"ada", "bob"}})
		say(t, s, postdb.Draft{Conversation: gone, From: bob, Text: "bye ada", Mentions: []string{"ada"}})
		for _, id := range []postdb.ID{gone, c.ID} {
			_, err := s.React(t.Context(), id, 1, ada, "👍", false)
			require.NoError(t, err)
		}
		_, err := s.React(t.Context(), c.ID, 2, ada, "👍", false)
		require.NoError(t, err)
		remove(t, s, gone)

		var exported []string
		export := func(p postdb.Post) error { exported = append(exported, p.Text); return nil }
		require.NoError(t, s.Export(t.Context(), "ada", export))
		require.Len(t, exported, 251)
		require.Equal(t, "mine 0", exported[0])

		require.NoError(t, s.EraseUser(t.Context(), "ada"))
		exported = nil
		require.NoError(t, s.Export(t.Context(), "ada", export))
		require.Empty(t, exported)
		posts := page(t, s, postdb.Query{Conversation: c.ID, Limit: 50})
		require.Len(t, posts, 2)
		require.Equal(t, postdb.Post{
			Conversation: c.ID,
			Seq:          1,
			Change:       posts[0].Change,
			Time:         posts[0].Time,
			Kind:         postdb.KindText,
			Deleted:      true,
		}, posts[0])
		require.Equal(t, []string{"bob"}, posts[1].Mentions)
		require.Empty(t, posts[1].Reactions)
		theirs := seenBy(t, s, c.ID, "bob")
		require.Equal(t, []person.Person{bob}, theirs.People)
		found, _, err := s.Search(t.Context(),
			postdb.Search{Who: "bob", Rooms: []postdb.ID{tea}, Text: "mine", Limit: 50})
		require.NoError(t, err)
		require.Empty(t, found)

		// A new user with the same ID inherits nothing.
		again := direct(t, s, ada, bob)
		require.NotEqual(t, c.ID, again.ID)
		require.Zero(t, again.Last)
	})
}

// There are too many messages to erase within the request.
func TestLargeErasureFinishesInBackground(t *testing.T) {
	t.Parallel()
	s := open(t, database.Open(t, storage.Location{Memory: true}))
	tea := room(t, s, "tea", -1)
	appendAll(t, s, slices.Repeat([]postdb.Draft{{Conversation: tea, From: ada, Text: "mine"}}, 2500))
	require.NoError(t, s.EraseUser(t.Context(), "ada"))
	wait.Until(t, "expired messages are gone", func() bool {
		return page(t, s, postdb.Query{Conversation: tea, Limit: 1})[0].Deleted
	})
}

func TestPhraseSearchMatchesLiterally(t *testing.T) {
	each(t, func(t *testing.T, s *postdb.Store) {
		db := s.DB()
		tea := room(t, s, "tea", -1)
		for _, text := range []string{"we write C++", "C is older", "v1.2.3 is out", "that is 5 €", "السلام علیکم", "وعليكم السلام"} {
			say(t, s, postdb.Draft{Conversation: tea, From: ada, Text: text})
		}
		// Earlier releases indexed Arabic letters without normalization.
		old := say(t, s, postdb.Draft{Conversation: tea, From: ada, Text: "شكرا لك"})
		var id int64
		database.Scan(t, db, &id, `SELECT id FROM posts WHERE conversation = $1 AND seq = $2`, int64(tea), old.Seq)
		database.Exec(t, db, `DELETE FROM search WHERE rowid = $1`, id)
		words := "$4"
		if db.Postgres() {
			words = "array_to_tsvector(string_to_array($4, ' '))"
		}
		database.Exec(t, db, `INSERT INTO search (rowid, conversation, seq, words) VALUES ($1, $2, $3, `+words+`)`,
			id, int64(tea), old.Seq, fmt.Sprintf("شكرا لك _c%d", tea))
		for query, found := range map[string][]string{
			`"C++"`:   {"we write C++"},
			`"1.2.3"`: {"v1.2.3 is out"},
			`1.2.3`:   {"v1.2.3 is out"},
			`"€"`:     {"that is 5 €"},
			`"5 €"`:   {"that is 5 €"},
			"عليكم":   {"السلام علیکم"},
			"شکرا":    {"شكرا لك"},
			"شكرا":    {"شكرا لك"},
		} {
			posts, _, err := s.Search(t.Context(),
				postdb.Search{Who: "ada", Rooms: []postdb.ID{tea}, Text: query, Limit: 50})
			require.NoError(t, err)
			require.Equal(t, found, texts(posts), query)
		}
	})
}
