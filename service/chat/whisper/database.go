package whisper

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"hubbub/internal/storage"
)

// Database is the SQL-backed Inbox. It is safe for concurrent use.
//
// For a whisper that is also a direct message, it stores everything but the text, which stays in the conversation.
// Those whispers are written in batches with their messages: see AddInTx.
type Database struct {
	db     *storage.DB
	limits Limits
	now    func() time.Time
	usage  usage
}

// NewDatabase returns an inbox backed by db. now is the clock for expiry.
func NewDatabase(db *storage.DB, limits Limits, now func() time.Time) *Database {
	return &Database{db: db, limits: limits, now: now}
}

// Store implements Inbox.
func (in *Database) Store(ctx context.Context, w Whisper) (d Deposit, err error) {
	err = in.db.Write(ctx, func(q storage.Querier) error {
		if err := in.measure(ctx, q); err != nil {
			return err
		}
		added, err := in.add(ctx, q, w)
		if err != nil {
			return err
		}
		if added == 0 {
			d, err = find(ctx, q, w.To, w.ID)
			return err
		}
		d = Deposit{Time: w.Time}
		return in.makeSpace(ctx, q, w)
	})
	if err != nil {
		return Deposit{}, fmt.Errorf("store a whisper: %w", err)
	}
	return d, nil
}

// AddInTx adds the whispers of direct messages, in the transaction that writes the messages.
func (in *Database) AddInTx(ctx context.Context, q storage.Querier, whispers []Whisper) error {
	if len(whispers) == 0 {
		return nil
	}
	if _, err := in.add(ctx, q, whispers...); err != nil {
		return fmt.Errorf("add whispers: %w", err)
	}
	return nil
}

// add inserts whispers and returns how many were new.
func (in *Database) add(ctx context.Context, q storage.Querier, whispers ...Whisper) (added int64, err error) {
	var rows []any
	for _, w := range whispers {
		size := w.Size()
		if w.Seq > 0 {
			w.Text, size = "", 0
		}
		body, err := Encode(w)
		if err != nil {
			return 0, err
		}
		rows = append(rows, w.To, w.ID, w.From, w.payer(), w.Time.UnixMilli(), in.now().Add(in.limits.Age).UnixMilli(),
			size, body)
	}
	const columns = 8
	for from, to := range storage.Chunks(len(whispers)) {
		values := storage.Rows(to-from, slices.Repeat([]string{"$"}, columns)...)
		n, err := storage.Affected(q.ExecContext(ctx,
			`INSERT INTO whispers (target, id, sender, payer, sent_at, ends_at, size, body) VALUES `+values+
				` ON CONFLICT (target, id) DO NOTHING`, rows[from*columns:to*columns]...))
		if err != nil {
			return 0, err
		}
		added += n
	}
	return added, in.trim(ctx, q, whispers)
}

// payer returns the network or sender whose share of an inbox a whisper takes.
func (w Whisper) payer() string {
	if w.Network.IsValid() {
		return w.Network.String()
	}
	return w.From
}

// trim evicts whispers of users over the per-user limit. Each step drops the oldest whisper of the sender or network
// that had the most before the newest one arrived. It returns ErrFull rather than drop one for its own payer's Refusable one.
func (in *Database) trim(ctx context.Context, q storage.Querier, added []Whisper) error {
	var targets []string
	for _, w := range added {
		targets = append(targets, w.To)
	}
	placeholders, args := storage.List(targets)
	counts, err := storage.Map[string, int](ctx, q, fmt.Sprintf(
		`SELECT target, count(*) FROM whispers WHERE settled = 0 AND target IN %s GROUP BY target HAVING count(*) > %d`,
		placeholders,
		in.limits.PerUser,
	), args...)
	for target, n := range counts {
		for ; n > in.limits.PerUser && err == nil; n-- {
			var payer string
			payer, err = storage.One[string](
				ctx,
				q,
				`DELETE FROM whispers WHERE number = (SELECT min(number) FROM whispers
				WHERE settled = 0 AND target = $1 AND number < (SELECT max(number) FROM whispers WHERE settled = 0 AND target = $1)
				GROUP BY payer ORDER BY count(*) DESC, min(number) LIMIT 1) RETURNING payer`,
				target,
			)
			isOwn := func(w Whisper) bool { return w.Refusable && w.To == target && w.payer() == payer }
			if err == nil && slices.ContainsFunc(added, isOwn) {
				return ErrFull
			}
		}
	}
	return err
}

// Find returns a whisper's stored state, or the zero Deposit if it is unknown.
func (in *Database) Find(ctx context.Context, user, id string) (d Deposit, err error) {
	return storage.ReadValue(ctx, in.db, func(q storage.Querier) (Deposit, error) {
		return find(ctx, q, user, id)
	})
}

func find(ctx context.Context, q storage.Querier, user, id string) (d Deposit, err error) {
	err = q.QueryRowContext(ctx, `SELECT sent_at, settled = 1 FROM whispers WHERE target = $1 AND id = $2`, user, id).
		Scan(storage.Time(&d.Time), &d.Settled)
	if errors.Is(err, sql.ErrNoRows) {
		return Deposit{}, nil
	}
	d.Repeated = true
	return d, err
}

// Pending implements Inbox.
func (in *Database) Pending(ctx context.Context, user string) ([]Whisper, error) {
	return in.read(ctx, `target = $2`, user)
}

// PendingIDs implements Inbox.
func (in *Database) PendingIDs(ctx context.Context, user string) (ids []string, err error) {
	err = in.db.ReadPrepared(ctx, func(q storage.Querier) (err error) {
		ids, err = storage.Column[string](ctx, q,
			`SELECT id FROM whispers WHERE settled = 0 AND ends_at > $1 AND target = $2 ORDER BY number`,
			in.now().UnixMilli(), user)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("list an inbox: %w", err)
	}
	return ids, nil
}

// All returns the pending whispers of all users, in insertion order.
func (in *Database) All(ctx context.Context) ([]Whisper, error) { return in.read(ctx, `true`) }

func (in *Database) read(ctx context.Context, which string, args ...any) (pending []Whisper, err error) {
	err = in.db.ReadPrepared(ctx, func(q storage.Querier) error {
		pending = nil
		return storage.Each(ctx, q,
			`SELECT body FROM whispers WHERE settled = 0 AND ends_at > $1 AND `+which+` ORDER BY number`,
			append([]any{in.now().UnixMilli()}, args...), func(scan func(...any) error) error {
				var body string
				if err := scan(&body); err != nil {
					return err
				}
				w, err := Decode(body)
				pending = append(pending, w)
				return err
			})
	})
	if err != nil {
		return nil, fmt.Errorf("read an inbox: %w", err)
	}
	return pending, nil
}

// Settle implements Inbox.
func (in *Database) Settle(ctx context.Context, user string, ids ...string) (count int, err error) {
	now, freed := in.now(), 0
	err = in.db.Write(ctx, func(q storage.Querier) error {
		count, freed = 0, 0
		for _, id := range ids {
			size, err := storage.One[int](ctx, q, `UPDATE whispers SET settled = 1, body = '', ends_at = $1
				WHERE target = $2 AND id = $3 AND settled = 0 AND ends_at > $4 RETURNING size`,
				now.Add(SettledRetention).UnixMilli(), user, id, now.UnixMilli())
			if errors.Is(err, sql.ErrNoRows) {
				continue
			}
			if err != nil {
				return err
			}
			count++
			freed += size
		}
		return nil
	})
	if err != nil {
		return 0, fmt.Errorf("settle a whisper: %w", err)
	}
	in.usage.add(-freed)
	return count, nil
}

// Sweep removes expired whispers.
func (in *Database) Sweep(ctx context.Context) error {
	return in.db.Write(ctx, func(q storage.Querier) error { return in.sweep(ctx, q) })
}

func (in *Database) sweep(ctx context.Context, q storage.Querier) error {
	_, err := q.ExecContext(ctx, `DELETE FROM whispers WHERE ends_at <= $1`, in.now().UnixMilli())
	return err
}

// Expire removes the whispers that were sent before a time.
func (in *Database) Expire(ctx context.Context, before time.Time) error {
	return in.db.Exec(ctx, `DELETE FROM whispers WHERE sent_at < $1`, before.UnixMilli())
}

// Forget removes the whispers to and from a user.
func (in *Database) Forget(ctx context.Context, user string) error {
	return in.db.Exec(ctx, `DELETE FROM whispers WHERE target = $1 OR sender = $1`, user)
}

// usage caches the total size of pending whispers. Summing it can take milliseconds, so it is refreshed at most once
// per measureInterval. In between, a node sees only its own changes.
type usage struct {
	mu       sync.Mutex
	measured time.Time
	used     int    // bytes
	largest  string // the network or sender that uses the most; "" if unknown
}

const measureInterval = time.Second

// isStale reports whether the caller has to measure again.
func (s *usage) isStale(now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if now.Sub(s.measured).Abs() < measureInterval {
		return false
	}
	s.measured, s.largest = now, ""
	return true
}

// add adjusts the total and returns it with the largest user.
func (s *usage) add(bytes int) (used int, largest string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.used += bytes
	return s.used, s.largest
}

// measure removes expired whispers and recomputes the total size, if it is stale.
func (in *Database) measure(ctx context.Context, q storage.Querier) error {
	if !in.usage.isStale(in.now()) {
		return nil
	}
	if err := in.sweep(ctx, q); err != nil {
		return err
	}
	used, err := storage.One[int](ctx, q, `SELECT coalesce(sum(size), 0) FROM whispers WHERE settled = 0 AND size > 0`)
	in.usage.mu.Lock()
	defer in.usage.mu.Unlock()
	in.usage.used = used
	return err
}

// makeSpace evicts whispers until the one just added fits, always the oldest of the network or sender that uses the
// most. If that is the new whisper's own, it returns ErrFull.
func (in *Database) makeSpace(ctx context.Context, q storage.Querier, added Whisper) error {
	used, largest := in.usage.add(added.Size())
	for used > in.limits.Bytes {
		if largest == "" {
			err := q.QueryRowContext(ctx, `SELECT holder FROM (
					SELECT payer AS holder, sum(size) AS held FROM whispers WHERE settled = 0 AND size > 0 GROUP BY payer
					UNION ALL SELECT sender, sum(size) FROM whispers WHERE settled = 0 AND size > 0 GROUP BY sender
				) AS holders ORDER BY held DESC LIMIT 1`).Scan(&largest)
			if err != nil {
				return err
			}
			in.usage.mu.Lock()
			in.usage.largest = largest
			in.usage.mu.Unlock()
		}
		if largest == added.From || largest == added.Network.String() {
			in.usage.add(-added.Size())
			return ErrFull
		}
		freed, err := storage.One[int](ctx, q, `DELETE FROM whispers WHERE number = (SELECT min(oldest) FROM (
				SELECT min(number) AS oldest FROM whispers WHERE settled = 0 AND size > 0 AND payer = $1
				UNION ALL SELECT min(number) FROM whispers WHERE settled = 0 AND size > 0 AND sender = $1
			) AS theirs) RETURNING size`, largest)
		if errors.Is(err, sql.ErrNoRows) {
			largest = "" // another one is the largest now
			continue
		}
		if err != nil {
			return err
		}
		used, _ = in.usage.add(-freed)
	}
	return nil
}
