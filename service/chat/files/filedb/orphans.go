package filedb

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"hubbub/internal/storage"
)

// Orphans returns those of a few hundred blob keys that belong to no file. A file's row is written before its blobs,
// so uploads in progress are not among them. It is deleted after them, so check that an orphan still exists.
func Orphans(ctx context.Context, db *storage.DB, keys []string) ([]string, error) {
	if len(keys) == 0 {
		return nil, nil
	}
	ids := make([]string, len(keys))
	for i, key := range keys {
		ids[i] = fileOfKey(key)
	}
	placeholders, args := storage.List(ids)
	known, err := storage.Map[string, bool](ctx, db, `SELECT id, TRUE FROM files WHERE id IN `+placeholders, args...)
	if err != nil {
		return nil, fmt.Errorf("look up files: %w", err)
	}
	return slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return known[fileOfKey(key)] }), nil
}

func fileOfKey(key string) string {
	id, _, _ := strings.Cut(strings.ToValidUTF8(key, "?"), ".")
	return id
}
