package call

import (
	"context"
	"errors"
	"time"

	"hubbub/cluster/sharedstore"
)

// run handles the timers of local users' calls: it times out unanswered calls, renews the leases of accepted ones and
// retries reports after a store outage. Every node with a party to the call does this and the first one wins, so a call
// does not depend on the node where it began.
func (cs *Calls) run() {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		select {
		case <-cs.ctx.Done():
			return
		case <-cs.table.changed:
		case <-timer.C:
		}
		due, next := cs.table.takeDue(time.Now())
		for _, known := range due {
			cs.handleDue(known)
		}
		timer.Reset(time.Until(next))
	}
}

// handleDue handles one call's timer.
func (cs *Calls) handleDue(known knownCall) {
	c := known.call
	if known.unannounced {
		cs.deliver(c) // the node that should have announced it may have failed
	}
	switch {
	case known.unreported:
		cs.report(c)
	case c.State.Finished(), !cs.Hub.Expects(c.From) && !cs.Hub.Expects(c.To):
		cs.table.forget(c.ID)
	case c.State == Accepted:
		cs.renew(c)
	case time.Now().Before(known.ringsUntil):
		cs.watchCaller(c)
	default:
		cs.miss(c)
	}
}

// watchCaller cancels a ringing call whose caller has been gone for the grace period. The caller's node does the same,
// unless it has failed.
func (cs *Calls) watchCaller(c Call) {
	cs.Tasks.Go(func() {
		if cs.table.trackCaller(c.ID, cs.isExpected(cs.ctx, c.From), time.Now()) >= cs.Grace {
			cs.cancel(c)
		}
	})
}

// miss ends a call that has rung for ringTimeout.
func (cs *Calls) miss(c Call) {
	current, _, err := cs.transition(cs.ctx, c, Missed)
	switch {
	case errors.Is(err, sharedstore.ErrUnavailable):
		cs.endWithoutStore(c, Missed)
	case errors.Is(err, ErrNoCall):
		c.State = Missed
		cs.deliver(c) // no other node can notify them now
	case err != nil:
		cs.Log.Warn("failed to mark call as missed", "err", err)
	case current.State == Ringing:
		cs.Log.Warn("call is still ringing after its timeout")
	}
}

// renew extends an accepted call's lease while one party is connected here. A call that no node renews ends after the
// grace period.
func (cs *Calls) renew(c Call) {
	if len(cs.Hub.Of(c.From))+len(cs.Hub.Of(c.To)) == 0 {
		return
	}
	current, err := cs.table.renewInStore(cs.ctx, c)
	if err != nil {
		if !errors.Is(err, sharedstore.ErrUnavailable) && !errors.Is(err, context.Canceled) {
			cs.Log.Warn("failed to renew call lease", "err", err)
		}
		return
	}
	cs.deliver(current) // notifies only if this node missed the call's end
}

// report writes a call's final state to the store.
func (cs *Calls) report(ended Call) {
	store := cs.table.storeOf(ended.ID)
	c, err := store.Get(cs.ctx, ended.ID)
	if err == nil && !c.State.Finished() {
		_, _, err = store.Transition(cs.ctx, c, ended.State)
	}
	if err == nil || errors.Is(err, ErrNoCall) {
		cs.table.reported(ended.ID, time.Now())
	}
}
