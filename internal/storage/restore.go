package storage

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// RestoreTTL is how long a staged restore waits for a restart. A crash after that must not undo the work since.
const RestoreTTL = time.Hour

// Suffixes of the database's name.
const (
	restoredSuffix = ".restored"   // the staged database; its modification time starts RestoreTTL
	extrasSuffix   = ".restored.d" // a folder with Extras.Files
	notesSuffix    = ".restored.notes"
	// restoringSuffix marks the staged database once the switch has begun, after which it must be completed. It is
	// followed by the suffix that the replaced files get.
	restoringSuffix = ".restoring-"
)

// Extras take effect together with a restored database.
type Extras struct {
	// Files are written to the database's folder, by name.
	Files map[string]string
	// Edit, if not nil, changes the restored copy. Its schema may be an older one.
	Edit func(*DB) error
}

// Restore replaces an SQLite database with a backup. If a server is running, waiting is true and it switches at its
// next start within [RestoreTTL]. What is replaced is kept, with the time appended to its name.
func Restore(
	ctx context.Context, at Location, backup string, extras Extras, log *slog.Logger,
) (waiting bool, err error) {
	if err := CheckDistinct(at.File, backup); err != nil {
		return false, err
	}
	if err := CheckBackup(ctx, backup); err != nil {
		return false, err
	}
	release, err := lockFile(at.File)
	if errors.Is(err, ErrInUse) {
		return true, stage(ctx, at.File, backup, extras)
	}
	if err != nil {
		return false, err
	}
	defer release()
	if err := errors.Join(ChownToServer(at.File+lockSuffix), finishRestore(at.File, log)); err != nil {
		return false, err
	}
	if err := stage(ctx, at.File, backup, extras); err != nil {
		return false, err
	}
	return false, applyRestored(at.File, log)
}

// stage replaces any staged restore. The database comes last, since it activates the rest.
func stage(ctx context.Context, file, backup string, extras Extras) error {
	folder := file + extrasSuffix
	if err := errors.Join(os.RemoveAll(file+restoredSuffix), os.RemoveAll(folder)); err != nil {
		return err
	}
	if err := errors.Join(os.Mkdir(folder, 0o700), ChownToServer(folder)); err != nil {
		return err
	}
	for name, content := range extras.Files {
		path := filepath.Join(folder, filepath.Base(name))
		extra, err := createPrivate(path)
		if err != nil {
			return err
		}
		_, err = extra.WriteString(content)
		if err := errors.Join(err, extra.Sync(), extra.Close(), ChownToServer(path), syncFolder(path)); err != nil {
			return err
		}
	}
	return copyDatabase(ctx, backup, "ro", file+restoredSuffix, func(copied string) error {
		if extras.Edit != nil {
			if err := EditBackup(copied, extras.Edit); err != nil {
				return err
			}
		}
		return ChownToServer(copied)
	})
}

// PendingRestore reports whether a restore is staged, and when it expires or has expired.
func PendingRestore(at Location) (expires time.Time, pending bool) {
	info, err := os.Stat(at.File + restoredSuffix)
	if at.File == "" || err != nil {
		return expires, false
	}
	return info.ModTime().Add(RestoreTTL), true
}

// StagedDatabase is the path of the database that a staged restore switches to.
func StagedDatabase(at Location) string { return at.File + restoredSuffix }

// RestorePending reports whether the next start replaces this database with a backup.
func (db *DB) RestorePending() bool {
	_, pending := PendingRestore(db.location)
	return pending
}

// RestoreNotes is the path of a file for the caller's use, which is deleted when a staged restore ends.
func RestoreNotes(at Location) string { return at.File + notesSuffix }

// CancelRestore discards a staged restore. It fails with [fs.ErrNotExist] if there is none.
func CancelRestore(at Location) error {
	if err := os.Remove(at.File + restoredSuffix); err != nil {
		return err
	}
	return removeStaging(at.File)
}

func removeStaging(file string) error {
	return errors.Join(os.RemoveAll(file+extrasSuffix), os.RemoveAll(file+notesSuffix), syncFolder(file))
}

// ApplyRestore switches to a staged restore, as [Open] does, for a server that reads the [Extras] before it opens the
// database. It does nothing if another server is running.
func ApplyRestore(at Location, log *slog.Logger) error {
	if _, pending := PendingRestore(at); !pending && begunRestore(at.File) == "" {
		return nil
	}
	release, err := lockFile(at.File)
	if errors.Is(err, ErrInUse) {
		return nil
	}
	if err != nil {
		return err
	}
	defer release()
	return applyRestored(at.File, log)
}

// applyRestored switches to a database that Restore has staged. The caller holds the lock.
func applyRestored(file string, log *slog.Logger) error {
	if err := finishRestore(file, log); err != nil {
		return err
	}
	expires, pending := PendingRestore(Location{File: file})
	if !pending {
		return nil
	}
	if time.Now().After(expires) {
		log.Warn("staged restore expired and was discarded", "expired", expires)
		return CancelRestore(Location{File: file})
	}
	if err := os.Rename(file+restoredSuffix, file+restoringSuffix+FreeSuffix(file)); err != nil {
		return fmt.Errorf("activate the restored database: %w", err)
	}
	if err := syncFolder(file); err != nil {
		return err
	}
	return finishRestore(file, log)
}

// FreeSuffix returns the current time, or the next second under which no replaced version of file is kept.
func FreeSuffix(file string) string {
	for at := time.Now().UTC(); ; at = at.Add(time.Second) {
		suffix := at.Format("20060102-150405")
		if _, err := os.Lstat(file + "." + suffix); err != nil {
			return suffix
		}
	}
}

// RestoreInterrupted reports whether the switch to a restored database has begun, so that the next start completes it.
func RestoreInterrupted(at Location) bool { return at.File != "" && begunRestore(at.File) != "" }

// begunRestore returns the suffix for replaced files if a switch has begun, or "".
func begunRestore(file string) string {
	entries, _ := os.ReadDir(filepath.Dir(file)) // opening the database reports a bad folder
	for _, entry := range entries {
		if suffix, ok := strings.CutPrefix(entry.Name(), filepath.Base(file)+restoringSuffix); ok {
			return suffix
		}
	}
	return ""
}

// finishRestore completes a switch that has begun. Each step can be repeated after a crash.
func finishRestore(file string, log *slog.Logger) error {
	suffix := begunRestore(file)
	if suffix == "" {
		return nil
	}
	former := file + "." + suffix
	// Move the write-ahead log first, so that it is never paired with another database.
	for _, part := range []string{"-wal", "-shm", ""} {
		if err := os.Rename(file+part, former+part); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("move the previous database aside: %w", err)
		}
	}
	if err := moveExtras(file, suffix); err != nil {
		return fmt.Errorf("activate the restored keys: %w", err)
	}
	if err := os.Rename(file+restoringSuffix+suffix, file); err != nil {
		return fmt.Errorf("activate the restored database: %w", err)
	}
	log.Info("database restored from backup", "database", file, "previous", former)
	return removeStaging(file)
}

func moveExtras(file, suffix string) error {
	extras, err := os.ReadDir(file + extrasSuffix)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, extra := range extras {
		from, to := filepath.Join(file+extrasSuffix, extra.Name()), filepath.Join(filepath.Dir(file), extra.Name())
		restored, err := os.ReadFile(from) //nolint:gosec // in the server's own folder
		if err != nil {
			return err
		}
		if current, err := os.ReadFile(to); err != nil || !bytes.Equal(current, restored) { //nolint:gosec // the same
			if err := os.Rename(to, to+"."+suffix); err != nil && !errors.Is(err, fs.ErrNotExist) {
				return err
			}
		}
		if err := os.Rename(from, to); err != nil {
			return err
		}
	}
	return nil
}
