package webhook

import (
	"context"
	"errors"
	"time"

	"hubbub/internal/task"
	"hubbub/service/integration/webhook/webhookdb"
)

const (
	// drainTimeout bounds the deliveries during a shutdown. The rest stays queued.
	drainTimeout = 3 * time.Second
	drainEvery   = 20 * time.Millisecond
)

// Shutdown commits pending events and stops all goroutines. last says that no other node goes on
// running: then the rooms and calls end here, and their end events are delivered first, until ctx
// ends or for drainTimeout. Call it once, when nothing else produces events.
func (h *Hooks) Shutdown(ctx context.Context, last bool) {
	ctx, cancel := context.WithTimeout(ctx, drainTimeout)
	defer cancel()
	h.closed.Store(true)
	// Without the database, the next start makes up for the end events.
	if h.notes.Wait(ctx, func(*note) bool { return true }) == nil && last {
		_ = h.commitNow(ctx, newNote(time.Now(), (*eventTx).endAll))
	}
	if last || !h.isShared() { // otherwise the other nodes deliver them
		h.drain(ctx)
	}
	h.cancel()
	h.tasks.Wait()
}

// endAll queues the end events of the rooms and calls of this node, and of the nodes that stop with
// it. Those of unreachable nodes are left alone: they may go on beyond a network partition.
func (tx *eventTx) endAll() error {
	h := tx.hooks
	stops := func(owner string) bool {
		member, alive := h.findNode(owner)
		return owner == h.self || alive && member.Draining
	}
	rooms, err := webhookdb.Occupied(tx.ctx, tx.q)
	if err != nil {
		return err
	}
	for _, r := range rooms {
		if !stops(r.Owner) {
			continue
		}
		if err := h.store.LockRooms(tx.ctx, tx.q, []string{r.Room}); err != nil {
			return err
		}
		if err := tx.vacate(r); err != nil {
			return err
		}
	}
	calls, err := webhookdb.OpenCalls(tx.ctx, tx.q)
	if err != nil {
		return err
	}
	for _, open := range calls {
		if !stops(open.Owner) {
			continue
		}
		data, err := abandonedCall(open)
		if err == nil {
			err = tx.changeCall(data)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// drain gives every queue one more attempt, and waits for the deliveries that this leads to.
func (h *Hooks) drain(ctx context.Context) {
	var err error
	for _, r := range h.receivers {
		_, failed := h.store.TryNow(ctx, webhookdb.Queue{Receiver: r.Name}, time.Now())
		err = errors.Join(err, failed)
	}
	h.Wake()
	for _, r := range h.receivers {
		for busy := true; busy && err == nil; {
			if busy, err = r.isBusy(ctx); busy {
				err = task.Sleep(ctx, drainEvery)
			}
		}
	}
	if err != nil {
		h.Log.Warn("shutting down before all webhook events were delivered", "err", err)
	}
}

// isBusy reports whether an event is being sent or could be sent now.
func (r *receiver) isBusy(ctx context.Context) (bool, error) {
	h := r.hooks
	status, err := h.store.Status(ctx, r.endpoint())
	if err != nil || h.isGone(r.Receiver) || time.Now().Before(status.PausedUntil) {
		return false, err
	}
	return h.store.Busy(ctx, r.Name, time.Now())
}
