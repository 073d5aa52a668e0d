package backup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"hubbub/internal/storage/blob"
)

// Names in a repository. Nothing else there is touched.
const (
	nameLayout    = "hubbub-20060102-150405" // a verified backup, by its time in UTC
	partial       = "hubbub-partial"         // in a folder, the one that is being written or deleted
	incomplete    = "hubbub-incomplete"      // where earlier releases left a backup that lacked uploads
	sharedUploads = "hubbub-files"           // in a bucket, the uploads of all backups
	databaseFile  = "hubbub.db"              // in each backup
	partialMark   = "partial"                // in a bucket's backup, while it is being written or deleted
)

// Repository is a folder or a bucket with backups.
type Repository struct{ store store }

// OpenRepository takes a value of --backups. It neither changes nor contacts the location.
func OpenRepository(location string) (*Repository, error) {
	if !IsURL(location) {
		return &Repository{folder{root: location}}, nil
	}
	b, err := blob.ParseBucket(location)
	if err != nil {
		return nil, err
	}
	return &Repository{bucket{b}}, nil
}

// String describes the location, without credentials.
func (r *Repository) String() string { return strings.TrimSuffix(r.store.path(""), "/") }

// Absent reports whether the repository is a folder that does not exist, as when its disk is not mounted.
func (r *Repository) Absent() bool {
	f, local := r.store.(folder)
	_, err := os.Stat(f.root)
	return local && errors.Is(err, fs.ErrNotExist)
}

// timeOf parses a backup's name.
func timeOf(name string) (at time.Time, ok bool) {
	at, err := time.Parse(nameLayout, name)
	return at, err == nil && at.Format(nameLayout) == name
}

// names returns the folders that are named like backups, newest first.
func (r *Repository) names(ctx context.Context) (names []string, err error) {
	switch s := r.store.(type) {
	case folder:
		entries, err := os.ReadDir(s.root)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		for _, entry := range entries {
			names = append(names, entry.Name())
		}
	case bucket:
		objects, err := s.List(ctx, "hubbub-", false)
		if err != nil {
			return nil, err
		}
		for _, o := range objects {
			names = append(names, strings.TrimSuffix(o.Key, "/"))
		}
	}
	names = slices.DeleteFunc(names, func(name string) bool { _, ok := timeOf(name); return !ok })
	slices.Sort(names)
	slices.Reverse(names)
	return slices.Compact(names), nil
}

// List returns the backups without verifying them: newest first, but those dated in the future last.
func (r *Repository) List(ctx context.Context) (backups []*Backup, err error) {
	names, err := r.names(ctx)
	if err != nil {
		return nil, err
	}
	var future []*Backup
	for _, name := range names {
		switch b, err := r.get(ctx, name); {
		case err != nil:
			return nil, err
		case b == nil:
		case b.InFuture():
			future = append(future, b)
		default:
			backups = append(backups, b)
		}
	}
	return append(backups, future...), nil
}

// get returns nil if there is no finished backup of that name.
func (r *Repository) get(ctx context.Context, name string) (*Backup, error) {
	b := newBackup(r.store, path.Join(name, databaseFile))
	if _, remote := r.store.(bucket); remote {
		if unfinished, err := (object{r.store, path.Join(name, partialMark)}).exists(ctx); unfinished || err != nil {
			return nil, err
		}
	}
	if err := b.describe(ctx); err != nil {
		return nil, err
	}
	if b.Legacy {
		if found, err := b.database.exists(ctx); !found {
			return nil, err
		}
	}
	b.Time, _ = timeOf(name)
	b.in = r
	return b, nil
}

// Name returns the backup's name in its repository, or "" for a single file.
func (b *Backup) Name() string {
	if b.in == nil {
		return ""
	}
	return path.Dir(b.database.name)
}

// Add makes a backup of a server. It is listed only after it is verified.
func (r *Repository) Add(ctx context.Context, s Server, progress Progress) (Result, error) {
	if f, ok := r.store.(folder); ok {
		f.owner = r.ownerFor(ctx, s)
		r = &Repository{f}
		if err := f.makeFolder(f.root); err != nil {
			return Result{}, err
		}
		unlock, err := lockFolder(f.root)
		if err != nil {
			return Result{}, err
		}
		defer unlock()
	}
	earlier, err := r.List(ctx)
	if err != nil {
		return Result{}, err
	}
	names, err := r.names(ctx)
	if err != nil {
		return Result{}, err
	}
	now := time.Now().UTC()
	if len(earlier) > 0 && earlier[0].Time.After(now) && earlier[0].Time.Sub(now) < time.Minute {
		now = earlier[0].Time // several within a second, or a node with another clock: the new one must sort first
	}
	for slices.Contains(names, now.Format(nameLayout)) {
		now = now.Add(time.Second)
	}
	w := &writer{Server: s, earlier: earlier, progress: progress}
	if f, ok := r.store.(folder); ok {
		w.earlier = append(w.earlier, &Backup{Legacy: true, database: object{f, path.Join(incomplete, databaseFile)}})
		return r.addToFolder(ctx, f, w, now)
	}
	return r.addToBucket(ctx, w, now)
}

// ownerFor returns the server's user if root adds to the folder that the server rotates, and otherwise nil.
func (r *Repository) ownerFor(ctx context.Context, s Server) *owner {
	own, err := os.Stat(r.String())
	scheduled, scheduledErr := os.Stat(s.Backups)
	if r.String() != filepath.Clean(s.Backups) && (err != nil || scheduledErr != nil || !os.SameFile(own, scheduled)) {
		return nil
	}
	// Its own backups show that user best: systemd may map the owner of the data folder to another.
	names, _ := r.names(ctx) // Add reports the error
	for _, name := range names {
		if of := ownerOf(r.store.path(name)); of != nil && of.uid != 0 {
			return of
		}
	}
	return ownerOf(s.Data)
}

func (r *Repository) addToFolder(ctx context.Context, f folder, w *writer, now time.Time) (Result, error) {
	work := f.path(partial)
	if err := os.RemoveAll(work); err != nil {
		return Result{}, err
	}
	if err := f.makeFolder(work); err != nil {
		return Result{}, err
	}
	defer os.RemoveAll(work) //nolint:errcheck // the next attempt reports it
	w.to = newBackup(f, path.Join(partial, databaseFile))
	m, result, err := w.write(ctx, w.to.String(), now)
	if err != nil {
		return result, err
	}
	if err := errors.Join(f.owner.give(w.to.String()), m.write(ctx, w.to.manifest), syncAll(w.to.String()+FilesSuffix),
		syncFolder(work)); err != nil {
		return result, err
	}
	name := now.Format(nameLayout)
	if err := os.Rename(work, f.path(name)); err != nil {
		return result, err
	}
	named := newBackup(f, path.Join(name, databaseFile))
	w.to.database, w.to.manifest, w.to.in = named.database, named.manifest, r
	return result, syncFolder(f.root) // before rotation deletes an older one
}

func (r *Repository) addToBucket(ctx context.Context, w *writer, now time.Time) (result Result, err error) {
	name := now.Format(nameLayout)
	work, remove, err := scratchFolder()
	if err != nil {
		return result, err
	}
	defer remove() //nolint:errcheck // the next run removes a leftover
	if err := r.mark(ctx, name); err != nil {
		return result, fmt.Errorf("write to %s: %w", r, err)
	}
	defer func() {
		if err != nil {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanupTimeout)
			defer cancel()
			_ = r.delete(ctx, name) // otherwise rotation does it
		}
	}()
	w.to = newBackup(r.store, path.Join(name, databaseFile))
	w.to.in = r
	m, result, err := w.write(ctx, work.path(databaseFile), now)
	if err != nil {
		return result, err
	}
	err = w.progress.During("uploading the database", func() error {
		file, err := work.open(ctx, databaseFile)
		if err != nil {
			return err
		}
		defer file.Close() //nolint:errcheck // it was read
		if err := r.store.put(ctx, w.to.database.name, file, m.Database.Size); err != nil {
			return fmt.Errorf("write to %s: %w", r, err)
		}
		return w.to.database.readBack(ctx, m.Database)
	})
	if err == nil {
		err = m.write(ctx, w.to.manifest)
	}
	if err != nil {
		return result, err
	}
	if err := r.store.remove(ctx, path.Join(name, partialMark)); err != nil {
		return result, fmt.Errorf("delete in %s, which its key must be allowed to: %w", r, err)
	}
	return result, nil
}

// cleanupTimeout limits the work after an interruption, which delays a shutdown.
const cleanupTimeout = 500 * time.Millisecond

func (r *Repository) mark(ctx context.Context, name string) error {
	return r.store.put(ctx, path.Join(name, partialMark), strings.NewReader("This is not a complete backup.\n"), 0)
}
