package main

import (
	"hubbub/cmd/internal/backup"
	"hubbub/cmd/internal/settings"
	"hubbub/service/admin/serverstatus"
)

// describeHost returns what the admin view shows of this process. backups may be nil.
func describeHost(cfg *settings.Server, backups *backup.Schedule, listener *publicListener) serverstatus.Host {
	host := serverstatus.Host{Version: version()}
	if folder, err := dataFolder(cfg.Data); err == nil && cfg.Data != settings.InMemory && cfg.ClusterListen == "" {
		host.DataFolder = string(folder)
	}
	if backups != nil {
		host.Backup = backups.Status
	}
	if listener.relay != nil {
		host.Relays = listener.relay.Relays
	}
	return host
}
