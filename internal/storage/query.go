package storage

import (
	"context"
	"database/sql"
)

// ReadValue is [DB.Read] for a function with a result.
func ReadValue[T any](ctx context.Context, db *DB, f func(Querier) (T, error)) (value T, err error) {
	err = db.Read(ctx, func(q Querier) (err error) {
		value, err = f(q)
		return err
	})
	return value, err
}

// WriteValue is [DB.Write] for a function with a result. It returns that of the last attempt, even if the commit fails.
func WriteValue[T any](ctx context.Context, db *DB, f func(Querier) (T, error)) (value T, err error) {
	err = db.Write(ctx, func(q Querier) (err error) {
		value, err = f(q)
		return err
	})
	return value, err
}

// One returns the only column of the first row, or [sql.ErrNoRows].
func One[T any](ctx context.Context, from Reader, query string, args ...any) (value T, err error) {
	err = from.Read(ctx, func(q Querier) error { return q.QueryRowContext(ctx, query, args...).Scan(&value) })
	return value, err
}

// Column returns the only column of each row.
func Column[T any](ctx context.Context, from Reader, query string, args ...any) ([]T, error) {
	return All(ctx, from, query, args, func(value *T) []any { return []any{value} })
}

// Map returns the second column of each row by its first. The map is empty, not nil, without rows or after an error.
func Map[K comparable, V any](ctx context.Context, from Reader, query string, args ...any) (map[K]V, error) {
	values := make(map[K]V)
	err := Each(ctx, from, query, args, func(scan func(...any) error) error {
		var key K
		var value V
		err := scan(&key, &value)
		values[key] = value
		return err
	})
	if err != nil {
		clear(values)
	}
	return values, err
}

// All returns a T for each row, or nil without rows or after an error. columns returns the scan destinations within a
// zero T, and may set its other fields.
func All[T any](ctx context.Context, from Reader, query string, args []any, columns func(*T) []any) ([]T, error) {
	var all []T
	err := Each(ctx, from, query, args, func(scan func(...any) error) error {
		all = append(all, *new(T))
		return scan(columns(&all[len(all)-1])...)
	})
	if err != nil {
		return nil, err
	}
	return all, nil
}

// Each calls f for each row. f must not query, since an in-memory database has one connection.
func Each(ctx context.Context, from Reader, query string, args []any, f func(scan func(...any) error) error) error {
	return from.Read(ctx, func(q Querier) error {
		rows, err := q.QueryContext(ctx, query, args...)
		if err != nil {
			return err
		}
		defer rows.Close() //nolint:errcheck // rows.Err has it
		for rows.Next() {
			if err := f(rows.Scan); err != nil {
				return err
			}
		}
		return rows.Err()
	})
}

// Affected returns the number of rows that a statement changed, given the results of ExecContext.
func Affected(result sql.Result, err error) (int64, error) {
	if err != nil {
		return 0, err
	}
	return result.RowsAffected()
}
