package blob

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// Mirror incrementally copies blobs between directories, even while a server uses from. On the same file system it uses
// hard links. With prune, it removes blobs that from lacks. own, if not nil, is called for each new file and directory.
func Mirror(from, to string, prune bool, own func(path string) error) error {
	inSource := make(map[string]bool)
	err := filepath.WalkDir(from, func(path string, d fs.DirEntry, err error) error {
		name, _ := filepath.Rel(from, path) // it is below from
		switch {
		case errors.Is(err, fs.ErrNotExist) && path != from:
			return nil // it was deleted just now
		case err != nil:
			return err
		case name == incoming:
			return fs.SkipDir
		}
		inSource[name] = true
		target := filepath.Join(to, name)
		if _, err := os.Lstat(target); err == nil {
			return nil
		}
		if d.IsDir() {
			err = os.MkdirAll(target, 0o700)
		} else {
			err = duplicate(path, target)
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err == nil && own != nil {
			err = own(target)
		}
		return err
	})
	if err != nil || !prune {
		return err
	}
	return filepath.WalkDir(to, func(path string, d fs.DirEntry, err error) error {
		name, _ := filepath.Rel(to, path)
		if err != nil || d.IsDir() || inSource[name] {
			return err
		}
		return os.Remove(path) //nolint:gosec // nobody but the server's own user writes there
	})
}

// duplicate links or copies a file atomically.
func duplicate(from, to string) error {
	if os.Link(from, to) == nil {
		return nil
	}
	in, err := os.Open(from) //nolint:gosec // operator-supplied path
	if err != nil {
		return err
	}
	defer in.Close() //nolint:errcheck // it was read
	partial := to + ".partial"
	out, err := os.OpenFile(partial, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600) //nolint:gosec // the same
	if err != nil {
		return err
	}
	defer os.Remove(partial) //nolint:errcheck // is gone after success
	_, err = io.Copy(out, in)
	if err := errors.Join(err, out.Sync(), out.Close()); err != nil {
		return err
	}
	return os.Rename(partial, to)
}
