package storage

import (
	"database/sql"
	"encoding/json"
	"time"
)

// Time returns a scan destination for Unix milliseconds. NULL is the zero time.
func Time(t *time.Time) sql.Scanner {
	return scanner[int64](func(millis sql.Null[int64]) error {
		if *t = (time.Time{}); millis.Valid {
			*t = time.UnixMilli(millis.V)
		}
		return nil
	})
}

// OptionalTime is [Time] for a column in which 0 also stands for the zero time.
func OptionalTime(t *time.Time) sql.Scanner {
	return scanner[int64](func(millis sql.Null[int64]) error {
		if *t = (time.Time{}); millis.V != 0 {
			*t = time.UnixMilli(millis.V)
		}
		return nil
	})
}

// OptionalMillis returns the value that [OptionalTime] reads as t.
func OptionalMillis(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMilli()
}

// JSON returns a scan destination that decodes JSON text into v. NULL and empty text are errors.
func JSON(v any) sql.Scanner {
	return scanner[[]byte](func(text sql.Null[[]byte]) error { return json.Unmarshal(text.V, v) })
}

// OptionalJSON is [JSON] for a column in which NULL or empty text leaves v unchanged.
func OptionalJSON(v any) sql.Scanner {
	return scanner[[]byte](func(text sql.Null[[]byte]) error {
		if len(text.V) == 0 {
			return nil
		}
		return json.Unmarshal(text.V, v)
	})
}

// scanner is a scan destination that converts a column to T, as database/sql does, and passes it on.
type scanner[T any] func(sql.Null[T]) error

// Scan implements [sql.Scanner].
func (s scanner[T]) Scan(column any) error {
	var value sql.Null[T]
	if err := value.Scan(column); err != nil {
		return err
	}
	return s(value)
}
