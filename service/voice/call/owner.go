package call

import (
	"context"
	"errors"
	"slices"
	"time"

	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/cluster/sharedstore"
	"hubbub/internal/task"
)

// objectFor returns a call as one session of its parties sees it.
func (cs *Calls) objectFor(to *online.Client, c Call) Object {
	o, owner := cs.resultFor(to.User, c).Call, c.ownerFor(to.User)
	o.Elsewhere = owner != "" && owner != to.Lineage
	return o
}

// Admit returns an error unless a session may join a call's room. The session that placed or answered the call may.
// Another one of that user needs takeOver while the user is in the room. So does one that was connected before then, if
// either session is exclusive: it may be an idle tab.
func (cs *Calls) Admit(ctx context.Context, who *online.Client, room string, takeOver bool) error {
	c, err := cs.find(ctx, callOf(room))
	switch {
	case errors.Is(err, sharedstore.ErrUnavailable):
		return wire.Unavailable("call state is temporarily unavailable")
	case err != nil && !errors.Is(err, ErrNoCall):
		return err
	case err != nil, !c.isShownTo(who.User), c.State.Finished():
		return wire.NotFound("no such call")
	case c.Pending():
		return wire.Conflict("answer the call first")
	case !cs.objectFor(who, c).Elsewhere, who.Seat.Room() == room:
		return nil
	case takeOver:
		cs.table.dropBystander(c.ID, who.Lineage)
		return nil
	}
	other := reachRequest{User: who.User, Room: room, Except: who.Lineage}
	isBystander := cs.table.isBystander(c.ID, who.Lineage)
	if isBystander {
		other.Holder = c.ownerFor(who.User)
	}
	refused := isBystander && who.Exclusive || cs.isSeated(other)
	if !refused {
		_, refused = cs.findUser(ctx, other, func(r reachResponse) bool { return r.Seated })
	}
	if !refused {
		return nil
	}
	e := wire.Conflict("another of your sessions has this call: join with takeOver to move it here")
	e.Data.Elsewhere = room
	return e
}

// isSeated computes [reachResponse.Seated] for this node.
func (cs *Calls) isSeated(req reachRequest) bool {
	return req.Room != "" && slices.ContainsFunc(cs.Hub.Of(req.User), func(c *online.Client) bool {
		isExclusiveHolder := c.Exclusive && c.Lineage == req.Holder
		return isExclusiveHolder || c.Lineage != req.Except && c.Seat.Room() == req.Room
	})
}

// noteBystanders records the local sessions of the party who has just placed or answered a call, unless they are in its
// room. The caller holds the table's lock.
func (cs *Calls) noteBystanders(c Call) {
	known, user := cs.table.calls[c.ID], c.From
	if c.State == Accepted {
		user = c.To
	}
	for _, client := range cs.Hub.Of(user) {
		if client.Seat.Room() != c.Room {
			known.bystanders = append(known.bystanders, client.Lineage)
		}
	}
}

func (t *table) isBystander(id, lineage string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.calls[id] != nil && slices.Contains(t.calls[id].bystanders, lineage)
}

func (t *table) dropBystander(id, lineage string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if known := t.calls[id]; known != nil {
		known.bystanders = slices.DeleteFunc(known.bystanders, func(other string) bool { return other == lineage })
	}
}

// hangUpDisplaced ends the calls of a session whose user has entered another room elsewhere. It does not block.
func (cs *Calls) hangUpDisplaced(who *online.Client, to string) {
	cs.table.mu.Lock()
	active := cs.table.ofUser(who.User, time.Now())
	cs.table.mu.Unlock()
	for _, c := range active {
		if c.Room == to || c.ownerFor(who.User) != who.Lineage && c.Room != who.Seat.Room() {
			continue
		}
		cs.Tasks.Go(func() {
			if _, err := cs.HangUp(cs.ctx, who.User, c.ID); err != nil {
				cs.Log.Debug("failed to end a displaced call", "err", err) // usually, a party has ended it
			}
		})
	}
}

// hangUpAbandoned ends the accepted call of an exclusive session that has ended, unless its user returns to the call's
// room within the grace period. An idle tab would otherwise keep the other party busy. It does not block.
func (cs *Calls) hangUpAbandoned(who *online.Client) {
	if !who.Exclusive {
		return
	}
	cs.table.mu.Lock()
	active := cs.table.ofUser(who.User, time.Now())
	cs.table.mu.Unlock()
	for _, c := range active {
		if c.State == Accepted && c.ownerFor(who.User) == who.Lineage {
			cs.Tasks.Go(func() { cs.endUnlessRejoined(c, who.User) })
		}
	}
}

func (cs *Calls) endUnlessRejoined(c Call, user string) {
	const checks = 6
	req := reachRequest{User: user, Room: c.Room, Call: c.ID}
	// A node of an earlier release reports neither seats nor calls.
	seated := func(r reachResponse) bool { return r.Seated || r.Expected && r.Call == "" }
	for range checks {
		if task.Sleep(cs.ctx, DefaultLimits(cs.Grace).Lease/checks) != nil || cs.HasFinished(c.Room) ||
			cs.isSeated(req) {
			return
		}
		if _, found := cs.findUser(cs.ctx, req, seated); found {
			return
		}
	}
	cs.end(c)
}
