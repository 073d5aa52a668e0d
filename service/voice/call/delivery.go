package call

import (
	"context"
	"errors"
	"slices"
	"time"

	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/cluster/sharedstore"
)

// announce sends a call's state to all devices of both parties. It does not wait for other nodes.
func (cs *Calls) announce(c Call) {
	if cs.Changed != nil {
		cs.Changed(c)
	}
	cs.deliver(c)
	if !cs.table.isLocal(c.ID) {
		cs.states.PublishRemote([]string{c.From, c.To}, c.Shifted(-cs.ClockSkew()))
	}
}

// deliver sends a call's state to both parties' local devices, unless they already have it.
func (cs *Calls) deliver(c Call) {
	if !cs.Hub.Expects(c.From) && !cs.Hub.Expects(c.To) && !c.Backend { // see watchPending
		return
	}
	cs.table.mu.Lock()
	shown, first := cs.table.announced(c.ID)
	updates := cs.table.record(c, time.Now())
	if (first || len(updates) > 0) && !c.State.Finished() && !c.Pending() {
		cs.noteBystanders(c)
	}
	if first && len(updates) == 0 {
		cs.notify(cs.table.calls[c.ID].call, shown...)
	}
	for _, step := range updates {
		cs.notify(step)
	}
	cs.table.mu.Unlock()
	if len(updates) > 0 && cs.delivered != nil {
		cs.delivered(c)
	}
	if len(updates) > 0 && c.endsRoom() {
		cs.Tasks.Go(func() { cs.Clear(c.Room) })
	}
}

// A call's state changed. Sent to all devices of both parties.
const noticeCall wire.Notice[Result] = "call"

// notify sends a call to both parties' local devices, except those listed. The caller holds the table's lock, which
// preserves order.
func (cs *Calls) notify(c Call, except ...*online.Client) {
	for _, user := range []string{c.From, c.To} {
		if !c.isShownTo(user) || c.Backend && user == c.From && c.State == Accepted { // see stateFor
			continue
		}
		for _, client := range cs.Hub.Of(user) {
			if frame := cs.frameFor(client, c); frame != nil && !slices.Contains(except, client) {
				client.Send(online.NoSender, frame)
			}
		}
	}
}

// Begin subscribes a client to its user's calls. reply receives the active ones; it must respond to connect and then
// call [online.Client.MarkReady].
func (cs *Calls) Begin(ctx context.Context, to *online.Client, reply func([]Object)) {
	found, unavailable := cs.load(ctx, to.User)
	if isResume := to.Lineage != to.Session; unavailable && isResume {
		found = append(found, cs.findWithoutStore(ctx, to.User)...)
	}
	cs.subscribe(to, found, func(active []Call) {
		objects := make([]Object, len(active))
		for i, c := range active {
			objects[i] = cs.objectFor(to, c)
		}
		reply(objects)
	})
}

// load returns a user's active calls, and whether those of the shared store are missing.
func (cs *Calls) load(ctx context.Context, user string) (found []Call, unavailable bool) {
	found, err := cs.table.read(ctx, user)
	unavailable = errors.Is(err, sharedstore.ErrUnavailable)
	if err != nil && !unavailable && !errors.Is(err, context.Canceled) {
		cs.Log.Warn("failed to read calls", "err", err)
	}
	return found, unavailable
}

// subscribe records the calls that load has found, and passes the user's active ones to reply. No notification is sent
// while reply runs.
func (cs *Calls) subscribe(to *online.Client, found []Call, reply func(active []Call)) {
	cs.table.mu.Lock()
	defer cs.table.mu.Unlock()
	now := time.Now()
	for _, c := range found {
		for _, step := range cs.table.recordFound(c, now) {
			cs.notify(step)
		}
	}
	cs.table.markShown(to)
	reply(slices.DeleteFunc(cs.table.ofUser(to.User, now), func(c Call) bool { return !c.isShownTo(to.User) }))
}
