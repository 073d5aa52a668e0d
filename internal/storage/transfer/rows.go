package transfer

import (
	"bufio"
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/cespare/xxhash/v2"
	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"

	"hubbub/internal/storage"
)

// progressRows is the number of rows between progress reports.
const progressRows = 1000

// encoder writes rows in the text format of COPY (https://www.postgresql.org/docs/current/sql-copy.html), and sums
// their hashes, which does not depend on their order.
type encoder struct {
	columns  []column
	line     []byte
	rows     int64
	checksum uint64
	repaired int
}

// encode returns a row's line, which is valid until the next call.
func (e *encoder) encode(values []any) ([]byte, error) {
	e.line = e.line[:0]
	for i, value := range values {
		if i > 0 {
			e.line = append(e.line, '\t')
		}
		c := e.columns[i]
		switch v := value.(type) {
		case nil:
			e.line = append(e.line, `\N`...)
		case int64:
			e.line = strconv.AppendInt(e.line, v, 10)
		case float64:
			e.line = strconv.AppendFloat(e.line, v, 'g', -1, 64)
		case string:
			e.appendBytes(c, []byte(v))
		case []byte:
			e.appendBytes(c, v)
		case []string:
			e.appendBytes(c, tsvector(v))
		default:
			return nil, fmt.Errorf("column %s has a value of the unsupported type %T", c.name, value)
		}
	}
	e.line = append(e.line, '\n')
	e.rows++
	e.checksum += xxhash.Sum64(e.line)
	return e.line, nil
}

// appendBytes goes by the target's type, since SQLite stores text and blobs in any column.
func (e *encoder) appendBytes(c column, value []byte) {
	if c.kind == "bytea" {
		e.line = hex.AppendEncode(append(e.line, `\\x`...), value)
		return
	}
	if !utf8.Valid(value) || bytes.IndexByte(value, 0) >= 0 {
		replacement := []byte(string(utf8.RuneError))
		value = bytes.ReplaceAll(bytes.ToValidUTF8(value, replacement), []byte{0}, replacement)
		e.repaired++
	}
	for _, b := range value {
		switch b {
		case '\\':
			e.line = append(e.line, `\\`...)
		case '\n':
			e.line = append(e.line, `\n`...)
		case '\r':
			e.line = append(e.line, `\r`...)
		case '\t':
			e.line = append(e.line, `\t`...)
		default:
			e.line = append(e.line, b)
		}
	}
}

// tsvector returns words as PostgreSQL prints them: sorted, distinct and quoted
// (https://www.postgresql.org/docs/current/datatype-textsearch.html).
func tsvector(words []string) (text []byte) {
	slices.Sort(words)
	for i, word := range slices.Compact(words) {
		if i > 0 {
			text = append(text, ' ')
		}
		text = append(text, '\'')
		for _, b := range []byte(word) {
			if b == '\'' || b == '\\' {
				text = append(text, b)
			}
			text = append(text, b)
		}
		text = append(text, '\'')
	}
	return text
}

func copyTable(
	ctx context.Context, tx pgx.Tx, source storage.Querier, t table, rows Rows, progress func(int64),
) (*encoder, error) {
	e := &encoder{columns: t.columns}
	in, out := io.Pipe()
	var reading errgroup.Group
	reading.Go(func() error {
		buffered := bufio.NewWriterSize(out, 64<<10)
		err := rows(ctx, source, func(values ...any) error {
			line, err := e.encode(values)
			if err == nil {
				_, err = buffered.Write(line)
			}
			if e.rows%progressRows == 0 {
				progress(e.rows)
			}
			return err
		})
		if err == nil {
			err = buffered.Flush()
		}
		out.CloseWithError(err)
		return err
	})
	_, err := tx.Conn().PgConn().CopyFrom(ctx, in, `COPY `+quote(t.name)+` (`+quoteAll(t.names())+`) FROM STDIN`)
	_ = in.Close() // ends the reader if PostgreSQL has refused a row
	if readErr := reading.Wait(); readErr != nil && !errors.Is(readErr, io.ErrClosedPipe) {
		return nil, readErr
	}
	if err == nil {
		progress(e.rows)
	}
	return e, err
}

// verifyTable reads a table back and compares it with what was read from the source.
func verifyTable(ctx context.Context, tx pgx.Tx, t table, written *encoder, progress func(int64)) error {
	expressions := make([]string, len(t.columns))
	for i, c := range t.columns {
		switch expressions[i] = quote(c.name); c.kind {
		case "bytea", "float8":
		case "bool":
			expressions[i] += "::int::text"
		default:
			expressions[i] += "::text"
		}
	}
	rows, err := tx.Query(ctx, `SELECT `+strings.Join(expressions, ", ")+` FROM `+quote(t.name))
	if err != nil {
		return err
	}
	defer rows.Close()
	stored := &encoder{columns: t.columns}
	for rows.Next() {
		values, err := rows.Values()
		if err == nil {
			_, err = stored.encode(values)
		}
		if err != nil {
			return err
		}
		if stored.rows%progressRows == 0 {
			progress(stored.rows)
		}
	}
	switch {
	case rows.Err() != nil:
		return rows.Err()
	case stored.rows != written.rows:
		return fmt.Errorf("PostgreSQL has %d of %d rows", stored.rows, written.rows)
	case stored.checksum != written.checksum:
		return errors.New("the content in PostgreSQL differs from the source")
	}
	progress(stored.rows)
	return nil
}
