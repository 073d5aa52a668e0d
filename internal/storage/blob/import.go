package blob

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/minio/minio-go/v7"
	"golang.org/x/sync/errgroup"
)

// importWorkers is the number of concurrent uploads.
const importWorkers = 4

// ErrNotEmpty means that a bucket has objects that an import did not put there.
var ErrNotEmpty = errors.New("the bucket is not empty")

// Import uploads the blobs of a [Folder]'s directory, and reads each back to verify it. Blobs that an interrupted import
// has uploaded are only verified; any other object fails with ErrNotEmpty. It does not change the directory. progress
// is called with the number of verified blobs, by one goroutine at a time.
func (b *Bucket) Import(ctx context.Context, folder string, progress func(done, total int64)) (total int64, err error) {
	if err := b.checkOnlyHas(ctx, folder); err != nil {
		return 0, err
	}
	if err := eachBlob(folder, func(string) error { total++; return nil }); err != nil {
		return 0, err
	}
	var mu sync.Mutex
	var done int64
	workers, ctx := errgroup.WithContext(ctx)
	workers.SetLimit(importWorkers)
	err = eachBlob(folder, func(path string) error {
		workers.Go(func() error {
			if err := b.importFile(ctx, path); err != nil {
				return fmt.Errorf("%s: %w", path, err)
			}
			mu.Lock()
			defer mu.Unlock()
			done++
			progress(done, total)
			return nil
		})
		return ctx.Err()
	})
	if failed := workers.Wait(); failed != nil {
		err = failed
	}
	return total, err
}

// eachBlob visits the files of a Folder's directory, which may not exist.
func eachBlob(folder string, visit func(path string) error) error {
	// The trailing separator follows a symbolic link, as to another disk.
	return filepath.WalkDir(folder+string(filepath.Separator), func(path string, d fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrNotExist) && d == nil:
			return nil
		case err != nil:
			return err
		case d.IsDir() && (d.Name() == incoming || d.Name() == "lost+found"):
			return fs.SkipDir
		case d.IsDir() || path != Path(folder, d.Name()):
			return nil
		}
		return visit(path)
	})
}

// checkOnlyHas fails if the bucket has an object that folder lacks.
func (b *Bucket) checkOnlyHas(ctx context.Context, folder string) error {
	prefix := strings.TrimPrefix(b.folder+"/", "/")
	for object := range b.client.ListObjectsIter(ctx, b.name, minio.ListObjectsOptions{Prefix: prefix, Recursive: true}) {
		if object.Err != nil {
			return fmt.Errorf("list %s: %w", b, unavailable(object.Err))
		}
		key := strings.TrimPrefix(object.Key, prefix)
		if key == "" || strings.HasSuffix(key, "/") {
			continue // S3 consoles create such objects as folders
		}
		if _, err := os.Stat(Path(folder, key)); err != nil || strings.Contains(key, "/") {
			return fmt.Errorf("%w: it has the object %q", ErrNotEmpty, object.Key)
		}
	}
	return ctx.Err()
}

func (b *Bucket) importFile(ctx context.Context, path string) error {
	file, err := os.Open(path) //nolint:gosec // in the server's own folder
	if err != nil {
		return err
	}
	defer file.Close() //nolint:errcheck // it was read
	want, err := digest(file)
	if err != nil {
		return err
	}
	key := filepath.Base(path)
	stored, err := b.Get(ctx, key, 0)
	if errors.Is(err, ErrNotFound) {
		if err = b.Put(ctx, key, file); err == nil {
			stored, err = b.Get(ctx, key, 0)
		}
	}
	if err != nil {
		return err
	}
	defer stored.Close() //nolint:errcheck // it was read
	got, err := digest(stored)
	if err == nil && !bytes.Equal(got, want) {
		err = fmt.Errorf("the object %s in %s has other content: delete it", key, b)
	}
	return err
}

func digest(r io.Reader) ([]byte, error) {
	hash := sha256.New()
	_, err := io.Copy(hash, r)
	return hash.Sum(nil), err
}
