package transfer

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"hubbub/internal/storage"
)

// table describes a table of the target.
type table struct {
	name       string
	columns    []column
	references []string // the other tables that its foreign keys name
	indexes    []index  // those that enforce nothing
}

type column struct {
	name     string
	kind     string // as in pg_type: int8, text, bytea
	sequence string // of an identity column
}

type index struct{ name, definition string }

func (t table) names() []string {
	names := make([]string, len(t.columns))
	for i, c := range t.columns {
		names[i] = c.name
	}
	return names
}

// with returns the table with its columns in the given order.
func (t table) with(order []string) table {
	t.columns = slices.SortedFunc(slices.Values(t.columns), func(a, b column) int {
		return slices.Index(order, a.name) - slices.Index(order, b.name)
	})
	return t
}

func quote(name string) string { return pgx.Identifier{name}.Sanitize() }

func quoteAll(names []string) string {
	quoted := make([]string, len(names))
	for i, name := range names {
		quoted[i] = quote(name)
	}
	return strings.Join(quoted, ", ")
}

// readTables describes the tables of the current schema, except those in which migrations are recorded.
func readTables(ctx context.Context, conn *pgx.Conn) ([]table, error) {
	rows, _ := conn.Query(ctx, `
		SELECT c.relname::text,
			ARRAY(SELECT ARRAY[a.attname::text, t.typname::text, COALESCE(pg_get_serial_sequence(c.oid::regclass::text, a.attname), '')]
				FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
				WHERE a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped AND a.attgenerated = '' ORDER BY a.attnum),
			ARRAY(SELECT r.relname::text FROM pg_constraint k JOIN pg_class r ON r.oid = k.confrelid WHERE k.conrelid = c.oid AND r.oid <> c.oid),
			ARRAY(SELECT ARRAY[n.relname::text, pg_get_indexdef(n.oid)] FROM pg_index i JOIN pg_class n ON n.oid = i.indexrelid
				WHERE i.indrelid = c.oid AND NOT i.indisunique AND NOT i.indisexclusion)
		FROM pg_class c JOIN pg_namespace s ON s.oid = c.relnamespace
		WHERE s.nspname = current_schema() AND c.relkind IN ('r', 'p') AND c.relname NOT IN ('schema', 'schema_lock')
			AND NOT EXISTS (SELECT FROM pg_depend d WHERE d.classid = 'pg_class'::regclass AND d.objid = c.oid AND d.deptype = 'e') -- of an extension
		ORDER BY 1`) // CollectRows returns the error
	tables, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (t table, err error) {
		var columns, indexes [][]string
		err = row.Scan(&t.name, &columns, &t.references, &indexes)
		for _, c := range columns {
			t.columns = append(t.columns, column{c[0], c[1], c[2]})
		}
		for _, i := range indexes {
			t.indexes = append(t.indexes, index{i[0], i[1]})
		}
		return t, err
	})
	if err != nil {
		return nil, fmt.Errorf("read the schema: %w", err)
	}
	return tables, nil
}

// inOrder sorts tables so that each follows those that it references.
func inOrder(tables []table) (sorted []table, err error) {
	placed := make(map[string]bool)
	for len(tables) > 0 {
		next := slices.IndexFunc(tables, func(t table) bool {
			return !slices.ContainsFunc(t.references, func(name string) bool { return !placed[name] })
		})
		if next < 0 {
			return nil, fmt.Errorf("the foreign keys of %s form a cycle", tables[0].name)
		}
		placed[tables[next].name] = true
		sorted = append(sorted, tables[next])
		tables = slices.Delete(tables, next, next+1)
	}
	return sorted, nil
}

// sourceTables returns the kind of each table with data, "table" or "virtual", by name
// (https://sqlite.org/pragma.html#pragma_table_list).
func sourceTables(ctx context.Context, q storage.Querier) (map[string]string, error) {
	return storage.Map[string, string](ctx, q, `SELECT name, type FROM pragma_table_list
		WHERE schema = 'main' AND type IN ('table', 'virtual') AND name NOT GLOB 'sqlite_*' AND name <> 'schema'`)
}

func countRows(ctx context.Context, q storage.Querier, table string) (n int64, err error) {
	if err := q.QueryRowContext(ctx, `SELECT count(*) FROM `+quote(table)).Scan(&n); err != nil {
		return 0, fmt.Errorf("count the rows of %s: %w", table, err)
	}
	return n, nil
}

// copyIdentity continues a table's numbering after the highest number that SQLite has ever assigned, so that the
// numbers of deleted rows are not reused (https://sqlite.org/autoinc.html).
func copyIdentity(ctx context.Context, tx pgx.Tx, source storage.Querier, t table) error {
	for _, c := range t.columns {
		if c.sequence == "" {
			continue
		}
		var last int64
		err := source.QueryRowContext(ctx, `SELECT max(COALESCE((SELECT max(`+quote(c.name)+`) FROM `+quote(t.name)+`), 0),
			COALESCE((SELECT seq FROM sqlite_sequence WHERE name = $1), 0))`, t.name).
			Scan(&last)
		if err != nil {
			return err
		}
		if _, err := tx.Exec(ctx, `SELECT setval($1::text, $2, false)`, c.sequence, last+1); err != nil {
			return err
		}
	}
	return nil
}

// copyCounter copies a table that only SQLite has. It must be the one-row stand-in for a sequence of the same name.
func copyCounter(ctx context.Context, tx pgx.Tx, source storage.Querier, name string) error {
	var last int64
	err := source.QueryRowContext(ctx, `SELECT last FROM `+quote(name)).Scan(&last)
	if err == nil {
		err = tx.QueryRow(ctx, `SELECT setval(seqrelid, greatest($2, seqmin), false) FROM pg_sequence WHERE seqrelid = to_regclass($1)`,
			quote(name), last+1).
			Scan(&last)
	}
	if err != nil {
		return fmt.Errorf("the table %s has no counterpart in PostgreSQL: %w", name, err)
	}
	return nil
}
