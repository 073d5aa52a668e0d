package backup

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/service/chat/files/filedb"
)

// watchInterval is how often a server looks for a staged restore.
const watchInterval = 5 * time.Second

// ErrNotStaged means that no restore is waiting for a restart.
var ErrNotStaged = errors.New("no restore is waiting for a restart")

// noteAdded records the uploads that a restore has added to the server, for CancelRestore.
func (s Server) noteAdded(ctx context.Context, keys []string) error {
	if len(keys) == 0 {
		return nil
	}
	notes := storage.RestoreNotes(s.Database)
	earlier, _ := os.ReadFile(notes) //nolint:gosec // the server's own; usually absent
	return folder{filepath.Dir(notes), ownerOf(s.Data)}.put(ctx, filepath.Base(notes),
		strings.NewReader(string(earlier)+strings.Join(keys, "\n")+"\n"), 0)
}

// StagedUploads returns the keys of the uploads that a staged restore references.
func StagedUploads(ctx context.Context, at storage.Location) (keys map[string]bool, err error) {
	keys = make(map[string]bool)
	err = storage.ReadBackup(storage.StagedDatabase(at), func(q storage.Querier) error {
		uploads, err := filedb.Blobs(ctx, q)
		for _, u := range uploads {
			keys[u.Key] = true
		}
		return err
	})
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return keys, err
}

// CancelRestore discards a staged restore, and the deleted uploads that it has brought back.
func (s Server) CancelRestore(ctx context.Context) error {
	return s.cancelRestore(ctx, map[string]any{"via": "cli"})
}

func (s Server) cancelRestore(ctx context.Context, details map[string]any) error {
	if _, pending := storage.PendingRestore(s.Database); !pending {
		return ErrNotStaged
	}
	added, _ := os.ReadFile(storage.RestoreNotes(s.Database)) // absent if there are none
	if err := storage.CancelRestore(s.Database); errors.Is(err, fs.ErrNotExist) {
		return ErrNotStaged
	} else if err != nil {
		return err
	}
	s.auditLive(ctx, "server.restore_cancelled", details)
	if len(added) == 0 {
		return nil
	}
	return storage.Peek(s.Database, func(db *storage.DB) error {
		current, err := referenced(ctx, db)
		for key := range strings.FieldsSeq(string(added)) {
			if o := s.Uploads.object(key); err == nil && !current[key] {
				err = o.store.remove(ctx, o.name)
			}
		}
		return err
	})
}

// ApplyRestore switches to a staged restore, or discards an expired one. A server calls it before it reads its keys.
func (s Server) ApplyRestore(ctx context.Context, log *slog.Logger) error {
	s.discardExpired(ctx, log)
	return storage.ApplyRestore(s.Database, log)
}

func (s Server) discardExpired(ctx context.Context, log *slog.Logger) (discarded bool) {
	expires, pending := storage.PendingRestore(s.Database)
	if !pending || time.Now().Before(expires) {
		return false
	}
	log.Warn("staged restore expired and was discarded", "hint", "run hubbub restore again, and restart the server")
	if err := s.cancelRestore(ctx, map[string]any{"expired": true}); err != nil {
		log.Warn("failed to clean up after the expired restore", "err", err)
	}
	return true
}

// WatchRestore logs when a restore is staged or cancelled, and discards it when it expires, until ctx is done.
func (s Server) WatchRestore(ctx context.Context, log *slog.Logger) {
	var logged time.Time
	for task.Sleep(ctx, watchInterval) == nil {
		expires, pending := storage.PendingRestore(s.Database)
		switch {
		case s.discardExpired(ctx, log):
			expires = time.Time{}
		case pending && !expires.Equal(logged):
			log.Warn("restore staged: the next start replaces the database with a backup", "expires", expires,
				"hint", "restart the server, or run hubbub restore --cancel")
		case !pending && !logged.IsZero():
			log.Info("staged restore cancelled")
		}
		logged = expires
	}
}
