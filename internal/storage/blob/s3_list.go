package blob

import (
	"context"
	"fmt"
	"path"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
)

// Object describes an object of a Bucket.
type Object struct {
	Key      string // ends in a slash for a folder
	Size     int64
	Modified time.Time
	ETag     string
}

// Stat describes an object. The key may have slashes.
func (b *Bucket) Stat(ctx context.Context, key string) (Object, error) {
	info, err := b.client.StatObject(ctx, b.name, path.Join(b.folder, key), minio.StatObjectOptions{})
	switch {
	case hasCode(err, minio.NoSuchKey):
		return Object{}, ErrNotFound
	case hasCode(err, minio.AccessDenied): // Get knows when that means a missing object
		content, getErr := b.Get(ctx, key, 0)
		if getErr != nil {
			return Object{}, getErr
		}
		_ = content.Close()
	}
	return Object{Key: key, Size: info.Size, Modified: info.LastModified, ETag: info.ETag}, unavailable(err)
}

// List returns the objects whose keys begin with prefix. Unless recursive, it returns folders instead of their objects.
func (b *Bucket) List(ctx context.Context, prefix string, recursive bool) (objects []Object, err error) {
	folder := strings.TrimPrefix(b.folder+"/", "/")
	options := minio.ListObjectsOptions{Prefix: folder + prefix, Recursive: recursive}
	for o := range b.client.ListObjectsIter(ctx, b.name, options) {
		if o.Err != nil {
			return nil, fmt.Errorf("list %s: %w", b, unavailable(o.Err))
		}
		objects = append(objects, Object{strings.TrimPrefix(o.Key, folder), o.Size, o.LastModified, o.ETag})
	}
	return objects, ctx.Err() // the listing ends silently with its context
}
