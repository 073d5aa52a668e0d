package webhookdb

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/hex"
	"errors"
	"time"

	"hubbub/internal/storage"
)

// Endpoint is a receiver at one URL. What is known about it does not carry over to another URL.
type Endpoint struct{ Receiver, URL string }

func (e Endpoint) hash() string {
	sum := sha256.Sum256([]byte(e.URL))
	return hex.EncodeToString(sum[:])
}

// Status is what all nodes know about an endpoint.
type Status struct {
	Confirmed   bool      // it has accepted an event
	PausedUntil time.Time // it asked for no requests until then
}

// Status returns the status of an endpoint, which is zero for a new one.
func (s *Store) Status(ctx context.Context, e Endpoint) (status Status, err error) {
	err = s.db.Read(ctx, func(q storage.Querier) error {
		err := q.QueryRowContext(ctx, `SELECT confirmed, paused_until FROM webhook_receivers WHERE receiver = $1 AND url_hash = $2`,
			e.Receiver, e.hash()).
			Scan(&status.Confirmed, storage.Time(&status.PausedUntil))
		if errors.Is(err, sql.ErrNoRows) {
			return nil
		}
		return err
	})
	return status, wrap("read the status of a receiver", err)
}

// Confirm records that an endpoint has accepted an event.
func (s *Store) Confirm(ctx context.Context, e Endpoint) error {
	return wrap("confirm a receiver", s.db.Exec(ctx,
		`INSERT INTO webhook_receivers (receiver, url_hash, confirmed, paused_until) VALUES ($1, $2, 1, 0)
		ON CONFLICT (receiver, url_hash) DO UPDATE SET confirmed = 1`, e.Receiver, e.hash()))
}

// Pause keeps all nodes from sending to an endpoint until a time. It never shortens a pause.
func (s *Store) Pause(ctx context.Context, e Endpoint, until time.Time) error {
	return wrap("pause a receiver", s.db.Exec(ctx,
		`INSERT INTO webhook_receivers (receiver, url_hash, confirmed, paused_until) VALUES ($1, $2, 0, $3)
		ON CONFLICT (receiver, url_hash) DO UPDATE SET paused_until = excluded.paused_until
		WHERE webhook_receivers.paused_until < excluded.paused_until`, e.Receiver, e.hash(), until.UnixMilli()))
}

// Failing reports whether a receiver has an undelivered event whose last attempt failed.
func (s *Store) Failing(ctx context.Context, receiver string) (failing bool, err error) {
	failing, err = storage.One[bool](ctx, s.db,
		`SELECT EXISTS (SELECT 1 FROM webhook_queues q WHERE q.receiver = $1 AND q.attempts > 0 AND EXISTS
		(SELECT 1 FROM webhook_events e WHERE e.receiver = q.receiver AND e.subject = q.subject AND e.taken_at IS NULL))`,
		receiver)
	return failing, wrap("look for failed deliveries", err)
}
