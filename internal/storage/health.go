package storage

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"

	"hubbub/internal/storage/disk"
)

const (
	// minFreeSpace is the space in bytes below which SQLite fails with a generic I/O error.
	minFreeSpace = 64 << 10
	// refusalMemory is how long a refused write counts. A later success shows little, as small writes may still fit.
	refusalMemory = 30 * time.Second
	// diskFull is PostgreSQL's SQLSTATE.
	diskFull = "53100"
)

// Health is the state of a database.
type Health struct {
	// Up means that the database responds and accepts writes.
	Up bool
	// Full means that writes fail for lack of space.
	Full bool
}

// refusal is a write that failed although the database responds.
type refusal struct {
	at   time.Time
	full bool
}

// Health pings the database, so that an outage shows even without traffic.
func (db *DB) Health(ctx context.Context) Health {
	if db.outOfSpace() {
		return Health{Full: true}
	}
	if last := db.refused.Load(); last != nil && time.Since(last.at) < refusalMemory {
		return Health{Full: last.full}
	}
	return Health{Up: db.openErr() == nil && db.reads.PingContext(ctx) == nil}
}

// RefusesWrites reports whether writes are known to fail although reads may work. It does not query the database.
func (db *DB) RefusesWrites() bool {
	last := db.refused.Load()
	return db.outOfSpace() || last != nil && time.Since(last.at) < refusalMemory
}

// outOfSpace reports whether the disk of an SQLite database is full.
func (db *DB) outOfSpace() bool {
	if db.location.File == "" {
		return false
	}
	free, _, err := disk.Space(filepath.Dir(db.location.File))
	return err == nil && free < minFreeSpace
}

// isFull reports whether an error comes from a lack of space.
func (db *DB) isFull(err error) bool {
	if failed, ok := errors.AsType[*sqlite.Error](err); ok {
		return failed.Code()&0xff == sqlite3.SQLITE_FULL || db.outOfSpace()
	}
	failed, ok := errors.AsType[*pgconn.PgError](err)
	return ok && failed.Code == diskFull
}

// noteRefusal remembers a failed write whose cause [DB.Health] cannot measure: a disk quota, a read-only database, or
// the disk of a PostgreSQL server.
func (db *DB) noteRefusal(err error) {
	if err == nil || db.outOfSpace() {
		return
	}
	if full := db.isFull(err); full || isUnwritable(err) {
		db.refused.Store(&refusal{at: time.Now(), full: full})
	}
}

func isUnwritable(err error) bool {
	if failed, ok := errors.AsType[*sqlite.Error](err); ok {
		code := failed.Code() & 0xff
		return code == sqlite3.SQLITE_READONLY || code == sqlite3.SQLITE_IOERR
	}
	failed, ok := errors.AsType[*pgconn.PgError](err)
	return ok && failed.Code == readOnlyTransaction
}
