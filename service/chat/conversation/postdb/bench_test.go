package postdb_test

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/test/helpers/database"
)

// Run the benchmarks on one core:
//
//	go test ./service/chat/conversation/postdb -run=- -bench=. -cpu=1 -timeout=30m
//
// -short skips those that first write a million messages. On a busy machine, only CPU time is meaningful.

var (
	searched = flag.Int("searched", 1_000_000, "how many posts BenchmarkSearch searches")
	reused   = flag.String("reused", "", "folder where BenchmarkSearch/sqlite keeps its posts for the next run")
	server   = flag.String(
		"server",
		"",
		"URL of an empty PostgreSQL where BenchmarkSearch/postgres keeps its posts for the next run",
	)
)

// writer generates English-like and Chinese messages with Zipf-distributed words.
type writer struct {
	random      *rand.Rand
	han         []rune
	english     []string
	anyHan, any *rand.Zipf
}

func newWriter() *writer {
	w := &writer{random: rand.New(rand.NewPCG(1, 2))}
	for r := range rune(3000) {
		w.han = append(w.han, '一'+r)
	}
	for range 20_000 {
		var word strings.Builder
		for range 1 + w.random.IntN(4) {
			word.WriteByte("bcdfghjklmnprstvw"[w.random.IntN(17)])
			word.WriteByte("aeiou"[w.random.IntN(5)])
		}
		w.english = append(w.english, word.String())
	}
	w.anyHan = rand.NewZipf(w.random, 1.1, 10, uint64(len(w.han)-1))
	w.any = rand.NewZipf(w.random, 1.1, 5, uint64(len(w.english)-1))
	return w
}

func (w *writer) text() string {
	var text strings.Builder
	for range 5 + w.random.IntN(20) {
		text.WriteRune(w.han[w.anyHan.Uint64()])
	}
	if w.random.IntN(2) == 0 {
		text.Reset()
		for range 3 + w.random.IntN(10) {
			text.WriteString(w.english[w.any.Uint64()] + " ")
		}
	}
	return text.String()
}

// write appends messages to random conversations and waits until all are stored.
func (w *writer) write(t testing.TB, s *postdb.Store, ids []postdb.ID, posts int) {
	t.Helper()
	drafts := make([]postdb.Draft, 0, 2048)
	for n := range posts {
		drafts = append(drafts, postdb.Draft{
			Conversation: ids[w.random.IntN(len(ids))],
			From:         person.Person{ID: fmt.Sprint("user", w.random.IntN(1000))},
			Text:         w.text(),
			Nonce:        fmt.Sprint("nonce ", n, rand.Uint64()),
		})
		if len(drafts) == cap(drafts) || n == posts-1 {
			appendAll(t, s, drafts)
			drafts = drafts[:0]
		}
	}
}

func rooms(t testing.TB, s *postdb.Store, n int) (ids []postdb.ID) {
	t.Helper()
	for i := range n {
		ids = append(ids, room(t, s, fmt.Sprint("room ", i), -1))
	}
	return ids
}

// BenchmarkKeep measures the write throughput of messages, including search indexing.
func BenchmarkKeep(b *testing.B) {
	for _, at := range []struct {
		name string
		open func() storage.Location
	}{
		{"sqlite", func() storage.Location { return storage.Location{File: filepath.Join(b.TempDir(), "hubbub.db")} }},
		{"postgres", func() storage.Location { return storage.Location{Postgres: database.PostgresURL(b)} }},
	} {
		b.Run(at.name, func(b *testing.B) {
			s := open(b, database.Open(b, at.open()))
			ids, w := rooms(b, s, 200), newWriter()
			b.ResetTimer()
			defer reportCPU(b)()
			w.write(b, s, ids, b.N)
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "posts/s")
		})
	}
}

// reportCPU measures this process's CPU time until end is called. It excludes PostgreSQL's.
func reportCPU(b *testing.B) (end func()) {
	b.Helper()
	used := func() time.Duration {
		var all syscall.Rusage
		require.NoError(b, syscall.Getrusage(syscall.RUSAGE_SELF, &all))
		return time.Duration(all.Utime.Nano() + all.Stime.Nano())
	}
	before := used()
	return func() { b.ReportMetric(float64((used()-before).Microseconds())/float64(b.N), "CPU-µs/op") }
}

// BenchmarkSearch searches a million messages (-searched) in 300 rooms, of which the user can read all or a few.
func BenchmarkSearch(b *testing.B) {
	if testing.Short() {
		b.Skip("writes a million posts")
	}
	for _, kind := range []string{"sqlite", "postgres"} {
		b.Run(kind, func(b *testing.B) {
			at := storage.Location{File: filepath.Join(cmp.Or(*reused, b.TempDir()), "hubbub.db")}
			switch {
			case kind == "postgres" && *server != "":
				at = storage.Location{Postgres: *server}
			case kind == "postgres":
				at = storage.Location{Postgres: database.PostgresURL(b)}
			}
			db := database.Open(b, at)
			s, w := open(b, db), newWriter()
			ids := rooms(b, s, 300)
			began := time.Now()
			w.write(b, s, ids, *searched-count(b, db, "posts"))
			b.Logf("written in %s", time.Since(began).Round(time.Second))
			logSizes(b, db)
			for _, c := range []struct {
				name, text string
				rooms      int
			}{
				{"frequent word", w.english[0], 300},
				{"frequent Chinese word", string(w.han[:2]), 300},
				{"frequent character", string(w.han[0]), 300},
				{"rare Chinese word", string(w.han[500:502]), 300},
				{"beginning of a word", w.english[0][:2] + w.english[1][:1], 300},
				{"two words", w.english[3] + " " + w.english[40], 300},
				{"frequent Chinese word in few rooms", string(w.han[:2]), 10},
				{"frequent Chinese word in some rooms", string(w.han[:2]), 30},
				{"rare Chinese word in some rooms", string(w.han[200:202]), 30},
				{"less frequent word in some rooms", w.english[100], 30},
			} {
				b.Run(strings.ReplaceAll(c.name, " ", "_"), func(b *testing.B) {
					found := 0
					defer reportCPU(b)()
					for b.Loop() {
						posts, _, err := s.Search(b.Context(),
							postdb.Search{Who: "user1", Rooms: ids[:c.rooms], Text: c.text, Limit: 50})
						require.NoError(b, err)
						found = len(posts)
					}
					b.ReportMetric(float64(found), "found")
				})
			}
		})
	}
}

func logSizes(b *testing.B, db *storage.DB) {
	b.Helper()
	query := `SELECT name, sum(pgsize) FROM dbstat GROUP BY name ORDER BY 2 DESC LIMIT 12`
	if db.Postgres() {
		query = `SELECT relname, pg_relation_size(oid) FROM pg_class WHERE relkind IN ('r', 'i') ORDER BY 2 DESC LIMIT 12`
	}
	require.NoError(b, db.Read(b.Context(), func(q storage.Querier) error {
		return storage.Each(b.Context(), q, query, nil, func(scan func(...any) error) error {
			var name string
			var size int64
			err := scan(&name, &size)
			b.Logf("%-30s %6.1f MB", name, float64(size)/1e6)
			return err
		})
	}))
}
