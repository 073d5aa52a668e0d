package main

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"hubbub/cmd/internal/settings"
	"hubbub/web"
)

// warnAboutSetup logs likely mistakes that do not prevent startup.
func warnAboutSetup(log *slog.Logger) {
	if !web.IsBuilt() {
		log.Warn("this binary was built without the web app: serving a placeholder page", "hint", "make build")
	}
	for _, variable := range settings.Unknown(os.Environ()) {
		log.Warn("ignoring unknown environment variable", "variable", variable)
	}
}

// warnAboutDeletion logs valid settings that delete data sooner than is likely to be meant.
func warnAboutDeletion(cfg *settings.Server, log *slog.Logger) {
	switch retention := time.Duration(cfg.AuditRetention); {
	case retention == 0:
		log.Warn("the audit log is off, and its entries are deleted a minute after the start",
			"hint", "to keep all entries, set --audit-retention=forever")
	case retention < 24*time.Hour:
		log.Warn("audit log entries are deleted within a day", "audit-retention", retention.String())
	}
	if interval := time.Duration(cfg.Backups.Interval); interval < time.Hour {
		log.Warn("backups are rotated out within hours", "backup-interval", interval.String(),
			"backup-keep", cfg.Backups.Keep, "hint", "m means minutes: for a month, write 30d")
	}
	if data, _ := dataFolder(cfg.Data); isTemporary(cfg.Backups.Folder) && !isTemporary(string(data)) {
		log.Warn("backups are in a temporary folder, which systemd deletes whenever the service stops",
			"backups", cfg.Backups.Folder, "hint", "set --backups to a folder on another disk, or to a bucket")
	}
}

// isTemporary reports whether path is in a folder that PrivateTmp= replaces (systemd.exec(5)).
func isTemporary(path string) bool {
	path = filepath.Clean(path) + "/"
	return strings.HasPrefix(path, "/tmp/") || strings.HasPrefix(path, "/var/tmp/")
}
