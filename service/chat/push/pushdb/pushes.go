// Package pushdb stores Web Push subscriptions and the push queue, shared by all nodes. One node claims each push;
// another takes over if it fails before sending.
package pushdb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"hubbub/internal/storage"
	"hubbub/service/chat/conversation/postdb"
)

// Limits per account and per device. The oldest entry is evicted.
const (
	maxDevices = 10
	maxTopics  = 20
)

// ErrNotFound is returned for a device that is signed out.
var ErrNotFound = errors.New("device not found")

// Subscription is a device's push endpoint and encryption keys (RFC 8291).
type Subscription struct {
	Device   string
	Endpoint string // URL
	Key      []byte // p256dh
	Secret   []byte // auth
	Network  string // the subscriber's network; may be empty
}

// Quiet is a user's quiet hours, in minutes after midnight in Zone.
type Quiet struct {
	From, To int
	Zone     string
}

// Store is safe for concurrent use.
type Store struct {
	db *storage.DB
}

// New returns a Store.
func New(db *storage.DB) *Store { return &Store{db: db} }

func wrap(op string, err error) error {
	if err == nil || errors.Is(err, ErrNotFound) {
		return err
	}
	return fmt.Errorf("%s: %w", op, err)
}

// execute runs statements in one transaction.
func (s *Store) execute(ctx context.Context, op string, f func(do func(query string, args ...any) error) error) error {
	return wrap(op, s.db.Write(ctx, func(q storage.Querier) error {
		return f(func(query string, args ...any) error {
			_, err := q.ExecContext(ctx, query, args...)
			return err
		})
	}))
}

// Subscribe stores a subscription. A browser keeps its endpoint across accounts, so any other device with that endpoint
// is unsubscribed.
func (s *Store) Subscribe(ctx context.Context, sub Subscription, now time.Time) error {
	return wrap("store subscription", s.db.Write(ctx, func(q storage.Querier) error {
		person, err := storage.One[int64](ctx, q, `SELECT person FROM devices WHERE id = $1`, sub.Device)
		if errors.Is(err, sql.ErrNoRows) {
			return ErrNotFound
		}
		if err != nil {
			return err
		}
		if _, err := q.ExecContext(
			ctx, `DELETE FROM push_devices WHERE endpoint = $1 AND device <> $2`, sub.Endpoint, sub.Device,
		); err != nil {
			return err
		}
		_, err = q.ExecContext(ctx, `
			INSERT INTO push_devices (device, person, endpoint, key, secret, network, created_at) VALUES ($1, $2, $3, $4, $5, $6, $7)
			ON CONFLICT (device) DO UPDATE SET endpoint = excluded.endpoint, key = excluded.key, secret = excluded.secret,
			network = excluded.network, created_at = excluded.created_at`,
			sub.Device, person, sub.Endpoint, sub.Key, sub.Secret, sub.Network, now.UnixMilli())
		if err != nil {
			return err
		}
		_, err = q.ExecContext(ctx, `DELETE FROM push_devices WHERE device IN
			(SELECT device FROM push_devices WHERE person = $1 ORDER BY created_at DESC, device LIMIT 1000 OFFSET $2)`, person, maxDevices)
		return err
	}))
}

// Unsubscribe deletes a device's subscription, if any.
func (s *Store) Unsubscribe(ctx context.Context, device string) error {
	return s.execute(ctx, "remove a subscription", func(do func(string, ...any) error) error {
		return do(`DELETE FROM push_devices WHERE device = $1`, device)
	})
}

// Gone deletes an expired subscription, unless the device has a newer endpoint.
func (s *Store) Gone(ctx context.Context, sub Subscription) error {
	return s.execute(ctx, "remove a subscription", func(do func(string, ...any) error) error {
		return do(`DELETE FROM push_devices WHERE device = $1 AND endpoint = $2`, sub.Device, sub.Endpoint)
	})
}

// Settings returns whether a device is subscribed, and its user's quiet hours or nil.
func (s *Store) Settings(ctx context.Context, user, device string) (subscribed bool, quiet *Quiet, err error) {
	err = s.db.Read(ctx, func(q storage.Querier) error {
		var devices int
		if err := q.QueryRowContext(ctx, `SELECT count(*) FROM push_devices WHERE device = $1`, device).
			Scan(&devices); err != nil {
			return err
		}
		subscribed = devices > 0
		quiet, err = quietHours(ctx, q, user)
		return err
	})
	return subscribed, quiet, wrap("read push settings", err)
}

// Quiet returns a user's quiet hours, or nil.
func (s *Store) Quiet(ctx context.Context, user string) (quiet *Quiet, err error) {
	quiet, err = storage.ReadValue(ctx, s.db, func(q storage.Querier) (*Quiet, error) {
		return quietHours(ctx, q, user)
	})
	return quiet, wrap("read quiet hours", err)
}

func quietHours(ctx context.Context, q storage.Querier, user string) (*Quiet, error) {
	var found Quiet
	err := q.QueryRowContext(ctx, `SELECT h.begins, h.ends, h.zone FROM quiet_hours h JOIN people p ON p.key = h.person WHERE p.id = $1`, user).
		Scan(&found.From, &found.To, &found.Zone)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, nil //nolint:nilnil // most people have none
	}
	return &found, err
}

// SetQuiet sets a user's quiet hours; nil clears them. It returns ErrNotFound for an unknown account.
func (s *Store) SetQuiet(ctx context.Context, user string, quiet *Quiet) error {
	return wrap("set quiet hours", s.db.Write(ctx, func(q storage.Querier) error {
		person, err := storage.One[int64](ctx, q,
			`SELECT a.person FROM accounts a JOIN people p ON p.key = a.person WHERE p.id = $1`, user)
		switch {
		case errors.Is(err, sql.ErrNoRows):
			return ErrNotFound
		case err != nil:
			return err
		case quiet == nil:
			_, err = q.ExecContext(ctx, `DELETE FROM quiet_hours WHERE person = $1`, person)
			return err
		}
		_, err = q.ExecContext(ctx, `INSERT INTO quiet_hours (person, begins, ends, zone) VALUES ($1, $2, $3, $4)
			ON CONFLICT (person) DO UPDATE SET begins = excluded.begins, ends = excluded.ends, zone = excluded.zone`,
			person, quiet.From, quiet.To, quiet.Zone)
		return err
	}))
}

// Reachable reports whether a user has a subscribed device, and returns their name.
func (s *Store) Reachable(ctx context.Context, user string) (name string, reachable bool, err error) {
	err = s.db.Read(ctx, func(q storage.Querier) error {
		err := q.QueryRowContext(ctx, `SELECT p.name FROM people p WHERE p.id = $1 AND EXISTS (SELECT 1 FROM push_devices d WHERE d.person = p.key)`,
			user).
			Scan(&name)
		if errors.Is(err, sql.ErrNoRows) {
			return nil
		}
		reachable = err == nil
		return err
	})
	return name, reachable, wrap("find subscribed devices", err)
}

// Post identifies a message in a conversation.
type Post struct {
	Conversation postdb.ID
	Seq          int
	From         string // a user id
}

// fromRecipients selects the devices of users who have not read a message and want notifications for it. An account
// without a row in members follows a room that is open to all. It scans all devices only if the message mentions
// everyone: SQLite starts with the left table of a CROSS JOIN (https://sqlite.org/lang_select.html).
var fromRecipients = ` FROM (
		SELECT d.device, d.person FROM members m CROSS JOIN push_devices d
			WHERE m.conversation = $1 AND m.notify = 'all' AND m.read_seq < $2 AND m.hidden_seq < $2 AND d.person = m.person
		UNION ALL SELECT d.device, d.person FROM mentions n CROSS JOIN push_devices d
			WHERE n.conversation = $1 AND n.seq = $2 AND d.person = n.person AND ` + wantsMentions + `
			AND NOT EXISTS (SELECT 1 FROM mentions e WHERE e.conversation = $1 AND e.person = 0 AND e.seq = $2)
		UNION ALL SELECT d.device, d.person FROM mentions n CROSS JOIN push_devices d
			WHERE n.conversation = $1 AND n.seq = $2 AND n.person = 0 AND ` + wantsMentions + `) AS d
	JOIN conversations c ON c.id = $1
	WHERE c.keep <> 0 AND d.person NOT IN (SELECT key FROM people WHERE id = $3)
	AND NOT EXISTS (` + postdb.SelectBlock("d.person", "$3") + `)`

// wantsMentions is the condition that the user of device d is notified of mentions only, and has not read the message.
const wantsMentions = `COALESCE((SELECT m.notify = 'mentions' AND m.read_seq < $2 AND m.hidden_seq < $2 FROM members m
	WHERE m.person = d.person AND m.conversation = $1),
	(SELECT kind = 'room' AND follow_from < $2 FROM conversations WHERE id = $1))`

// Announce schedules pushes for an unread message and reports whether there are any recipients.
func (s *Store) Announce(ctx context.Context, p Post, due, until time.Time) (found bool, err error) {
	of := []any{int64(p.Conversation), p.Seq, p.From}
	err = s.db.Read(ctx, func(q storage.Querier) error {
		devices, err := storage.One[int](ctx, q,
			`SELECT count(*) FROM (SELECT d.device`+fromRecipients+` LIMIT 1) AS one`, of...)
		found = devices > 0
		return err
	})
	if err != nil || !found {
		return false, wrap("find push recipients", err)
	}
	return true, s.execute(ctx, "queue message push", func(do func(string, ...any) error) error {
		// Keep an earlier due time, so that a stream of messages cannot postpone the push. Inserting in key order
		// saves a third of the time for thousands of devices.
		return do(`WITH concerned AS (SELECT d.device, c.id AS conversation`+fromRecipients+`)
			INSERT INTO pushes (device, conversation, call, seq, over, due_at, attempts, shown, until)
			SELECT device, conversation, '', CAST($2 AS INTEGER), '', CAST($4 AS BIGINT), 0, 0, CAST($5 AS BIGINT) FROM concerned WHERE true
			ORDER BY device
			ON CONFLICT (device, conversation, call) DO UPDATE SET seq = excluded.seq, over = '', attempts = 0, until = excluded.until,
			due_at = CASE WHEN pushes.over = '' AND pushes.due_at < excluded.due_at THEN pushes.due_at ELSE excluded.due_at END
			WHERE pushes.seq < excluded.seq`, append(of, due.UnixMilli(), until.UnixMilli())...)
	})
}

// AnnounceMention schedules pushes for users mentioned by an edit, even if they had read the message. postdb.Everyone
// selects all members.
func (s *Store) AnnounceMention(
	ctx context.Context, p Post, users []string, due, until time.Time,
) (found bool, err error) {
	return true, s.execute(ctx, "queue mention push", func(do func(string, ...any) error) error {
		for _, user := range users {
			// A device that shows later messages is notified again and includes this one.
			err := do(`WITH concerned AS (SELECT d.device, c.id AS conversation FROM push_devices d
					JOIN conversations c ON c.id = $1 LEFT JOIN members m ON m.person = d.person AND m.conversation = c.id
					WHERE c.keep <> 0 AND COALESCE(m.notify <> 'nothing', c.kind = 'room' AND c.follow_from < $4)
						AND d.person <> COALESCE((SELECT key FROM people WHERE id = $2), 0)
					AND NOT EXISTS (`+postdb.SelectBlock("d.person", "$2")+`)
					AND (CAST($3 AS TEXT) = '`+postdb.Everyone+`' OR d.person = (SELECT key FROM people WHERE id = CAST($3 AS TEXT))))
				INSERT INTO pushes (device, conversation, call, seq, over, due_at, attempts, shown, until)
				SELECT device, conversation, '', CAST($4 AS INTEGER), '', CAST($5 AS BIGINT), 0, 0, CAST($6 AS BIGINT) FROM concerned WHERE true
				ORDER BY device
				ON CONFLICT (device, conversation, call) DO UPDATE SET seq = CASE WHEN pushes.seq > excluded.seq THEN pushes.seq ELSE excluded.seq END,
				over = '', attempts = 0, due_at = excluded.due_at, until = excluded.until`,
				int64(p.Conversation), p.From, user, p.Seq, due.UnixMilli(), until.UnixMilli())
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// whereShown matches pushes that may show a message, including those in flight.
const whereShown = ` conversation = $1 AND seq >= $2 AND call = '' AND over IN ('', '` + Corrected + `') AND attempts > 0`

// Correct requeues pushes that may show a changed message and reports whether there are any. Pushes that are still
// pending need no update.
func (s *Store) Correct(ctx context.Context, id postdb.ID, seq int) (found bool, err error) {
	of := []any{int64(id), seq}
	err = s.db.Read(ctx, func(q storage.Querier) error {
		devices, err := storage.One[int](ctx, q, `SELECT count(*) FROM pushes WHERE`+whereShown, of...)
		found = devices > 0
		return err
	})
	if err != nil || !found {
		return false, wrap("find shown pushes", err)
	}
	return true, s.execute(ctx, "queue push correction", func(do func(string, ...any) error) error {
		return do(`UPDATE pushes SET over = '`+Corrected+`', attempts = 0, due_at = 0 WHERE`+whereShown, of...)
	})
}

// Acknowledge deletes a device's push for a conversation up to seq.
func (s *Store) Acknowledge(ctx context.Context, device string, id postdb.ID, seq int) error {
	return s.execute(ctx, "cancel push", func(do func(string, ...any) error) error {
		return do(`DELETE FROM pushes WHERE device = $1 AND conversation = $2 AND call = '' AND seq <= $3`, device,
			int64(id), seq)
	})
}

// Withdraw deletes a user's pushes for a conversation up to seq that no device shows yet.
func (s *Store) Withdraw(ctx context.Context, user string, id postdb.ID, seq int) error {
	return s.execute(ctx, "withdraw pushes", func(do func(string, ...any) error) error {
		return do(
			`DELETE FROM pushes WHERE device IN (SELECT d.device FROM push_devices d JOIN people p ON p.key = d.person WHERE p.id = $1)
			AND conversation = $2 AND call = '' AND seq <= $3 AND shown = 0`,
			user,
			int64(id),
			seq,
		)
	})
}

// Read cancels a user's pending pushes up to seq and queues dismissals for those shown, except on the reading device.
// It reports whether any matched.
func (s *Store) Read(ctx context.Context, user, device string, id postdb.ID, seq int) (found bool, err error) {
	const theirs = ` device IN (SELECT d.device FROM push_devices d JOIN people p ON p.key = d.person WHERE p.id = $1)
		AND conversation = $2 AND call = '' AND seq <= $3 AND over = ''`
	of := []any{user, int64(id), seq}
	err = s.db.Read(ctx, func(q storage.Querier) error {
		shown, err := storage.One[int](ctx, q, `SELECT count(*) FROM pushes WHERE`+theirs, of...)
		found = shown > 0
		return err
	})
	if err != nil || !found {
		return false, wrap("find user's pushes", err)
	}
	return true, s.execute(ctx, "cancel pushes", func(do func(string, ...any) error) error {
		if err := do(
			`DELETE FROM pushes WHERE`+theirs+` AND (shown = 0 OR device = $4)`,
			append(of, device)...); err != nil {
			return err
		}
		return do(`UPDATE pushes SET over = 'read', attempts = 0, due_at = 0 WHERE`+theirs, of...)
	})
}

// Ring queues an immediate push to all of a user's devices for an incoming call.
func (s *Store) Ring(ctx context.Context, user, call string, until time.Time) error {
	return s.execute(ctx, "ring", func(do func(string, ...any) error) error {
		return do(`INSERT INTO pushes (device, conversation, call, seq, over, due_at, attempts, shown, until)
			SELECT d.device, 0, CAST($1 AS TEXT), 0, '', 0, 0, 0, CAST($2 AS BIGINT)
			FROM push_devices d JOIN people p ON p.key = d.person WHERE p.id = $3
			ON CONFLICT DO NOTHING`, call, until.UnixMilli(), user)
	})
}

// Silence queues dismissals for a call's notifications and reports whether there are any.
func (s *Store) Silence(ctx context.Context, call, reason string, until time.Time) (found bool, err error) {
	err = s.db.Read(ctx, func(q storage.Querier) error {
		ringing, err := storage.One[int](ctx, q, `SELECT count(*) FROM pushes WHERE call = $1 AND call <> ''`, call)
		found = ringing > 0
		return err
	})
	if err != nil || !found {
		return false, wrap("find call pushes", err)
	}
	return true, s.execute(ctx, "silence a call", func(do func(string, ...any) error) error {
		if err := do(`DELETE FROM pushes WHERE call = $1 AND call <> '' AND shown = 0`, call); err != nil {
			return err
		}
		return do(
			`UPDATE pushes SET over = $1, attempts = 0, due_at = 0, until = $2 WHERE call = $3 AND call <> '' AND over = ''`,
			reason,
			until.UnixMilli(),
			call,
		)
	})
}
