package storage

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"syscall"

	"github.com/pressly/goose/v3"
)

// PartialSuffix is appended to the name of a database while it is being copied there.
const PartialSuffix = ".partial"

// Backup writes a consistent snapshot of a possibly live SQLite database. It replaces file atomically.
func Backup(ctx context.Context, at Location, file string) error {
	if err := CheckDistinct(at.File, file); err != nil {
		return err
	}
	return copyDatabase(ctx, at.File, "rw", file, nil) // reading a live database needs a lock
}

// ChownDatabase is [ChownToServer] for a closed SQLite database.
func ChownDatabase(at Location) error {
	return errors.Join(ChownToServer(at.File), ChownToServer(at.File+lockSuffix))
}

// CheckDistinct refuses to copy a database onto itself.
func CheckDistinct(database, file string) error {
	a, err := os.Stat(database)
	if err != nil {
		return nil //nolint:nilerr // a missing database is reported by the caller
	}
	if b, err := os.Stat(file); err == nil && os.SameFile(a, b) {
		return fmt.Errorf("%s is the server's own database", file)
	}
	return nil
}

// ReadBackup calls f with a backup to query. Its schema may be older than that of this version.
func ReadBackup(file string, f func(Querier) error) error {
	if _, err := os.Stat(file); err != nil {
		return err
	}
	db, err := sql.Open("sqlite", fileName(file)+"?mode=ro")
	if err != nil {
		return err
	}
	defer db.Close() //nolint:errcheck // nothing was written
	return f(traced{db, "sqlite"})
}

// EditBackup calls f with a backup to change. Its schema is not migrated, so that an older version can still use it.
func EditBackup(file string, f func(*DB) error) error {
	pool, err := sql.Open("sqlite", fileName(file)+"?mode=rw&_pragma=secure_delete(1)")
	if err != nil {
		return err
	}
	return errors.Join(f(&DB{location: Location{File: file}, reads: pool, writes: pool}), pool.Close())
}

// CreateBackup creates an SQLite database with the given schema version, and has fill write its rows. Foreign keys are
// not enforced. After an error or a crash the file is unusable.
func CreateBackup(ctx context.Context, name string, version int64, fill func(*sql.Tx) error) error {
	file, err := createPrivate(name)
	if err != nil {
		return err
	}
	defer file.Close() //nolint:errcheck // Sync says whether it was written
	pool, err := sql.Open("sqlite",
		fileName(name)+"?_pragma=journal_mode(OFF)&_pragma=synchronous(OFF)&_pragma=cache_size(-16000)")
	if err != nil {
		return err
	}
	defer pool.Close() //nolint:errcheck // as above
	pool.SetMaxOpenConns(1)
	provider, _, newest, err := (&DB{location: Location{File: name}, reads: pool, writes: pool}).versions(ctx)
	if err != nil {
		return err
	}
	if version > newest {
		return fmt.Errorf("written by a newer Hubbub (schema %d, supported: %d): use that version", version, newest)
	}
	if _, err := provider.UpTo(ctx, version); err != nil {
		return fmt.Errorf("create the schema: %w", err)
	}
	tx, err := pool.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback() //nolint:errcheck // without effect after Commit
	if err := fill(tx); err != nil {
		return err
	}
	return errors.Join(tx.Commit(), file.Sync())
}

// Peek calls f with a database that a server may be using, whatever its schema version.
func Peek(at Location, f func(*DB) error) error {
	db, err := connectShared(at)
	if err != nil {
		return err
	}
	return errors.Join(f(db), db.Close())
}

// VerifyBackup checks that a backup can be restored, and that its pages, rows and indexes are intact
// (https://sqlite.org/pragma.html#pragma_integrity_check).
func VerifyBackup(ctx context.Context, file string) error {
	if err := CheckBackup(ctx, file); err != nil {
		return err
	}
	return ReadBackup(file, func(q Querier) error {
		var result string
		if err := q.QueryRowContext(ctx, `PRAGMA integrity_check(1)`).Scan(&result); err != nil {
			return fmt.Errorf("integrity check: %w", err)
		}
		if result != "ok" {
			return fmt.Errorf("integrity check: %s", result)
		}
		return nil
	})
}

// CheckBackup rejects files that are not backups or have a newer schema.
func CheckBackup(ctx context.Context, file string) error {
	var version int64
	err := ReadBackup(file, func(q Querier) error {
		if err := q.QueryRowContext(ctx, `SELECT max(version_id) FROM schema`).Scan(&version); err != nil {
			return fmt.Errorf("%s is not a Hubbub backup: %w", file, err)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if version == 0 {
		return fmt.Errorf("%s: %w", file, ErrNoSchema)
	}
	newest, err := newestSchema()
	if err == nil && version > newest {
		return fmt.Errorf("%s was written by a newer Hubbub (schema %d, supported: %d): use that version", file,
			version, newest)
	}
	return err
}

// newestSchema is the number of the last migration.
func newestSchema() (newest int64, err error) {
	files, err := fs.Glob(migrations, "migrations/sqlite/*.sql")
	for _, file := range files {
		version, err := goose.NumericComponent(file)
		if err != nil {
			return 0, err
		}
		newest = max(newest, version)
	}
	return newest, err
}

// copyDatabase copies a database atomically. mode is the SQLite open mode of the source. finish, if not nil, may change
// the copy before it gets its name.
func copyDatabase(ctx context.Context, from, mode, to string, finish func(file string) error) error {
	if _, err := os.Stat(from); err != nil {
		return err
	}
	partial := to + PartialSuffix
	file, err := createPrivate(partial)
	if err != nil {
		return err
	}
	defer os.Remove(partial) //nolint:errcheck // is gone after success
	defer file.Close()       //nolint:errcheck // Sync says whether it was written
	db, err := sql.Open("sqlite", fileName(from)+"?_pragma=busy_timeout(5000)&mode="+mode)
	if err != nil {
		return err
	}
	defer db.Close() //nolint:errcheck // nothing was written
	if _, err := db.ExecContext(ctx, `VACUUM INTO $1`, partial); err != nil {
		return fmt.Errorf("copy %s: %w", from, err)
	}
	if finish != nil {
		if err := finish(partial); err != nil {
			return err
		}
	}
	if err := file.Sync(); err != nil {
		return err
	}
	if err := os.Rename(partial, to); err != nil {
		return err
	}
	return syncFolder(to)
}

// createPrivate replaces a database, and the journal of a killed process, with an empty file that only its owner can
// read.
func createPrivate(name string) (*os.File, error) {
	for _, part := range []string{"-journal", ""} {
		if err := os.Remove(name + part); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}
	return os.OpenFile(name, os.O_CREATE|os.O_EXCL|os.O_RDWR, 0o600) //nolint:gosec // operator-supplied path
}

func fileName(file string) string { return "file:" + (&url.URL{Path: file}).EscapedPath() }

// syncFolder makes a new directory entry durable.
func syncFolder(file string) error {
	folder, err := os.Open(filepath.Dir(file))
	if err != nil {
		return err
	}
	defer folder.Close() //nolint:errcheck // nothing was written
	return folder.Sync()
}

// ChownToServer gives a file to the owner of its directory, since root restores backups but the server runs as another
// user.
func ChownToServer(file string) error {
	folder, err := os.Stat(filepath.Dir(file))
	if err != nil || os.Getuid() != 0 {
		return err
	}
	owner, ok := folder.Sys().(*syscall.Stat_t)
	if !ok {
		return nil
	}
	return os.Chown(file, int(owner.Uid), int(owner.Gid))
}
