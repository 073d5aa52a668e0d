package postdb_test

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/test/helpers/database"
)

// model is the expected state of a conversation.
type model struct {
	texts   []string // "" when it is deleted
	senders []string
	changes int
	read    map[string]int
}

// unread counts the undeleted messages after a sequence number.
func (m model) unread(after int) (count int) {
	for _, text := range m.texts[after:] {
		if text != "" {
			count++
		}
	}
	return count
}

// Random operations run against a conversation while one client occasionally fetches only the changes.
func TestIncrementalSyncMatchesModel(t *testing.T) {
	require.NoError(t, flag.Set("rapid.checks", "8")) // no other test here uses rapid
	each(t, catchUp)
}

func catchUp(t *testing.T, s *postdb.Store) {
	people := map[string]person.Person{"ada": ada, "bob": bob, "carol": carol}
	rooms := 0
	rapid.Check(t, func(r *rapid.T) {
		rooms++
		id := room(t, s, fmt.Sprint(rooms), -1)
		m := model{read: make(map[string]int)}
		seen, known := 0, make(map[int]postdb.Post) // the client's state
		anyone := rapid.SampledFrom(slices.Sorted(maps.Keys(people)))
		anyPost := func(r *rapid.T) int {
			if len(m.texts) == 0 {
				r.Skip("no messages")
			}
			return rapid.IntRange(1, len(m.texts)).Draw(r, "seq")
		}
		r.Repeat(map[string]func(*rapid.T){
			"say": func(r *rapid.T) {
				who, text := anyone.Draw(r, "who"), rapid.StringMatching(`[a-z上海]{1,5}`).Draw(r, "text")
				m.texts, m.senders = append(m.texts, text), append(m.senders, who)
				m.changes++
				p := say(t, s, postdb.Draft{Conversation: id, From: people[who], Text: text})
				require.Equal(r, []int{len(m.texts), m.changes}, []int{p.Seq, p.Change})
				if _, ok := m.read[who]; ok {
					m.read[who] = p.Seq
				}
			},
			"edit": func(r *rapid.T) {
				who, seq := anyone.Draw(r, "who"), anyPost(r)
				_, _, err := s.Edit(t.Context(), id, seq, who, "edited", postdb.Mentioned{})
				allowed := m.senders[seq-1] == who && m.texts[seq-1] != ""
				require.Equal(r, allowed, err == nil, "%v", err)
				if allowed {
					m.texts[seq-1] = "edited"
					m.changes++
				}
			},
			"delete": func(r *rapid.T) {
				seq := anyPost(r)
				_, err := s.Delete(t.Context(), id, seq, "", true)
				require.Equal(r, m.texts[seq-1] != "", err == nil, "%v", err)
				if err == nil {
					m.texts[seq-1] = ""
					m.changes++
				}
			},
			"follow": func(r *rapid.T) {
				who := anyone.Draw(r, "who")
				require.NoError(r, s.Follow(t.Context(), id, people[who]))
				if _, ok := m.read[who]; !ok {
					m.read[who] = len(m.texts)
				}
			},
			"read": func(r *rapid.T) {
				who, seq := anyone.Draw(r, "who"), rapid.IntRange(0, len(m.texts)+1).Draw(r, "seq")
				unread, _, err := s.Read(t.Context(), id, who, seq)
				before, ok := m.read[who]
				require.Equal(r, ok, err == nil, "%v", err)
				if ok {
					m.read[who] = min(max(before, seq), len(m.texts))
					require.Equal(r, m.unread(m.read[who]), unread)
				}
			},
			"catch up": func(r *rapid.T) {
				for {
					posts, err := s.Posts(t.Context(), postdb.Query{Conversation: id, Changed: &seen, Limit: 3})
					require.NoError(r, err)
					for _, p := range posts {
						known[p.Seq], seen = p, p.Change
					}
					if len(posts) == 0 {
						break
					}
				}
				all := slices.SortedFunc(maps.Values(known),
					func(a, b postdb.Post) int { return cmp.Compare(a.Seq, b.Seq) })
				require.Equal(r, append([]string{}, m.texts...), texts(all))
			},
			"": func(r *rapid.T) {
				for who := range people {
					c, member, err := s.Get(t.Context(), id, who)
					require.NoError(r, err)
					read, ok := m.read[who]
					require.Equal(r, ok, member)
					require.Equal(r, []int{len(m.texts), m.changes}, []int{c.Last, c.Changes})
					if ok {
						require.Equal(r, m.unread(read), c.Unread)
					}
				}
			},
		})
	})
}

// Two nodes concurrently run every operation that takes locks.
func TestConcurrentNodesAssignGaplessSequence(t *testing.T) {
	t.Parallel()
	const writers, posts, rooms = 8, 30, 5
	at := storage.Location{Postgres: database.PostgresURL(t)}
	var nodes []*postdb.Store
	var db *storage.DB
	for range 2 {
		db = database.Open(t, at)
		nodes = append(nodes, open(t, db))
	}
	var ids []postdb.ID
	for n := range rooms {
		ids = append(ids, room(t, nodes[n%2], fmt.Sprint(n), -1))
		require.NoError(t, nodes[0].Follow(t.Context(), ids[n], ada))
	}
	var mu sync.Mutex
	sent := make(map[postdb.ID][]int)
	var all sync.WaitGroup
	for w := range writers {
		all.Go(func() {
			s, who := nodes[w%2], person.Person{ID: fmt.Sprint("w", w/2)} // each writes on both nodes
			for n := range posts {
				id := ids[rand.IntN(rooms)]
				p, repeated, err := s.Append(postdb.Draft{
					Conversation: id, From: who, Text: "hi", Mentions: []string{"ada", "w0"}, Nonce: fmt.Sprint(w, n),
				}).Wait(t.Context())
				if err != nil || repeated {
					t.Errorf("append: repeated %t, %v", repeated, err)
					return
				}
				mu.Lock()
				sent[id] = append(sent[id], p.Seq)
				mu.Unlock()
				_, reacting := s.React(t.Context(), id, p.Seq, ada, "👍", false)
				_, _, reading := s.Read(t.Context(), id, "ada", p.Seq)
				_, opening := s.OpenDirect(t.Context(), who, person.Person{ID: fmt.Sprint("w", rand.IntN(writers))})
				assert.NoError(t, errors.Join(reacting, reading, opening))
			}
		})
	}
	all.Wait()
	total := 0
	for _, numbers := range sent {
		slices.Sort(numbers)
		total += len(numbers)
		require.Equal(t, []int{1, len(numbers)}, []int{numbers[0], numbers[len(numbers)-1]})
		require.Len(t, slices.Compact(numbers), len(numbers))
	}
	require.Equal(t, writers*posts, total)
	require.Equal(t, total, count(t, db, "posts"))
	var deadlocks int
	database.Scan(t, db, &deadlocks, `SELECT deadlocks FROM pg_stat_database WHERE datname = current_database()`)
	require.Zero(t, deadlocks)
}
