// Package reportdb stores reports of messages and users.
package reportdb

import (
	"cmp"
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"hubbub/internal/storage"
)

const (
	// maxOpen limits the open reports. A network may hold as many as remain free, up to maxOpenPerNetwork.
	maxOpen           = 10_000
	maxOpenPerNetwork = 200
	// MaxOpenPerUser limits a reporter's open reports.
	MaxOpenPerUser = 50
	// maxResolved limits the resolved reports. The oldest are evicted.
	maxResolved = 10_000

	openRetention     = 90 * 24 * time.Hour
	resolvedRetention = 30 * 24 * time.Hour
)

// Errors returned in addition to storage.ErrUnavailable.
var (
	ErrNotFound = errors.New("report not found")
	ErrResolved = errors.New("report is already resolved")
	ErrQuota    = errors.New("too many open reports")
)

// User is a user with their name at the time. It is zero once their account is deleted.
type User struct{ ID, Name string }

// Report is a stored report.
type Report struct {
	ID       int64
	At       int64 // Unix milliseconds
	Reporter User
	Reason   string
	Target   User
	Room     string // "" outside rooms
	// Queue is the conversation of a persistent room, whose hosts see the report, or 0. A later room of the same name
	// has another.
	Queue   int64
	Message string // a copy as JSON, or "" for a report of a user

	Outcome    string // "" while the report is open
	Resolver   User
	ResolvedAt int64 // Unix milliseconds
}

// Store is safe for concurrent use.
type Store struct{ db *storage.DB }

// New returns a Store.
func New(db *storage.DB) *Store { return &Store{db} }

// Add stores an open report, charged to network unless that is "". If the reporter has reported the same before, it
// returns that report's ID instead. A message counts as another once it is edited, and a user once the report is
// resolved.
func (s *Store) Add(ctx context.Context, r Report, network string) (id int64, added bool, err error) {
	key := fmt.Sprintf("%x", sha256.Sum256(
		fmt.Appendf(nil, "%q %q %q %d %q", r.Reporter.ID, r.Target.ID, r.Room, r.Queue, r.Message)))
	err = s.db.Write(ctx, func(q storage.Querier) error {
		if s.db.Postgres() { // SQLite serializes write transactions
			if _, err := q.ExecContext(ctx, `LOCK TABLE reports IN SHARE ROW EXCLUSIVE MODE`); err != nil {
				return err
			}
		}
		err := q.QueryRowContext(ctx, `SELECT id FROM reports WHERE unique_key = $1`, key).Scan(&id)
		if added = errors.Is(err, sql.ErrNoRows); !added {
			return err
		}
		if err := checkQuota(ctx, q, r.Reporter.ID, network); err != nil {
			return err
		}
		return q.QueryRowContext(ctx, `INSERT INTO reports (at, unique_key, reporter, reporter_name, network, reason,
				target, target_name, room, queue, message, outcome, resolver, resolver_name, resolved_at)
			VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, '', '', '', 0) RETURNING id`,
			r.At, key, r.Reporter.ID, r.Reporter.Name, network, r.Reason, r.Target.ID, r.Target.Name, r.Room, r.Queue,
			r.Message).Scan(&id)
	})
	if err != nil {
		return 0, false, fmt.Errorf("store report: %w", err)
	}
	return id, added, nil
}

func checkQuota(ctx context.Context, q storage.Querier, reporter, network string) error {
	var all, ofUser, ofNetwork int
	err := q.QueryRowContext(ctx, `SELECT count(*), count(*) FILTER (WHERE reporter = $1),
		count(*) FILTER (WHERE network = $2 AND network <> '') FROM reports WHERE outcome = ''`, reporter, network).
		Scan(&all, &ofUser, &ofNetwork)
	if err == nil &&
		(ofUser >= MaxOpenPerUser || ofNetwork >= maxOpenPerNetwork || max(ofUser, ofNetwork) >= maxOpen-all) {
		return ErrQuota
	}
	return err
}

func load(ctx context.Context, from storage.Reader, where string, args ...any) (all []Report, err error) {
	all, err = storage.All(ctx, from,
		`SELECT id, at, reporter, reporter_name, reason, target, target_name, room, queue, message,
		outcome, resolver, resolver_name, resolved_at FROM reports WHERE `+where, args,
		func(r *Report) []any {
			return []any{
				&r.ID, &r.At, &r.Reporter.ID, &r.Reporter.Name, &r.Reason, &r.Target.ID, &r.Target.Name, &r.Room,
				&r.Queue, &r.Message, &r.Outcome, &r.Resolver.ID, &r.Resolver.Name, &r.ResolvedAt,
			}
		})
	if err != nil {
		return nil, fmt.Errorf("read reports: %w", err)
	}
	return all, nil
}

// Query selects a page of reports.
type Query struct {
	Viewer   string // a user ID; reports about them are left out
	Queue    int64  // 0: all
	Room     string // "": all
	Resolved bool
	Before   int64 // an ID
	Limit    int
}

// List returns a page, newest first, and the number of open reports in all pages.
func (s *Store) List(ctx context.Context, query Query) (page []Report, open int, err error) {
	const visible = `target <> $1 AND CAST($2 AS BIGINT) IN (0, queue) AND CAST($3 AS TEXT) IN ('', room)`
	state := ` AND outcome = ''`
	if query.Resolved {
		state = ` AND outcome <> ''`
	}
	err = s.db.Read(ctx, func(q storage.Querier) (err error) {
		page, err = load(ctx, q, visible+state+` AND id < $4 ORDER BY id DESC LIMIT $5`,
			query.Viewer, query.Queue, query.Room, query.Before, query.Limit)
		if err != nil {
			return err
		}
		return q.QueryRowContext(ctx, `SELECT count(*) FROM reports WHERE outcome = '' AND `+visible,
			query.Viewer, query.Queue, query.Room).Scan(&open)
	})
	return page, open, err
}

// Get returns a report, or ErrNotFound.
func (s *Store) Get(ctx context.Context, id int64) (Report, error) {
	all, err := load(ctx, s.db, `id = $1`, id)
	if len(all) == 0 {
		return Report{}, cmp.Or(err, ErrNotFound)
	}
	return all[0], nil
}

// Resolve stores a report's Outcome, Resolver and ResolvedAt. It returns ErrResolved unless the report was open.
func (s *Store) Resolve(ctx context.Context, r Report) error {
	return s.db.Write(ctx, func(q storage.Querier) error {
		_, err := storage.One[int64](ctx, q,
			`UPDATE reports SET outcome = $1, resolver = $2, resolver_name = $3, resolved_at = $4,
			network = '', unique_key = CASE WHEN message <> '' THEN unique_key END
			WHERE id = $5 AND outcome = '' RETURNING id`, r.Outcome, r.Resolver.ID, r.Resolver.Name, r.ResolvedAt, r.ID)
		if errors.Is(err, sql.ErrNoRows) {
			return ErrResolved
		}
		if err != nil {
			return fmt.Errorf("resolve report: %w", err)
		}
		return nil
	})
}

// Sweep deletes the reports that are past their retention.
func (s *Store) Sweep(ctx context.Context, now time.Time) error {
	return s.db.Exec(ctx, `DELETE FROM reports WHERE outcome = '' AND at < $1 OR outcome <> '' AND
		(resolved_at < $2 OR id <= (SELECT id FROM reports WHERE outcome <> '' ORDER BY id DESC LIMIT 1 OFFSET $3))`,
		now.Add(-openRetention).UnixMilli(), now.Add(-resolvedRetention).UnixMilli(), maxResolved)
}

// By returns the reports that a user has made, oldest first.
func (s *Store) By(ctx context.Context, user string) (all []Report, err error) {
	return load(ctx, s.db, `reporter = $1 ORDER BY id`, user)
}

// HasOpen reports whether there is an open report about a user.
func (s *Store) HasOpen(ctx context.Context, user string) (has bool, err error) {
	return storage.One[bool](ctx, s.db, `SELECT EXISTS (SELECT 1 FROM reports WHERE target = $1 AND outcome = '')`,
		user)
}

// EraseUser deletes the reports about a user, and removes their name and words from the others.
func (s *Store) EraseUser(ctx context.Context, user string) error {
	return s.db.Write(ctx, func(q storage.Querier) error {
		for _, statement := range []string{
			`DELETE FROM reports WHERE target = $1`,
			`UPDATE reports SET reporter = '', reporter_name = '', network = '', reason = '', unique_key = NULL
				WHERE reporter = $1`,
			`UPDATE reports SET resolver = '', resolver_name = '' WHERE resolver = $1`,
		} {
			if _, err := q.ExecContext(ctx, statement, user); err != nil {
				return fmt.Errorf("erase a user's reports: %w", err)
			}
		}
		return nil
	})
}
