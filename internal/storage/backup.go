package storage

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/pressly/goose/v3"
)

// restoredSuffix marks a database file that the server switches to at startup.
const restoredSuffix = ".restored"

// Backup writes a consistent snapshot of a possibly live SQLite database. It replaces file atomically.
func Backup(ctx context.Context, at Location, file string) error {
	if err := checkDistinct(at.File, file); err != nil {
		return err
	}
	return copyDatabase(ctx, at.File, "rw", file) // reading a live database needs a lock
}

// Restore replaces an SQLite database with a backup. If a server is running, waiting is true and it switches at its
// next start. The previous database is kept next to it.
func Restore(ctx context.Context, at Location, backup string, log *slog.Logger) (waiting bool, err error) {
	if err := checkDistinct(at.File, backup); err != nil {
		return false, err
	}
	if err := checkBackup(ctx, backup); err != nil {
		return false, err
	}
	if err := copyDatabase(ctx, backup, "ro", at.File+restoredSuffix); err != nil {
		return false, err
	}
	release, err := lockFile(at.File)
	if errors.Is(err, ErrInUse) {
		return true, ChownToServer(at.File + restoredSuffix)
	}
	if err != nil {
		return false, err
	}
	defer release()
	if err := applyRestored(at.File, log); err != nil {
		return false, err
	}
	return false, ChownDatabase(at)
}

// ChownDatabase is [ChownToServer] for a closed SQLite database.
func ChownDatabase(at Location) error {
	return errors.Join(ChownToServer(at.File), ChownToServer(at.File+lockSuffix))
}

// checkDistinct refuses to copy a database onto itself.
func checkDistinct(database, file string) error {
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
	return f(db)
}

// VerifyBackup checks that a backup can be restored, and that its pages, rows and indexes are intact
// (https://sqlite.org/pragma.html#pragma_integrity_check).
func VerifyBackup(ctx context.Context, file string) error {
	if err := checkBackup(ctx, file); err != nil {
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

// checkBackup rejects files that are not backups or have a newer schema.
func checkBackup(ctx context.Context, file string) error {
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

// copyDatabase copies a database atomically. mode is the SQLite open mode of the source.
func copyDatabase(ctx context.Context, from, mode, to string) error {
	if _, err := os.Stat(from); err != nil {
		return err
	}
	partial := to + ".partial"
	if err := os.Remove(partial); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	// It contains private messages, so create it with mode 0600.
	file, err := os.OpenFile(partial, os.O_CREATE|os.O_EXCL|os.O_RDWR, 0o600) //nolint:gosec // operator-supplied path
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
	if err := file.Sync(); err != nil {
		return err
	}
	if err := os.Rename(partial, to); err != nil {
		return err
	}
	return syncFolder(to)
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

// applyRestored switches to a database that Restore has staged. The caller holds the lock.
func applyRestored(file string, log *slog.Logger) error {
	if _, err := os.Stat(file + restoredSuffix); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	former := file + "." + time.Now().UTC().Format("20060102-150405")
	// Move the write-ahead log first, so that it is never paired with another database. If interrupted, the next start
	// resumes.
	for _, part := range []string{"-wal", "-shm", ""} {
		if err := os.Rename(file+part, former+part); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("move the previous database aside: %w", err)
		}
	}
	if err := os.Rename(file+restoredSuffix, file); err != nil {
		return fmt.Errorf("activate the restored database: %w", err)
	}
	log.Info("database restored from backup", "database", file, "previous", former)
	return syncFolder(file)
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
