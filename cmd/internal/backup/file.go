package backup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"hubbub/internal/storage"
)

// WriteFile writes a backup to file, and to a folder next to it. An existing backup stays intact until the new one is
// verified, and its uploads are reused.
func (s Server) WriteFile(ctx context.Context, file string, progress Progress) (Result, error) {
	file = followLink(file)
	if err := s.prepareFile(ctx, file); err != nil {
		return Result{}, err
	}
	files := file + FilesSuffix
	unlock, err := lockFolder(files)
	if err != nil {
		return Result{}, err
	}
	defer unlock()
	parent := folder{root: filepath.Dir(file)}
	old, b := newBackup(parent, filepath.Base(file)), newBackup(parent, filepath.Base(file))
	if err := old.describe(ctx); err != nil {
		return Result{}, err
	}
	if old.manifest != b.manifest { // the last run was killed between its two renames
		if err := os.Rename(old.manifest.String(), b.manifest.String()); err != nil {
			return Result{}, err
		}
		old.manifest = b.manifest
	}
	snapshot := file + storage.PartialSuffix
	defer os.Remove(snapshot) //nolint:errcheck // is gone after success
	defer os.Remove(files)    //nolint:errcheck // only if a first attempt left it empty
	w := &writer{Server: s, to: b, earlier: []*Backup{old}, progress: progress}
	m, result, err := w.write(ctx, snapshot, time.Now())
	if err != nil {
		return result, err
	}
	if err := errors.Join(m.write(ctx, b.nextManifest()), syncAll(files)); err != nil {
		return result, err
	}
	if err := os.Rename(snapshot, file); err != nil {
		return result, err
	}
	if err := syncFolder(parent.root); err != nil {
		return result, err
	}
	if err := os.Rename(b.nextManifest().String(), b.manifest.String()); err != nil {
		return result, err
	}
	return result, errors.Join(prune(files, m), syncFolder(files))
}

// followLink returns the target of a symbolic link, next to which a backup's uploads are. The target may not exist.
func followLink(file string) string {
	if resolved, err := filepath.EvalSymlinks(file); err == nil && isLink(file) {
		return resolved
	}
	target, err := os.Readlink(file)
	switch {
	case err != nil:
		return file
	case filepath.IsAbs(target):
		return target
	}
	return filepath.Join(filepath.Dir(file), target)
}

func isLink(file string) bool {
	_, err := os.Readlink(file)
	return err == nil
}

// prepareFile refuses a file that cannot be a backup, and creates its folder.
func (s Server) prepareFile(ctx context.Context, file string) error {
	if err := storage.CheckDistinct(s.Database.File, file); err != nil {
		return err
	}
	if info, err := os.Stat(file); err == nil && !info.Mode().IsRegular() {
		return fmt.Errorf("%s is not a regular file", file)
	} else if err == nil && info.Size() > 0 {
		if err := s.checkReplaceable(ctx, file); err != nil {
			return err
		}
	}
	if _, err := os.Stat(filepath.Dir(file)); errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("the folder %s does not exist", filepath.Dir(file))
	}
	files := file + FilesSuffix
	existing, err := os.Stat(files)
	if live, liveErr := os.Stat(s.Uploads.String()); err == nil && liveErr == nil && os.SameFile(existing, live) {
		// Earlier releases copied a symbolic link instead of the uploads behind it.
		if _, err := os.Readlink(files); err != nil {
			return fmt.Errorf("%s is the server's own folder of uploads", files)
		}
		if err := os.Remove(files); err != nil {
			return err
		}
	}
	return folder{}.makeFolder(files)
}

// checkReplaceable accepts only an earlier backup of this server. A server that has lost its disk starts empty, and
// must not replace the backup that would bring it back.
func (s Server) checkReplaceable(ctx context.Context, file string) error {
	const advice = "so it was not replaced: name another file, or delete this one"
	if storage.HasServed(file) {
		return fmt.Errorf("%s is the database of a server, %s", file, advice)
	}
	old := newBackup(folder{root: filepath.Dir(file)}, filepath.Base(file))
	if err := old.describe(ctx); err != nil {
		return err
	}
	if old.Legacy && storage.CheckBackup(ctx, file) != nil { // with a manifest, it is a damaged backup
		return fmt.Errorf("%s is not a backup that this version can read, %s", file, advice)
	}
	if own, err := s.identity(ctx); err == nil && old.foreign(own) {
		return fmt.Errorf("%s is a backup of another server's data, %s", file, advice)
	}
	return nil
}

// prune deletes the uploads that the manifest does not list, and nothing that is not laid out like one.
func prune(files string, m *manifest) error {
	shards, err := os.ReadDir(files)
	for _, shard := range shards {
		if !shard.IsDir() || len(shard.Name()) != 2 {
			continue
		}
		path := filepath.Join(files, shard.Name())
		entries, failed := os.ReadDir(path)
		err = errors.Join(err, failed)
		for _, e := range entries {
			_, listed := m.uploads[e.Name()]
			if !listed && strings.HasPrefix(strings.TrimPrefix(e.Name(), temporaryPrefix), shard.Name()) {
				err = errors.Join(err, os.Remove(filepath.Join(path, e.Name())))
			}
		}
		_ = os.Remove(path) // if it is empty
	}
	return err
}
