package blob

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"hubbub/internal/storage/disk"
)

const (
	// incoming is the subdirectory for incomplete files.
	incoming = "incoming"
	// reserve is the disk space left free for the database, in bytes.
	reserve = 1 << 30
)

// Folder is a Store on this machine's disk.
type Folder struct {
	path    string
	reserve uint64
}

// OpenFolder creates the directory if necessary and removes leftover incomplete files.
func OpenFolder(path string) (*Folder, error) {
	if err := CheckLink(path); err != nil {
		return nil, err
	}
	if err := os.RemoveAll(filepath.Join(path, incoming)); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(filepath.Join(path, incoming), 0o700); err != nil {
		return nil, err
	}
	return &Folder{path: path, reserve: reserve}, nil
}

// CheckLink returns an error if path is a dangling symbolic link, as when its disk is not mounted.
func CheckLink(path string) error {
	if target, err := os.Readlink(path); err == nil {
		if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("%s links to %s, which does not exist: mount or create it, or remove the link",
				path, target)
		}
	}
	return nil
}

// String implements Store.
func (f *Folder) String() string { return f.path }

// Create implements Store.
func (f *Folder) Create() (*os.File, error) {
	if free, _, err := disk.Space(f.path); err == nil && free < f.reserve {
		return nil, fmt.Errorf("%w: the disk of %s has less than %d MiB left", ErrFull, f.path, f.reserve>>20)
	}
	return os.CreateTemp(filepath.Join(f.path, incoming), "")
}

// file returns a blob's path. Blobs are sharded, since one directory would be slow to list.
func (f *Folder) file(key string) string { return Path(f.path, key) }

// Path is the file of a blob in a folder.
func Path(folder, key string) string {
	return filepath.Join(folder, key[:min(len(key), 2)], filepath.Base(key))
}

// Put implements Store.
func (f *Folder) Put(_ context.Context, key string, from *os.File) error {
	// The blob must be durable before the database refers to it.
	if err := from.Sync(); err != nil {
		return asFull(err)
	}
	to := f.file(key)
	folder := filepath.Dir(to)
	made := os.Mkdir(folder, 0o700)
	if made != nil && !errors.Is(made, fs.ErrExist) {
		return asFull(made)
	}
	if err := os.Rename(from.Name(), to); err != nil {
		return asFull(err)
	}
	// A new entry is durable once its directory is synced (fsync(2)).
	if err := syncFolder(folder); err != nil || made != nil {
		return err
	}
	return syncFolder(f.path)
}

func syncFolder(path string) error {
	folder, err := os.Open(path) //nolint:gosec // it is one of the store's own
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}

func asFull(err error) error {
	if errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) {
		return fmt.Errorf("%w: %w", ErrFull, err)
	}
	return err
}

// Get implements Store.
func (f *Folder) Get(_ context.Context, key string, offset int64) (io.ReadCloser, error) {
	file, err := os.Open(f.file(key))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, ErrNotFound
	}
	if err != nil {
		return nil, err
	}
	if _, err := file.Seek(offset, io.SeekStart); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

// Delete implements Store.
func (f *Folder) Delete(_ context.Context, key string) error {
	err := os.Remove(f.file(key))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
