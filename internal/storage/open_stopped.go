package storage

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"syscall"

	"hubbub/internal/storage/scratch"
)

// OpenStopped opens the SQLite database of a stopped server for reading, with the current schema, and changes nothing
// in its folder. No server can start on it until it is closed. It fails with ErrInUse if one is running.
//
// A database with an older schema, or with the write-ahead log of a crash, is read from a temporary copy.
func OpenStopped(ctx context.Context, at Location) (db *DB, err error) {
	if _, err := os.Stat(at.File + restoredSuffix); err == nil {
		return nil, errors.New("a restored backup is waiting to replace it: start and stop the server first")
	}
	unlock := func() {}
	if lock, err := os.Open(at.File + lockSuffix); err == nil {
		if unlock, err = flock(lock, syscall.LOCK_SH); err != nil {
			return nil, err
		}
	} else if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if db, err = openImmutable(ctx, at); db == nil && err == nil {
		db, err = openCopy(ctx, at)
	}
	if err != nil {
		unlock()
		return nil, err
	}
	release := db.lock
	db.lock = func() { release(); unlock() }
	return db, nil
}

// openImmutable returns nil if the file cannot be read as it is. With immutable=1, SQLite creates no -wal or -shm file,
// and ignores an existing log (https://sqlite.org/uri.html#uriimmutable).
func openImmutable(ctx context.Context, at Location) (*DB, error) {
	if log, err := os.Stat(at.File + "-wal"); err == nil && log.Size() > 0 {
		return nil, nil
	}
	newest, err := newestSchema()
	if err != nil {
		return nil, err
	}
	pool, err := sql.Open("sqlite", fileName(at.File)+"?mode=ro&immutable=1")
	if err != nil {
		return nil, err
	}
	var version int64
	if err := pool.QueryRowContext(ctx, `SELECT max(version_id) FROM schema`).Scan(&version); err != nil {
		return nil, errors.Join(fmt.Errorf("not a Hubbub database: %w", err), pool.Close())
	}
	if version != newest {
		return nil, pool.Close()
	}
	return &DB{location: at, reads: pool, writes: pool, lock: func() {}}, nil
}

// openCopy opens a temporary copy, which is deleted when the DB is closed.
func openCopy(ctx context.Context, at Location) (db *DB, err error) {
	log := slog.New(slog.DiscardHandler)
	folder, removeFolder, err := scratch.Folder("hubbub-copy-", log)
	if err != nil {
		return nil, err
	}
	remove := func() { _ = removeFolder() }
	file := filepath.Join(folder, filepath.Base(at.File))
	for _, part := range []string{"", "-wal"} {
		if err := copyFile(at.File+part, file+part); err != nil && (part == "" || !errors.Is(err, fs.ErrNotExist)) {
			remove()
			return nil, fmt.Errorf("make a temporary copy (TMPDIR sets the folder): %w", err)
		}
	}
	if db, err = Open(ctx, Location{File: file}, log); err != nil {
		remove()
		return nil, err
	}
	release := db.lock
	db.lock = func() { release(); remove() }
	return db, nil
}

func copyFile(from, to string) error {
	in, err := os.Open(from) //nolint:gosec // operator-supplied path
	if err != nil {
		return err
	}
	defer in.Close() //nolint:errcheck // it was read

	out, err := os.OpenFile(to, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600) //nolint:gosec // in a private folder
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}
