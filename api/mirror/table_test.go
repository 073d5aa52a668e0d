package mirror_test

import (
	"context"
	"encoding/json"
	"log/slog"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/mirror"
	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/storage"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/tasks"
)

type grant struct{ Name, Secret string }

func (g grant) Key() string { return g.Name }

type revoked grant

func (r revoked) Key() string { return r.Name }

func (r revoked) Restrict(g grant) *grant {
	if g == grant(r) {
		return nil
	}
	return &g
}

func (r revoked) Save(ctx context.Context, q storage.Querier) error {
	_, err := q.ExecContext(ctx, `DELETE FROM test_grants WHERE name = $1 AND secret = $2`, r.Name, r.Secret)
	return err
}

// world is a cluster with one table, whose nodes call each other directly.
type world struct {
	t          *testing.T
	db         *storage.DB
	unreadable atomic.Bool

	mu    sync.Mutex
	nodes []*peer
}

type peer struct {
	rpc.Peers
	*mirror.Table[grant]

	world    *world
	process  node.Process
	handlers map[string]rpc.Handler
	changes  []mirror.Change[grant]
	cutOff   atomic.Bool // from the database
}

func (p *peer) Self() node.Process { return p.process }
func (*peer) IsStandalone() bool   { return false }

func (p *peer) read(ctx context.Context, after int64) (mirror.Batch[grant], error) {
	if p.cutOff.Load() {
		return mirror.Batch[grant]{}, storage.ErrUnavailable
	}
	return p.world.read(ctx, after)
}

func (p *peer) Register(kind string, handle rpc.Handler) { p.handlers[kind] = handle }

func (p *peer) Others() (others []node.Member) {
	p.world.mu.Lock()
	defer p.world.mu.Unlock()
	for _, other := range p.world.nodes {
		if other != p {
			others = append(others, node.Member{Process: other.process})
		}
	}
	return others
}

func (p *peer) Request(ctx context.Context, to node.Process, kind string, body []byte) ([]byte, error) {
	i, _ := strconv.Atoi(to.Name)
	p.world.mu.Lock()
	handle := p.world.nodes[i].handlers[kind]
	p.world.mu.Unlock()
	if handle == nil {
		return nil, &rpc.RemoteError{Code: rpc.CodeUnknownKind}
	}
	return handle(ctx, p.process, body)
}

func (p *peer) Broadcast(ctx context.Context, kind, _ string, event any) {
	rpc.CallAll[json.RawMessage](ctx, p, kind, event)
}

func (p *peer) secret(name string) string {
	g, _ := p.Get(name)
	return g.Secret
}

// inWorld runs a test in virtual time. The table has the rows a and b.
func inWorld(t *testing.T, test func(t *testing.T, w *world)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := &world{t: t, db: database.File(t)}
		w.exec(`CREATE TABLE test_grants (name TEXT PRIMARY KEY, secret TEXT)`)
		w.exec(`INSERT INTO test_grants VALUES ('a', 'old'), ('b', 'old')`)
		test(t, w)
	})
}

func (w *world) exec(query string) { database.Exec(w.t, w.db, query) }

func (w *world) refuseDeletions() (restore func()) {
	w.exec(`CREATE TRIGGER outage BEFORE DELETE ON test_grants BEGIN SELECT RAISE(FAIL, 'outage'); END`)
	return func() { w.exec(`DROP TRIGGER outage`) }
}

func (w *world) read(ctx context.Context, _ int64) (b mirror.Batch[grant], err error) {
	if w.unreadable.Load() {
		return b, storage.ErrUnavailable
	}
	err = w.db.Read(ctx, func(q storage.Querier) error {
		return storage.Each(ctx, q, `SELECT name, secret FROM test_grants`, nil, func(scan func(...any) error) error {
			var g grant
			err := scan(&g.Name, &g.Secret)
			b.Rows = append(b.Rows, g)
			return err
		})
	})
	return b, err
}

func (w *world) start() *peer {
	ctx, group := tasks.Group(w.t)
	p := &peer{world: w, handlers: make(map[string]rpc.Handler)}
	p.Table = mirror.NewTable(
		mirror.Config{Name: "grants", Nodes: p, Tasks: group, Log: slog.New(slog.DiscardHandler)},
		mirror.Source[grant]{
			DB: w.db, Read: p.read, PageSize: 1, RevokedKind: "grant revoked",
			NewRevocation: func() mirror.Revocation[grant] { return new(revoked) },
			Changed:       func(changes []mirror.Change[grant]) { p.changes = append(p.changes, changes...) },
		})
	p.Start(ctx)
	w.mu.Lock()
	p.process.Name, w.nodes = strconv.Itoa(len(w.nodes)), append(w.nodes, p)
	w.mu.Unlock()
	synctest.Wait()
	return p
}

func rows(all ...grant) mirror.Batch[grant] { return mirror.Batch[grant]{Rows: all} }

func TestOnlyDifferencesAreReported(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		p := w.start()
		p.changes = nil
		w.exec(`INSERT INTO test_grants VALUES ('c', 'new')`)
		w.exec(`DELETE FROM test_grants WHERE name = 'a'`)
		require.NoError(t, p.Refresh(t.Context()))
		require.NoError(t, p.Refresh(t.Context()))
		assert.ElementsMatch(t,
			[]mirror.Change[grant]{{Before: grant{"a", "old"}}, {After: grant{"c", "new"}}}, p.changes)
	})
}

func TestEarlierReadNeverReplacesLaterOne(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		p := w.start()
		first, second := p.BeginRead(), p.BeginRead()
		second(mirror.Batch[grant]{Deleted: []string{"a"}})
		first(rows(grant{"a", "stale"}))
		assert.Empty(t, p.secret("a"), "after a read of the row")

		late := p.BeginRead()
		require.NoError(t, p.Refresh(t.Context()))
		late(rows(grant{"b", "stale"}))
		assert.Equal(t, "old", p.secret("b"), "after a load")
	})
}

func TestCopyFromPeerKeepsWhatWasRead(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.start()
		w.unreadable.Store(true)
		p := w.start()
		p.BeginRead()(rows(grant{"a", "new"}))
		time.Sleep(2 * time.Second)
		require.True(t, p.Loaded())
		assert.Equal(t, "new", p.secret("a"))
		assert.Equal(t, "old", p.secret("b"))
	})
}

func TestNodeWithoutTheDatabaseFollowsItsPeers(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		a, b := w.start(), w.start()
		b.BeginRead()(rows(grant{"b", "old"}))
		b.cutOff.Store(true)
		time.Sleep(time.Second)
		require.NoError(t, a.Commit(t.Context(), func(q storage.Querier) error {
			_, err := q.ExecContext(t.Context(), `DELETE FROM test_grants WHERE name = 'a'`)
			return err
		}))
		time.Sleep(2 * time.Second)
		assert.Empty(t, b.secret("a"))

		w.exec(`UPDATE test_grants SET secret = 'new'`)
		a.BeginRead()(rows(grant{"b", "new"}))
		synctest.Wait()
		w.unreadable.Store(true)
		time.Sleep(time.Minute)
		for _, p := range []*peer{a, b} {
			assert.Equal(t, "new", p.secret("b"), "the later read prevails on both nodes")
		}
	})
}

func TestPeerWithoutACopyGivesNone(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.unreadable.Store(true)
		a, b := w.start(), w.start()
		a.BeginRead()(rows(grant{"a", "old"}))
		time.Sleep(time.Minute)
		assert.False(t, a.Loaded())
		assert.False(t, b.Loaded())
		w.unreadable.Store(false)
		time.Sleep(2 * time.Second)
		assert.Equal(t, "old", b.secret("b"))
	})
}

func TestRevocationHoldsUntilItIsSaved(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		a, b := w.start(), w.start()
		restore, late := w.refuseDeletions(), a.BeginRead()
		require.NoError(t, a.Revoke(t.Context(), revoked{"a", "old"}))
		assert.Empty(t, b.secret("a"))
		w.unreadable.Store(true)
		c := w.start()
		time.Sleep(2 * time.Second)
		w.unreadable.Store(false) // the row is read again
		time.Sleep(time.Minute)
		for _, p := range []*peer{a, b, c} {
			assert.Empty(t, p.secret("a"))
			assert.Equal(t, "old", p.secret("b"))
			assert.Len(t, p.Unsaved(), 1)
		}

		restore()
		time.Sleep(2 * time.Second)
		late(rows(grant{"a", "old"}))
		for _, p := range []*peer{a, b, c, w.start()} {
			assert.Empty(t, p.secret("a"))
			assert.Empty(t, p.Unsaved())
		}
	})
}

func TestCommitFollowsRevocations(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		a, b := w.start(), w.start()
		restore := w.refuseDeletions()
		require.NoError(t, a.Revoke(t.Context(), revoked{"a", "old"}))
		synctest.Wait()
		restore()
		require.NoError(t, a.Commit(t.Context(), func(q storage.Querier) error {
			_, err := q.ExecContext(t.Context(), `INSERT INTO test_grants VALUES ('a', 'new')`)
			return err
		}))
		assert.Equal(t, "new", b.secret("a"))
		require.NoError(t, a.Revoke(t.Context(), revoked{"a", "old"}), "a late duplicate")
		time.Sleep(time.Minute)
		assert.Equal(t, "new", b.secret("a"))
	})
}

func TestRevocationsAreLimited(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		p := w.start()
		w.exec(`DROP TABLE test_grants`)
		for i := range 10_000 {
			require.NoError(t, p.Revoke(t.Context(), revoked{"a", strconv.Itoa(i)}))
		}
		require.ErrorIs(t, p.Revoke(t.Context(), revoked{"a", "old"}), storage.ErrUnavailable)
		assert.NoError(t, p.Revoke(t.Context(), revoked{"a", "0"}), "a repetition")
	})
}
