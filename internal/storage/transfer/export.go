package transfer

import (
	"context"
	"database/sql"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"hubbub/internal/storage"
)

// Export writes a consistent snapshot of a live PostgreSQL database to a new SQLite file with the same schema version.
// [Target.Copy] is its inverse. After an error the file is unusable. progress gets the rows done in each step.
func Export(ctx context.Context, address, file string, progress func(step string, done, total int64)) error {
	config, err := storage.PostgresConfig(address)
	if err != nil {
		return err
	}
	conn, err := pgx.ConnectConfig(ctx, config)
	if err != nil {
		return err
	}
	defer conn.Close(ctx) //nolint:errcheck // nothing was written
	// All queries see one snapshot (https://www.postgresql.org/docs/current/transaction-iso.html#XACT-REPEATABLE-READ).
	if _, err := conn.Exec(ctx, `BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY;
		SET LOCAL statement_timeout = 0; SET LOCAL idle_in_transaction_session_timeout = 0`); err != nil {
		return err
	}
	var version int64
	if err := conn.QueryRow(ctx, `SELECT max(version_id) FROM schema`).Scan(&version); err != nil {
		return fmt.Errorf("%w: %w", storage.ErrNoSchema, err)
	}
	tables, err := readTables(ctx, conn)
	if err != nil {
		return err
	}
	return storage.CreateBackup(ctx, file, version, func(to *sql.Tx) error {
		kinds, err := sourceTables(ctx, storage.FromSQLite(to))
		if err != nil {
			return err
		}
		for _, name := range slices.Sorted(maps.Keys(kinds)) {
			if i := slices.IndexFunc(tables, func(t table) bool { return t.name == name }); i >= 0 {
				err = exportTable(ctx, conn, to, tables[i], func(done, total int64) {
					progress("copying "+name, done, total)
				})
			} else {
				err = exportCounter(ctx, conn, to, name)
			}
			if err != nil {
				return fmt.Errorf("copy %s: %w", name, err)
			}
		}
		return nil
	})
}

func exportTable(ctx context.Context, from *pgx.Conn, to *sql.Tx, t table, progress func(done, total int64)) error {
	var done, total int64
	if err := from.QueryRow(ctx, `SELECT count(*) FROM `+quote(t.name)).Scan(&total); err != nil {
		return err
	}
	query, err := exportQuery(ctx, storage.FromSQLite(to), t)
	if err != nil {
		return err
	}
	//nolint:gosec // a quoted name
	if _, err := to.ExecContext(ctx, `DELETE FROM `+quote(t.name)); err != nil { // the rows that migrations insert
		return err
	}
	//nolint:gosec // quoted names
	insert, err := to.PrepareContext(ctx, `INSERT INTO `+quote(t.name)+` (`+quoteAll(t.names())+`) VALUES (?`+
		strings.Repeat(", ?", len(t.columns)-1)+`)`)
	if err != nil {
		return err
	}
	defer insert.Close() //nolint:errcheck // each Exec has reported its error
	rows, err := from.Query(ctx, query)
	if err != nil {
		return err
	}
	defer rows.Close()
	quick := context.WithoutCancel(ctx) // the driver would start a goroutine for each row
	for rows.Next() {
		values, err := rows.Values()
		if err == nil {
			_, err = insert.ExecContext(quick, values...)
		}
		if err != nil {
			return err
		}
		if done++; done%progressRows == 0 {
			progress(done, total)
		}
	}
	if err := rows.Err(); err != nil {
		return err
	}
	if stored, err := countRows(ctx, storage.FromSQLite(to), t.name); err != nil {
		return err
	} else if stored != total {
		return fmt.Errorf("SQLite has %d of %d rows", stored, total)
	}
	return exportIdentity(ctx, from, to, t)
}

// exportQuery selects a table's rows as SQLite stores them, and in the order of its key there, in which inserting takes
// linear time.
func exportQuery(ctx context.Context, to storage.Querier, t table) (string, error) {
	expressions := make([]string, len(t.columns))
	for i, c := range t.columns {
		switch expressions[i] = quote(c.name); c.kind {
		case "bool":
			expressions[i] += "::int"
		case "tsvector":
			expressions[i] = "array_to_string(tsvector_to_array(" + expressions[i] + "), ' ')"
		}
	}
	key, err := storage.Column[string](ctx, to, `SELECT name FROM pragma_table_info($1) WHERE pk > 0 ORDER BY pk`,
		t.name)
	if slices.Contains(t.names(), "rowid") { // of a full-text index
		key = slices.Insert(key, 0, "rowid")
	}
	query := `SELECT ` + strings.Join(expressions, ", ") + ` FROM ` + quote(t.name)
	if len(key) > 0 {
		query += ` ORDER BY ` + quoteAll(key)
	}
	return query, err
}

// lastNumber returns the highest number that a sequence may have handed out. A step of more than 1 reserves a block.
func lastNumber(ctx context.Context, from *pgx.Conn, sequence string) (last int64, err error) {
	err = from.QueryRow(ctx, `SELECT last_value - 1 + CASE WHEN is_called THEN seqincrement ELSE 0 END
		FROM `+sequence+`, pg_sequence WHERE seqrelid = to_regclass($1)`, sequence).Scan(&last)
	return last, err
}

// exportIdentity is the inverse of copyIdentity.
func exportIdentity(ctx context.Context, from *pgx.Conn, to *sql.Tx, t table) error {
	for _, c := range t.columns {
		if c.sequence == "" {
			continue
		}
		last, err := lastNumber(ctx, from, c.sequence)
		if err != nil {
			return err
		}
		if _, err := to.ExecContext(ctx, `DELETE FROM sqlite_sequence WHERE name = $1 AND seq < $2`, t.name,
			last); err != nil {
			return err
		}
		if _, err := to.ExecContext(ctx, `INSERT INTO sqlite_sequence (name, seq) SELECT $1, $2
			WHERE NOT EXISTS (SELECT 1 FROM sqlite_sequence WHERE name = $1)`, t.name, last); err != nil {
			return err
		}
	}
	return nil
}

// exportCounter is the inverse of copyCounter.
func exportCounter(ctx context.Context, from *pgx.Conn, to *sql.Tx, name string) error {
	last, err := lastNumber(ctx, from, quote(name))
	if err == nil {
		_, err = to.ExecContext(ctx, `UPDATE `+quote(name)+` SET last = $1`, last) //nolint:gosec // a quoted name
	}
	return err
}
