package storage

import (
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"runtime"
	"strings"
	"syscall"
	"time"
)

const busyTimeout = "busy_timeout(5000)"

// With WAL and synchronous=NORMAL, commits survive a process crash. A power failure may lose the latest ones but does
// not corrupt the file (https://sqlite.org/wal.html). secure_delete zeroes deleted content
// (https://sqlite.org/pragma.html#pragma_secure_delete).
var sqlitePragmas = []string{
	busyTimeout, "journal_mode(WAL)", "synchronous(NORMAL)", "foreign_keys(1)", "secure_delete(1)",
	"cache_size(-16000)", "temp_store(MEMORY)", "wal_autocheckpoint(1000)",
}

func openSQLite(at Location, log *slog.Logger) (*DB, error) {
	if at.Memory {
		pool, err := sql.Open("sqlite", sqliteName(":memory:", "immediate"))
		if err != nil {
			return nil, err
		}
		pool.SetMaxOpenConns(1) // each connection would have a database of its own
		return &DB{location: at, reads: pool, writes: pool}, nil
	}
	release, err := lockFile(at.File)
	if err != nil {
		return nil, err
	}
	if err := applyRestored(at.File, log); err != nil {
		release()
		return nil, err
	}
	if err := makePrivate(at.File); err != nil {
		release()
		return nil, err
	}
	return openFile(at, release)
}

// makePrivate sets mode 0600 on the database. SQLite uses the same mode for its auxiliary files.
func makePrivate(name string) error {
	file, err := os.OpenFile(name, os.O_CREATE|os.O_RDWR, 0o600) //nolint:gosec // operator-supplied path
	if err != nil {
		return err
	}
	return errors.Join(file.Chmod(0o600), file.Close())
}

// openFile opens or creates a database file. Closing the DB calls release.
func openFile(at Location, release func()) (*DB, error) {
	writes, err := sql.Open("sqlite", sqliteName(at.File, "immediate"))
	if err != nil {
		release()
		return nil, err
	}
	writes.SetMaxOpenConns(1)
	reads, err := sql.Open("sqlite", sqliteName(at.File, "deferred")+"&_pragma=query_only(1)")
	if err != nil {
		release()
		return nil, errors.Join(err, writes.Close())
	}
	reads.SetMaxOpenConns(max(4, 2*runtime.NumCPU()))
	reads.SetMaxIdleConns(4)
	return &DB{location: at, reads: reads, writes: writes, lock: release}, nil
}

func sqliteName(file, lock string) string {
	if file != ":memory:" {
		file = fileName(file)
	}
	var name strings.Builder
	fmt.Fprintf(&name, "%s?_txlock=%s", file, lock)
	for _, pragma := range sqlitePragmas {
		name.WriteString("&_pragma=" + pragma)
	}
	return name.String()
}

// ErrInUse means that a running server has locked the SQLite database.
var ErrInUse = errors.New("in use by another Hubbub process: stop it, or give each its own --data directory")

// lockSuffix is appended to the database's name to form the lock file's.
const lockSuffix = ".lock"

// lockFile excludes a second server, which would allocate message and session numbers independently. The lock ends with
// the process.
func lockFile(database string) (release func(), err error) {
	file, err := os.OpenFile(database+lockSuffix, os.O_CREATE|os.O_RDWR, 0o600) //nolint:gosec // operator-supplied path
	if err != nil {
		return nil, err
	}
	return flock(file, syscall.LOCK_EX)
}

// InUse reports whether a server runs with an SQLite database.
func InUse(at Location) (bool, error) {
	file, err := os.Open(at.File + lockSuffix)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	release, err := flock(file, syscall.LOCK_SH)
	if errors.Is(err, ErrInUse) {
		return true, nil
	}
	if err == nil {
		release()
	}
	return false, err
}

// HasServed reports whether an SQLite file was ever opened as a server's database, unlike a backup.
func HasServed(file string) bool {
	_, err := os.Stat(file + lockSuffix)
	return err == nil
}

const (
	// lockTimeout outlasts the brief lock that InUse takes.
	lockTimeout = 200 * time.Millisecond
	lockRetry   = 10 * time.Millisecond
)

// flock locks file and takes ownership of it.
func flock(file *os.File, how int) (release func(), err error) {
	for start := time.Now(); ; time.Sleep(lockRetry) {
		err = syscall.Flock(int(file.Fd()), how|syscall.LOCK_NB)
		if !errors.Is(err, syscall.EWOULDBLOCK) || how == syscall.LOCK_SH || time.Since(start) > lockTimeout {
			break
		}
	}
	if err != nil {
		_ = file.Close()
		if errors.Is(err, syscall.EWOULDBLOCK) {
			return nil, ErrInUse
		}
		return nil, fmt.Errorf("lock %s: %w", file.Name(), err)
	}
	return func() {
		// Unlock explicitly: a child process between fork and exec would keep the lock.
		_ = syscall.Flock(int(file.Fd()), syscall.LOCK_UN)
		_ = file.Close()
	}, nil
}
