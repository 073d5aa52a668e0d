package blob

import (
	"context"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/minio/minio-go/v7"
)

// Lister is a store whose blobs can be enumerated.
type Lister interface {
	// EachKey calls visit with the key of each complete blob.
	EachKey(ctx context.Context, visit func(key string) error) error
	Get(ctx context.Context, key string, offset int64) (io.ReadCloser, error)
	// Locate returns the path or URL of a blob, without credentials.
	Locate(key string) string
}

// FolderAt returns a folder for reading. Unlike [OpenFolder], it leaves a running server's incomplete files alone.
func FolderAt(path string) Lister { return &Folder{path: path} }

// EachKey implements Lister.
func (f *Folder) EachKey(ctx context.Context, visit func(key string) error) error {
	return eachBlob(f.path, func(path string) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		return visit(filepath.Base(path))
	})
}

// Locate implements Lister.
func (f *Folder) Locate(key string) string { return f.file(key) }

// EachKey implements Lister. It skips subfolders, which may hold backups.
func (b *Bucket) EachKey(ctx context.Context, visit func(key string) error) error {
	prefix := strings.TrimPrefix(b.folder+"/", "/")
	for object := range b.client.ListObjectsIter(ctx, b.name, minio.ListObjectsOptions{Prefix: prefix}) {
		if object.Err != nil {
			return fmt.Errorf("list %s: %w", b, unavailable(object.Err))
		}
		if key := strings.TrimPrefix(object.Key, prefix); key != "" && !strings.Contains(key, "/") {
			if err := visit(key); err != nil {
				return err
			}
		}
	}
	return ctx.Err() // the listing ends silently with its context
}

// Locate implements Lister.
func (b *Bucket) Locate(key string) string { return b.String() + "/" + key }
