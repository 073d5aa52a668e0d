package storage

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5/pgconn"
	"modernc.org/sqlite"

	"hubbub/internal/tracing"
)

// traced adds a span for each query to the request's trace.
type traced struct {
	connection

	system string
}

// FromSQLite returns a Querier for a transaction of a SQLite file that is not open as a [DB].
func FromSQLite(tx *sql.Tx) Querier { return traced{tx, "sqlite"} }

// system is the kind of database as OpenTelemetry names it.
func (db *DB) system() string {
	if db.Postgres() {
		return "postgresql"
	}
	return "sqlite"
}

// failureOf is the code of an error for traces, or "" for none.
func failureOf(err error) string {
	var pgErr *pgconn.PgError
	var sqliteErr *sqlite.Error
	switch {
	case err == nil:
		return ""
	case errors.As(err, &pgErr):
		return pgErr.Code
	case errors.As(err, &sqliteErr):
		return fmt.Sprint("SQLite ", sqliteErr.Code())
	}
	return "failed"
}

// Read implements [Querier].
func (t traced) Read(_ context.Context, f func(Querier) error) error { return f(t) }

// ExecContext implements [Querier].
func (t traced) ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error) {
	ctx, done := tracing.Query(ctx, t.system, query)
	result, err := t.connection.ExecContext(ctx, query, args...)
	done(failureOf(err))
	return result, err
}

// QueryContext implements [Querier]. The span does not cover reading the rows.
func (t traced) QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error) {
	ctx, done := tracing.Query(ctx, t.system, query)
	rows, err := t.connection.QueryContext(ctx, query, args...)
	done(failureOf(err))
	return rows, err
}

// QueryRowContext implements [Querier].
func (t traced) QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row {
	ctx, done := tracing.Query(ctx, t.system, query)
	row := t.connection.QueryRowContext(ctx, query, args...)
	done(failureOf(row.Err()))
	return row
}
