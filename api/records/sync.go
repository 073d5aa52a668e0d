package records

import (
	"context"
	"errors"
	"slices"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/storage"
	"hubbub/internal/task"
)

const (
	// kindChanged asks a node to reload changes from the database.
	kindChanged = "records changed"
	// kindPage requests a node's cache, for a node that starts during a database outage.
	kindPage = "records known"
	// pageSize keeps a response within rpc.MaxBody.
	pageSize = 1000

	loadTimeout     = 10 * time.Second
	rpcTimeout      = 2 * time.Second
	refreshInterval = 15 * time.Second // in case a notification is lost
	retryInterval   = time.Second      // during a database outage
	// tombstoneRetention is how long deleted rows stay. Nodes reload everything twice as often.
	tombstoneRetention = 24 * time.Hour
)

func (s *Store) start(ctx context.Context) {
	rpc.Handle(s.cfg.Nodes, kindChanged, func(ctx context.Context, _ node.Process, _ struct{}) (struct{}, error) {
		return struct{}{}, s.refreshOrRetry(ctx)
	})
	rpc.Handle(s.cfg.Nodes, kindPage, s.servePage)
	if err := s.refreshOrRetry(ctx); err != nil {
		s.cfg.Log.Debug("failed to load records", "err", err) // the outage is logged elsewhere
	}
	s.cfg.Tasks.Loop(ctx, func() { s.refreshLoop(ctx) })
}

// commit runs a transaction and has all nodes load it.
func (s *Store) commit(ctx context.Context, f func(transaction) error) error {
	if err := s.cfg.DB.Write(ctx, func(q storage.Querier) error {
		t, err := begin(ctx, q)
		if err != nil {
			return err
		}
		return f(t)
	}); err != nil {
		return err
	}
	ctx = context.WithoutCancel(ctx) // the change is stored, even if its client has gone
	err := s.refreshOrRetry(ctx)
	if !s.cfg.Nodes.IsStandalone() {
		ctx, cancel := context.WithTimeout(ctx, rpcTimeout)
		defer cancel()
		s.cfg.Nodes.Broadcast(ctx, kindChanged, "", struct{}{})
	}
	return err
}

func (s *Store) refreshOrRetry(ctx context.Context) error {
	err := s.refresh(ctx)
	if err != nil {
		task.Wake(s.stale)
	}
	return err
}

func (s *Store) refreshLoop(ctx context.Context) {
	timer := time.NewTimer(refreshInterval)
	defer timer.Stop()
	sweptAt := time.Time{}
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.stale:
		case <-timer.C:
		}
		if err := s.refresh(ctx); err != nil {
			s.loadFromPeer(ctx)
			timer.Reset(retryInterval)
			continue
		}
		timer.Reset(refreshInterval)
		if time.Since(sweptAt) > tombstoneRetention/4 {
			sweptAt = time.Now()
			if err := s.cfg.DB.Write(
				ctx, func(q storage.Querier) error { return sweep(ctx, q, sweptAt.Add(-tombstoneRetention)) },
			); err != nil {
				s.cfg.Log.Debug("failed to delete expired records", "err", err)
			}
		}
	}
}

// refresh loads the changes from the database.
func (s *Store) refresh(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()
	s.loadMu.Lock()
	defer s.loadMu.Unlock()
	after, full := s.last, time.Since(s.fullLoadAt) > tombstoneRetention/2
	if full {
		after = 0
	}
	var all []Record
	var last int64
	if err := s.cfg.DB.Read(ctx, func(q storage.Querier) (err error) {
		all, last, err = since(ctx, q, after)
		return err
	}); err != nil {
		return err
	}
	if s.last = last; full {
		s.fullLoadAt = time.Now()
	}
	s.apply(all, full)
	return nil
}

func (s *Store) isLoaded() bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.loaded
}

// servePage returns the records that follow one in sort order.
func (s *Store) servePage(_ context.Context, _ node.Process, after Record) ([]Record, error) {
	if !s.isLoaded() {
		return nil, errors.New("records not loaded")
	}
	rest := sorted(slices.DeleteFunc(s.cached(), func(r Record) bool { return compare(r, after) <= 0 }))
	return rest[:min(len(rest), pageSize)], nil
}

// loadFromPeer fills a cache that was never loaded from another node's.
func (s *Store) loadFromPeer(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, loadTimeout)
	defer cancel()
	s.loadMu.Lock()
	defer s.loadMu.Unlock()
	for _, other := range s.cfg.Nodes.Others() {
		if s.isLoaded() {
			return
		}
		if all, err := s.fetch(ctx, other.Process); err == nil {
			s.apply(all, true)
		}
	}
}

func (s *Store) fetch(ctx context.Context, from node.Process) (all []Record, err error) {
	for after := (Record{}); ; after = all[len(all)-1] {
		page, err := rpc.Call[[]Record](ctx, s.cfg.Nodes, from, kindPage, after)
		if all = append(all, page...); err != nil || len(page) < pageSize {
			return all, err
		}
	}
}
