package backup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/internal/storage/transfer"
	"hubbub/service/admin/audit/auditdb"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/user/accounts/accountdb"
)

// settingsPrefix begins the names of the backup's settings in the data folder.
const settingsPrefix = "restored-"

// Restored describes a restore.
type Restored struct {
	// Waiting is true if a running server switches to it at its next start.
	Waiting bool
	// All counts the uploads, and Lacking are those of which neither a backup nor the server has an intact copy.
	All     int
	Lacking []Problem
	// Unchecked says why the server's file storage could not be checked, for a backup without uploads.
	Unchecked error
	// Settings are the paths of the backup's settings that differ from the server's.
	Settings []string

	added []string // keys of the uploads that the server lacked
}

// Restore brings a backup's data to the server. The database comes last and atomically, so an interrupted restore can
// be repeated. A PostgreSQL database must be empty. An SQLite database and keys are kept when they are replaced.
func (s Server) Restore(ctx context.Context, from *Choice, progress Progress) (r Restored, err error) {
	var target *transfer.Target
	if s.Database.Postgres != "" {
		err = progress.During("creating the tables", func() (err error) { // may wait for a killed process's lock
			target, err = transfer.Open(ctx, s.Database.Postgres)
			return err
		})
		if errors.Is(err, transfer.ErrNotEmpty) {
			err = fmt.Errorf("%w. Stop all nodes, create a new database, and name it in --database", err)
		}
		if err != nil {
			return r, fmt.Errorf("%s: %w", s.Database, err)
		}
		defer target.Close(ctx)
	} else if err := storage.CheckDistinct(s.Database.File, from.contents.file); err != nil {
		return r, err
	}
	if err := makeDataFolder(s.Data); err != nil {
		return r, err
	}
	unlock, err := lockFolder(s.Data)
	if errors.Is(err, errBusy) {
		return r, fmt.Errorf("another restore is running in %s: try again when it is done", s.Data)
	}
	if err != nil {
		return r, err
	}
	defer unlock()
	// A running server ignores uploads that its database does not reference.
	if err := s.restoreUploads(ctx, from, &r, progress); err != nil {
		return r, fmt.Errorf("restore uploaded files: %w", err)
	}
	keys := make(map[string]string)
	if m := from.contents.manifest; m != nil {
		keys = maps.Clone(m.keys)
		maps.DeleteFunc(keys, func(name, _ string) bool { return !isKey(name) })
		if r.Settings, err = s.leaveSettings(ctx, m.settings); err != nil {
			return r, fmt.Errorf("restore the settings: %w", err)
		}
	} else if from.Replaced() {
		if keys, err = from.replacedKeys(); err != nil {
			return r, fmt.Errorf("read the replaced keys: %w", err)
		}
	}
	if target != nil {
		err = s.restorePostgres(ctx, target, from, keys, progress)
	} else {
		r.Waiting, err = s.restoreSQLite(ctx, from, keys, r.added, progress)
	}
	if err != nil {
		return r, fmt.Errorf("restore database: %w", err)
	}
	if r.Waiting && r.Unchecked == nil { // the server deletes no uploads from here on, but may have meanwhile
		err = s.restoreDeleted(ctx, from, &r, progress)
	}
	return r, err
}

// restoreDeleted repeats restoreUploads if an upload has disappeared since.
func (s Server) restoreDeleted(ctx context.Context, from *Choice, r *Restored, progress Progress) error {
	var absent atomic.Int64
	uploads := from.contents.uploads
	_ = progress.each(ctx, "checking uploads", len(uploads), func(ctx context.Context, i int) error {
		if _, err := s.Uploads.object(uploads[i].Key).stat(ctx, anyContent); damageOf(err) == reasonMissing {
			absent.Add(1)
		}
		return nil
	})
	if absent.Load() == 0 {
		return ctx.Err()
	}
	if err := s.restoreUploads(ctx, from, r, progress); err != nil {
		return fmt.Errorf("restore uploaded files: %w", err)
	}
	return s.noteAdded(ctx, r.added)
}

// makeDataFolder also handles what is left of a service with DynamicUser= whose data was deleted: a link into
// /var/lib/private. systemd gives the folder and its files to the service at the next start (systemd.exec(5)).
func makeDataFolder(data string) error {
	if target, err := os.Readlink(data); err == nil && target == filepath.Join("private", filepath.Base(data)) {
		data = filepath.Join(filepath.Dir(data), target)
	}
	return folder{}.makeFolder(data)
}

func (s Server) restoreUploads(ctx context.Context, from *Choice, r *Restored, progress Progress) error {
	uploads, to := from.contents.uploads, s.Uploads.writable()
	if b, ok := to.store.(bucket); ok && len(uploads) > 0 {
		if err := b.Check(ctx); errors.Is(err, blob.ErrNotFound) {
			return err
		}
	}
	sources := []*Backup{from.Backup}
	if from.in != nil {
		others, err := from.in.List(ctx)
		if err != nil {
			return err
		}
		sources = append(sources, others...)
	}
	reasons, added := make([]string, len(uploads)), make([]string, len(uploads))
	err := progress.each(ctx, "restoring uploads", len(uploads), func(ctx context.Context, i int) error {
		want := from.contents.manifest.expect(uploads[i])
		err := to.check(ctx, want)
		present := damageOf(err)
		if present == "" {
			return err
		}
		_, _, err = firstCopy(sources, want.Key, func(o object) (digest, error) {
			return o.copyTo(ctx, to.object(want.Key), want.digest)
		})
		if reasons[i] = damageOf(err); reasons[i] != "" {
			return nil
		}
		if present == reasonMissing {
			added[i] = want.Key
		}
		return err
	})
	if _, outage := errors.AsType[unreadableError](err); outage && !from.HasFiles() {
		r.Unchecked = err // earlier releases left external file storage to its own backup
		return nil
	}
	r.All, r.Lacking = len(uploads), problemsOf(uploads, reasons)
	r.added = slices.DeleteFunc(added, func(key string) bool { return key == "" })
	return errors.Join(err, to.sync())
}

// HasFiles reports whether the folder with the manifest and the uploads is next to the backup's database.
func (b *Backup) HasFiles() bool {
	if _, local := b.database.store.(folder); !local {
		return true
	}
	_, err := os.Stat(b.String() + FilesSuffix)
	return err == nil
}

// leaveSettings writes the settings that differ from the server's to the data folder, and returns their paths.
func (s Server) leaveSettings(ctx context.Context, settings map[string]string) (paths []string, err error) {
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		if settings[name] != s.Settings[name] {
			file := settingsPrefix + filepath.Base(name)
			if err := s.replaceFile(ctx, file, settings[name]); err != nil {
				return nil, err
			}
			paths = append(paths, filepath.Join(s.Data, file))
		}
	}
	return paths, nil
}

// replaceFile writes a file in the data folder, and keeps a different one of that name.
func (s Server) replaceFile(ctx context.Context, name, content string) error {
	data := folder{s.Data, ownerOf(s.Data)}
	path := data.path(name)
	if current, err := os.ReadFile(path); err == nil && string(current) == content { //nolint:gosec // the server's own
		return nil
	}
	if err := os.Rename(path, path+"."+storage.FreeSuffix(path)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return errors.Join(data.put(ctx, name, strings.NewReader(content), 0), syncFolder(s.Data))
}

func (s Server) restoreSQLite(
	ctx context.Context, from *Choice, keys map[string]string, added []string, progress Progress,
) (waiting bool, err error) {
	if err := s.noteAdded(ctx, added); err != nil {
		return false, err
	}
	instance := s.instanceFor(ctx, from)
	extras := storage.Extras{Files: keys, Edit: func(db *storage.DB) error { return from.prepare(ctx, db, instance) }}
	err = progress.During("restoring the database", func() (err error) {
		waiting, err = storage.Restore(ctx, s.Database, from.contents.file, extras, slog.New(slog.DiscardHandler))
		return err
	})
	if waiting && err == nil {
		s.auditLive(ctx, "server.restore_staged", from.details())
	}
	return waiting, err
}

func (s Server) restorePostgres(
	ctx context.Context, target *transfer.Target, from *Choice, keys map[string]string, progress Progress,
) error {
	work, remove, err := scratchFolder()
	if err != nil {
		return err
	}
	defer remove() //nolint:errcheck // the next run removes a leftover
	// A copy, since opening it migrates its schema.
	var source *storage.DB
	err = progress.During("preparing the database", func() error {
		at := storage.Location{File: work.path(databaseFile)}
		_, err := object{folder{}, from.contents.file}.copyTo(ctx, object{work, databaseFile}, anyContent)
		if err == nil {
			source, err = storage.Open(ctx, at, slog.New(slog.DiscardHandler))
		}
		return err
	})
	if err != nil {
		return err
	}
	defer source.Close() //nolint:errcheck // it is deleted
	if err := from.prepare(ctx, source, s.instanceFor(ctx, from)); err != nil {
		return err
	}
	for name, content := range keys {
		if err := s.replaceFile(ctx, name, content); err != nil {
			return err
		}
	}
	_, err = target.Copy(ctx, source, transfer.Options{
		Derived: postdb.DerivedTables(), Progress: progress.report,
		BeforeCommit: func(ctx context.Context, tx pgx.Tx) (err error) {
			if key := keys[invitationKeyFile]; key != "" && !from.FromPostgres() { // a cluster signs with another
				_, err = tx.Exec(ctx,
					`INSERT INTO settings (name, value) VALUES ($1, $2) ON CONFLICT (name) DO NOTHING`,
					string(accountdb.FormerKey), strings.TrimSpace(key))
			}
			return err
		},
	})
	return err
}

// details are those of a restore's audit entries.
func (c *Choice) details() map[string]any {
	details := map[string]any{"via": "cli"}
	if !c.Time.IsZero() {
		details["backup"] = c.Time.Format(time.RFC3339)
	}
	return details
}

// auditSchema is the migration that created the audit log.
const auditSchema = 106

// audit adds an entry, unless the database is older than the audit log.
func audit(ctx context.Context, db *storage.DB, action string, details map[string]any) error {
	version, err := storage.One[int64](ctx, db, `SELECT max(version_id) FROM schema`)
	if err != nil || version < auditSchema {
		return err
	}
	return auditdb.Add(ctx, db, auditdb.Event{At: time.Now(), Class: auditdb.Admin, Action: action, Details: details})
}

// auditLive ignores errors, since a broken database is the usual reason for a restore.
func (s Server) auditLive(ctx context.Context, action string, details map[string]any) {
	_ = storage.Peek(s.Database, func(db *storage.DB) error { return audit(ctx, db, action, details) })
}
