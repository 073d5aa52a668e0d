package storage

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
)

// ErrEncoding means that a PostgreSQL database would take Hubbub's UTF-8 for text in another encoding. The server reads
// its own bytes back, but a dump and all other clients see garbled text.
var ErrEncoding = errors.New("the database's encoding is not UTF8")

// CheckEncoding returns an error that wraps ErrEncoding if the database is unfit to store text. SQL_ASCII passes, since
// it converts nothing (https://www.postgresql.org/docs/current/multibyte.html).
func (db *DB) CheckEncoding(ctx context.Context) error {
	if !db.Postgres() {
		return nil
	}
	var encoding string
	if err := db.reads.QueryRowContext(ctx, `SELECT current_setting('server_encoding')`).Scan(&encoding); err != nil {
		return db.classify(ctx, fmt.Errorf("read the encoding: %w", err))
	}
	if encoding == "UTF8" || encoding == "SQL_ASCII" {
		return nil
	}
	return fmt.Errorf("%w but %s", ErrEncoding, encoding)
}

// admitEncoding refuses a database with the wrong encoding, unless it is in use already.
func (db *DB) admitEncoding(ctx context.Context, inUse bool, log *slog.Logger) error {
	const create = "CREATE DATABASE … TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C'"
	err := db.CheckEncoding(ctx)
	switch {
	case !errors.Is(err, ErrEncoding):
		return err
	case !inUse:
		return fmt.Errorf("%w: make another with %s", err, create)
	}
	log.Warn("pg_dump garbles the text of this database", "err", err,
		"hint", "run hubbub backup, and restore it into a database made with "+create)
	return nil
}
