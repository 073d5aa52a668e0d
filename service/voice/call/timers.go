package call

import (
	"context"
	"errors"
	"time"

	"hubbub/cluster/sharedstore"
)

// run handles the timers of local users' calls: it times out unanswered calls, renews the leases of accepted ones,
// ends those that have lost a party, and retries reports after a store outage. Every node with a party to the call does
// this and the first one wins, so a call does not depend on the node where it began.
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
	case c.Pending() && c.State == Ringing:
		cs.watchPending(known)
	case c.State.Finished(), !cs.Hub.Expects(c.From) && !cs.Hub.Expects(c.To):
		cs.table.forget(c.ID)
	case c.State == Accepted:
		cs.renew(c)
		cs.watchParties(c)
	case time.Now().Before(known.ringsUntil):
		cs.watchCaller(c)
		cs.watchRung(c)
	default:
		cs.miss(c)
	}
}

// watchCaller cancels a ringing call whose caller has been gone for the grace period. The caller's node does the same,
// unless it has failed.
func (cs *Calls) watchCaller(c Call) {
	cs.Tasks.Go(func() {
		if cs.table.trackAbsence(c.ID, cs.isExpected(cs.ctx, c.From), time.Now()) >= cs.Grace {
			cs.cancel(c)
		}
	})
}

// watchRung has the backend ring a user who has lost their last connection, or its node, while a call rings for them.
// The store lets this happen once. The timeout stays, because clients already have it.
func (cs *Calls) watchRung(c Call) {
	user := c.RingsFor()
	if c.Offline || cs.BackendRings == nil || !cs.sharesCalls() || len(cs.Hub.Of(user)) > 0 {
		return
	}
	cs.Tasks.Go(func() {
		store := cs.table.storeOf(c.ID)
		if stored, err := store.Get(cs.ctx, c.ID); err != nil || stored.Offline {
			return
		}
		if _, connected := cs.findUser(cs.ctx, reachRequest{User: user}, reachResponse.isConnected); connected {
			return
		}
		if _, c.Offline = cs.BackendRings(cs.ctx, user); !c.Offline {
			return
		}
		if _, changed, _ := store.Transition(
			cs.ctx,
			c,
			Ringing,
		); changed { // after an error, the next timer tries again
			cs.WentOffline(c)
		}
	})
}

// watchParties ends an accepted call that one party has not had for the grace period, because they have disconnected or
// their node has failed or is cut off. The store cannot tell: one party renews the lease, and restores a lost call.
func (cs *Calls) watchParties(c Call) {
	cs.Tasks.Go(func() {
		present, ended := cs.findParties(c)
		switch {
		case cs.ctx.Err() != nil:
		case ended:
			c.State = Ended
			cs.deliver(c)
			cs.table.reportLater(c.ID, time.Now())
		case cs.table.trackAbsence(c.ID, present, time.Now()) >= DefaultLimits(cs.Grace).Lease:
			cs.end(c)
		}
	})
}

// miss ends a call that has rung until its timeout.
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

// report writes a call's final state to the store. If the store has lost an accepted call, it is added, or a node that
// has missed the end would restore it.
func (cs *Calls) report(ended Call) {
	store := cs.table.storeOf(ended.ID)
	c, err := store.Get(cs.ctx, ended.ID)
	if errors.Is(err, ErrNoCall) && ended.State == Ended {
		c = ended
		c.State = Accepted
		c, err = store.Renew(cs.ctx, c)
	}
	// A call that has timed out here may have been answered on another node.
	if err == nil && !c.State.Finished() && (c.State == Ringing || ended.State != Missed) {
		_, _, err = store.Transition(cs.ctx, c, ended.State.after(c.State))
	}
	if err == nil || errors.Is(err, ErrNoCall) {
		cs.table.reported(ended.ID, time.Now())
	}
}
