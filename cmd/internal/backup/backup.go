// Package backup copies an SQLite server's database and uploaded files while it runs: once ([Source.Write]), or on a
// [Schedule].
package backup

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/service/chat/files/filedb"
)

// FilesSuffix is appended to a backup's path to name the folder of uploaded files.
const FilesSuffix = ".files"

// attempts limits the retries when files are deleted during a backup.
const attempts = 3

// Source is what is backed up.
type Source struct {
	Database storage.Location
	Files    string // the folder of uploads; empty if they are stored elsewhere
}

// Files describes the uploads of a backup.
type Files struct {
	Copied       bool // false if there is no folder of uploads
	Missing, All int  // of those that the database references
}

// Write writes the database to file, and the uploads to a folder next to it.
func (s Source) Write(ctx context.Context, file string) (files Files, err error) {
	for range attempts {
		if err := storage.Backup(ctx, s.Database, file); err != nil {
			return files, fmt.Errorf("back up database: %w", err)
		}
		if s.Files == "" {
			return files, nil
		}
		if err := blob.Mirror(s.Files, file+FilesSuffix, true, nil); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return files, fmt.Errorf("back up uploaded files: %w", err)
		} else if files.Copied = err == nil; !files.Copied {
			files.Missing, files.All, err = MissingFiles(ctx, file, s.Files)
			return files, err
		}
		if files.Missing, files.All, err = MissingFiles(ctx, file, file+FilesSuffix); err != nil || files.Missing == 0 {
			break
		}
	}
	return files, err
}

// MissingFiles returns how many of the files that a backup references are missing from folder.
func MissingFiles(ctx context.Context, backup, folder string) (missing, all int, err error) {
	err = storage.ReadBackup(backup, func(q storage.Querier) (err error) {
		missing, all, err = filedb.Missing(ctx, q, func(key string) bool {
			_, err := os.Stat(blob.Path(folder, key))
			return err == nil
		})
		return err
	})
	if err != nil {
		return 0, 0, fmt.Errorf("check uploaded files: %w", err)
	}
	return missing, all, nil
}
