package main

import (
	"path/filepath"
	"time"

	"hubbub/cmd/internal/backup"
	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage"
	"hubbub/service/admin/serverstatus"
)

// describeHost returns what the admin view shows of this process. backups may be nil.
func describeHost(
	cfg *settings.Server, args arguments, database *storage.DB, backups *backup.Schedule, listener *publicListener,
) serverstatus.Host {
	host := serverstatus.Host{Version: version(), Check: checkFromServer(cfg, args, database)}
	if folder, err := dataFolder(cfg.Data); err == nil && cfg.Data != settings.InMemory && cfg.ClusterListen == "" {
		host.DataFolder = string(folder)
	}
	if host.DataFolder != "" && cfg.Database == "" {
		host.PendingRestore = func() time.Time {
			expires, _ := storage.PendingRestore(storage.Location{File: filepath.Join(host.DataFolder, databaseFile)})
			return expires
		}
	}
	if backups != nil {
		host.Backup = func() serverstatus.Backup {
			s := backups.State()
			return serverstatus.Backup{
				Last: s.Last, Next: s.Next, Failure: s.Failure, Missing: s.Missing, Damaged: s.Damaged,
			}
		}
	}
	if listener.relay != nil {
		host.Relays = listener.relay.Relays
	}
	return host
}
