package main

import (
	"context"
	"log/slog"
	"net"
	"path/filepath"

	"hubbub/cmd/internal/locate"
	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage"
	"hubbub/service/user/accounts/accountdb"
)

// publishServer lets commands find this server until ctx is done.
func publishServer(
	ctx context.Context, cfg *settings.Server, args arguments, database *storage.DB, admin net.Addr, log *slog.Logger,
) (stop func()) {
	folder, err := dataFolder(cfg.Data)
	if err != nil || database == nil || cfg.Data == settings.InMemory {
		return func() {}
	}
	unpublish, err := thisMachine().Publish(
		locate.Start{Folder: string(folder), Arguments: args, Settings: cfg, Admin: admin.String()})
	if err != nil {
		log.Info("data folder is not writable: commands need this server's --config", "err", err)
	}
	ctx, cancel := context.WithCancel(ctx)
	marked := make(chan struct{})
	go func() {
		defer close(marked)
		if cfg.Database != "" {
			markIfMigrated(ctx, string(folder), database, storage.Location{Postgres: cfg.Database}, log)
		}
	}()
	return func() { cancel(); <-marked; unpublish() }
}

// markIfMigrated marks the SQLite database in folder if the server's database is a copy of it, which an earlier
// release's `hubbub migrate` did not do. A copy has the same signing key.
func markIfMigrated(ctx context.Context, folder string, database *storage.DB, at storage.Location, log *slog.Logger) {
	sqlite := storage.Location{File: filepath.Join(folder, databaseFile)}
	if used, _ := storage.InUse(sqlite); used || locate.MigratedTo(folder) != "" {
		return
	}
	var key string
	var hasData bool
	if storage.ReadBackup(sqlite.File, func(q storage.Querier) error {
		return q.QueryRowContext(ctx, `SELECT value, EXISTS (SELECT 1 FROM accounts) OR EXISTS (SELECT 1 FROM posts)
			FROM settings WHERE name = $1`, string(accountdb.SigningKey)).Scan(&key, &hasData)
	}) != nil {
		return
	}
	select {
	case <-database.Opened():
	case <-ctx.Done():
		return
	}
	if current, err := accountdb.New(database).Settings(ctx); err != nil || current[accountdb.SigningKey] != key {
		if err == nil && hasData {
			log.Warn("the SQLite database has data that was not migrated, and is not used", "database", sqlite.File,
				"hint", "to use its data, stop the server and run hubbub migrate into a new, empty database")
		}
		return
	}
	if err := locate.MarkMigrated(folder, at, ""); err != nil {
		log.Warn("failed to mark the SQLite database as migrated", "database", sqlite.File, "err", err)
		return
	}
	log.Info("SQLite database marked as migrated", "database", sqlite.File)
}
