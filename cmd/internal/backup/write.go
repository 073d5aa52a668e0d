package backup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"hubbub/internal/storage"
	"hubbub/internal/storage/transfer"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/files/filedb"
)

// Server is what is backed up or restored.
type Server struct {
	Database storage.Location
	Uploads  *Uploads
	// Data is the data folder, which has the keys and certificates.
	Data string
	// Backups is where its scheduled backups are, if anywhere.
	Backups string
	// Settings are files with the configuration, by name. A restore does not apply them, but leaves a copy.
	Settings map[string]string
}

// Result describes a new, verified backup.
type Result struct {
	*Backup

	// All counts the uploads, and Copied those that the previous backup lacked.
	All, Copied int
	// Lacking are the uploads that the backup lacks.
	Lacking []Problem
	// Rescued are bad on the server, and were taken from an earlier backup.
	Rescued []Problem
	// Gone were deleted on the server before they could be copied. The backup has their messages without them.
	Gone []Problem
	// SearchDamaged is true if the server's search index is damaged. The backup has a new one.
	SearchDamaged bool
}

// isKey reports whether a file of the data folder belongs in a backup: the key that signs invitations, the address in
// them, the ACME account, or a certificate. The keys of sessions and push are in the database.
func isKey(name string) bool {
	certificate, _ := filepath.Match("certificate-*.pem", name)
	return certificate || name == invitationKeyFile || name == "address" || name == "account.pem"
}

const invitationKeyFile = "api-key"

func (s Server) readKeys() (map[string]string, error) {
	entries, err := os.ReadDir(s.Data)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	keys := make(map[string]string)
	for _, entry := range entries {
		if isKey(entry.Name()) {
			content, err := os.ReadFile(filepath.Join(s.Data, entry.Name()))
			if err != nil {
				return nil, err
			}
			keys[entry.Name()] = string(content)
		}
	}
	return keys, nil
}

// writer makes one backup.
type writer struct {
	Server

	to       *Backup
	earlier  []*Backup // newest first
	progress Progress

	previous *Backup   // the newest of earlier with an intact manifest; may be nil
	known    *manifest // its manifest
	outages  atomic.Int32
	copied   atomic.Int64
}

// write leaves the verified database in snapshot, and the uploads in their places. The caller moves the database to
// its place, and writes the manifest.
func (w *writer) write(ctx context.Context, snapshot string, now time.Time) (*manifest, Result, error) {
	m := &manifest{settings: w.Settings, header: header{
		Format: format, Time: now.UTC().Truncate(time.Second), Postgres: w.Database.Postgres != "",
	}}
	var err error
	if m.keys, err = w.readKeys(); err != nil {
		return nil, Result{}, fmt.Errorf("back up the keys: %w", err)
	}
	if err := w.snapshot(ctx, snapshot); err != nil {
		return nil, Result{}, fmt.Errorf("back up the database %s: %w", w.Database, err)
	}
	if err := storage.CheckBackup(ctx, snapshot); err != nil {
		return nil, Result{}, fmt.Errorf("back up the database %s: %w: run hubbub doctor", w.Database, err)
	}
	m.identity = identify(ctx, snapshot)
	result, err := w.copyUploads(ctx, snapshot, m)
	if err != nil {
		return nil, Result{}, fmt.Errorf("back up uploaded files: %w", err)
	}
	err = w.progress.During("verifying the database", func() (err error) {
		if result.SearchDamaged, err = verifySnapshot(ctx, snapshot); err == nil {
			m.Database, err = object{folder{}, snapshot}.check(ctx, anyContent)
		}
		return err
	})
	m.header.Uploads = result.All
	m.Missing, m.Damaged, m.Deleted = len(result.Lacking), len(result.Rescued), len(result.Gone)
	m.Health.Uploads = Summarize(slices.Concat(result.Lacking, result.Rescued))
	w.to.Time, w.to.Health, w.to.identity = m.Time, m.Health, m.identity
	return m, result, err
}

// verifySnapshot rebuilds the search index if only that is damaged, since it is derived from the messages.
func verifySnapshot(ctx context.Context, file string) (rebuilt bool, err error) {
	failure := storage.VerifyBackup(ctx, file)
	if failure == nil {
		return false, nil
	}
	err = storage.EditBackup(file, func(db *storage.DB) error {
		damage, err := db.CheckIntegrity(ctx)
		if err != nil || len(damage.Data) > 0 || len(damage.Search) == 0 {
			return failure
		}
		return postdb.RebuildIndex(ctx, db, func(int64, int64) {})
	})
	if err != nil || storage.VerifyBackup(ctx, file) != nil {
		return false, fmt.Errorf("%w: run hubbub doctor", failure)
	}
	return true, nil
}

func (w *writer) snapshot(ctx context.Context, file string) error {
	if w.Database.Postgres == "" {
		info, err := os.Stat(w.Database.File)
		if err == nil {
			err = checkSpace(filepath.Dir(file), info.Size())
		}
		if err != nil {
			return err
		}
		return w.progress.During("copying the database", func() error { return storage.Backup(ctx, w.Database, file) })
	}
	if err := checkSpace(filepath.Dir(file), 0); err != nil {
		return err
	}
	if err := transfer.Export(ctx, w.Database.Postgres, file, w.progress.report); err != nil {
		return err
	}
	return edit(ctx, file, func(q storage.Querier) error { return forgetSchedules(ctx, q) })
}

func edit(ctx context.Context, file string, change func(storage.Querier) error) error {
	return storage.EditBackup(file, func(db *storage.DB) error { return db.Write(ctx, change) })
}

func (w *writer) copyUploads(ctx context.Context, snapshot string, m *manifest) (result Result, err error) {
	var uploads []Upload
	if err := storage.ReadBackup(snapshot, func(q storage.Querier) (err error) {
		uploads, err = filedb.Blobs(ctx, q)
		return err
	}); err != nil {
		return result, err
	}
	if err := w.findPrevious(ctx, m.identity); err != nil {
		return result, err
	}
	scheduled := w.addScheduled(ctx, m.identity)
	entries, reasons := make([]entry, len(uploads)), make([]string, len(uploads))
	err = w.progress.each(ctx, "copying uploads", len(uploads), func(ctx context.Context, i int) (err error) {
		known := w.known.expect(uploads[i])
		if known.SHA256 == "" {
			known.digest = scheduled.expect(uploads[i]).digest
		}
		entries[i], reasons[i], err = w.copyUpload(ctx, known)
		return err
	})
	if err != nil {
		return result, err
	}
	m.uploads = make(map[string]entry, len(entries))
	for _, e := range entries {
		m.uploads[e.Key] = e
	}
	all := problemsOf(uploads, reasons)
	problems, err := w.withoutDeleted(ctx, snapshot, m, all)
	result = Result{Backup: w.to, All: len(m.uploads), Copied: int(w.copied.Load())}
	result.Gone = slices.DeleteFunc(all, func(p Problem) bool { return m.uploads[p.Key].Key != "" })
	for _, p := range problems {
		if m.uploads[p.Key].Problem != "" {
			result.Lacking = append(result.Lacking, p)
		} else {
			result.Rescued = append(result.Rescued, p)
		}
	}
	return result, err
}

func (w *writer) findPrevious(ctx context.Context, own identity) error {
	for _, b := range w.earlier {
		if b.Legacy || b.Server != own.Server && b.Server != "" {
			continue
		}
		m, err := readManifest(ctx, b.manifest, true)
		if err == nil {
			w.previous, w.known = b, m
		}
		if damageOf(err) == "" {
			return err
		}
	}
	return nil
}

// addScheduled lets a backup to another place use the server's scheduled ones: it returns the newest manifest, for its
// hashes, and makes them a source of damaged uploads. It returns nil if there is none, or they are unavailable.
func (w *writer) addScheduled(ctx context.Context, own identity) *manifest {
	r, err := OpenRepository(w.Backups)
	if w.Backups == "" || err != nil {
		return nil
	}
	if w.previous != nil && w.previous.in != nil && w.previous.in.String() == r.String() {
		return nil
	}
	backups, _ := r.List(ctx)
	var newest *manifest
	if slices.ContainsFunc(backups, func(b *Backup) bool {
		newest, _ = b.wholeManifest(ctx)
		return newest != nil && !b.foreign(own)
	}) {
		w.earlier = append(w.earlier, backups...)
		return newest
	}
	return nil
}

// withoutDeleted drops the problems of files that were deleted after the snapshot. Those that could not be copied are
// deleted in the snapshot too.
func (w *writer) withoutDeleted(
	ctx context.Context, snapshot string, m *manifest, problems []Problem,
) (left []Problem, err error) {
	if len(problems) == 0 {
		return nil, nil
	}
	var current map[string]bool
	if err := storage.Peek(w.Database, func(db *storage.DB) (err error) {
		current, err = referenced(ctx, db)
		return err
	}); err != nil {
		return nil, err
	}
	err = edit(ctx, snapshot, func(q storage.Querier) error {
		for _, p := range problems {
			if current[p.Key] {
				left = append(left, p)
			} else if m.uploads[p.Key].Problem != "" {
				delete(m.uploads, p.Key)
				if err := filedb.Expire(ctx, q, p.File); err != nil {
					return err
				}
			}
		}
		return nil
	})
	return left, err
}

// copyUpload takes an upload from the previous backup, else from the server, else from any earlier backup. damage says
// what is wrong with the server's file.
func (w *writer) copyUpload(ctx context.Context, known entry) (e entry, damage string, err error) {
	e = entry{Key: known.Key, digest: known.digest}
	source, to := w.Uploads.object(e.Key), w.to.places(e.Key)[0]
	if known.Problem == "" {
		if e.Tag, err = reuse(ctx, w.previous.places(e.Key)[0], to, known); err == nil {
			e.SourceTag, damage = w.checkSource(ctx, source, known)
			return e, damage, nil
		} else if damageOf(err) == "" {
			return e, "", err
		}
	}
	var got digest
	var tag string
	err = w.fromSource(func() (err error) {
		if tag, err = source.stat(ctx, e.digest); err == nil {
			got, err = source.copyTo(ctx, to, e.digest)
		}
		return err
	})
	if damage = damageOf(err); damage != "" {
		tag = ""
		_, got, err = firstCopy(w.earlier, e.Key, func(o object) (digest, error) { return o.copyTo(ctx, to, e.digest) })
		if damageOf(err) != "" {
			e.Problem = damage
			return e, damage, nil
		}
	}
	if err != nil {
		return e, "", err
	}
	w.copied.Add(1)
	e.digest, e.SourceTag = got, tag
	if _, remote := to.store.(bucket); remote {
		e.Tag, err = to.stat(ctx, got)
	}
	return e, damage, err
}

// reuse shares the previous backup's copy if that is intact. A bucket's is read only if it was written since, because
// downloads cost money and S3 stores check their own disks.
func reuse(ctx context.Context, from, to object, known entry) (tag string, err error) {
	local, isLocal := to.store.(folder)
	if !isLocal {
		if tag, err = to.stat(ctx, known.digest); err != nil || tag == known.Tag {
			return tag, err
		}
	}
	if _, err := from.check(ctx, known.digest); err != nil || from == to {
		return tag, err
	}
	if local.link(from.String(), to.name) != nil { // the file system has no hard links
		_, err = from.copyTo(ctx, to, known.digest)
	}
	return "", err
}

// checkSource looks for damage in a file that needs no copying. It reads the file only if that was written since the
// previous backup.
func (w *writer) checkSource(ctx context.Context, source object, known entry) (tag, damage string) {
	err := w.fromSource(func() (err error) {
		if tag, err = source.stat(ctx, known.digest); err == nil && tag != known.SourceTag {
			_, err = source.check(ctx, known.digest)
		}
		return err
	})
	switch damage = damageOf(err); {
	case err == nil:
		return tag, ""
	case damage == reasonUnavailable:
		return known.SourceTag, ""
	}
	return "", damage
}

const (
	reasonUnavailable = "the file storage was unavailable"
	// maxOutages is the number of failures in a row after which the server's file storage is left alone.
	maxOutages = 2 * workers
)

// fromSource tries read twice, and then turns an outage of the server's file storage into damage: the database and the
// other uploads are worth backing up without it.
func (w *writer) fromSource(read func() error) error {
	for attempt := 0; attempt < 2 && w.outages.Load() < maxOutages; attempt++ {
		err := read()
		if _, outage := errors.AsType[unreadableError](err); !outage {
			w.outages.Store(0)
			return err
		}
		w.outages.Add(1)
	}
	return &damageError{reasonUnavailable}
}
