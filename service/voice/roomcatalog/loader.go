package roomcatalog

import (
	"context"
	"time"

	"hubbub/api/mirror"
	"hubbub/cluster/rpc"
	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/service/voice/roomcatalog/roomdb"
)

// loader keeps the catalog current with the database, the groups and the other nodes.
type loader struct {
	*Decisions

	mirror     *mirror.Mirror
	restricted chan struct{} // signals that a suspension may have begun or ended
}

// start loads the catalog and follows it until the context ends.
func (r *loader) start() {
	cfg := &r.cfg
	cfg.Records.Subscribe(r.groupsChanged)
	cfg.Records.Subscribe(r.serverMutesChanged)
	cfg.Watch(func() { task.Wake(r.restricted) })
	rpc.Handle(cfg.Nodes, kindCatalog, r.handleCatalog)
	rpc.Handle(cfg.Nodes, kindUnsavedDecision, r.handleDecisionCopy)
	r.mirror = mirror.New(
		mirror.Config{Name: "rooms", Expire: r.expire, Nodes: cfg.Nodes, Tasks: cfg.Tasks, Log: cfg.Log}, r)
	r.mirror.Start(r.ctx)
	cfg.Tasks.Loop(r.ctx, r.saveLoop)
	cfg.Tasks.Loop(r.ctx, r.announceLoop)
	cfg.Tasks.Loop(r.ctx, r.suspensionLoop)
	task.Wake(r.restricted)
}

const (
	rpcTimeout = 2 * time.Second

	// Retention periods; see [roomdb.Expire].
	guestRetention    = 90 * 24 * time.Hour // addresses get reassigned
	auditLogRetention = 180 * 24 * time.Hour
)

// expire deletes data past its retention.
func (r *loader) expire(ctx context.Context) error {
	now := time.Now()
	return r.cfg.Storage.Write(ctx, func(q storage.Querier) error {
		return roomdb.Expire(ctx, q, now.Add(-guestRetention), now.Add(-auditLogRetention),
			now.Add(-mirror.TombstoneRetention))
	})
}

// Load implements [mirror.Cache].
func (r *loader) Load(ctx context.Context, after int64) (last int64, err error) {
	var changes roomdb.Changes
	if err = r.cfg.Storage.Read(ctx, func(q storage.Querier) error {
		changes, err = roomdb.Since(ctx, q, after)
		return err
	}); err == nil {
		r.load(changes, after == 0)
	}
	return changes.Last, err
}

// load applies changes to the catalog and to live rooms.
func (r *loader) load(c roomdb.Changes, full bool) {
	before := r.current.Load()
	for _, name := range r.applyChanges(c, full) {
		r.cfg.Moderation.Configure(name)
		r.notifySettings(name, before.byName[name])
		r.cfg.Reconcile(name)
	}
}

// applyChanges publishes a new catalog and returns the names of the changed rooms. If full is set, c is a complete
// snapshot.
func (r *loader) applyChanges(c roomdb.Changes, full bool) (changed []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	before := r.current.Load()
	if len(c.Rooms)+len(c.People) == 0 && !full {
		return nil
	}
	next := newCatalogBuilder(before)
	if full {
		next = newCatalogBuilder(emptyCatalog(&r.cfg, true))
	}
	for _, room := range c.Rooms {
		next.setRoom(room)
	}
	for _, d := range c.People {
		next.decide(d)
	}
	for _, a := range r.unsaved {
		next.apply(a)
	}
	r.attachGroups(next)
	if full {
		next.reuse(before)
	}
	r.current.Store(&next.catalog)
	r.cfg.Changed()
	for name := range next.byName {
		if next.byName[name] != before.byName[name] {
			changed = append(changed, name)
		}
	}
	for name := range before.byName {
		if next.byName[name] == nil {
			changed = append(changed, name)
		}
	}
	return changed
}
