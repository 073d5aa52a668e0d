package pushdb

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"hubbub/internal/storage"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/user/accounts/accountdb"
)

// Push is a queued notification for one device.
type Push struct {
	Subscription

	User      string // the device's owner
	Name      string
	Moderates bool // the user is a server owner or moderator

	Conversation postdb.ID // 0 for a call
	Call         string
	Seq          int    // newest message
	Over         string // reason to dismiss the notification, if any
	Until        time.Time
	Attempts     int // including this one
}

// Corrected is the Push.Over value for a notification that may show outdated content.
const Corrected = "corrected"

// Next returns when the next push is due, or the zero time if there is none.
func (s *Store) Next(ctx context.Context) (due time.Time, err error) {
	first, err := storage.One[sql.NullInt64](ctx, s.db, `SELECT min(due_at) FROM pushes WHERE due_at IS NOT NULL`)
	if first.Valid {
		due = time.UnixMilli(first.Int64)
	}
	return due, wrap("find next push", err)
}

// Claim leases due pushes to the caller. Those not settled when the lease expires are due again.
func (s *Store) Claim(ctx context.Context, now, lease time.Time, limit int) (claimed []Push, err error) {
	locking := ""
	if s.db.Postgres() {
		locking = ` FOR UPDATE SKIP LOCKED` // other nodes claim the next rows
	}
	err = s.db.Write(ctx, func(q storage.Querier) (err error) {
		claimed, err = storage.All(ctx, q,
			`UPDATE pushes SET due_at = $1, attempts = attempts + 1, shown = 1 WHERE (device, conversation, call) IN
			(SELECT device, conversation, call FROM pushes WHERE due_at <= $2 ORDER BY due_at LIMIT $3`+locking+`)
			RETURNING device, conversation, call, seq, over, until, attempts`,
			[]any{lease.UnixMilli(), now.UnixMilli(), limit},
			func(p *Push) []any {
				return []any{&p.Device, &p.Conversation, &p.Call, &p.Seq, &p.Over, storage.Time(&p.Until), &p.Attempts}
			})
		if err != nil || len(claimed) == 0 {
			return err
		}
		return loadRecipients(ctx, q, claimed)
	})
	return claimed, wrap("claim pushes", err)
}

// loadRecipients fills in the user and subscription of each push.
func loadRecipients(ctx context.Context, q storage.Querier, pushes []Push) error {
	devices := make([]string, len(pushes))
	for i, p := range pushes {
		devices[i] = p.Device
	}
	placeholders, args := storage.List(devices)
	found := make(map[string]Push)
	err := storage.Each(ctx, q, `SELECT d.device, d.endpoint, d.key, d.secret, d.network, p.id, a.name, a.role
		FROM push_devices d JOIN people p ON p.key = d.person JOIN accounts a ON a.person = d.person WHERE d.device IN `+placeholders, args,
		func(scan func(...any) error) error {
			var p Push
			var role accountdb.Role
			err := scan(&p.Device, &p.Endpoint, &p.Key, &p.Secret, &p.Network, &p.User, &p.Name, &role)
			p.Moderates = role == accountdb.Owner || role == accountdb.Moderator
			found[p.Device] = p
			return err
		})
	if err != nil {
		return err
	}
	for i := range pushes {
		to, known := found[pushes[i].Device]
		if !known {
			return fmt.Errorf("device %s has pushes but no subscription", pushes[i].Device)
		}
		pushes[i].Subscription, pushes[i].User, pushes[i].Name, pushes[i].Moderates = to.Subscription, to.User, to.Name,
			to.Moderates
	}
	return nil
}

// whereClaimed matches a claimed push unless it was superseded.
const whereClaimed = ` WHERE device = $1 AND conversation = $2 AND call = $3 AND seq = $4 AND over = $5 AND attempts = $6`

func (p Push) key() []any {
	return []any{p.Device, int64(p.Conversation), p.Call, p.Seq, p.Over, p.Attempts}
}

// Sent marks a push as delivered. The row stays until the notification is dismissed or expires.
func (s *Store) Sent(ctx context.Context, p Push) error {
	if p.Over != "" && p.Over != Corrected {
		return s.Drop(ctx, p)
	}
	return s.execute(ctx, "mark push sent", func(do func(string, ...any) error) error {
		return do(`UPDATE pushes SET due_at = NULL, over = ''`+whereClaimed, p.key()...)
	})
}

// Drop deletes a push.
func (s *Store) Drop(ctx context.Context, p Push) error {
	return s.execute(ctx, "drop a push", func(do func(string, ...any) error) error {
		return do(`DELETE FROM pushes`+whereClaimed, p.key()...)
	})
}

// Retry reschedules a push.
func (s *Store) Retry(ctx context.Context, p Push, due time.Time) error {
	return s.execute(ctx, "reschedule push", func(do func(string, ...any) error) error {
		return do(`UPDATE pushes SET due_at = $7`+whereClaimed, append(p.key(), due.UnixMilli())...)
	})
}

// Sweep deletes expired pushes, and the oldest ones beyond each device's limit.
func (s *Store) Sweep(ctx context.Context, now time.Time) error {
	return s.execute(ctx, "remove old pushes", func(do func(string, ...any) error) error {
		if err := do(`DELETE FROM pushes WHERE until < $1`, now.UnixMilli()); err != nil {
			return err
		}
		return do(`DELETE FROM pushes WHERE (device, conversation, call) IN (SELECT device, conversation, call FROM
			(SELECT device, conversation, call, row_number() OVER (PARTITION BY device ORDER BY until DESC) AS place FROM pushes) AS ordered
			WHERE place > $1)`, maxTopics)
	})
}
