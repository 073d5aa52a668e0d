package postdb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/integration/webhook/webhookdb"
)

const (
	// sweepInterval is the time between sweeps.
	sweepInterval = time.Minute
	// sweepBatch is the number of posts deleted per transaction.
	sweepBatch = 200
	// sweepPauseFactor is the pause after a transaction, as a multiple of its duration.
	sweepPauseFactor = 4
	// sweepRange is the number of users and conversations examined per sweep.
	sweepRange = 1000
	// guestRetention is how long unreferenced guests and guest-only conversations are retained.
	guestRetention = 2 * 24 * time.Hour
	// tokenUserRetention is how long unreferenced access token users are retained. Some applications generate a user
	// per visitor.
	tokenUserRetention = 180 * 24 * time.Hour
)

// sweeper deletes expired data incrementally.
type sweeper struct {
	store        *Store
	person       int64 // cursor
	conversation int64
	nonces       int64 // next nonce partition
}

// Sweep schedules a sweep. It does not block.
func (s *Store) Sweep() { task.Wake(s.sweeping) }

// sweep runs the sweeper until ctx is done.
func (s *Store) sweep(ctx context.Context) {
	w := sweeper{store: s}
	ticker := time.NewTicker(sweepInterval)
	defer ticker.Stop()
	for {
		if err := w.round(ctx); err != nil && ctx.Err() == nil && !errors.Is(err, storage.ErrUnavailable) {
			s.cfg.Log.Warn("retention sweep failed", "err", err)
		}
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		case <-s.sweeping:
		}
	}
}

func (w *sweeper) round(ctx context.Context) error {
	for _, f := range []func(context.Context) error{w.expirePosts, w.resumeErasures, w.expireNonces, w.expireGuestConversations, w.expireUsers} {
		if err := f(ctx); err != nil {
			return err
		}
	}
	return nil
}

// untilDone calls f until it returns true, pausing between calls.
func untilDone(ctx context.Context, f func(context.Context) (done bool, err error)) error {
	for {
		began := time.Now()
		done, err := f(ctx)
		if done || err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(sweepPauseFactor * time.Since(began)):
		}
	}
}

// expirePosts deletes posts past their retention, and removed conversations.
func (w *sweeper) expirePosts(ctx context.Context) error {
	type cutoff struct {
		id     ID
		before int64
	}
	for last := (cutoff{}); ; {
		var all []cutoff
		err := storage.Each(ctx, w.store.cfg.DB,
			`SELECT id, keep FROM conversations WHERE keep >= 0 AND id > $1 ORDER BY id LIMIT 100`,
			[]any{int64(last.id)},
			func(scan func(...any) error) error {
				var e cutoff
				var days int
				err := scan(&e.id, &days)
				e.before = cutoffOf(days)
				all = append(all, e)
				return err
			})
		if err != nil {
			return fmt.Errorf("find conversations with a retention limit: %w", err)
		}
		if len(all) == 0 {
			return nil
		}
		for _, last = range all {
			_, err := w.store.deleteBefore(ctx, last.id, last.before, nil)
			if err != nil {
				return fmt.Errorf("delete expired posts of conversation %s: %w", last.id, err)
			}
		}
	}
}

// deleteBefore deletes a conversation's posts older than before (Unix ms) in batches, and counts them. Each batch obeys
// the retention that is then in force: that of serverWide, or without it the conversation's own.
func (s *Store) deleteBefore(
	ctx context.Context, id ID, before int64, serverWide RetentionFunc,
) (total int, err error) {
	err = untilDone(ctx, func(ctx context.Context) (bool, error) {
		deleted, err := s.deleteBatch(ctx, id, before, serverWide)
		if err == nil {
			total += deleted
		}
		return deleted < sweepBatch, err
	})
	return total, err
}

// plausibleTime is the SQL for the time of the post p. One after $3 is from a wrong clock, and would hold up the expiry
// of all later posts, so that of the next plausible post stands in for it.
const plausibleTime = `CASE WHEN p.at <= $3 THEN p.at ELSE COALESCE((SELECT n.at FROM posts n
	WHERE n.conversation = p.conversation AND n.seq > p.seq AND n.at <= $3 ORDER BY n.seq LIMIT 1), p.at) END`

// clockTolerance is how far the clocks of nodes may differ.
const clockTolerance = time.Hour

func (s *Store) deleteBatch(
	ctx context.Context, id ID, before int64, serverWide RetentionFunc,
) (deleted int, err error) {
	// Usually there is nothing to delete, so check before taking the write lock.
	var old, removed bool
	err = s.cfg.DB.Read(ctx, func(q storage.Querier) error {
		return q.QueryRowContext(ctx, `SELECT kind = 'removed',
			COALESCE((SELECT `+plausibleTime+` FROM posts p WHERE conversation = $1 ORDER BY seq LIMIT 1) < $2, FALSE)
			FROM conversations WHERE id = $1`, int64(id), before, time.Now().Add(clockTolerance).UnixMilli()).
			Scan(&removed, &old)
	})
	if errors.Is(err, sql.ErrNoRows) { // another node has removed it
		return 0, nil
	}
	if err != nil || !old && !removed {
		return 0, err
	}
	err = s.cfg.DB.Write(ctx, func(q storage.Querier) error {
		locked, err := s.lock(ctx, q, id)
		if err != nil {
			return err
		}
		deleted = 0
		if p := locked[id]; p != nil {
			days := p.retention
			if serverWide != nil {
				days, err = serverWide(ctx, q)
			}
			if err != nil || days < 0 { // retention was changed to forever
				return err
			}
			before = min(before, cutoffOf(days))
		}
		var ids []int64
		last, young := 0, false
		err = storage.Each(ctx, q,
			`SELECT seq, id, `+plausibleTime+` FROM posts p WHERE conversation = $1 ORDER BY seq LIMIT $2`,
			[]any{int64(id), sweepBatch, time.Now().Add(clockTolerance).UnixMilli()},
			func(scan func(...any) error) error {
				var seq int
				var entry, at int64
				err := scan(&seq, &entry, &at)
				if young = young || at >= before && !removed; !young {
					ids, last = append(ids, entry), seq
				}
				return err
			})
		if err != nil {
			return err
		}
		deleted = len(ids)
		done := deleted < sweepBatch
		released := last
		if done && removed {
			released = math.MaxInt32 // includes files of posts that were never stored
		}
		if err := filedb.Release(ctx, q, int64(id), 0, released); err != nil {
			return err
		}
		if err := webhookdb.EraseMessages(ctx, q, int64(id), 0, released); err != nil {
			return err
		}
		for _, table := range []string{"posts", "reactions", "mentions", "recalls", "pins"} {
			if _, err := q.ExecContext(
				ctx, `DELETE FROM `+table+` WHERE conversation = $1 AND seq <= $2`, int64(id), last,
			); err != nil {
				return err
			}
		}
		if done && removed {
			if _, err := q.ExecContext(ctx, `DELETE FROM conversations WHERE id = $1`, int64(id)); err != nil {
				return err
			}
		}
		return s.index.remove(ctx, q, ids...)
	})
	return deleted, err
}

// resumeErasures finishes erasures that EraseUser left incomplete.
func (w *sweeper) resumeErasures(ctx context.Context) error {
	all, err := storage.Column[int64](ctx, w.store.cfg.DB, `SELECT person FROM forgotten`)
	for _, key := range all {
		if err := w.store.eraseUser(ctx, key, math.MaxInt); err != nil {
			return err
		}
	}
	return err
}

// expireNonces deletes old nonces and cooldowns from one partition per sweep. Their keys are hashes, so the partitions
// are even.
func (w *sweeper) expireNonces(ctx context.Context) error {
	const bits = 57 // of 63
	first := w.nonces << bits
	w.nonces = (w.nonces + 1) % (1 << (63 - bits))
	return w.store.cfg.DB.Write(ctx, func(q storage.Querier) error {
		last := first + (1<<bits - 1)
		_, err := q.ExecContext(ctx, `DELETE FROM sent WHERE key BETWEEN $1 AND $2 AND day < $3`, first, last,
			today()-nonceDays)
		if err != nil {
			return err
		}
		_, err = q.ExecContext(ctx, `DELETE FROM cooldowns WHERE key BETWEEN $1 AND $2 AND at < $3`, first, last,
			time.Now().Add(-MaxCooldown).UnixMilli())
		return err
	})
}

// expireGuestConversations removes idle conversations whose members are all guests. One with an account or token user
// remains.
func (w *sweeper) expireGuestConversations(ctx context.Context) error {
	var ids []int64
	from := w.conversation
	err := w.store.cfg.DB.Read(ctx, func(q storage.Querier) (err error) {
		ids, err = storage.Column[int64](ctx, q,
			`SELECT c.id FROM conversations c WHERE c.id > $1 AND c.id <= $2 AND c.kind IN ('direct', 'group')
			AND c.last_at < $3 AND NOT EXISTS (SELECT 1 FROM members m JOIN people u ON u.key = m.person
			WHERE m.conversation = c.id AND u.guest = 0)`,
			from, from+sweepRange, time.Now().Add(-guestRetention).UnixMilli())
		if err != nil {
			return err
		}
		w.conversation, err = next(ctx, q, `SELECT COALESCE(min(id), 1) FROM conversations WHERE id > $1`, from)
		return err
	})
	if err != nil {
		return fmt.Errorf("find guest conversations: %w", err)
	}
	for _, id := range ids {
		err := w.store.cfg.DB.Write(ctx, func(q storage.Querier) error { return Remove(ctx, q, ID(id)) })
		if err != nil {
			return err
		}
	}
	return nil
}

// next returns the next sweep's cursor, wrapping to 0 after the last key. It skips gaps, which a restore leaves.
func next(ctx context.Context, q storage.Querier, query string, from int64) (int64, error) {
	var first int64
	if err := q.QueryRowContext(ctx, query, from+sweepRange).Scan(&first); err != nil {
		return 0, err
	}
	return first - 1, nil
}

// staleUser is the SQL condition for users not seen for a long time. Only guests among them may be members of
// conversations.
const staleUser = `(guest = 1 AND seen_at < $2 OR guest = 0 AND seen_at < $3
	AND NOT EXISTS (SELECT 1 FROM accounts a WHERE a.person = people.key) AND NOT EXISTS (SELECT 1 FROM members m WHERE m.person = people.key)
	AND NOT EXISTS (SELECT 1 FROM room_people r WHERE r.person = people.key))`

// staleCutoffs returns the parameters of staleUser.
func staleCutoffs() (guests, others int64) {
	return time.Now().Add(-guestRetention).UnixMilli(), time.Now().Add(-tokenUserRetention).UnixMilli()
}

// expireUsers deletes unreferenced guests and access token users.
func (w *sweeper) expireUsers(ctx context.Context) error {
	var keys []int64
	from := w.person
	err := w.store.cfg.DB.Read(ctx, func(q storage.Querier) (err error) {
		guests, others := staleCutoffs()
		keys, err = storage.Column[int64](ctx, q,
			`SELECT key FROM people WHERE key > $1 AND `+staleUser+` AND key <= $4`,
			from, guests, others, from+sweepRange)
		if err != nil {
			return err
		}
		w.person, err = next(ctx, q, `SELECT COALESCE(min(key), 1) FROM people WHERE key > $1`, from)
		return err
	})
	if err != nil {
		return fmt.Errorf("find stale users: %w", err)
	}
	for _, key := range keys {
		if err := w.store.deleteStaleUser(ctx, key); err != nil {
			return fmt.Errorf("delete stale user: %w", err)
		}
	}
	return nil
}

func (s *Store) deleteStaleUser(ctx context.Context, key int64) error {
	var rooms, others int
	referenced := false
	err := s.cfg.DB.Read(ctx, func(q storage.Querier) error {
		err := q.QueryRowContext(ctx, `SELECT COALESCE(sum(CASE WHEN c.kind = 'room' THEN 1 ELSE 0 END), 0), count(*)
			FROM members m JOIN conversations c ON c.id = m.conversation WHERE m.person = $1`, key).Scan(&rooms,
			&others)
		if err != nil {
			return err
		}
		for _, mark := range []string{markSender, markMentioned} {
			posts, err := s.index.marked(ctx, q, mark, key, 0, 1)
			if referenced = referenced || len(posts) > 0; err != nil {
				return err
			}
		}
		reactions, err := storage.Column[int64](ctx, q, `SELECT seq FROM reactions WHERE person = $1 LIMIT 1`, key)
		referenced = referenced || len(reactions) > 0
		return err
	})
	referenced = referenced || others > rooms
	if err != nil || referenced && rooms == 0 {
		return err
	}
	err = s.cfg.DB.Write(ctx, func(q storage.Querier) error {
		if referenced {
			_, err := q.ExecContext(
				ctx,
				`DELETE FROM members WHERE person = $1 AND conversation IN (SELECT id FROM conversations WHERE kind = 'room')`,
				key,
			)
			return err
		}
		// Recheck: the user may have reconnected meanwhile.
		guests, others := staleCutoffs()
		n, err := storage.Affected(q.ExecContext(ctx, `DELETE FROM people WHERE key = $1 AND `+staleUser,
			key, guests, others))
		if err != nil || n == 0 {
			return err
		}
		_, err = q.ExecContext(ctx, `DELETE FROM members WHERE person = $1`, key)
		return err
	})
	if storage.IsForeignKeyViolation(err) {
		return nil // still referenced
	}
	return err
}
