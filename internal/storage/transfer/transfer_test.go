package transfer_test

import (
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/internal/storage/transfer"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/test/helpers/database"
)

// awkward has everything that COPY escapes.
const awkward = "tab\t line\n return\r \\N \\. 'quote' 茶"

// fullSource returns a database with one row in every table of the schema, and the names of those tables. All integers
// are 1 and all texts are equal, which satisfies every foreign key.
func fullSource(t *testing.T, more ...string) (source *storage.DB, tables []string) {
	t.Helper()
	at := storage.Location{File: filepath.Join(t.TempDir(), "hubbub.db")}
	db, err := storage.Open(t.Context(), at, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	require.NoError(t, db.Close())
	raw, err := sql.Open("sqlite", at.File) // without foreign keys, so the order is free
	require.NoError(t, err)
	list := func(query string, args ...any) []string {
		tx, err := raw.BeginTx(t.Context(), nil)
		require.NoError(t, err)
		all, err := storage.Column[string](t.Context(), storage.FromSQLite(tx), query, args...)
		require.NoError(t, err)
		require.NoError(t, tx.Commit())
		return all
	}
	tables = list(`SELECT name FROM sqlite_schema WHERE type = 'table'
		AND name NOT GLOB 'sqlite_*' AND name NOT GLOB 'search*' AND name NOT IN ('schema', 'post_ids')`)
	for _, table := range tables {
		var values []any
		for _, kind := range list(`SELECT type FROM pragma_table_info($1)`, table) {
			values = append(
				values,
				map[string]any{"INTEGER": 1, "BIGINT": 1, "SMALLINT": 1, "REAL": 0.5, "TEXT": awkward, "BLOB": []byte{0, 0xff}}[kind],
			)
		}
		_, err := raw.Exec(
			fmt.Sprintf(
				`DELETE FROM %[1]q; INSERT INTO %[1]q VALUES (?%s)`,
				table,
				strings.Repeat(", ?", len(values)-1),
			),
			values...)
		require.NoError(t, err, table)
	}
	for _, statement := range append([]string{`UPDATE posts SET details = ''`}, more...) {
		_, err := raw.Exec(statement)
		require.NoError(t, err)
	}
	require.NoError(t, raw.Close())
	source, err = storage.OpenStopped(t.Context(), at)
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, source.Close()) })
	return source, tables
}

func run(ctx context.Context, source *storage.DB, url string, progress func(step string)) (transfer.Result, error) {
	target, err := transfer.Open(ctx, url)
	if err != nil {
		return transfer.Result{}, err
	}
	defer target.Close(ctx)
	return target.Copy(ctx, source, transfer.Options{
		Derived: postdb.DerivedTables(), Progress: func(step string, _, _ int64) { progress(step) },
	})
}

func ignore(string) {}

// TestEveryTableIsCopied fails for a table or column that a migration adds to only one database, or that cannot be
// copied.
func TestEveryTableIsCopied(t *testing.T) {
	t.Parallel()
	url := database.PostgresURL(t)
	source, tables := fullSource(t, `UPDATE sqlite_sequence SET seq = 41`, `UPDATE post_ids SET last = 5000`,
		`UPDATE pictures SET content = x''`, `UPDATE accounts SET hue = NULL, about = 'a' || x'00ff'`)
	require.Greater(t, len(tables), 30)
	target := database.Open(t, storage.Location{Postgres: url})
	const listIndexes = `SELECT string_agg(indexdef, ';' ORDER BY indexname) FROM pg_indexes WHERE schemaname = 'public'`
	var indexes string
	database.Scan(t, target, &indexes, listIndexes)

	result, err := run(t.Context(), source, url, ignore)
	require.NoError(t, err)
	assert.Equal(t, 1, result.Repaired)
	want := map[string]string{
		listIndexes:                                                      indexes,
		`SELECT body FROM posts`:                                         awkward,
		`SELECT about FROM accounts`:                                     "a\uFFFD\uFFFD",
		`SELECT hue IS NULL FROM accounts`:                               "true",
		`SELECT length(content) FROM pictures`:                           "0",
		`SELECT encode(secret, 'hex') FROM devices`:                      "00ff",
		`SELECT nextval('post_ids')`:                                     "5001",
		`SELECT nextval(pg_get_serial_sequence('people', 'key'))`:        "42",
		`SELECT nextval(pg_get_serial_sequence('whispers', 'number'))`:   "2",
		`SELECT count(*) FROM search WHERE words @@ 'quote & _c1 & _u1'`: "1",
		`SELECT count(*) FROM pg_trigger WHERE tgenabled = 'D'`:          "0",
	}
	for _, table := range tables {
		want[fmt.Sprintf(`SELECT count(*) FROM %q`, table)] = "1"
	}
	for query, value := range want {
		var got string
		database.Scan(t, target, &got, query)
		assert.Equal(t, value, got, query)
	}
	_, err = run(t.Context(), source, url, ignore)
	require.ErrorIs(t, err, transfer.ErrNotEmpty)
}

func TestInterruptedCopyCanBeRerun(t *testing.T) {
	t.Parallel()
	url := database.PostgresURL(t)
	source, _ := fullSource(t)
	for _, at := range []string{"copying posts", "verifying rooms", "building indexes"} {
		ctx, cancel := context.WithCancel(t.Context())
		_, err := run(ctx, source, url, func(step string) {
			if step == at {
				cancel()
			}
		})
		cancel()
		require.Error(t, err, at)
		require.NotErrorIs(t, err, transfer.ErrNotEmpty, at)
	}
	result, err := run(t.Context(), source, url, ignore)
	require.NoError(t, err)
	assert.EqualValues(t, 1, result.Rows["posts"])
}

func TestRefusals(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, inSource, inTarget, want string }{
		{"table only in SQLite", `CREATE TABLE extra (x TEXT)`, ``, "extra has no counterpart"},
		{"column only in SQLite", `ALTER TABLE rooms ADD COLUMN extra TEXT`, ``, "the table rooms has the columns"},
		{"broken reference", `UPDATE devices SET person = 7`, ``, "copy devices"},
		{"foreign table", ``, `CREATE TABLE invoices (x int)`, "the table invoices"},
		{"a server has run", ``, `INSERT INTO settings VALUES ('address', '')`, "the table settings has rows"},
		{"altered content", `UPDATE people SET name = 'Ada   '`, `ALTER TABLE people ALTER name TYPE varchar(3)`, "verify people: the content"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			url := database.PostgresURL(t)
			source, _ := fullSource(t, c.inSource+";")
			db := database.Open(t, storage.Location{Postgres: url})
			conn, err := pgx.Connect(t.Context(), url)
			require.NoError(t, err)
			_, err = conn.Exec(t.Context(), c.inTarget+";")
			require.NoError(t, err)
			require.NoError(t, conn.Close(t.Context()))

			_, err = run(t.Context(), source, url, ignore)
			require.ErrorContains(t, err, c.want)
			var people int
			database.Scan(t, db, &people, `SELECT count(*) FROM people`)
			assert.Zero(t, people)
		})
	}
}

// dump returns the rows of each table, with the types of their values.
func dump(t *testing.T, q storage.Querier, tables []string) map[string]string {
	t.Helper()
	rows := make(map[string]string)
	for _, table := range tables {
		var columns, content string
		require.NoError(t, q.QueryRowContext(t.Context(),
			`SELECT group_concat('quote("' || name || '")', ' || ') FROM pragma_table_info($1)`, table).Scan(&columns))
		require.NoError(t, q.QueryRowContext(t.Context(),
			fmt.Sprintf(`SELECT group_concat(%s) FROM %q`, columns, table)).Scan(&content), table)
		rows[table] = content
	}
	return rows
}

func TestExportIsInverseOfCopy(t *testing.T) {
	t.Parallel()
	url, file := database.PostgresURL(t), filepath.Join(t.TempDir(), "backup")
	source, tables := fullSource(t, `UPDATE sqlite_sequence SET seq = 41`, `UPDATE post_ids SET last = 5000`,
		`UPDATE pictures SET content = x''`, `UPDATE accounts SET hue = NULL`)
	_, err := run(t.Context(), source, url, ignore)
	require.NoError(t, err)
	var want map[string]string
	require.NoError(
		t,
		source.Read(t.Context(), func(q storage.Querier) error { want = dump(t, q, tables); return nil }),
	)
	live := database.Open(t, storage.Location{Postgres: url})
	database.Exec(t, live, `SELECT nextval('post_ids')`) // reserves 5001 to 6024

	require.NoError(t, transfer.Export(t.Context(), url, file, func(string, int64, int64) {}))
	require.NoError(t, storage.VerifyBackup(t.Context(), file))
	copied := database.Open(t, storage.Location{File: file})
	require.NoError(t, copied.Read(t.Context(), func(q storage.Querier) error {
		assert.Equal(t, want, dump(t, q, tables))
		return nil
	}))
	for query, value := range map[string]int{
		`SELECT last FROM post_ids`:                                         6024,
		`SELECT seq FROM sqlite_sequence WHERE name = 'people'`:             41,
		`SELECT seq FROM search WHERE search MATCH 'quote AND _c1 AND _u1'`: 1,
	} {
		var got int
		database.Scan(t, copied, &got, query)
		assert.Equal(t, value, got, query)
	}
}
