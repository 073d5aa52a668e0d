// Package storage opens the database: SQLite for one node, or PostgreSQL for a cluster. [DB.Read] and [DB.Write] run
// queries, and [One], [Column], [Map], [All] and [Each] scan their rows. The schema is in the migrations directory, and
// each feature has its own queries.
//
// Both databases take the same SQL with few exceptions. Placeholders are $1, $2 and so on, numbered in order of first
// use. Times are Unix milliseconds.
package storage

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"hubbub/internal/tracing"
)

// ErrUnavailable means that the database is unreachable or cannot accept writes. A write that fails with it may or may
// not have been applied.
var ErrUnavailable = errors.New("database unavailable")

// Location selects a database. Exactly one field is set.
type Location struct {
	File     string // SQLite; created if missing
	Postgres string // URL
	Memory   bool   // in-memory SQLite
}

// DB is an open database whose schema is up to date. Safe for concurrent use.
type DB struct {
	location Location
	reads    *sql.DB
	writes   *sql.DB      // a single connection for SQLite; the same as reads for PostgreSQL
	lock     func()       // releases the file
	opening  *pendingOpen // nil if the database was available at startup
	counts   counts
	refused  atomic.Pointer[refusal]

	statements sync.Map // see ReadPrepared
}

// Open opens a database and brings its schema up to date. A database of a newer schema is an error.
func Open(ctx context.Context, at Location, log *slog.Logger) (*DB, error) {
	db, err := connect(at, log)
	if err != nil {
		return nil, fmt.Errorf("open the database %s: %w", at, err)
	}
	if err := db.prepare(ctx, log); err != nil {
		return nil, errors.Join(fmt.Errorf("open the database %s: %w", at, err), db.Close())
	}
	return db, nil
}

func connect(at Location, log *slog.Logger) (*DB, error) {
	if at.Postgres != "" {
		return openPostgres(at, log)
	}
	return openSQLite(at, log)
}

// String names the database without a password.
func (l Location) String() string {
	switch {
	case l.Memory:
		return "in memory"
	case l.Postgres != "":
		return describePostgres(l.Postgres)
	}
	return l.File
}

// Postgres reports whether the database is PostgreSQL, which has its own SQL dialect and can be shared by nodes.
func (db *DB) Postgres() bool { return db.location.Postgres != "" }

// Persistent reports whether the database outlives the process.
func (db *DB) Persistent() bool { return !db.location.Memory }

// Close waits for running queries and closes the database.
func (db *DB) Close() error {
	if db.opening != nil {
		db.opening.close()
	}
	err := db.reads.Close()
	if db.writes != db.reads {
		err = errors.Join(err, db.writes.Close())
	}
	if db.lock != nil {
		db.lock()
	}
	return err
}

// Reader is what a query reads from: a [DB], or the [Querier] of a running Read or Write.
type Reader interface {
	Read(ctx context.Context, f func(Querier) error) error
}

// Querier runs queries. Its Read calls f with the Querier itself.
type Querier interface {
	Reader
	connection
}

// connection is the part of [sql.DB] and [sql.Tx] that runs queries.
type connection interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

// Read calls f with a Querier. f must close its rows before the next query and must not call Read or Write, since an
// in-memory database has one connection.
func (db *DB) Read(ctx context.Context, f func(Querier) error) error {
	defer db.counts.reads.since(time.Now())
	if err := db.openErr(); err != nil {
		return db.classify(ctx, err)
	}
	return db.classify(ctx, f(traced{db.reads, db.system()}))
}

// maxAttempts limits the attempts of a transaction.
const maxAttempts = 5

// Write calls f in a transaction and commits if f returns nil. It retries after a serialization failure, a deadlock or
// a stale connection, so f must have no side effects outside the transaction. f must not call Read or Write.
func (db *DB) Write(ctx context.Context, f func(Querier) error) error {
	defer db.counts.writes.since(time.Now())
	if err := db.openErr(); err != nil {
		return db.classify(ctx, err)
	}
	for attempt := 1; ; attempt++ {
		err := db.transact(ctx, f)
		if err == nil || attempt == maxAttempts || !isContention(err) && !pgconn.SafeToRetry(err) {
			db.noteRefusal(err)
			return db.classify(ctx, err)
		}
	}
}

// Exec runs one statement as a Write.
func (db *DB) Exec(ctx context.Context, statement string, args ...any) error {
	return db.Write(ctx, func(q Querier) error {
		_, err := q.ExecContext(ctx, statement, args...)
		return err
	})
}

func (db *DB) transact(ctx context.Context, f func(Querier) error) error {
	_, endSpan := tracing.Query(ctx, db.system(), "BEGIN") // may wait for other writers
	tx, err := db.writes.BeginTx(ctx, nil)
	endSpan(failureOf(err))
	if err != nil {
		return fmt.Errorf("begin a transaction: %w", err)
	}
	defer tx.Rollback() //nolint:errcheck // without effect after Commit, and the first error counts
	if db.Postgres() {
		if _, err := tx.ExecContext(ctx, limitIdleTransaction); err != nil {
			return fmt.Errorf("begin a transaction: %w", err)
		}
	}
	if err := f(traced{tx, db.system()}); err != nil {
		return err
	}
	_, committed := tracing.Query(ctx, db.system(), "COMMIT")
	err = tx.Commit()
	committed(failureOf(err))
	if err != nil {
		return fmt.Errorf("commit: %w", err)
	}
	return nil
}

// SQLSTATE codes (PostgreSQL manual, appendix A).
const (
	serializationFailure = "40001"
	deadlockDetected     = "40P01"
	uniqueViolation      = "23505"
	foreignKeyViolation  = "23503"
	classConnection      = "08"
	classResources       = "53"
	classIntervention    = "57"
	readOnlyTransaction  = "25006"
	idleTransactionEnded = "25P03"
)

func isContention(err error) bool {
	var pgErr *pgconn.PgError
	return errors.As(err, &pgErr) && (pgErr.Code == serializationFailure || pgErr.Code == deadlockDetected)
}

// IsDuplicate reports whether err is a unique constraint violation.
func IsDuplicate(err error) bool {
	if pgErr, ok := errors.AsType[*pgconn.PgError](err); ok {
		return pgErr.Code == uniqueViolation
	}
	var sqliteErr *sqlite.Error
	return errors.As(err, &sqliteErr) &&
		(sqliteErr.Code() == sqlite3.SQLITE_CONSTRAINT_UNIQUE || sqliteErr.Code() == sqlite3.SQLITE_CONSTRAINT_PRIMARYKEY)
}

// IsForeignKeyViolation reports whether err is a foreign key violation, as from deleting a referenced row.
func IsForeignKeyViolation(err error) bool {
	if pgErr, ok := errors.AsType[*pgconn.PgError](err); ok {
		return pgErr.Code == foreignKeyViolation
	}
	var sqliteErr *sqlite.Error
	return errors.As(err, &sqliteErr) && sqliteErr.Code() == sqlite3.SQLITE_CONSTRAINT_FOREIGNKEY
}

// classify wraps transient errors in ErrUnavailable, including an expired deadline of ctx.
func (db *DB) classify(ctx context.Context, err error) (classified error) {
	defer func() { db.counts.failure(classified) }()
	if err == nil || errors.Is(err, ErrUnavailable) || errors.Is(ctx.Err(), context.Canceled) {
		return err
	}
	if !isUnavailable(err) && ctx.Err() == nil {
		return err
	}
	if db.isFull(err) {
		return fmt.Errorf("%w: the disk of %s is full: %w", ErrUnavailable, db.location, err)
	}
	return fmt.Errorf("%w: %w", ErrUnavailable, err)
}

func isUnavailable(err error) bool {
	if _, unreached := errors.AsType[*pgconn.ConnectError](err); unreached {
		return true // even a rejected password, which was valid at startup
	}
	if pgErr, ok := errors.AsType[*pgconn.PgError](err); ok {
		switch pgErr.Code[:2] {
		case classConnection, classResources, classIntervention:
			return true
		}
		return pgErr.Code == readOnlyTransaction || pgErr.Code == idleTransactionEnded
	}
	if sqliteErr, ok := errors.AsType[*sqlite.Error](err); ok {
		switch sqliteErr.Code() & 0xff { // primary result code
		case sqlite3.SQLITE_BUSY, sqlite3.SQLITE_LOCKED, sqlite3.SQLITE_IOERR, sqlite3.SQLITE_FULL,
			sqlite3.SQLITE_CANTOPEN, sqlite3.SQLITE_READONLY, sqlite3.SQLITE_NOMEM:
			return true
		}
		return false
	}
	var network net.Error
	return errors.As(err, &network) || errors.Is(err, driver.ErrBadConn) ||
		errors.Is(err, sql.ErrConnDone) || pgconn.SafeToRetry(err) || isClosedByServer(err)
}
