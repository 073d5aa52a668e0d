package storage_test

import (
	"database/sql"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage"
	"hubbub/test/helpers/database"
)

func TestQueriesScanRows(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		ctx := t.Context()
		require.NoError(t, db.Exec(ctx, `CREATE TABLE pets (name TEXT, age BIGINT)`))
		added, err := storage.WriteValue(ctx, db, func(q storage.Querier) (int64, error) {
			return storage.Affected(q.ExecContext(ctx, `INSERT INTO pets VALUES ('Bo', 3), ('Max', 5), ('Zoe', NULL)`))
		})
		require.NoError(t, err)
		require.EqualValues(t, 3, added)

		type pet struct {
			name string
			age  int
		}
		fields := func(p *pet) []any { return []any{&p.name, &p.age} }
		const older = `SELECT name, age FROM pets WHERE age > $1 ORDER BY name`
		pets, err := storage.All(ctx, db, older, []any{0}, fields)
		require.NoError(t, err)
		require.Equal(t, []pet{{"Bo", 3}, {"Max", 5}}, pets)
		pets, err = storage.All(ctx, db, older, []any{9}, fields)
		require.NoError(t, err)
		require.Nil(t, pets)
		ages, err := storage.Map[string, int](ctx, db, older, 0)
		require.NoError(t, err)
		require.Equal(t, map[string]int{"Bo": 3, "Max": 5}, ages)
		_, err = storage.One[int](ctx, db, `SELECT age FROM pets WHERE name = $1`, "Rex")
		require.ErrorIs(t, err, sql.ErrNoRows)

		const withNull = `SELECT name, age FROM pets ORDER BY name`
		pets, err = storage.All(ctx, db, withNull, nil, fields)
		require.Error(t, err)
		require.Nil(t, pets, "the rows before an error are dropped")
		ages, err = storage.Map[string, int](ctx, db, withNull)
		require.Error(t, err)
		require.Empty(t, ages)

		rollBack := errors.New("roll back")
		err = db.Write(ctx, func(q storage.Querier) error {
			_, err := q.ExecContext(ctx, `DELETE FROM pets WHERE age > 0`)
			require.NoError(t, err)
			names, err := storage.Column[string](ctx, q, `SELECT name FROM pets`)
			require.NoError(t, err)
			require.Equal(t, []string{"Zoe"}, names, "a Querier reads within its transaction")
			return rollBack
		})
		require.ErrorIs(t, err, rollBack)
	})
}

func TestScanDestinations(t *testing.T) {
	t.Parallel()
	database.Each(t, func(t *testing.T, db *storage.DB) {
		scan := func(into sql.Scanner, kind string, value any) error {
			return storage.Each(t.Context(), db, `SELECT CAST($1 AS `+kind+`)`, []any{value},
				func(scan func(...any) error) error { return scan(into) })
		}
		at := time.UnixMilli(1_700_000_000_123)
		for _, c := range []struct {
			stored         any
			time, optional time.Time
		}{
			{storage.OptionalMillis(at), at, at},
			{storage.OptionalMillis(time.Time{}), time.UnixMilli(0), time.Time{}},
			{nil, time.Time{}, time.Time{}},
		} {
			got := time.Now()
			require.NoError(t, scan(storage.Time(&got), "BIGINT", c.stored))
			require.Equal(t, c.time, got)
			got = time.Now()
			require.NoError(t, scan(storage.OptionalTime(&got), "BIGINT", c.stored))
			require.Equal(t, c.optional, got)
		}

		var numbers []int
		require.NoError(t, scan(storage.JSON(&numbers), "TEXT", "[1]"))
		for _, absent := range []any{nil, ""} {
			require.Error(t, scan(storage.JSON(&numbers), "TEXT", absent))
			require.NoError(t, scan(storage.OptionalJSON(&numbers), "TEXT", absent))
		}
		require.Equal(t, []int{1}, numbers)
		require.Error(t, scan(storage.OptionalJSON(&numbers), "TEXT", "["))
	})
}
