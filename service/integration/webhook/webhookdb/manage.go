package webhookdb

import (
	"context"
	"time"

	"hubbub/internal/storage"
)

// Limits restricts the backlog.
type Limits struct {
	TTL     time.Duration // how long an event is tried
	Waiting int           // events per receiver; the oldest are evicted
}

// dedupWindow is how long the ids of delivered events are retained for deduplication.
const dedupWindow = time.Hour

// Sweep deletes expired and excess events, and returns the undelivered count per receiver.
func (s *Store) Sweep(
	ctx context.Context, now time.Time, limits Limits, receivers []string,
) (lost map[string]int, err error) {
	err = s.db.Write(ctx, func(q storage.Querier) error {
		lost = make(map[string]int)
		count := func(query string, args ...any) error {
			return storage.Each(ctx, q, query, args, func(scan func(...any) error) error {
				var receiver string
				err := scan(&receiver)
				lost[receiver]++
				return err
			})
		}
		if _, err := q.ExecContext(
			ctx, `DELETE FROM webhook_events WHERE taken_at < $1`, now.Add(-dedupWindow).UnixMilli(),
		); err != nil {
			return err
		}
		if _, err := q.ExecContext(
			ctx,
			`DELETE FROM webhook_calls WHERE stage = $1 AND at < $2`,
			int(Finished),
			now.Add(-dedupWindow).UnixMilli(),
		); err != nil {
			return err
		}
		if err := count(
			`DELETE FROM webhook_events WHERE at < $1 AND taken_at IS NULL RETURNING receiver`,
			now.Add(-limits.TTL).UnixMilli(),
		); err != nil {
			return err
		}
		for _, receiver := range receivers {
			err := count(`DELETE FROM webhook_events WHERE receiver = $1 AND taken_at IS NULL AND number <=
				(SELECT number FROM webhook_events WHERE receiver = $1 AND taken_at IS NULL ORDER BY number DESC LIMIT 1 OFFSET $2) RETURNING receiver`,
				receiver, limits.Waiting)
			if err != nil {
				return err
			}
		}
		_, err := q.ExecContext(ctx, `DELETE FROM webhook_queues WHERE due_at IS NULL`)
		return err
	})
	return lost, wrap("sweep events", err)
}

// Summary describes a queue's backlog.
type Summary struct {
	Queue

	Waiting  int
	Since    time.Time // time of the oldest event
	Due      time.Time // when it is tried next
	Attempts int       // that have failed
	Error    string    // of the last one
}

// List returns the non-empty queues, oldest first.
func (s *Store) List(ctx context.Context, limit int) (all []Summary, err error) {
	all, err = storage.All(ctx, s.db,
		`SELECT e.receiver, e.subject, count(*), min(e.at), COALESCE(min(q.due_at), 0),
		COALESCE(min(q.attempts), 0), COALESCE(min(q.error), '')
		FROM webhook_events e LEFT JOIN webhook_queues q ON q.receiver = e.receiver AND q.subject = e.subject
		WHERE e.taken_at IS NULL GROUP BY e.receiver, e.subject ORDER BY min(e.at) LIMIT $1`, []any{limit},
		func(one *Summary) []any {
			return []any{
				&one.Receiver, &one.Subject, &one.Waiting, storage.Time(&one.Since), storage.Time(&one.Due),
				&one.Attempts, &one.Error,
			}
		})
	return all, wrap("list queues", err)
}

// Count returns how many events wait for each receiver.
func (s *Store) Count(ctx context.Context) (waiting map[string]int, err error) {
	waiting, err = storage.Map[string, int](ctx, s.db,
		`SELECT receiver, count(*) FROM webhook_events WHERE taken_at IS NULL GROUP BY receiver`)
	return waiting, wrap("count pending events", err)
}

// TryNow makes a queue due now and returns the number affected. An empty subject selects all of the receiver's queues.
func (s *Store) TryNow(ctx context.Context, of Queue, now time.Time) (queues int64, err error) {
	queues, err = storage.WriteValue(ctx, s.db, func(q storage.Querier) (int64, error) {
		return storage.Affected(q.ExecContext(ctx,
			`UPDATE webhook_queues SET due_at = $1
			WHERE receiver = $2 AND (subject = $3 OR $3 = '') AND due_at IS NOT NULL AND holder = ''`,
			now.UnixMilli(), of.Receiver, of.Subject))
	})
	return queues, wrap("try events again", err)
}

// Drop discards a queue's events, or only the oldest if first is set, and returns their number. An empty subject
// selects all of the receiver's queues.
func (s *Store) Drop(ctx context.Context, of Queue, first bool, now time.Time) (events int64, err error) {
	only := ``
	if first {
		only = ` AND NOT EXISTS (SELECT 1 FROM webhook_events o WHERE o.receiver = webhook_events.receiver AND o.subject = webhook_events.subject
			AND o.taken_at IS NULL AND o.number < webhook_events.number)`
	}
	events, err = storage.WriteValue(ctx, s.db, func(q storage.Querier) (int64, error) {
		return storage.Affected(q.ExecContext(ctx, discard+`receiver = $2 AND (subject = $3 OR $3 = '')`+only,
			now.UnixMilli(), of.Receiver, of.Subject))
	})
	return events, wrap("drop events", err)
}

// Gone disables a receiver at a URL and deletes its events.
func (s *Store) Gone(ctx context.Context, receiver, url string) error {
	return wrap("disable receiver", s.db.Write(ctx, func(q storage.Querier) error {
		_, err := q.ExecContext(ctx, `INSERT INTO webhook_gone (receiver, url) VALUES ($1, $2)
			ON CONFLICT (receiver) DO UPDATE SET url = excluded.url`, receiver, url)
		if err != nil {
			return err
		}
		_, err = q.ExecContext(ctx, `DELETE FROM webhook_events WHERE receiver = $1`, receiver)
		return err
	}))
}

// Resume resumes deliveries to a disabled or paused receiver.
func (s *Store) Resume(ctx context.Context, receiver string) error {
	return wrap("resume receiver", s.db.Write(ctx, func(q storage.Querier) error {
		_, err := q.ExecContext(ctx, `DELETE FROM webhook_gone WHERE receiver = $1`, receiver)
		if err != nil {
			return err
		}
		_, err = q.ExecContext(ctx, `UPDATE webhook_receivers SET paused_until = 0 WHERE receiver = $1`, receiver)
		return err
	}))
}

// AllGone returns the URLs of disabled receivers, by name.
func (s *Store) AllGone(ctx context.Context) (gone map[string]string, err error) {
	gone, err = storage.Map[string, string](ctx, s.db, `SELECT receiver, url FROM webhook_gone`)
	return gone, wrap("read which receivers are gone", err)
}
