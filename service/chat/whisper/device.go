package whisper

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"hubbub/api/online"
	"hubbub/cluster/sharedstore"
	"hubbub/internal/task"
)

// Device delivers whispers to one connection of a user. Each is sent once: first the inbox backlog, then new ones, as
// fast as the client reads.
type Device struct {
	client *online.Client
	conn   Conn // the client's

	mu        sync.Mutex
	started   bool                // the client has the connect response
	sending   bool                // a sender goroutine is running
	needsSync bool                // the inbox may hold whispers not yet sent
	behind    bool                // the inbox could not be read
	queued    []Whisper           // new whispers to send
	after     []string            // IDs of whispers that precede the queued ones
	sent      map[string]delivery // by whisper ID
	sentEarly map[string]delivery // the previous generation of sent
}

// delivery is the state of a whisper sent to a device.
type delivery struct {
	origin       string // the node that awaits the acknowledgement
	acknowledged bool
}

const (
	// maxQueued limits the new whispers queued for a slow client. On overflow, the device reads them from the inbox
	// instead.
	maxQueued = 64
	// maxSent limits each of the two generations of the deduplication map. A device may get a whisper again if it has
	// not acknowledged it after this many others.
	maxSent = 2000
	// inboxRetryInterval is the delay between attempts to reach an unavailable inbox.
	inboxRetryInterval = 2 * time.Second
	// inboxTimeout limits one attempt.
	inboxTimeout = 3 * time.Second
	// reviseBatchSize is how many whispers are revised together, so that a slow client gets the current text of later
	// ones.
	reviseBatchSize = 50
)

// Conn is what the service needs of an [online.Conn] in addition, to deliver a backlog as fast as the client reads.
type Conn interface {
	online.Conn
	// Start runs f on a goroutine that the connection owns. It returns false if the connection is closing.
	Start(f func()) bool
	// WaitForSpace blocks while the send queue is full. It returns false once the connection has closed.
	WaitForSpace() bool
}

type deviceKey struct{}

// deviceOf returns the device of a connected client.
func deviceOf(c *online.Client) *Device {
	return c.Attached(deviceKey{}, func() any {
		return &Device{client: c, conn: c.Conn.(Conn), sent: make(map[string]delivery)}
	}).(*Device)
}

// begin starts delivering pending and new whispers to a client. It does not block.
func (w *Whispers) begin(c *online.Client) {
	if c.Conn == nil {
		return
	}
	d := deviceOf(c)
	w.wake(d, func() { d.started, d.needsSync = true, true })
}

// deliver sends a whisper to its recipient's local devices and returns their number. after is the ID of a whisper that
// they must get first, or "".
func (w *Whispers) deliver(m Whisper, after string) int {
	clients := w.Hub.Of(m.To)
	for _, c := range clients {
		d := deviceOf(c)
		w.wake(d, func() {
			if len(d.queued) >= maxQueued {
				d.needsSync, d.queued, d.after = true, nil, nil
				return
			}
			d.queued = append(d.queued, m)
			if after != "" {
				d.after = append(d.after, after)
			}
		})
	}
	return len(clients)
}

// syncDevices sends the inbox backlog to a user's local devices and returns their number.
func (w *Whispers) syncDevices(user string) int {
	clients := w.Hub.Of(user)
	for _, c := range clients {
		d := deviceOf(c)
		w.wake(d, func() { d.needsSync = true })
	}
	return len(clients)
}

// wake applies change under the device's lock and starts its sender if needed.
func (w *Whispers) wake(d *Device, change func()) {
	d.mu.Lock()
	change()
	start := d.started && !d.sending
	d.sending = d.sending || start
	d.mu.Unlock()
	if start {
		d.conn.Start(func() { // fails only if the connection is closing
			task.GrowStack() // reading the inbox needs a deep stack
			w.send(d)
		})
	}
}

// work is what a device's sender does in one round. Its fields are those of Device.
type work struct {
	needsSync bool
	queued    []Whisper
	after     []string
}

// next takes the device's work. more is false if there is none.
func (d *Device) next() (todo work, more bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	// Requests from other nodes overtake each other while this one is stalled.
	slices.SortStableFunc(d.queued, byTime)
	todo = work{d.needsSync, d.queued, d.after}
	d.needsSync, d.queued, d.after = false, nil, nil
	d.behind = d.behind && !todo.needsSync
	d.sending = todo.needsSync || len(todo.queued) > 0
	return todo, d.sending
}

// deliveryOf returns the state of a whisper, if it was sent to the device. The caller holds the lock.
func (d *Device) deliveryOf(id string) (known delivery, sent bool) {
	if known, sent = d.sent[id]; !sent {
		known, sent = d.sentEarly[id]
	}
	return known, sent
}

// markSent records a whisper as sent and returns its previous state.
func (d *Device) markSent(m Whisper) (before delivery, again bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.sent) >= maxSent {
		d.sentEarly, d.sent = d.sent, make(map[string]delivery)
	}
	before, again = d.deliveryOf(m.ID)
	d.sent[m.ID] = delivery{m.Origin, before.acknowledged} // the latest origin awaits the acknowledgement
	return before, again
}

// acknowledge returns the node that awaits a whisper's acknowledgement, if it was sent to this device.
func (d *Device) acknowledge(id string) (origin string, shown bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	known, shown := d.deliveryOf(id)
	if shown {
		d.sent[id] = delivery{known.origin, true}
	}
	return known.origin, shown
}

// send delivers until the device is up to date or the connection closes.
func (w *Whispers) send(to *Device) {
	for {
		todo, more := to.next()
		if !more {
			return
		}
		gap := len(todo.queued) > 0 && w.hasGap(to, todo)
		if todo.needsSync && !gap && w.downSince.Load() != nil {
			w.syncLater(to, errUnavailable)
		} else if (todo.needsSync || gap) && !w.sendBacklog(to, todo) {
			return
		}
		if !w.sendAll(to, todo.queued) {
			return
		}
	}
}

// sendAll sends the whispers that the device does not have yet. It returns false if the connection has closed.
func (w *Whispers) sendAll(to *Device, whispers []Whisper) bool {
	for _, m := range whispers {
		before, again := to.markSent(m)
		if before.acknowledged {
			w.announce(
				m.Origin,
				acknowledgement{User: to.client.User, Whisper: m.ID},
				false,
			) // the first acknowledgement was lost
		}
		if again {
			continue
		}
		if !to.conn.WaitForSpace() {
			return false
		}
		to.conn.Send(noticeWhisper.Frame(toObject(m)))
	}
	return true
}

// sendBacklog sends the inbox backlog, merged with older new whispers. If the inbox is unavailable, the device catches
// up through awaitInbox. It returns false if the connection has closed.
func (w *Whispers) sendBacklog(to *Device, todo work) bool {
	pending, err := w.pending(to.client.User)
	if errors.Is(err, sharedstore.ErrUnavailable) && len(todo.queued) > 0 {
		if _, err = w.pendingIDs(to.client.User); err == nil { // it outlasts a brief outage
			pending, err = w.pending(to.client.User)
		}
	}
	if !todo.needsSync {
		pending = upTo(pending, todo.queued)
	}
	if to.client.ReadsConversations && w.Messages != nil {
		pending = w.skipDirectMessages(to, pending)
	}
	for batch := range slices.Chunk(to.withOlder(pending, todo.queued), reviseBatchSize) {
		now, failed := w.revise(to.client.User, batch)
		if failed != nil {
			err = failed
			break
		}
		if !w.sendAll(to, now) {
			return false
		}
	}
	if err != nil {
		w.syncLater(to, err)
	}
	return true
}

// syncLater makes a device read the inbox once it is available again. It does not block.
func (w *Whispers) syncLater(d *Device, cause error) {
	d.mu.Lock()
	d.behind = true
	d.mu.Unlock()
	w.awaitInbox(cause)
}

// withOlder merges into the backlog, by time, the device's queued whispers that are not in the inbox. Another device
// may have acknowledged them before the inbox was read.
func (d *Device) withOlder(pending, queued []Whisper) (all []Whisper) {
	d.mu.Lock()
	queued = slices.Concat(queued, d.queued)
	d.mu.Unlock()
	queued = slices.DeleteFunc(queued, func(m Whisper) bool { return includes(pending, m.ID) })
	for _, m := range pending {
		for len(queued) > 0 && queued[0].Time.Before(m.Time) {
			all, queued = append(all, queued[0]), queued[1:]
		}
		all = append(all, m)
	}
	return all
}

var errUnavailable = errors.New("inbox unavailable")

// awaitInbox polls the inbox and, once it recovers, syncs the devices that are behind. It does not block.
func (w *Whispers) awaitInbox(cause error) {
	if !w.downSince.CompareAndSwap(nil, new(time.Now())) {
		return
	}
	w.Log.Debug("failed to read inbox", "err", cause)
	w.Tasks.Go(func() {
		for task.Sleep(w.ctx, inboxRetryInterval) == nil {
			if _, err := w.pending(""); err != nil {
				continue
			}
			w.downSince.Store(nil)
			for _, c := range w.Hub.All() {
				d := deviceOf(c)
				w.wake(d, func() { d.needsSync = d.needsSync || d.behind })
			}
			return
		}
	})
}

// pending returns a user's pending whispers.
func (w *Whispers) pending(user string) (pending []Whisper, err error) {
	if w.localInbox != nil {
		w.collect(user)
	}
	ctx, cancel := context.WithTimeout(w.ctx, inboxTimeout)
	defer cancel()
	select {
	case w.readers <- struct{}{}:
		defer func() { <-w.readers }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if pending, err = w.Inbox.Pending(ctx, user); err != nil {
		return nil, err
	}
	var earlier []Whisper
	if w.Legacy != nil {
		if earlier, err = w.Legacy.Pending(ctx, user); err != nil {
			w.Log.Debug("failed to read legacy inbox", "err", err)
		}
	}
	if w.localInbox != nil || len(earlier) > 0 {
		// They come from several sources, so only their timestamps give the order.
		pending = append(earlier, pending...)
		slices.SortStableFunc(pending, byTime)
	}
	return pending, nil
}

// skipDirectMessages settles the whispers that a device receives through conversations and returns the rest.
func (w *Whispers) skipDirectMessages(to *Device, pending []Whisper) (others []Whisper) {
	var posts []string
	for _, m := range pending {
		if m.Seq == 0 {
			others = append(others, m)
			continue
		}
		posts = append(posts, m.ID)
		if time.Since(m.Time) < receiptTimeout {
			w.announce(m.Origin, acknowledgement{User: to.client.User, Whisper: m.ID}, false)
		}
	}
	if len(posts) > 0 {
		if _, err := w.settle(w.ctx, to.client.User, posts...); err != nil {
			w.Log.Debug("failed to settle whispers", "err", err) // retried on the next read
		}
	}
	return others
}

// revise returns whispers with their current text and settles those that were deleted.
func (w *Whispers) revise(user string, batch []Whisper) ([]Whisper, error) {
	if w.Messages == nil {
		return batch, nil
	}
	now, err := w.Messages.Revise(w.ctx, batch)
	if err != nil || len(now) == len(batch) {
		return now, err
	}
	var deleted []string
	for _, m := range batch {
		if !includes(now, m.ID) {
			deleted = append(deleted, m.ID)
		}
	}
	if _, err := w.settle(w.ctx, user, deleted...); err != nil {
		w.Log.Debug("failed to settle deleted whispers", "err", err) // retried on the next read
	}
	return now, nil
}
