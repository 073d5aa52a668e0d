package webhook

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/service/integration/webhook/webhookdb"
)

const (
	// maxNotes limits the in-memory queue. The oldest note is evicted.
	maxNotes = 100_000
	// commitBatch is the number of notes per transaction.
	commitBatch = 100
	// writeTimeout limits a transaction. retryInterval applies while the database is unavailable.
	writeTimeout  = 10 * time.Second
	retryInterval = time.Second
)

// note is a change waiting to be committed as events. write may be called more than once.
type note struct {
	at    time.Time
	room  string // empty if not about a room
	seq   uint64 // its position among the notes, from 1
	write func(*eventTx) error
	// ids keeps event ids stable across retries.
	ids map[string]string
}

func newNote(at time.Time, write func(*eventTx) error) *note {
	return &note{at: at, write: write, ids: make(map[string]string)}
}

// newRoomNote makes a note that [Hooks.Flush] waits for.
func newRoomNote(room string, at time.Time, write func(*eventTx) error) *note {
	n := newNote(at, write)
	n.room = room
	return n
}

// notes are committed in the order in which they were added.
type notes struct {
	ready chan struct{}

	mu      sync.Mutex
	waiting []*note
	closed  bool
	regular uint64            // seq of the newest note before the final one
	added   uint64            // seq of the newest note
	written uint64            // seq of the last committed note
	newest  map[string]uint64 // by room: seq of its newest note that is not committed
	stalled bool              // the database was unavailable at the last attempt
	changed chan struct{}     // closed and replaced when written or stalled changes
}

func newNotes() *notes {
	return &notes{ready: make(chan struct{}, 1), newest: make(map[string]uint64), changed: make(chan struct{})}
}

// add appends a note, and reports whether the oldest one was evicted for it.
func (ns *notes) add(n *note) (evicted bool) {
	ns.mu.Lock()
	defer ns.mu.Unlock()
	if ns.closed {
		return false
	}
	if evicted = len(ns.waiting) >= maxNotes; evicted {
		ns.unindex(ns.waiting[0])
		ns.waiting = ns.waiting[1:]
	}
	ns.push(n)
	ns.regular = n.seq
	return evicted
}

// close appends a final note, which may be nil, and ignores all later ones.
func (ns *notes) close(final *note) {
	ns.mu.Lock()
	defer ns.mu.Unlock()
	if ns.closed = true; final != nil {
		ns.push(final)
	}
}

// push requires the lock.
func (ns *notes) push(n *note) {
	ns.added++
	n.seq = ns.added
	if n.room != "" {
		ns.newest[n.room] = n.seq
	}
	ns.waiting = append(ns.waiting, n)
	task.Wake(ns.ready)
}

// unindex requires the lock.
func (ns *notes) unindex(n *note) {
	if ns.newest[n.room] == n.seq {
		delete(ns.newest, n.room)
	}
}

func (ns *notes) take() (batch []*note) {
	ns.mu.Lock()
	defer ns.mu.Unlock()
	n := min(len(ns.waiting), commitBatch)
	batch = slices.Clone(ns.waiting[:n])
	clear(ns.waiting[:n])
	ns.waiting = ns.waiting[n:]
	return batch
}

// report records the result of an attempt to commit notes.
func (ns *notes) report(committed []*note, stalled bool) {
	ns.mu.Lock()
	defer ns.mu.Unlock()
	for _, n := range committed {
		ns.unindex(n)
		ns.written = n.seq
	}
	ns.stalled = stalled
	close(ns.changed)
	ns.changed = make(chan struct{})
}

// await waits until the notes added so far about a room, or all of them if room is "", are committed.
// It returns early when ctx ends or the database is unavailable.
func (ns *notes) await(ctx context.Context, room string) {
	ns.mu.Lock()
	defer ns.mu.Unlock()
	target := ns.added
	if room != "" {
		target = ns.newest[room]
	}
	for ns.written < target && !ns.stalled && ctx.Err() == nil {
		changed := ns.changed
		ns.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		}
		ns.mu.Lock()
	}
}

// Uncommitted returns the number of changes whose events wait in memory for the database. The end events of a shutdown
// do not count, since the next start makes up for them.
func (h *Hooks) Uncommitted() int {
	h.notes.mu.Lock()
	defer h.notes.mu.Unlock()
	return int(h.notes.regular - min(h.notes.written, h.notes.regular))
}

// enqueue queues a note without blocking.
func (h *Hooks) enqueue(n *note) {
	if h.notes.add(n) {
		for _, r := range h.receivers {
			h.counts.WithLabelValues(r.Name, "lost").Inc()
		}
	}
}

// eventTx is a transaction that commits notes.
type eventTx struct {
	*note

	ctx    context.Context // of the transaction
	q      storage.Querier
	hooks  *Hooks
	events []webhookdb.Event
	quiet  bool // suppress events that were already sent
}

// envelope wraps every event; see "Payload structure" in the specification.
type envelope[D any] struct {
	Type      string    `json:"type"`
	Timestamp time.Time `json:"timestamp"`
	Data      D         `json:"data"`
}

const idPrefix = "msg_"

// eventKey identifies an event within its note.
func eventKey(kind, about string) string { return kind + " " + about }

// emit queues an event for all subscribed receivers. about distinguishes events of one kind within a note.
func emit[D any](tx *eventTx, kind Event[D], subject, about string, data D) error {
	return emitMessage(tx, kind, subject, about, webhookdb.Message{}, data)
}

// emitMessage is emit for an event that contains a message and is erased with it.
func emitMessage[D any](tx *eventTx, kind Event[D], subject, about string, m webhookdb.Message, data D) error {
	name := string(kind)
	if tx.quiet || !tx.hooks.wants(name) {
		return nil
	}
	key := eventKey(name, about)
	if tx.ids[key] == "" {
		tx.ids[key] = idPrefix + rand.Text()
	}
	body, err := json.Marshal(envelope[D]{name, tx.at.UTC(), data})
	if err != nil {
		return fmt.Errorf("encode an event: %w", err)
	}
	for _, r := range tx.hooks.receivers {
		if r.wants(name) && !tx.hooks.isGone(r.Receiver) {
			tx.events = append(
				tx.events,
				webhookdb.Event{
					Receiver: r.Name,
					Subject:  subject,
					ID:       tx.ids[key],
					At:       tx.at,
					Body:     string(body),
					Message:  m,
				},
			)
		}
	}
	return nil
}

// write commits notes until the context is done, then flushes the rest.
func (h *Hooks) write() {
	for {
		batch := h.notes.take()
		if len(batch) == 0 {
			select {
			case <-h.notes.ready:
				continue
			case <-h.ctx.Done():
			}
			if batch = h.notes.take(); len(batch) == 0 {
				return
			}
		}
		for errors.Is(h.commit(batch), storage.ErrUnavailable) {
			h.notes.report(nil, true)
			if task.Sleep(h.ctx, retryInterval) != nil {
				return // shutting down
			}
		}
		h.notes.report(batch, false)
	}
}

// resume picks up where the previous run stopped, and retries while the database is unavailable. It
// must finish before new events are committed or sent.
func (h *Hooks) resume() {
	for errors.Is(h.restore(), storage.ErrUnavailable) {
		h.notes.report(nil, true)
		if task.Sleep(h.ctx, retryInterval) != nil {
			return
		}
	}
	h.notes.report(nil, false)
}

func (h *Hooks) restore() error {
	if err := h.loadGone(); err != nil || !h.isAlone() {
		return err
	}
	left, err := h.orphanedRooms()
	if len(left) > 0 {
		err = errors.Join(err, h.commit(left))
	}
	return errors.Join(err, h.store.ReleaseAll(h.ctx, time.Now()))
}

// commit writes notes in one transaction, or individually if that fails. It returns storage.ErrUnavailable if they must
// be retried.
func (h *Hooks) commit(batch []*note) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(h.ctx), writeTimeout)
	defer cancel()
	err := h.store.Write(ctx, func(q storage.Querier) error {
		tx := eventTx{ctx: ctx, q: q, hooks: h}
		for _, n := range batch {
			tx.note = n
			if err := n.write(&tx); err != nil {
				return err
			}
		}
		return webhookdb.Add(ctx, q, tx.events)
	})
	switch {
	case err == nil:
		h.Wake()
	case errors.Is(err, storage.ErrUnavailable):
		return err
	case len(batch) > 1:
		for _, n := range batch {
			if err := h.commit([]*note{n}); err != nil {
				return err // committed events are deduplicated by id
			}
		}
	default:
		h.Log.Error("failed to queue a webhook event", "err", err)
	}
	return nil
}
