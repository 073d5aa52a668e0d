package roomcatalog

import (
	"context"
	"errors"
	"slices"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/storage/behind"
	"hubbub/internal/storage/person"
	"hubbub/internal/task"
)

const (
	// maxUnsaved limits the decisions queued for the database. Beyond it, decisions last only while the room is
	// occupied.
	maxUnsaved = 1000
	saveBatch  = 20
)

func (r *Decisions) newDecisionQueue() *behind.Queue[auditEntry] {
	return behind.New(r.cfg.Queues, behind.Config[auditEntry]{
		Name: "moderation decisions", DB: r.cfg.Storage, Limit: maxUnsaved, Batch: saveBatch,
		Write: saveDecisions, Redact: auditEntry.redact, Done: r.decisionDone,
	})
}

// AwaitSaved waits for the write of the decisions that this node has queued for a room, and reports whether the
// database has all that were made from since on. It returns false for an ephemeral room, when ctx ends, and without
// waiting during a known outage. A decision that is still queued then is stored later.
func (r *Decisions) AwaitSaved(ctx context.Context, name string, since time.Time) bool {
	e := r.current.Load().byName[name]
	return e != nil && r.decisions.Wait(ctx, func(a auditEntry) bool { return a.room == e.Key }) == nil &&
		r.lostAt.Load() < since.UnixMilli()
}

// unsaved yields the decisions that the database does not have yet, oldest first.
func (r *Decisions) unsaved(yield func(int, auditEntry) bool) { slices.All(r.decisions.Items())(yield) }

func saveDecisions(ctx context.Context, batch []auditEntry, commit behind.Commit) error {
	return commit(func(q storage.Querier) error {
		for _, a := range batch {
			if err := a.save(ctx, q); err != nil {
				return err
			}
		}
		return nil
	})
}

// redact drops a decision about an erased user. One that they made holds without its author, except that it makes
// nobody a host: the role could no longer be suspended with them.
func (a auditEntry) redact(erased func(user string) bool) (auditEntry, bool) {
	if erased(a.record.By.ID) {
		a.record.By = person.Person{}
		if a.override != nil && a.override.Role == roleHost {
			a.override = new(*a.override)
			a.override.Role, a.record.Detail = roleSpeaker, roleSpeaker
		}
	}
	return a, a.record.Target == nil || !erased(a.record.Target.ID)
}

func (r *Decisions) decisionDone(a auditEntry, err error) {
	if err == nil {
		task.Wake(r.saved)
		return
	}
	r.lostAt.Store(time.Now().UnixMilli())
	if !errors.Is(err, behind.ErrErased) {
		r.logLost(a)
		return
	}
	// The erasure revokes stored roles, but this one is only in memory.
	r.mu.Lock()
	defer r.mu.Unlock()
	next := newCatalogBuilder(r.current.Load())
	if e := next.modify(a.room); e != nil && e.people[a.record.Target.ID].At.Equal(a.record.At) {
		delete(e.people, a.record.Target.ID)
		r.current.Store(&next.catalog)
		r.cfg.Changed()
	}
}

func (r *Decisions) saveLoop() {
	r.decisions.Run(r.ctx)
	for _, a := range r.unsaved {
		r.logLost(a)
	}
}

// announceLoop notifies the other nodes of stored decisions, so that an unreachable node delays no write.
func (r *loader) announceLoop() {
	for {
		select {
		case <-r.saved:
			_ = r.mirror.Publish(r.ctx) // logged and retried
		case <-r.ctx.Done():
			return
		}
	}
}

// logLost names a decision that moderators must repeat.
func (r *Decisions) logLost(a auditEntry) {
	e := r.current.Load().byKey[a.room]
	if e == nil {
		return
	}
	log := r.log.With("room", e.Name, "action", a.record.Action)
	if a.record.Target != nil {
		log = log.With("user", a.record.Target.ID)
	}
	log.Warn("moderation decision was not persisted")
}
