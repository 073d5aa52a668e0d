package webhook

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/storage/behind"
	"hubbub/service/integration/webhook/webhookdb"
)

const (
	// maxNotes limits the in-memory queue. The oldest note is evicted.
	maxNotes = 100_000
	// commitBatch is the number of notes per transaction.
	commitBatch = 100
)

// note is a change waiting to be committed as events. write may be called more than once.
type note struct {
	at    time.Time
	room  string // empty if not about a room
	write func(*eventTx) error
	// ids keeps event ids stable across retries.
	ids map[string]string
	// authors are the users whose messages or account the note contains. Those who were erased since are true.
	authors map[string]bool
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

func (h *Hooks) newNoteQueue(db *storage.DB) *behind.Queue[*note] {
	return behind.New(h.Queues, behind.Config[*note]{
		Name: "webhook events", DB: db, Limit: maxNotes, Overflow: behind.EvictOldest, Batch: commitBatch,
		Prepare: h.resume, Write: h.commit, Redact: (*note).redact,
		Done: func(_ *note, err error) {
			if err != nil {
				for _, r := range h.receivers {
					h.counts.WithLabelValues(r.Name, "lost").Inc()
				}
			}
		},
	})
}

// redact suppresses the events that [webhookdb.EraseAuthor] discards. Presence and call events stay paired.
func (n *note) redact(erased func(user string) bool) (*note, bool) {
	for user := range n.authors {
		n.authors[user] = n.authors[user] || erased(user)
	}
	return n, true
}

// enqueue queues a note without blocking. authors are those of the events that it passes to emitMessage.
func (h *Hooks) enqueue(n *note, authors ...string) {
	if len(authors) > 0 {
		n.authors = make(map[string]bool)
	}
	for _, user := range authors {
		n.authors[user] = false
	}
	if !h.closed.Load() {
		h.notes.Add(n)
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
	if tx.quiet || tx.authors[m.Author] || !tx.hooks.wants(name) {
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

// resume picks up where the previous run stopped. It must finish before new events are committed or sent.
func (h *Hooks) resume() (err error) {
	if h.Guard.Run(func() { err = h.restore() }); !errors.Is(err, storage.ErrUnavailable) {
		h.startSending()
	}
	return err
}

func (h *Hooks) restore() error {
	if err := h.loadGone(); err != nil || !h.isAlone() {
		return err
	}
	left, err := h.orphanedRooms()
	if len(left) > 0 {
		err = errors.Join(err, h.commitNow(h.ctx, left...))
	}
	return errors.Join(err, h.store.ReleaseAll(h.ctx, time.Now()))
}

// commitNow commits notes that bypass the queue, each in its own transaction.
func (h *Hooks) commitNow(ctx context.Context, notes ...*note) error {
	for _, n := range notes {
		err := h.commit(ctx, []*note{n}, func(f func(storage.Querier) error) error { return h.store.Write(ctx, f) })
		if errors.Is(err, storage.ErrUnavailable) {
			return err
		} else if err != nil {
			h.Log.Error("failed to queue a webhook event", "err", err)
		}
	}
	return nil
}

// commit writes notes in one transaction. If it is repeated, their events are deduplicated by id.
func (h *Hooks) commit(ctx context.Context, batch []*note, commit behind.Commit) error {
	defer h.Wake()
	return commit(func(q storage.Querier) error {
		tx := eventTx{ctx: ctx, q: q, hooks: h}
		rooms := make([]string, len(batch))
		for i, n := range batch {
			rooms[i] = n.room
		}
		if err := h.store.LockRooms(ctx, q, rooms); err != nil {
			return err
		}
		for _, n := range batch {
			tx.note = n
			if err := n.write(&tx); err != nil {
				return err
			}
		}
		return webhookdb.Add(ctx, q, tx.events)
	})
}
