// Package webhookdb stores undelivered webhook events and the room presence reported to receivers. All nodes share it.
//
// There is one queue per receiver and subject, such as a room. One node at a time claims a queue and sends its events
// in order. If the node fails, the claim expires and another continues.
//
// A transaction locks a queue's row before adding events, so event numbers within a queue are in commit order, and no
// event becomes visible after one with a higher number.
package webhookdb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"hubbub/internal/storage"
)

// Store is safe for concurrent use.
type Store struct {
	db *storage.DB
}

// New makes a Store.
func New(db *storage.DB) *Store { return &Store{db: db} }

// Write calls f with a transaction, as [storage.DB.Write] does.
func (s *Store) Write(ctx context.Context, f func(storage.Querier) error) error {
	return s.db.Write(ctx, f)
}

// Read calls f with something to query, as [storage.DB.Read] does.
func (s *Store) Read(ctx context.Context, f func(storage.Querier) error) error {
	return s.db.Read(ctx, f)
}

func wrap(op string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", op, err)
}

// Event is an event queued for one receiver.
type Event struct {
	Receiver string
	Subject  string
	ID       string
	At       time.Time
	Body     string // JSON
	Message  Message
}

// Queue is the events of one receiver about one subject.
type Queue struct{ Receiver, Subject string }

func (q Queue) compare(other Queue) int {
	return strings.Compare(q.Receiver+"\x00"+q.Subject, other.Receiver+"\x00"+other.Subject)
}

// Add queues events in the caller's transaction, skipping duplicates.
func Add(ctx context.Context, q storage.Querier, events []Event) error {
	due := make(map[Queue]time.Time)
	var queues []Queue
	for _, e := range events {
		to := Queue{e.Receiver, e.Subject}
		if first, known := due[to]; !known || e.At.Before(first) {
			due[to] = e.At
		}
		queues = append(queues, to)
	}
	// Producers and senders lock the queue row first. Sorting prevents deadlocks.
	slices.SortFunc(queues, Queue.compare)
	var rows []any
	for _, to := range slices.Compact(queues) {
		rows = append(rows, to.Receiver, to.Subject, due[to].UnixMilli())
	}
	const columnsOfQueues = 3
	for from, to := range storage.Chunks(len(rows) / columnsOfQueues) {
		_, err := q.ExecContext(
			ctx,
			`INSERT INTO webhook_queues (receiver, subject, due_at, holder, attempts, error) VALUES `+
				storage.Rows(
					to-from,
					"$",
					"$",
					"$, '', 0, ''",
				)+` ON CONFLICT (receiver, subject) DO UPDATE SET due_at = COALESCE(webhook_queues.due_at, excluded.due_at)`,
			rows[from*columnsOfQueues:to*columnsOfQueues]...)
		if err != nil {
			return wrap("queue for webhooks", err)
		}
	}
	rows = rows[:0]
	for _, e := range events {
		m := e.Message
		rows = append(rows, e.Receiver, e.Subject, e.ID, e.At.UnixMilli(), e.Body,
			sql.NullInt64{Int64: m.Conversation, Valid: m.Conversation != 0}, m.Seq,
			sql.NullString{String: m.Author, Valid: m.Author != ""})
	}
	const columnsOfEvents = 8
	for from, to := range storage.Chunks(len(events)) {
		_, err := q.ExecContext(
			ctx,
			`INSERT INTO webhook_events (receiver, subject, id, at, body, conversation, seq, author) VALUES `+
				storage.Rows(
					to-from,
					slices.Repeat([]string{"$"}, columnsOfEvents)...)+` ON CONFLICT (receiver, id) DO NOTHING`,
			rows[from*columnsOfEvents:to*columnsOfEvents]...)
		if err != nil {
			return wrap("queue events for webhooks", err)
		}
	}
	return nil
}

// Attempt selects queues by whether the event at their head has failed before.
type Attempt string

// The values are conditions on webhook_queues.
const (
	FirstAttempt Attempt = `attempts = 0`
	LaterAttempt Attempt = `attempts > 0`
)

// Next returns when the first of these queues of a receiver is due; zero if there is none.
func (s *Store) Next(ctx context.Context, receiver string, which Attempt) (due time.Time, err error) {
	at, err := storage.One[sql.NullInt64](ctx, s.db,
		`SELECT min(due_at) FROM webhook_queues WHERE receiver = $1 AND due_at IS NOT NULL AND `+string(which),
		receiver)
	if at.Valid {
		due = time.UnixMilli(at.Int64)
	}
	return due, wrap("find next due queue", err)
}

// Busy reports whether a queue of a receiver is due or claimed.
func (s *Store) Busy(ctx context.Context, receiver string, now time.Time) (busy bool, err error) {
	busy, err = storage.One[bool](ctx, s.db,
		`SELECT EXISTS (SELECT 1 FROM webhook_queues WHERE receiver = $1 AND (due_at <= $2 OR holder <> ''))`,
		receiver, now.UnixMilli())
	return busy, wrap("look for deliveries in progress", err)
}

// Claim is a lease on a queue.
type Claim struct {
	Queue

	Holder   string
	Attempts int // that have failed
}

// Claim leases a receiver's due queues until the given time. holder must be unique per call.
func (s *Store) Claim(
	ctx context.Context, receiver, holder string, which Attempt, now, until time.Time, limit int,
) (claims []Claim, err error) {
	locking := ""
	if s.db.Postgres() {
		locking = ` FOR UPDATE SKIP LOCKED` // other nodes take the next ones meanwhile
	}
	claims, err = storage.WriteValue(ctx, s.db, func(q storage.Querier) ([]Claim, error) {
		return storage.All(ctx, q,
			`UPDATE webhook_queues SET due_at = $1, holder = $2 WHERE receiver = $3 AND subject IN
			(SELECT subject FROM webhook_queues WHERE receiver = $3 AND due_at <= $4 AND `+string(which)+` ORDER BY due_at LIMIT $5`+locking+`)
			RETURNING subject, attempts`, []any{until.UnixMilli(), holder, receiver, now.UnixMilli(), limit},
			func(c *Claim) []any {
				c.Receiver, c.Holder = receiver, holder
				return []any{&c.Subject, &c.Attempts}
			})
	})
	return claims, wrap("claim queues", err)
}

// Advance marks delivered, if not nil, as done, extends the lease and returns the next event. If the queue is empty, it
// releases the claim and returns nil.
func (s *Store) Advance(ctx context.Context, c Claim, delivered *Event, now, until time.Time) (next *Event, err error) {
	err = s.db.Write(ctx, func(q storage.Querier) error {
		next = nil
		own, err := s.lock(ctx, q, c)
		if err != nil {
			return err
		}
		if delivered != nil {
			if _, err := q.ExecContext(
				ctx, discard+`receiver = $2 AND id = $3`, now.UnixMilli(), c.Receiver, delivered.ID,
			); err != nil {
				return err
			}
		}
		if !own {
			return nil
		}
		w := Event{Receiver: c.Receiver, Subject: c.Subject}
		err = q.QueryRowContext(ctx, `SELECT id, at, body FROM webhook_events
			WHERE receiver = $1 AND subject = $2 AND taken_at IS NULL ORDER BY number LIMIT 1`, c.Receiver, c.Subject).
			Scan(&w.ID, storage.Time(&w.At), &w.Body)
		due, holder := sql.NullInt64{Int64: until.UnixMilli(), Valid: true}, c.Holder
		switch {
		case errors.Is(err, sql.ErrNoRows):
			due, holder = sql.NullInt64{}, ""
		case err != nil:
			return err
		default:
			next = &w
		}
		attempts := ``
		if delivered != nil || next == nil {
			attempts = `, attempts = 0, error = ''`
		}
		_, err = q.ExecContext(ctx,
			`UPDATE webhook_queues SET due_at = $1, holder = $2`+attempts+` WHERE receiver = $3 AND subject = $4`,
			due, holder, c.Receiver, c.Subject)
		return err
	})
	return next, wrap("read the next event", err)
}

// lock keeps others from changing a queue until the transaction ends. It reports whether the claim
// still holds.
func (s *Store) lock(ctx context.Context, q storage.Querier, c Claim) (own bool, err error) {
	query := `SELECT holder FROM webhook_queues WHERE receiver = $1 AND subject = $2`
	if s.db.Postgres() {
		query += ` FOR UPDATE`
	}
	var holder string
	err = q.QueryRowContext(ctx, query, c.Receiver, c.Subject).Scan(&holder)
	if errors.Is(err, sql.ErrNoRows) {
		return false, nil
	}
	return holder == c.Holder, err
}

// Retry releases a claim after a failed delivery and schedules the next attempt.
func (s *Store) Retry(ctx context.Context, c Claim, due time.Time, failure string) error {
	return wrap("reschedule event", s.db.Exec(ctx,
		`UPDATE webhook_queues SET due_at = $1, holder = '', attempts = attempts + 1, error = $2
		WHERE receiver = $3 AND subject = $4 AND holder = $5`,
		due.UnixMilli(), failure, c.Receiver, c.Subject, c.Holder))
}

// Release ends a claim before its first event was sent.
func (s *Store) Release(ctx context.Context, c Claim, now time.Time) error {
	return wrap("release claim", s.db.Exec(ctx, `UPDATE webhook_queues SET due_at = $1, holder = ''
		WHERE receiver = $2 AND subject = $3 AND holder = $4`, now.UnixMilli(), c.Receiver, c.Subject, c.Holder))
}

// ReleaseAll ends the claims of an earlier run, which no other node can have.
func (s *Store) ReleaseAll(ctx context.Context, now time.Time) error {
	return wrap("release stale claims", s.db.Exec(ctx,
		`UPDATE webhook_queues SET due_at = $1, holder = '' WHERE holder <> ''`, now.UnixMilli()))
}
