package main

import (
	"fmt"
	"log/slog"
	"path/filepath"
	"time"

	"hubbub/cmd/internal/backup"
	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage"
)

// openBackups returns nil without --backups. Call it after openDatabase, which may fall back to memory.
func openBackups(cfg *settings.Server, log *slog.Logger) (*backup.Schedule, error) {
	if cfg.Backups.Folder == "" {
		return nil, nil
	}
	if cfg.Data == settings.InMemory {
		return nil, &settings.Error{Setting: "backups", Problem: "this server has no database file to back up"}
	}
	data, err := dataFolder(cfg.Data)
	if err != nil {
		return nil, err
	}
	source := backup.Source{Database: storage.Location{File: filepath.Join(string(data), databaseFile)}}
	if cfg.Files == "" {
		source.Files = filepath.Join(string(data), filesFolder)
	}
	schedule, err := backup.NewSchedule(backup.Config{
		Source:   source,
		Folder:   cfg.Backups.Folder,
		Interval: time.Duration(cfg.Backups.Interval),
		Keep:     cfg.Backups.Keep,
		Log:      log,
	})
	if err != nil {
		return nil, &settings.Error{
			Setting: "backups",
			Problem: fmt.Sprintf("%v (under systemd, add the folder to ReadWritePaths=)", err),
		}
	}
	return schedule, nil
}
