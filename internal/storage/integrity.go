package storage

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"
)

// Damage is what [DB.CheckIntegrity] has found, in the database's own words.
type Damage struct {
	Data   []string // tables and their indexes
	Search []string // SQLite's full-text index, which can be rebuilt
}

// IsCorrupt reports whether err comes from damaged database files.
func IsCorrupt(err error) bool {
	if failed, ok := errors.AsType[*pgconn.PgError](err); ok {
		return failed.Code == "XX001" || failed.Code == "XX002" // data_corrupted, index_corrupted
	}
	failed, ok := errors.AsType[*sqlite.Error](err)
	return ok && (failed.Code()&0xff == sqlite3.SQLITE_CORRUPT || failed.Code()&0xff == sqlite3.SQLITE_NOTADB)
}

// CheckIntegrity reads the whole database without blocking writers.
func (db *DB) CheckIntegrity(ctx context.Context) (damage Damage, err error) {
	err = db.Read(ctx, func(q Querier) error {
		if db.Postgres() {
			return damage.checkPostgres(ctx, q)
		}
		return damage.checkSQLite(ctx, q)
	})
	if IsCorrupt(err) {
		damage.Data, err = append(damage.Data, err.Error()), nil
	}
	return damage, err
}

// checkSQLite runs https://sqlite.org/pragma.html#pragma_integrity_check, which includes FTS5 tables.
func (d *Damage) checkSQLite(ctx context.Context, q Querier) error {
	lines, err := queryTexts(ctx, q, `PRAGMA integrity_check(20)`)
	if IsCorrupt(err) && len(lines) == 0 { // FTS5 fails instead of reporting if it cannot read its structure
		lines, err = checkEachTable(ctx, q)
	}
	for _, line := range lines {
		switch {
		case line == "ok":
		case strings.Contains(strings.ToLower(line), "fts5"):
			d.Search = append(d.Search, line)
		default:
			d.Data = append(d.Data, line)
		}
	}
	if err != nil {
		return err
	}
	lines, err = queryTexts(ctx, q, `SELECT count(*) || ' rows of ' || "table" || ' refer to missing rows of ' || parent
		FROM pragma_foreign_key_check GROUP BY "table", parent`)
	d.Data = append(d.Data, lines...)
	return err
}

func checkEachTable(ctx context.Context, q Querier) (all []string, err error) {
	tables, err := queryTexts(ctx, q, `SELECT name FROM sqlite_schema WHERE type = 'table'`)
	for _, table := range tables {
		lines, err := queryTexts(ctx, q, `PRAGMA integrity_check(`+quoteName(table)+`)`)
		switch {
		case IsCorrupt(err) && table == "search":
			lines = append(lines, "FTS5: "+err.Error())
		case IsCorrupt(err):
			lines = append(lines, table+": "+err.Error())
		case err != nil:
			return all, err
		}
		all = append(all, lines...)
	}
	return all, err
}

// checkPostgres reads every table and looks for invalid indexes. Deeper checks need the amcheck extension.
func (d *Damage) checkPostgres(ctx context.Context, q Querier) error {
	tables, err := queryTexts(ctx, q, postgresTables)
	if err != nil {
		return err
	}
	for _, table := range tables {
		_, err := queryTexts(ctx, q, `SELECT CAST(count(ctid) AS TEXT) FROM `+quoteName(table))
		if IsCorrupt(err) {
			d.Data = append(d.Data, table+": "+err.Error())
		} else if err != nil {
			return err
		}
	}
	lines, err := queryTexts(ctx, q, `SELECT 'index ' || c.relname || ' is invalid' FROM pg_index i
		JOIN pg_class c ON c.oid = i.indexrelid JOIN pg_namespace n ON n.oid = c.relnamespace
		WHERE NOT i.indisvalid AND n.nspname = current_schema()`)
	d.Data = append(d.Data, lines...)
	return err
}

const (
	// The planner may test the privilege before the schema, so it takes the OID: a name might not resolve.
	postgresTables = `SELECT c.relname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
		WHERE n.nspname = current_schema() AND c.relkind IN ('r', 'p') AND has_table_privilege(c.oid, 'SELECT')`
	postgresObjects = `SELECT 'table ' || tablename FROM pg_tables WHERE schemaname = current_schema()`
	sqliteObjects   = `SELECT type || ' ' || name FROM sqlite_schema WHERE name NOT LIKE 'sqlite%'`
)

// MissingSchema returns the tables, and for SQLite also the indexes, that a new database has and this one lacks.
func (db *DB) MissingSchema(ctx context.Context) (missing []string, err error) {
	fresh, err := Open(ctx, Location{Memory: true}, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	defer fresh.Close() //nolint:errcheck // in memory
	wanted, err := Column[string](ctx, fresh, sqliteObjects)
	if err != nil {
		return nil, err
	}
	query := sqliteObjects
	if db.Postgres() {
		query = postgresObjects
		wanted = slices.DeleteFunc(wanted, func(object string) bool { // PostgreSQL has other means for these
			return !strings.HasPrefix(object, "table ") || strings.HasPrefix(object, "table search_") ||
				object == "table post_ids"
		})
	}
	present, err := Column[string](ctx, db, query)
	if err != nil {
		return nil, fmt.Errorf("read the schema: %w", err)
	}
	return slices.DeleteFunc(wanted, func(object string) bool { return slices.Contains(present, object) }), nil
}

func quoteName(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }

// queryTexts is [Column], except that it also returns the rows before an error, which describe the damage.
func queryTexts(ctx context.Context, q Querier, query string) (texts []string, err error) {
	err = Each(ctx, q, query, nil, func(scan func(...any) error) error {
		var text string
		err := scan(&text)
		texts = append(texts, text)
		return err
	})
	return texts, err
}
