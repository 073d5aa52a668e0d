// Package call rings all of a user's devices, for a one-to-one call or to invite them to a room.
//
// [Calls] handles the call methods. A [Store] holds the authoritative state that all nodes share. table.go tracks the
// state last sent to local users, delivery.go sends it, owner.go decides which of a user's sessions has a call,
// timers.go handles timeouts and lease renewal, and backend.go the calls that an API key starts. [Rings] uses the same
// parts for invitations to a room, and grow.go turns a call into a group call.
package call

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/cluster/rpc"
	"hubbub/cluster/sharedstore"
	"hubbub/internal/policy"
	"hubbub/internal/task"
	"hubbub/room"
)

// ringTimeout is how long a call rings before it is missed.
const ringTimeout = 30 * time.Second

// ringTime gives a user whom the backend rings the time to open a page.
func (c Call) ringTime() time.Duration {
	if c.Offline {
		return 2 * ringTimeout
	}
	return ringTimeout
}

func roomOf(id string) string { return room.CallPrefix + id }

// callOf returns the ID of the call that a room belongs to.
func callOf(name string) (id string) { return strings.TrimPrefix(name, room.CallPrefix) }

// Privacy knows which calls users accept. Its methods must not block.
type Privacy interface {
	// HasBlocked reports whether a user has blocked another.
	HasBlocked(user, other string) bool
	// DoNotDisturb reports whether a user refuses all calls.
	DoNotDisturb(user string) bool
}

// Access applies the access policy.
type Access interface {
	// Check returns a protocol error unless a user may do an action. It does not block, but may take a room's lock.
	Check(who caller.Viewer, seat caller.Seat, action policy.Action, on caller.Target) error
	// Watch has f called whenever a result of Check may have changed. f must not block.
	Watch(f func())
	// IsRestricted reports whether a user is timed out, banned or disabled. It does not block.
	IsRestricted(user string) bool
	// RestrictionsOf returns a user's restrictions on the server, if room is "". It does not block.
	RestrictionsOf(user, room string) policy.Restriction
	// IsBot reports whether a user is a bot. It does not block.
	IsBot(user string) bool
}

// Config holds the dependencies of Calls. Only Store may be nil.
type Config struct {
	Hub     *online.Hub
	Store   Store         // shared by all nodes; if nil, calls work only within this node
	Grace   time.Duration // grace period for resuming a broken connection
	Privacy Privacy
	Access  Access
	// ClockSkew returns how far this node's clock is ahead of the cluster's time. It must not block.
	ClockSkew func() time.Duration
	// Refused, if not nil, is called with a call that has not rung, because its callee is offline, busy or not to be
	// disturbed. It must not block.
	Refused func(by caller.Caller, c Call)
	// Clear removes all local participants from a room.
	Clear func(room string)
	// ClaimVoice is called once a session has placed or accepted the call of a room. It may wait for other nodes.
	ClaimVoice func(ctx context.Context, seat caller.Seat, room string)
	// Finished is called for each call that this node finishes. It must not block.
	Finished func(c Call, duration time.Duration)
	// Changed is called for each state transition that this node makes. It must not block.
	Changed func(c Call)
	// Reachable returns the name of an offline user who can be rung by push notification.
	Reachable func(ctx context.Context, user string) (name string, reachable bool)
	// BackendRings, if not nil, returns the name of an offline user whom the backend rings. It may wait for the database.
	BackendRings func(ctx context.Context, user string) (name string, rings bool)
	// WentOffline is required with BackendRings. One node calls it when the user for whom a call rings has lost their last
	// connection. It must not block.
	WentOffline func(c Call)
	Tasks       *task.Group            // owns all goroutines
	Counts      *prometheus.CounterVec // transitions made by this node, by state
	Log         *slog.Logger
}

// Calls connects two users in a private room. Each call has a single state that all nodes agree on. It is safe for
// concurrent use.
type Calls struct {
	Config

	ctx    context.Context
	table  *table
	states *online.Topic[Call]
	stale  chan struct{} // signals that the access policy's facts have changed
	// frameFor returns the notification of a state for one device, or nil for none.
	frameFor func(to *online.Client, c Call) []byte
	// delivered, if not nil, is called once a new state is in the table. It must not block.
	delivered func(c Call)
}

// New starts the call service, which runs until ctx is done.
func New(ctx context.Context, cfg Config) *Calls {
	cs := start(ctx, cfg, kindCall, DefaultLimits(cfg.Grace))
	cs.frameFor = func(to *online.Client, c Call) []byte { return noticeCall.Frame(Result{cs.objectFor(to, c)}) }
	rpc.Handle(cfg.Hub.Nodes, kindReach, cs.handleReach)
	rpc.Handle(cfg.Hub.Nodes, kindAccepted, cs.handleAccepted)
	return cs
}

// start runs one set of calls, whose states travel between nodes as events of a kind. The caller sets frameFor.
func start(ctx context.Context, cfg Config, kind string, limits Limits) *Calls {
	cs := &Calls{Config: cfg, ctx: ctx, table: newTable(cfg.Store, limits, cfg.Grace), stale: make(chan struct{}, 1)}
	cs.states = online.Subscribe(cfg.Hub, kind, rpc.Momentary, cs.onRemoteState)
	cfg.Access.Watch(func() { task.Wake(cs.stale) })
	cfg.Tasks.Loop(ctx, cs.run)
	cfg.Tasks.Loop(ctx, cs.recheckLoop)
	return cs
}

// Count returns the number of local users' calls in a state.
func (cs *Calls) Count(state State) int { return cs.table.count(state) }

// Ring creates a call and rings all the callee's devices. c must have the caller, the callee's ID, the media and the
// network. reply is called before any device is notified. A pending call rings the caller's devices instead.
func (cs *Calls) Ring(ctx context.Context, c Call, now time.Time, reply func(Result)) error {
	callee, err := cs.locate(ctx, c.To)
	if err != nil {
		return err
	}
	if c.Offline = callee.offline; c.Pending() {
		from, err := cs.locate(ctx, c.From)
		if err != nil {
			return wire.Offline.Error("from is not connected")
		}
		c.FromName, c.Offline, callee.local = from.name, from.offline, callee.local && from.local
	}
	c.ID = identity.NewID()
	c.Room, c.ToName, c.State = roomOf(c.ID), callee.name, Ringing
	c.Expires = now.Add(c.ringTime()).Truncate(time.Millisecond)
	if err := cs.create(ctx, c, callee.local); err != nil {
		return asError(err)
	}
	reply(cs.resultFor("", c))
	cs.announce(c)
	return nil
}

// create stores a ringing call. local means that this node can serve it without the shared store.
func (cs *Calls) create(ctx context.Context, c Call, local bool) error {
	err := sharedstore.ErrUnavailable
	if cs.table.shared != nil {
		err = cs.table.shared.Create(ctx, c)
	}
	if errors.Is(err, sharedstore.ErrUnavailable) && local {
		switch {
		case cs.table.isBusy(c.To):
			err = ErrBusy
		case cs.table.isBusy(c.From):
			err = ErrInCall
		default:
			err = cs.table.local.Create(ctx, c)
		}
	}
	return err
}

// Decline declines a ringing call on behalf of all the callee's devices.
func (cs *Calls) Decline(ctx context.Context, user, id string, now time.Time) (Result, error) {
	return cs.answer(ctx, user, id, "", now)
}

// answer accepts a ringing call for the session of a lineage, or declines it if that is "".
func (cs *Calls) answer(ctx context.Context, user, id, lineage string, now time.Time) (Result, error) {
	c, err := cs.own(ctx, user, id)
	switch {
	case err != nil:
		return Result{}, err
	case c.To != user && !c.Backend:
		return Result{}, wire.Forbidden("the caller cannot answer")
	}
	if c.State == Ringing && !now.Before(c.Expires) {
		if c, _, err = cs.transition(ctx, c, Missed); err != nil {
			return Result{}, asError(err)
		}
	}
	if c.State == Ringing && c.Pending() && lineage != "" {
		c = cs.checkCallee(ctx, c)
	}
	if state := c.stateFor(user); state != Ringing {
		return Result{}, wire.Conflict("the call is already %s", state)
	}
	to := Accepted
	switch {
	case lineage == "":
		to, c.EndedBy = Declined, user
	case c.Pending():
		if c, err = cs.placed(ctx, c, lineage, now); err != nil {
			return Result{}, err
		}
		to = Ringing
	default:
		c.AnsweredBy, c.AnsweredAt = lineage, now.UnixMilli()
	}
	changed, err := false, ErrBusy
	// The shared store does not know a call from its outage before the next renewal.
	if to == Declined || cs.table.isLocal(c.ID) || !cs.table.local.hasAccepted(c.From, c.To) {
		c, changed, err = cs.transition(ctx, c, to)
	}
	switch {
	case errors.Is(err, ErrBusy):
		return Result{}, wire.Busy.Error("one of you is in another call: hang up first")
	case err != nil:
		return Result{}, asError(err)
	case !changed:
		return Result{}, wire.Conflict("the call is already %s", c.stateFor(user))
	}
	return cs.resultFor(user, c), nil
}

// HangUp ends an accepted call, or cancels or declines a ringing one.
func (cs *Calls) HangUp(ctx context.Context, user, id string) (Result, error) {
	c, err := cs.own(ctx, user, id)
	if err != nil {
		return Result{}, err
	}
	return cs.endAs(ctx, user, c)
}

// endAs finishes a call for a party or an API key.
func (cs *Calls) endAs(ctx context.Context, user string, c Call) (Result, error) {
	for {
		to := Ended
		switch {
		case c.State.Finished():
			return Result{}, wire.Conflict("the call is already %s", c.stateFor(user))
		case c.State == Accepted:
		case c.RingsFor() == user:
			to = Declined
		default:
			to = Cancelled
		}
		c.EndedBy = user
		current, changed, err := cs.finish(ctx, c, to)
		if err != nil || changed {
			return cs.resultFor(user, current), asError(err)
		}
		c = current // it was answered concurrently
	}
}

// Find returns one of the user's calls.
func (cs *Calls) Find(ctx context.Context, user, id string) (Result, error) {
	c, err := cs.own(ctx, user, id)
	if err != nil {
		return Result{}, err
	}
	return cs.resultFor(user, c), nil
}

// own returns a call if the user is a party to it. To anyone else it does not exist.
func (cs *Calls) own(ctx context.Context, user, id string) (Call, error) {
	c, err := cs.find(ctx, id)
	if err == nil && !c.isShownTo(user) {
		err = ErrNoCall
	}
	return c, asError(err)
}

// asError maps store errors to protocol errors and returns others unchanged.
func asError(err error) error {
	switch {
	case errors.Is(err, ErrNoCall):
		return wire.NotFound("no such call")
	case errors.Is(err, ErrBusy):
		return wire.Busy.Error("the user is in another call")
	case errors.Is(err, ErrInCall):
		return wire.Conflict("already in a call: hang up first")
	case errors.Is(err, ErrExists):
		return wire.Conflict("a call with this user already exists")
	case errors.Is(err, ErrTooMany):
		return wire.RateLimited(FinishedRetention)
	case errors.Is(err, ErrFull):
		return wire.Unavailable("call limit reached")
	case errors.Is(err, sharedstore.ErrUnavailable):
		return wire.Unavailable("calls are temporarily unavailable")
	}
	return err
}

// find reads a call from its store, falling back to the local table if the store is unavailable or has lost it.
func (cs *Calls) find(ctx context.Context, id string) (Call, error) {
	c, err := cs.table.storeOf(id).Get(ctx, id)
	known, ok := cs.table.find(id)
	switch {
	case !ok:
	case err == nil && progress(known.State) > progress(c.State), // not yet reported to the store
		errors.Is(err, sharedstore.ErrUnavailable),
		errors.Is(err, ErrNoCall) && !known.State.Finished():
		return known, nil
	}
	return c, err
}

// transition changes a call's state and notifies both parties. If the call is no longer in c's state, it is left
// unchanged and local users are sent its current state.
func (cs *Calls) transition(ctx context.Context, c Call, to State) (current Call, changed bool, err error) {
	current, changed, err = cs.table.storeOf(c.ID).Transition(ctx, c, to)
	switch {
	case err != nil:
	case changed:
		current.EndedBy = c.EndedBy
		cs.Counts.WithLabelValues(string(to)).Inc()
		cs.finished(current)
		cs.announce(current)
	default:
		cs.deliver(current)
	}
	return current, changed, err
}

// finish is transition to a final state, also if the store is unavailable or has lost the call.
func (cs *Calls) finish(ctx context.Context, c Call, to State) (current Call, changed bool, err error) {
	current, changed, err = cs.transition(ctx, c, to)
	if errors.Is(err, sharedstore.ErrUnavailable) || errors.Is(err, ErrNoCall) {
		if ended, ok := cs.endWithoutStore(c, to); ok {
			return ended, true, nil
		}
	}
	return current, changed, err
}

// end ends an accepted call that has lost a party.
func (cs *Calls) end(c Call) {
	if _, _, err := cs.finish(cs.ctx, c, Ended); err != nil {
		cs.Log.Debug("failed to end call", "err", err) // watchParties tries again
	}
}

// finished reports a finished call with its duration, unless the callee never knew of it.
func (cs *Calls) finished(c Call) {
	if c.State.Finished() && !c.Pending() && cs.Config.Finished != nil {
		cs.Config.Finished(c, cs.table.duration(c, time.Now()))
	}
}

// endWithoutStore ends a call that its store cannot change, and schedules a report. It does nothing unless this node
// knows the call in c's state.
func (cs *Calls) endWithoutStore(c Call, to State) (Call, bool) {
	known, ok := cs.table.find(c.ID)
	if !ok || known.State != c.State {
		return known, false
	}
	c.State = to
	cs.finished(c)
	cs.announce(c)
	cs.table.reportLater(c.ID, time.Now())
	return c, true
}

// HasFinished reports whether a room has ended with its call, as far as this node knows.
func (cs *Calls) HasFinished(room string) bool {
	c, known := cs.table.find(callOf(room))
	return known && c.endsRoom()
}

// Disconnected cancels a user's outgoing ringing calls, unless the user is still connected somewhere or may resume. It
// does not block.
func (cs *Calls) Disconnected(user string) {
	ringing := cs.table.ringingFrom(user)
	if len(ringing) == 0 || cs.Hub.Expects(user) {
		return
	}
	cs.Tasks.Go(func() {
		if cs.isExpected(cs.ctx, user) {
			return
		}
		for _, c := range ringing {
			cs.cancel(c)
		}
	})
}

// cancel ends an unanswered call.
func (cs *Calls) cancel(c Call) {
	if _, _, err := cs.transition(cs.ctx, c, Cancelled); err != nil {
		cs.Log.Debug("failed to cancel call", "err", err) // it will time out as missed
	}
}

// Left ends a room's call after one party has left, unless that user is still connected and may rejoin. It does not
// block.
func (cs *Calls) Left(room, user string) {
	cs.Tasks.Go(func() {
		c, err := cs.find(cs.ctx, callOf(room))
		if err != nil || c.State != Accepted {
			return
		}
		if _, offline := cs.reach(cs.ctx, user); offline != nil {
			cs.end(c)
		}
	})
}
