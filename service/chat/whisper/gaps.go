package whisper

import (
	"context"
	"slices"
	"time"

	"hubbub/internal/task"
)

const (
	// listTimeout limits the first attempt to list a user's pending whispers, and then all retries together. New
	// whispers wait meanwhile, so twice this is well below receiptTimeout.
	listTimeout = 500 * time.Millisecond
	// listRetryInterval is the delay before each retry.
	listRetryInterval = 50 * time.Millisecond
	// outageListTimeout limits the only attempt once the inbox has been unavailable for listTimeout.
	outageListTimeout = 100 * time.Millisecond
)

// hasGap reports whether a device has missed a whisper that must precede its new ones. That happens if a request
// between nodes fails or is late, or if the sender's node crashes after storing the whisper. Only the inbox outlasts
// all of these, so it decides. While it is unavailable, new whispers go first.
func (w *Whispers) hasGap(d *Device, todo work) bool {
	if w.Nodes.IsStandalone() || w.localInbox != nil {
		return d.lacks(todo.after, todo.queued)
	}
	ids, err := w.pendingIDs(d.client.User)
	if err != nil {
		w.syncLater(d, err)
		return false
	}
	for i, id := range slices.Backward(ids) {
		if includes(todo.queued, id) {
			return d.lacks(ids[:i], todo.queued) // later ones are usually on their way
		}
	}
	return d.lacks(ids, todo.queued)
}

// upTo omits the pending whispers that are newer than the queued ones. They are on their way, behind others that may
// have left the inbox because another device has acknowledged them.
func upTo(pending, queued []Whisper) []Whisper {
	newest := slices.MaxFunc(queued, byTime)
	return slices.DeleteFunc(pending, func(m Whisper) bool { return m.Time.After(newest.Time) })
}

// lacks reports whether any of the whispers with these IDs was neither sent to the device nor is queued.
func (d *Device) lacks(ids []string, queued []Whisper) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.ContainsFunc(ids, func(id string) bool {
		_, sent := d.deliveryOf(id)
		return !sent && !includes(queued, id)
	})
}

func byTime(a, b Whisper) int { return a.Time.Compare(b.Time) }

func includes(whispers []Whisper, id string) bool {
	return slices.ContainsFunc(whispers, func(m Whisper) bool { return m.ID == id })
}

// pendingIDs lists a user's pending whispers in the shared inbox. It retries briefly, because a node that was stalled,
// and so has gaps, finds its timeouts expired and takes the inbox to be unavailable for a moment.
func (w *Whispers) pendingIDs(user string) ([]string, error) {
	if since := w.downSince.Load(); since != nil && time.Since(*since) > listTimeout {
		// It may be back before awaitInbox notices.
		ctx, cancel := context.WithTimeout(w.ctx, outageListTimeout)
		defer cancel()
		return w.Inbox.PendingIDs(ctx, user)
	}
	first, cancel := context.WithTimeout(w.ctx, listTimeout)
	defer cancel()
	ids, err := w.Inbox.PendingIDs(first, user)
	if err == nil {
		return ids, nil
	}
	retries, stop := context.WithTimeout(w.ctx, listTimeout)
	defer stop()
	for err != nil && task.Sleep(retries, listRetryInterval) == nil {
		ids, err = w.Inbox.PendingIDs(retries, user)
	}
	return ids, err
}

// predecessor returns the ID of the pending whisper before m in this node's own inbox, which other nodes cannot list.
// It returns "" if there is none, or if the inbox is shared.
func (w *Whispers) predecessor(ctx context.Context, m Whisper) string {
	if w.localInbox == nil {
		return ""
	}
	ids, err := w.localInbox.PendingIDs(ctx, m.To)
	if err != nil {
		w.Log.Debug("failed to read inbox", "err", err)
	}
	if i := slices.Index(ids, m.ID); i >= 0 {
		ids = ids[:i]
	}
	if len(ids) == 0 {
		return ""
	}
	return ids[len(ids)-1]
}
