// Package transfer copies an SQLite database into an empty PostgreSQL database.
//
// Tables, columns, their order and the sequences come from the two schemas, so a migration that adds a table needs no
// change here. Rows are streamed, and all of them are written and verified in one transaction: an interrupted transfer
// leaves the target empty.
package transfer

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"hubbub/internal/storage"
)

// ErrNotEmpty means that the target database has data.
var ErrNotEmpty = errors.New("the database is not empty")

// Rows calls emit with each row of a table, with values in the order of its columns.
type Rows func(ctx context.Context, source storage.Querier, emit func(values ...any) error) error

// Derived is a table whose rows cannot be read from SQLite, such as a contentless full-text index.
type Derived struct {
	Columns []string
	Rows    Rows // a []string value is a tsvector
}

// Options configure [Target.Copy].
type Options struct {
	// Derived has an entry for each virtual table of the source.
	Derived map[string]Derived
	// Progress reports the rows done so far in a step, which is named like "copying posts".
	Progress func(step string, done, total int64)
	// BeforeCommit, if not nil, makes further changes in the transaction.
	BeforeCommit func(ctx context.Context, tx pgx.Tx) error
}

// Result summarizes a verified transfer.
type Result struct {
	Rows map[string]int64 // by table
	// Repaired counts the texts in which NUL or invalid UTF-8, which PostgreSQL rejects, became U+FFFD.
	Repaired int
}

// Target is a PostgreSQL database with Hubbub's schema and no data.
type Target struct {
	conn   *pgx.Conn
	tables []table          // referenced tables first
	seeded map[string]int64 // rows that the migrations insert, by table
}

// Open creates the schema in an empty database. It fails with ErrNotEmpty, and changes nothing, if the database has
// rows or another application's tables. The caller closes the Target.
func Open(ctx context.Context, address string) (_ *Target, err error) {
	config, err := storage.PostgresConfig(address)
	if err != nil {
		return nil, err
	}
	t := new(Target)
	if t.seeded, err = seededRows(ctx); err != nil {
		return nil, err
	}
	if t.conn, err = pgx.ConnectConfig(ctx, config); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			t.Close(ctx)
		}
	}()
	if t.tables, err = readTables(ctx, t.conn); err != nil {
		return nil, err
	}
	if err := t.checkEmpty(ctx); err != nil {
		return nil, err
	}
	db, err := storage.Open(ctx, storage.Location{Postgres: address}, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	if err := db.Close(); err != nil {
		return nil, err
	}
	if t.tables, err = readTables(ctx, t.conn); err != nil {
		return nil, err
	}
	t.tables, err = inOrder(t.tables)
	return t, err
}

// Close disconnects.
func (t *Target) Close(ctx context.Context) { _ = t.conn.Close(ctx) }

// seededRows counts the rows of each table in a new database.
func seededRows(ctx context.Context) (map[string]int64, error) {
	db, err := storage.Open(ctx, storage.Location{Memory: true}, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	defer db.Close() //nolint:errcheck // in memory
	rows := make(map[string]int64)
	return rows, db.Read(ctx, func(q storage.Querier) error {
		tables, err := sourceTables(ctx, q)
		for name := range tables {
			if rows[name], err = countRows(ctx, q, name); err != nil {
				break
			}
		}
		return err
	})
}

func (t *Target) checkEmpty(ctx context.Context) error {
	for _, table := range t.tables {
		seeded, known := t.seeded[table.name]
		if !known {
			return fmt.Errorf("%w: it has the table %s, which is not one of this version", ErrNotEmpty, table.name)
		}
		var more bool
		if err := t.conn.QueryRow(ctx, `SELECT EXISTS (SELECT FROM `+quote(table.name)+` OFFSET $1)`, seeded).
			Scan(&more); err != nil {
			return err
		}
		if more {
			return fmt.Errorf("%w: the table %s has rows", ErrNotEmpty, table.name)
		}
	}
	return nil
}

// Copy copies all rows and sequences of source, reads the rows back to verify them, and commits.
func (t *Target) Copy(ctx context.Context, source *storage.DB, o Options) (Result, error) {
	result := Result{Rows: make(map[string]int64)}
	tx, err := t.conn.Begin(ctx)
	if err != nil {
		return result, err
	}
	defer tx.Rollback(ctx) //nolint:errcheck // without effect after Commit
	restore, err := t.prepare(ctx, tx)
	if err != nil {
		return result, err
	}
	// The source is not read through classify's context, so that an interruption is not reported as an outage.
	err = source.Read(context.WithoutCancel(ctx),
		func(q storage.Querier) error { return t.copyAll(ctx, tx, q, o, &result) })
	if err != nil {
		return result, err
	}
	for i, statement := range restore {
		o.Progress("building indexes", int64(i), int64(len(restore)))
		if _, err := tx.Exec(ctx, statement); err != nil {
			return result, fmt.Errorf("%s: %w", statement, err)
		}
	}
	o.Progress("building indexes", int64(len(restore)), int64(len(restore)))
	if o.BeforeCommit != nil {
		if err := o.BeforeCommit(ctx, tx); err != nil {
			return result, err
		}
	}
	return result, tx.Commit(ctx)
}

// prepare locks and empties the tables, and removes what would alter or slow down the copy: triggers and secondary
// indexes (https://www.postgresql.org/docs/current/populate.html). It returns the statements that restore them.
func (t *Target) prepare(ctx context.Context, tx pgx.Tx) (restore []string, err error) {
	var names, statements []string
	for _, table := range t.tables {
		name := quote(table.name)
		names = append(names, name)
		statements = append(statements, `ALTER TABLE `+name+` DISABLE TRIGGER USER`)
		restore = append(restore, `ALTER TABLE `+name+` ENABLE TRIGGER USER`)
		for _, index := range table.indexes {
			statements = append(statements, `DROP INDEX `+quote(index.name))
			restore = append(restore, index.definition)
		}
	}
	all := strings.Join(names, ", ")
	// Hosted databases often limit statements and idle transactions.
	if _, err := tx.Exec(
		ctx, `SET LOCAL statement_timeout = 0; SET LOCAL idle_in_transaction_session_timeout = 0; LOCK TABLE `+all,
	); err != nil {
		return nil, fmt.Errorf("lock the tables: %w", err)
	}
	if err := t.checkEmpty(ctx); err != nil { // a server may have started since Open
		return nil, err
	}
	if _, err := tx.Exec(ctx, strings.Join(append(statements, `TRUNCATE `+all), ";")); err != nil {
		return nil, fmt.Errorf("prepare the tables: %w", err)
	}
	return append(restore, `ANALYZE `+all), nil
}

func (t *Target) copyAll(ctx context.Context, tx pgx.Tx, source storage.Querier, o Options, result *Result) error {
	left, err := sourceTables(ctx, source)
	if err != nil {
		return err
	}
	for _, table := range t.tables {
		from, err := readerOf(ctx, source, table, left[table.name], o.Derived)
		if err != nil {
			return err
		}
		delete(left, table.name)
		total, err := countRows(ctx, source, table.name)
		if err != nil {
			return err
		}
		progress := func(step string) func(int64) {
			return func(done int64) { o.Progress(step+" "+table.name, done, total) }
		}
		written, err := copyTable(ctx, tx, source, table.with(from.Columns), from.Rows, progress("copying"))
		if err != nil {
			return fmt.Errorf("copy %s: %w", table.name, err)
		}
		if _, derived := o.Derived[table.name]; !derived && written.rows != total {
			return fmt.Errorf("copy %s: read %d of %d rows", table.name, written.rows, total)
		}
		total = written.rows
		if err := verifyTable(ctx, tx, table.with(from.Columns), written, progress("verifying")); err != nil {
			return fmt.Errorf("verify %s: %w", table.name, err)
		}
		if err := copyIdentity(ctx, tx, source, table); err != nil {
			return fmt.Errorf("copy the sequence of %s: %w", table.name, err)
		}
		result.Rows[table.name] = written.rows
		result.Repaired += written.repaired
	}
	for name := range left {
		if err := copyCounter(ctx, tx, source, name); err != nil {
			return err
		}
	}
	return nil
}

// readerOf returns how to read a table of the target from the source, where it is of the given kind.
func readerOf(
	ctx context.Context, source storage.Querier, t table, kind string, derived map[string]Derived,
) (Derived, error) {
	from, isDerived := derived[t.name]
	switch {
	case isDerived:
	case kind != "table":
		return from, fmt.Errorf("no way to read the table %s from SQLite", t.name)
	default:
		columns, err := storage.Column[string](ctx, source, `SELECT name FROM pragma_table_info($1)`, t.name)
		if err != nil {
			return from, err
		}
		from.Columns, from.Rows = columns, allRows(t.name, columns)
	}
	if !slices.Equal(slices.Sorted(slices.Values(from.Columns)), slices.Sorted(slices.Values(t.names()))) {
		return from, fmt.Errorf("the table %s has the columns %v in SQLite but %v in PostgreSQL", t.name, from.Columns,
			t.names())
	}
	return from, nil
}

func allRows(table string, columns []string) Rows {
	return func(ctx context.Context, source storage.Querier, emit func(...any) error) error {
		values, pointers := make([]any, len(columns)), make([]any, len(columns))
		for i := range values {
			pointers[i] = &values[i]
		}
		return storage.Each(ctx, source, `SELECT `+quoteAll(columns)+` FROM `+quote(table), nil,
			func(scan func(...any) error) error {
				if err := scan(pointers...); err != nil {
					return err
				}
				return emit(values...)
			})
	}
}
