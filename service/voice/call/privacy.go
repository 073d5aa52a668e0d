package call

import (
	"context"
	"errors"
	"slices"
	"time"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/cluster/sharedstore"
	"hubbub/internal/policy"
)

// EndUnwanted ends those calls of a user that their blocks or status no longer allow: any call with a user whom they have
// blocked and, if they are not to be disturbed, the calls that ring for them. It does not block.
func (cs *Calls) EndUnwanted(user string, hasBlocked func(user, other string) bool, doNotDisturb bool) {
	cs.table.mu.Lock()
	active := cs.table.ofUser(user, time.Now())
	cs.table.mu.Unlock()
	for _, c := range active {
		switch {
		case hasBlocked(c.From, c.To) || hasBlocked(c.To, c.From):
			cs.Tasks.Go(func() {
				if _, err := cs.endAs(cs.ctx, user, c); err != nil {
					cs.Log.Debug("failed to end a call after a block", "err", err) // usually, another node has ended it
				}
			})
		case !doNotDisturb || c.State != Ringing || c.isProposal():
		case c.Pending() && c.To == user:
			cs.Tasks.Go(func() { cs.checkCallee(cs.ctx, c) })
		case c.RingsFor() == user:
			cs.Tasks.Go(func() {
				if _, _, err := cs.transition(cs.ctx, c, Missed); err != nil {
					cs.Log.Debug("failed to stop a call from ringing", "err", err) // it will time out
				}
			})
		}
	}
}

// storeMissed stores a call that never rings, so that it counts against the caller's limits like any other.
func (cs *Calls) storeMissed(ctx context.Context, c Call, now time.Time) (Call, error) {
	c.ID = identity.NewID()
	c.Room, c.State, c.Expires = roomOf(c.ID), Ringing, now.Add(ringTimeout).Truncate(time.Millisecond)
	store, err := cs.table.shared, sharedstore.ErrUnavailable
	if store != nil {
		err = store.Create(ctx, c)
	}
	if errors.Is(err, sharedstore.ErrUnavailable) {
		store, err = cs.table.local, cs.table.local.Create(ctx, c)
	}
	if err != nil {
		return c, err
	}
	c, _, err = store.Transition(context.WithoutCancel(ctx), c, Missed)
	if _, shown := cs.table.find(c.ID); shown && err == nil { // to a device that connected in between
		cs.announce(c)
	}
	return c, err
}

// recheckLoop cancels the ringing calls of local users who may not call any more, such as after a timeout. An accepted
// call continues, and its room silences them.
func (cs *Calls) recheckLoop() {
	for {
		select {
		case <-cs.ctx.Done():
			return
		case <-cs.stale:
		}
		if cs.Count(Ringing) == 0 {
			continue
		}
		for _, client := range cs.Hub.All() {
			for _, c := range cs.table.ringingFrom(client.User) {
				may := func(by *online.Client) bool { return cs.mayPlace(by, c) }
				// Another of the user's connections may have a token with more rights.
				if !may(client) && !slices.ContainsFunc(cs.Hub.Of(client.User), may) {
					cs.cancel(c)
				}
			}
		}
	}
}

func (cs *Calls) mayPlace(by *online.Client, c Call) bool {
	if c.Backend { // it needs no grant of the user's token
		return !cs.Access.IsRestricted(c.From)
	}
	who := caller.Viewer{Identity: by.Identify(), Network: by.Network}
	return who.Grants.MayContact(c.To) && cs.Access.Check(who, nil, policy.Call, caller.Target{}) == nil
}
