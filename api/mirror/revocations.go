package mirror

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"

	"hubbub/internal/storage"
)

// maxRevocations limits a table's revocations that wait for the database.
const maxRevocations = 10_000

// Revocation takes access away while the database cannot store that. It travels between nodes as JSON of less than
// 1 KiB. Every node applies and saves it, possibly late or twice, so it must not match a later grant.
type Revocation[R Row] interface {
	// Key returns the key of the affected row.
	Key() string
	// Restrict returns what remains of the row, or nil if it is deleted.
	Restrict(row R) *R
	// Save has the same effect in the database.
	Save(ctx context.Context, q storage.Querier) error
}

// Revocations describes how a table's revocations travel between nodes.
type Revocations[R Row] struct {
	kind   string
	decode func(text string) (Revocation[R], error)
}

// Revocable declares that a table has revocations of the type V, which are sent as RPCs of a kind.
func Revocable[R Row, V Revocation[R]](kind string) Revocations[R] {
	return Revocations[R]{kind, func(text string) (Revocation[R], error) {
		var v V
		err := json.Unmarshal([]byte(text), &v)
		return v, err
	}}
}

// revocation stays in force until a load that began after it was saved.
type revocation[R Row] struct {
	Revocation[R]

	saved atomic.Uint64 // a read number, or 0
}

func (r *revocation[R]) isUnsaved() bool { return r.saved.Load() == 0 }

// Revoke applies a revocation on all reachable nodes, for a change that Commit has failed to store. It is saved when
// the database returns, and lost if all nodes stop before that.
func (t *Table[R]) Revoke(ctx context.Context, r Revocation[R]) error {
	text, err := json.Marshal(r)
	if err == nil {
		err = t.revoke(string(text))
	}
	if err == nil {
		t.broadcast(ctx, t.src.Revocations.kind, r.Key(), r)
	}
	return err
}

func (t *Table[R]) revoke(text string) error {
	r, err := t.src.Revocations.decode(text)
	if err != nil {
		return fmt.Errorf("decode a revocation: %w", err)
	}
	t.applying.Lock()
	defer t.applying.Unlock()
	if len(t.revoked) >= maxRevocations && t.revoked[text] == nil {
		return fmt.Errorf("%w, and %d revocations already wait for it", storage.ErrUnavailable, maxRevocations)
	}
	t.mu.Lock()
	t.revoked[text] = &revocation[R]{Revocation: r}
	t.mu.Unlock()
	if row, found := t.rows[r.Key()]; found {
		t.set(map[string]*R{r.Key(): r.Restrict(row)}, false)
	}
	t.Invalidate()
	return nil
}

// Unsaved returns the row key of each revocation that waits for the database.
func (t *Table[R]) Unsaved() (keys []string) {
	for _, r := range t.unsaved() {
		keys = append(keys, r.Key())
	}
	return keys
}

func (t *Table[R]) unsaved() []*revocation[R] {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return slices.DeleteFunc(slices.Collect(maps.Values(t.revoked)), func(r *revocation[R]) bool { return !r.isUnsaved() })
}

func (t *Table[R]) saveRevocations(ctx context.Context) error {
	for _, r := range t.unsaved() {
		if err := t.src.DB.Write(ctx, func(q storage.Querier) error { return r.Save(ctx, q) }); err != nil {
			return err
		}
		r.saved.Store(t.reads.Add(1))
	}
	return nil
}
