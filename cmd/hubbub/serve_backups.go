package main

import (
	"context"
	"log/slog"
	"path/filepath"
	"time"

	"hubbub/cmd/internal/backup"
	"hubbub/cmd/internal/doctor"
	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage"
)

// ownData is serverData for the server itself. It returns false if that has no database to back up or restore.
func ownData(cfg *settings.Server) (server backup.Server, ok bool) {
	folder, err := dataFolder(cfg.Data)
	at := storage.Location{Postgres: cfg.Database}
	if cfg.Database == "" {
		if err != nil || cfg.Data == settings.InMemory || cfg.ClusterListen != "" {
			return server, false
		}
		at.File = filepath.Join(string(folder), databaseFile)
	}
	server, err = serverData(cfg, string(folder), at)
	return server, err == nil
}

// openBackups returns nil without --backups. Call it after openDatabase, which may fall back to memory.
func openBackups(
	cfg *settings.Server, reloads *reloader, database *storage.DB, log *slog.Logger,
) (*backup.Schedule, error) {
	if cfg.Backups.Folder == "" {
		return nil, nil
	}
	server, ok := ownData(cfg)
	if !ok {
		return nil, &settings.Error{Setting: "backups", Problem: "this server has no database to back up"}
	}
	repository, err := backup.OpenRepository(cfg.Backups.Folder)
	if err != nil {
		return nil, &settings.Error{Setting: "backups", Problem: err.Error()}
	}
	config := backup.Config{
		Times:      backup.Times{Interval: time.Duration(cfg.Backups.Interval)},
		Repository: repository,
		Keep:       cfg.Backups.Keep,
		Log:        log,
		Server: func() (backup.Server, error) {
			inEffect, given := reloads.inEffect.Load(), *reloads.given.Load()
			files, err := settingsFiles(inEffect.Config, inEffect, given, nil)
			if err != nil { // the data matter more
				log.Warn("the backup will lack the configuration file", "err", err)
				files, err = settingsFiles("", inEffect, given, nil)
			}
			server.Settings = files
			return server, err
		},
	}
	if config.At, config.Zone, err = cfg.Backups.TimeOfDay(); err != nil {
		return nil, &settings.Error{Setting: "backup-time", Problem: err.Error()}
	}
	if cfg.ClusterListen != "" {
		config.Shared = database
	}
	return backup.NewSchedule(config), nil
}

// backupCheckTimeout limits how long warnAboutBackups waits for the database and for a bucket.
const backupCheckTimeout = 30 * time.Second

// warnAboutBackups logs what doctor finds about the backups. database may be nil.
func warnAboutBackups(ctx context.Context, cfg *settings.Server, database *storage.DB, log *slog.Logger) {
	if database == nil {
		return
	}
	warnAboutBackupFolder(cfg, log)
	limited, cancel := context.WithTimeout(ctx, backupCheckTimeout)
	defer cancel()
	d := doctor.Doctor{Settings: cfg, Require: func(...string) error { return nil }}
	for _, f := range d.CheckBackupsAtStart(limited, database) {
		if ctx.Err() == nil {
			log.Warn(f.Message, "check", "backups", "finding", f.Code, "items", f.Items[:min(len(f.Items), shownItems)],
				"hint", f.Advice)
		}
	}
}

// applyRestore switches to a staged restore. Call it before the keys in the data folder are read.
func applyRestore(ctx context.Context, cfg *settings.Server, log *slog.Logger) error {
	if server, ok := ownData(cfg); ok && server.Database.File != "" {
		return server.ApplyRestore(ctx, log)
	}
	return nil
}

// restoreWatcher returns a function that reports on staged restores until ctx is done.
func restoreWatcher(ctx context.Context, cfg *settings.Server, log *slog.Logger) func() error {
	server, ok := ownData(cfg)
	return func() error {
		if ok && server.Database.File != "" {
			server.WatchRestore(ctx, log)
		}
		return nil
	}
}

// warnAboutRestore says what the next start will do to the database.
func warnAboutRestore(cfg *settings.Server, log *slog.Logger) {
	server, _ := ownData(cfg)
	if expires, pending := storage.PendingRestore(server.Database); pending && time.Now().Before(expires) {
		log.Warn("restore staged: the next start replaces the database with a backup", "expires", expires,
			"hint", "restart the server, or run hubbub restore --cancel")
	}
}
