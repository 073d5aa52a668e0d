package push

import (
	"context"
	"net/netip"
	"time"

	"hubbub/internal/task"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/push/pushdb"
	"hubbub/service/voice/call"
)

// event updates the push queue and reports whether any device is affected.
type event func(ctx context.Context) (affected bool, err error)

// writeTimeout limits the time to persist one event.
const writeTimeout = 10 * time.Second

// enqueue queues an event without blocking. A full queue drops the oldest.
func (n *Notifier) enqueue(e event) {
	for {
		select {
		case n.events <- e:
			return
		default:
		}
		select {
		case <-n.events:
			n.Counts.WithLabelValues("lost").Inc()
		default:
		}
	}
}

// write persists events in order.
func (n *Notifier) write() {
	for {
		select {
		case <-n.ctx.Done():
			return
		case e := <-n.events:
			ctx, cancel := context.WithTimeout(n.ctx, writeTimeout)
			affected, err := e(ctx)
			cancel()
			if err != nil && n.ctx.Err() == nil {
				n.Counts.WithLabelValues("lost").Inc()
				n.Log.Debug("failed to queue push notification", "err", err) // a database outage is logged elsewhere
			}
			if affected {
				task.Wake(n.wake)
			}
		}
	}
}

// Posted queues pushes for a new message sent from the given network. It does not block.
func (n *Notifier) Posted(p postdb.Post, from netip.Prefix) {
	if p.Kind == postdb.KindCall {
		return // the call has its own push
	}
	if p.From.Guest && n.unsolicited.Admit(time.Now(), from) > 0 {
		n.Counts.WithLabelValues("limited").Inc()
		return
	}
	post := pushdb.Post{Conversation: p.Conversation, Seq: p.Seq, From: p.From.ID}
	n.enqueue(func(ctx context.Context) (bool, error) {
		now := time.Now()
		return n.store.Announce(ctx, post, now.Add(pushDelay), now.Add(messageTTL))
	})
}

// Mentioned queues pushes for users first mentioned by an edit, even if they had read the message. It does not block.
func (n *Notifier) Mentioned(p postdb.Post, users []string) {
	post := pushdb.Post{Conversation: p.Conversation, Seq: p.Seq, From: p.From.ID}
	n.enqueue(func(ctx context.Context) (bool, error) {
		now := time.Now()
		return n.store.AnnounceMention(ctx, post, users, now.Add(pushDelay), now.Add(messageTTL))
	})
}

// Changed updates notifications that may show an edited or deleted message. It does not block.
func (n *Notifier) Changed(id postdb.ID, seq int) {
	n.enqueue(func(ctx context.Context) (bool, error) { return n.store.Correct(ctx, id, seq) })
}

// Read cancels a user's notifications up to seq. device, which may be empty, is where they were read. It does not
// block.
func (n *Notifier) Read(user, device string, id postdb.ID, seq int) {
	n.enqueue(func(ctx context.Context) (bool, error) { return n.store.Read(ctx, user, device, id, seq) })
}

// repeatCallWindow is the time within which a second call overrides quiet hours.
const repeatCallWindow = 3 * time.Minute

// Called handles a state change of a call or a ring. It does not block.
func (n *Notifier) Called(c call.Call) {
	if c.State == call.Ringing && n.unsolicited.Admit(time.Now(), c.Network) > 0 {
		n.Counts.WithLabelValues("limited").Inc()
		return
	}
	n.enqueue(func(ctx context.Context) (bool, error) {
		if c.State != call.Ringing {
			return n.store.Silence(ctx, c.ID, string(c.State), time.Now().Add(dismissalTTL))
		}
		var silenced bool
		if c.Backend && !c.Pending() { // it has rung for the caller so far
			var err error
			if silenced, err = n.store.Silence(
				ctx,
				c.ID,
				string(call.Accepted),
				time.Now().Add(dismissalTTL),
			); err != nil {
				return false, err
			}
		}
		quiet, err := n.store.Quiet(ctx, c.RingsFor())
		if err != nil {
			return silenced, err
		}
		now, pair := time.Now(), [2]string{c.From, c.To}
		if c.Pending() {
			pair = [2]string{c.To, c.From}
		}
		if isQuiet(quiet, now) {
			last, before := n.suppressed.Get(pair)
			n.suppressed.Add(pair, now)
			if !before || now.Sub(last) > repeatCallWindow {
				return silenced, nil
			}
		}
		return true, n.store.Ring(ctx, c.RingsFor(), c.ID, c.Expires)
	})
}

// Reachable reports whether a user has a push subscription, and returns their name.
func (n *Notifier) Reachable(ctx context.Context, user string) (name string, reachable bool) {
	name, reachable, err := n.store.Reachable(ctx, user)
	if err != nil {
		n.Log.Debug("failed to look up push subscriptions", "err", err)
	}
	return name, reachable
}
