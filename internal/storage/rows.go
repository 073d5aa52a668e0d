package storage

import (
	"context"
	"iter"
	"math/bits"
	"slices"
	"strconv"
	"strings"
)

// maxRows limits the rows per statement, since SQLite's placeholder lookup is quadratic.
const maxRows = 32

// Chunks splits n rows into ranges whose lengths are powers of two, so that few distinct statements are prepared.
func Chunks(n int) iter.Seq2[int, int] {
	return func(yield func(from, to int) bool) {
		for from := 0; from < n; {
			to := from + min(maxRows, 1<<(bits.Len(uint(n-from))-1))
			if !yield(from, to) {
				return
			}
			from = to
		}
	}
}

// Rows writes n rows for VALUES. Each column is an expression in which $ stands for its
// placeholder.
func Rows(n int, columns ...string) string {
	var text strings.Builder
	for i := range n * len(columns) {
		switch {
		case i == 0:
			text.WriteByte('(')
		case i%len(columns) == 0:
			text.WriteString("), (")
		default:
			text.WriteString(", ")
		}
		before, after, _ := strings.Cut(columns[i%len(columns)], "$")
		text.WriteString(before)
		text.WriteByte('$')
		text.WriteString(strconv.Itoa(i + 1))
		text.WriteString(after)
	}
	text.WriteByte(')')
	return text.String()
}

// Insert inserts rows in batches. into is the statement up to VALUES, columns is as for Rows, and args holds the values
// of all rows.
func Insert(ctx context.Context, q Querier, into string, columns []string, args []any) error {
	for from, to := range Chunks(len(args) / len(columns)) {
		_, err := q.ExecContext(ctx, into+" VALUES "+Rows(to-from, columns...),
			args[from*len(columns):to*len(columns)]...)
		if err != nil {
			return err
		}
	}
	return nil
}

// List returns placeholders for IN, from $1, and their arguments, padded with the last value to a power of two. values
// must not be empty.
func List[T any](values []T) (placeholders string, args []any) {
	for _, v := range values {
		args = append(args, v)
	}
	args = pad(args, 1)
	return Rows(1, slices.Repeat([]string{"$"}, len(args))...), args
}

// Numbers returns a VALUES table of integers for FROM, with placeholders from $1, and its arguments. The columns are
// column1, column2 and so on. The last row may be repeated. rows must not be empty.
func Numbers[Row ~[]int64](rows []Row) (table string, args []any) {
	width := len(rows[0])
	for _, row := range rows {
		for _, v := range row {
			args = append(args, v)
		}
	}
	args = pad(args, width)
	return "(VALUES " + Rows(len(args)/width, slices.Repeat([]string{"CAST($ AS BIGINT)"}, width)...) + ")", args
}

// pad repeats the last row until the row count is a power of two.
func pad(args []any, width int) []any {
	last := args[len(args)-width:]
	for n := len(args) / width; n&(n-1) != 0; n++ {
		args = append(args, last...)
	}
	return args
}
