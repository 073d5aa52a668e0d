package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"

	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/internal/storage/scratch"
	"hubbub/service/chat/files/filedb"
)

// filesFolder is the subfolder of --data for uploaded files.
const filesFolder = "files"

func fileLimits(cfg *settings.Server) filedb.Limits {
	return filedb.Limits{
		File:   int64(min(cfg.FileSize, cfg.FilesPerPerson)),
		Person: int64(cfg.FilesPerPerson),
		Total:  int64(cfg.FilesTotal),
		Room:   int64(cfg.RecordingsPerRoom),
	}
}

// tempFolderPrefix names the upload folders of servers with --data=memory.
const tempFolderPrefix = "hubbub-files-"

// openFiles opens the blob store. It returns nil if uploads are disabled. The caller must call done on shutdown.
func openFiles(
	ctx context.Context, cfg *settings.Server, database *storage.DB, log *slog.Logger,
) (files blob.Store, done func() error, err error) {
	done = func() error { return nil }
	switch {
	case cfg.Files == settings.NoFiles:
		return nil, done, nil
	case database == nil:
		log.Info("file uploads disabled: no database")
		return nil, done, nil
	case cfg.Files != "":
		files, err = openBucket(ctx, cfg.Files, log)
		return files, done, err
	case cfg.ClusterListen != "":
		log.Warn("file uploads disabled: a cluster needs shared file storage",
			"hint", "--files=s3://KEY:SECRET@HOST/BUCKET")
		return nil, done, nil
	}
	var folder string
	if cfg.Data == settings.InMemory {
		if folder, done, err = scratch.Folder(tempFolderPrefix, log); err != nil {
			return nil, nil, fmt.Errorf("create temporary file folder: %w", err)
		}
	} else {
		data, err := dataFolder(cfg.Data)
		if err != nil {
			return nil, done, err
		}
		folder = filepath.Join(string(data), filesFolder)
	}
	opened, err := blob.OpenFolder(folder)
	if err != nil {
		return nil, done, errors.Join(fmt.Errorf("--data: %w", err), done())
	}
	log.Info("file storage opened", "location", opened.String())
	return opened, done, nil
}

// openBucket succeeds even if S3 is unavailable, because voice and text chat work without it.
func openBucket(ctx context.Context, url string, log *slog.Logger) (blob.Store, error) {
	bucket, err := blob.ParseBucket(url)
	if err != nil {
		return nil, fmt.Errorf("--files: %w", err)
	}
	err = bucket.Check(ctx)
	if errors.Is(err, blob.ErrNotFound) {
		return nil, fmt.Errorf("--files: %w", err)
	}
	if err != nil {
		log.Warn("file storage unavailable", "files", bucket.String(), "err", err)
	}
	log.Info("file storage opened", "location", bucket.String())
	return bucket, nil
}
