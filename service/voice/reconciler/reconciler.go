// Package reconciler keeps the participants of persistent rooms in line with the stored rules.
//
// After a join, a merge, a change of rules or a change of identity, it computes what each of this node's participants
// should have (plan.go) and applies the difference. Whatever changes a rule only has to call access.Checker.Changed.
// Readers who are not participants need no repair, because every delivery checks their access.
package reconciler

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"hubbub/api/access"
	"hubbub/api/caller"
	"hubbub/api/module"
	"hubbub/api/online"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/room/live"
)

const (
	// pause limits how often all participants are checked.
	pause = 100 * time.Millisecond
	// retryInterval is the wait after a check that lacked a fact, or a correction that has failed.
	retryInterval = time.Second
)

// Seat is what the reconciler needs of a [caller.Seat] in addition.
type Seat interface {
	// Presence returns the session's place in its room. It takes the room's lock.
	Presence() (live.Presence, error)
	// SetRole changes the participant's role, unless the room has a later decision than basis. It waits for the room's
	// owner node.
	SetRole(ctx context.Context, role room.Role, basis room.Decision) error
}

// Config holds the dependencies of a Reconciler. All are required.
type Config struct {
	// SeatOf returns the same seat with the methods of [Seat].
	SeatOf func(caller.Seat) Seat
	// Entitlement returns what a room's stored rules give a user, or false while that is unknown. It must not block.
	Entitlement func(room string, who caller.Viewer) (_ access.Entitlement, known bool)
	// Remove takes a user out of a room as a moderator would. It waits for the room's owner node.
	Remove func(ctx context.Context, room, user string) error
	Tasks  *task.Group
	Log    *slog.Logger
}

// Reconciler is safe for concurrent use.
type Reconciler struct {
	cfg Config
	ctx context.Context
	due chan struct{}

	mu       sync.Mutex // never held while a room's lock is taken
	visits   map[caller.Seat]*visit
	pending  map[*visit]struct{}
	checkAll bool
	retry    *time.Timer
}

// visit is a session's stay in a room.
type visit struct {
	client *online.Client
	room   string

	mu sync.Mutex
	// applied is the entitlement that the participant was last reconciled with, or nil before the first check.
	applied    *access.Entitlement
	correcting bool
}

// New returns a Reconciler that runs until ctx is done.
func New(ctx context.Context, cfg Config) *Reconciler {
	r := &Reconciler{
		cfg: cfg, ctx: ctx, due: make(chan struct{}, 1),
		visits: make(map[caller.Seat]*visit), pending: make(map[*visit]struct{}),
	}
	cfg.Tasks.Loop(ctx, r.run)
	return r
}

// Module returns the hooks that follow joins and identities.
func (r *Reconciler) Module() module.Module {
	return module.Module{Hooks: module.Hooks{
		Joined:        r.joined,
		GrantsChanged: func(c *online.Client) { r.SeatChanged(c.Seat) },
	}}
}

func (r *Reconciler) joined(_ context.Context, c *online.Client, name string, _ bool) {
	if room.IsCall(name) {
		return
	}
	v := &visit{client: c, room: name}
	r.mu.Lock()
	r.visits[c.Seat] = v
	r.mu.Unlock()
	r.check(v)
}

// Changed has all participants checked soon. It does not block, and may be called with locks held.
func (r *Reconciler) Changed() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.checkAll = true
	task.Wake(r.due)
}

// SeatChanged is like Changed for one session, whose participant was updated, merged or removed.
func (r *Reconciler) SeatChanged(seat caller.Seat) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if v := r.visits[seat]; v != nil {
		r.pending[v] = struct{}{}
		task.Wake(r.due)
	}
}

// Check checks some sessions now, so that two changes in a row are not taken for one. It takes their room's lock, and
// corrects them in the background.
func (r *Reconciler) Check(seats []caller.Seat) {
	for _, seat := range seats {
		if v := r.visitOf(seat); v != nil {
			r.check(v)
		}
	}
}

func (r *Reconciler) visitOf(seat caller.Seat) *visit {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.visits[seat]
}

func (r *Reconciler) run() {
	for {
		select {
		case <-r.due:
		case <-r.ctx.Done():
			return
		}
		for v := range r.takePending() {
			r.check(v)
		}
		_ = task.Sleep(r.ctx, pause) // the loop ends with the context
	}
}

func (r *Reconciler) takePending() map[*visit]struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	taken := r.pending
	if r.checkAll {
		for _, v := range r.visits {
			taken[v] = struct{}{}
		}
	}
	r.pending, r.checkAll = make(map[*visit]struct{}), false
	return taken
}

// retryLater has all participants checked again after retryInterval.
func (r *Reconciler) retryLater() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.retry != nil {
		return
	}
	r.retry = time.AfterFunc(retryInterval, func() {
		r.mu.Lock()
		r.retry = nil
		r.mu.Unlock()
		r.Changed()
	})
}

func (r *Reconciler) forget(v *visit) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.visits[v.client.Seat] == v {
		delete(r.visits, v.client.Seat)
	}
}

// check starts the correction that a participant needs, if any.
func (r *Reconciler) check(v *visit) {
	v.mu.Lock()
	defer v.mu.Unlock()
	c := v.client
	if c.Seat.Room() != v.room || r.visitOf(c.Seat) != v {
		r.forget(v)
		return
	}
	if v.correcting {
		return // another check follows
	}
	now, known := r.cfg.Entitlement(v.room, caller.Viewer{Identity: c.Identify(), Network: c.Network})
	if known && now.Room == 0 {
		v.applied = &now
		return
	}
	p, err := r.cfg.SeatOf(c.Seat).Presence()
	if !known || err != nil {
		r.retryLater()
		return
	}
	if v.applied == nil { // the rules may have changed during the join
		joinedWith := now
		joinedWith.Role, joinedWith.Suspended = p.JoinedAs, false
		v.applied = &joinedWith
	}
	needed := plan(p, *v.applied, now)
	if needed == (correction{}) {
		v.applied = &now
		return
	}
	v.correcting = true
	r.cfg.Tasks.Go(func() { r.correct(v, p, needed, now) })
}

// correct applies a correction, which brings a participant in line with an entitlement.
func (r *Reconciler) correct(v *visit, p live.Presence, needed correction, with access.Entitlement) {
	var err error
	if needed.remove {
		err = r.cfg.Remove(r.ctx, v.room, p.User)
	} else {
		err = r.cfg.SeatOf(v.client.Seat).SetRole(r.ctx, needed.role, p.Decision)
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	v.correcting = false
	if err != nil {
		r.cfg.Log.Debug("failed to correct a participant's access", "room", v.room, "user", p.User, "err", err)
		r.retryLater()
		return
	}
	if !needed.remove { // a removal is repeated until the participant is gone
		v.applied = &with
	}
	r.SeatChanged(v.client.Seat)
}
