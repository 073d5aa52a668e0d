package mirror

import (
	"cmp"
	"context"
	"maps"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/internal/storage"
)

// Row is an immutable row of a Table. Rows travel between nodes as JSON.
type Row interface {
	// Key identifies the row. That of the zero value sorts before all others.
	Key() string
}

// Batch is the result of a read of the database.
type Batch[R Row] struct {
	Rows    []R
	Deleted []string // keys, unless they are in Rows
	Last    int64    // the last change number, or 0 if the table has none
}

// Change is a row's old and new value. An absent row is the zero value.
type Change[R Row] struct{ Before, After R }

// Source connects a Table to a feature.
type Source[R Row] struct {
	DB *storage.DB // for Commit and revocations
	// Read returns the changes after a change number, or all rows for 0. It may block until ctx ends.
	Read func(ctx context.Context, after int64) (Batch[R], error)
	// Changed is called in order, once Get reflects the changes, and also for a first load without rows. It must not
	// block or change the table.
	Changed func([]Change[R])
	// PageSize rows must fit rpc.MaxBody. The default is 1,000.
	PageSize int
	// [Table.Revoke] needs the RPC kind that carries a revocation, and a pointer to decode it into.
	RevokedKind   string
	NewRevocation func() Revocation[R]
	// RevokesAbsent is for a table whose rows take access away. A revocation then restricts an absent row's zero value.
	RevokesAbsent bool
}

// Table is a mirrored set of rows. Reads of the database are numbered by the time when they begin, and a result never
// replaces that of a later read. It is safe for concurrent use, and only methods with a context block.
type Table[R Row] struct {
	*Mirror

	src   Source[R]
	reads atomic.Int64

	applying sync.Mutex       // held while the table changes and Source.Changed runs
	lastLoad int64            // the number of the last Load
	readAt   map[string]int64 // by key, the partial reads and saved revocations since then

	mu      sync.RWMutex // taken after applying; writers hold both
	rows    map[string]R
	loaded  bool
	revoked map[string]Revocation[R] // by JSON
}

// NewTable returns a Table that has yet to be started. It registers RPC handlers.
func NewTable[R Row](cfg Config, src Source[R]) *Table[R] {
	t := &Table[R]{
		src: src, readAt: make(map[string]int64), rows: make(map[string]R), revoked: make(map[string]Revocation[R]),
	}
	t.Mirror = New(cfg, t)
	t.servePeers()
	return t
}

// Get returns a row. Its absence means nothing unless the table was loaded before the call.
func (t *Table[R]) Get(key string) (row R, found bool) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	row, found = t.rows[key]
	return row, found
}

// Rows returns all rows, in no order.
func (t *Table[R]) Rows() []R {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return slices.Collect(maps.Values(t.rows))
}

// Loaded reports whether the table has been read from the database or a peer.
func (t *Table[R]) Loaded() bool {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.loaded
}

// Commit runs f in a transaction, after the unsaved revocations, and publishes the change.
func (t *Table[R]) Commit(ctx context.Context, f func(storage.Querier) error) error {
	if len(t.Unsaved()) > 0 {
		if err := t.exclusively(ctx, t.saveRevocations); err != nil {
			return err
		}
	}
	if err := t.src.DB.Write(ctx, f); err != nil {
		return err
	}
	return t.Publish(ctx)
}

// BeginRead is for reading single rows of a table without change numbers. Call it before the query, and apply after.
func (t *Table[R]) BeginRead() (apply func(Batch[R])) {
	read := t.numberRead(0)
	return func(b Batch[R]) { t.apply(b, read, someRows) }
}

// numberRead returns the time in Unix microseconds, made greater than after and than all earlier results.
func (t *Table[R]) numberRead(after int64) int64 {
	for {
		last := t.reads.Load()
		if next := max(last+1, after+1, time.Now().UnixMicro()); t.reads.CompareAndSwap(last, next) {
			return next
		}
	}
}

// Load implements [Cache]. Features call [Mirror.Refresh].
func (t *Table[R]) Load(ctx context.Context, after int64) (last int64, err error) {
	if t.saveRevocations(ctx) != nil {
		t.Invalidate() // and continue, since a full disk still allows reading
	}
	read, covers := t.numberRead(0), allChanges
	if after == 0 {
		covers = allRows
	}
	b, err := t.src.Read(ctx, after)
	if err == nil {
		t.apply(b, read, covers)
	}
	return b.Last, err
}

// extent is what a Batch covers.
type extent int

const (
	someRows extent = iota
	allChanges
	allRows
)

func (t *Table[R]) apply(b Batch[R], read int64, covers extent) {
	t.applying.Lock()
	defer t.applying.Unlock()
	if read < t.lastLoad {
		return
	}
	next := make(map[string]*R, len(b.Rows)) // nil deletes
	if covers == allRows {
		for key := range t.rows {
			next[key] = nil
		}
	}
	for _, key := range b.Deleted {
		next[key] = nil
	}
	for i, row := range b.Rows {
		next[row.Key()] = &b.Rows[i]
	}
	for key := range next {
		if t.readAt[key] > read {
			delete(next, key)
		} else if covers == someRows {
			t.readAt[key] = read
		}
	}
	if covers != someRows {
		t.lastLoad = read
		maps.DeleteFunc(t.readAt, func(_ string, at int64) bool { return at < read })
	}
	for _, r := range t.revoked {
		if row, listed := next[r.Key()]; row != nil || listed && t.src.RevokesAbsent {
			next[r.Key()] = r.Restrict(*cmp.Or(row, new(R)))
		}
	}
	if t.set(next, covers == allRows) && covers == someRows && !t.cfg.Nodes.IsStandalone() {
		t.Invalidate() // only a load advances the version by which peers without a database learn of the change
	}
}

// set stores rows and reports the changes. t.applying is held.
func (t *Table[R]) set(next map[string]*R, complete bool) (changed bool) {
	var changes []Change[R]
	for key, row := range next {
		before, found := t.rows[key]
		switch {
		case row == nil && found:
			changes = append(changes, Change[R]{Before: before})
		case row != nil && (!found || !reflect.DeepEqual(before, *row)):
			changes = append(changes, Change[R]{before, *row})
		default:
			delete(next, key)
		}
	}
	first := complete && !t.loaded
	t.mu.Lock()
	for key, row := range next {
		if delete(t.rows, key); row != nil {
			t.rows[key] = *row
		}
	}
	t.loaded = t.loaded || complete
	t.mu.Unlock()
	if first || len(changes) > 0 {
		t.src.Changed(changes)
	}
	return len(changes) > 0
}
