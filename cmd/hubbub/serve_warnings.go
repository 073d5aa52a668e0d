package main

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"hubbub/cmd/internal/backup"
	"hubbub/cmd/internal/locate"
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

// warnAboutLimits logs settings that defeat the per-address limits.
func warnAboutLimits(cfg *settings.Server, log *slog.Logger) {
	if cfg.Limits == "off" && cfg.Public() {
		log.Warn("rate limits are off on a public server", "hint", "use --limits=off only for load tests")
	}
	for _, proxy := range cfg.Proxies() {
		if proxy.Bits() == 0 {
			log.Warn("every address is a trusted proxy: clients can spoof their address, and evade limits and bans",
				"trusted-proxies", proxy.String(), "hint", "list only your proxies")
		}
	}
}

// warnAboutSkippedConfig logs the files that other commands take for this server's configuration, if it has none. Call
// it before publishServer, which replaces the record of the last start.
func warnAboutSkippedConfig(cfg *settings.Server, log *slog.Logger) {
	if cfg.Config != "" {
		return
	}
	folder, _ := dataFolder(cfg.Data) // "" without a home directory
	for _, file := range thisMachine().Configs(string(folder)) {
		log.Warn("not using the configuration file: serve reads one only with --config", "hint", "--config="+file)
	}
}

func warnAboutExposedSecrets(cfg *settings.Server, log *slog.Logger) {
	if secrets := settings.ExposedSecrets(cfg.Config); len(secrets) > 0 {
		log.Warn("every user of this machine can read the secrets in the configuration file", "file", cfg.Config,
			"settings", secrets, "hint", "move them to secret files, or let only the server's user and group read it")
	}
}

// warnAboutMistakes logs valid settings that are unlikely to be meant. doctor reports the same.
func warnAboutMistakes(cfg *settings.Server, log *slog.Logger) {
	for _, remedy := range cfg.Unused() {
		log.Warn("settings have no effect", "hint", remedy)
	}
	if cfg.Secure() && string(cfg.PublicURL) == "https://"+cfg.Domain && strings.HasSuffix(cfg.Listen, ":443") {
		log.Warn("with --domain, the server itself listens on port 443, and --public-url has no effect",
			"hint", "behind a reverse proxy or a tunnel, remove --domain")
	}
	warnAboutDeletion(cfg, log)
	warnAboutUploads(cfg, log)
}

// warnAboutBackupFolder may block, if the folder is on a network file system.
func warnAboutBackupFolder(cfg *settings.Server, log *slog.Logger) {
	if cfg.Backups.Folder != "" && !backup.IsURL(cfg.Backups.Folder) {
		if err := checkWritable(cfg.Backups.Folder); err != nil {
			log.Warn("backups will fail", "err", err)
		}
	}
}

// warnAboutDeletion logs valid settings that delete data sooner than is likely to be meant.
func warnAboutDeletion(cfg *settings.Server, log *slog.Logger) {
	switch retention := time.Duration(cfg.AuditRetention); {
	case retention == 0:
		log.Warn("the audit log is off, and its entries are deleted a minute after the start",
			"hint", "to keep all entries, set --audit-retention=forever")
	case retention < 24*time.Hour:
		log.Warn("audit log entries are deleted within a day", "audit-retention", retention.String(),
			"hint", "m means minutes: for a month, write 30d")
	}
	if interval := time.Duration(cfg.Backups.Interval); interval < time.Hour {
		log.Warn("backups are rotated out within hours", "backup-interval", interval.String(),
			"backup-keep", cfg.Backups.Keep, "hint", "m means minutes: for a month, write 30d")
	}
	data, _ := dataFolder(cfg.Data)
	if locate.IsWithin(cfg.Backups.Folder, filepath.Join(string(data), filesFolder)) {
		log.Warn("backups are in the folder of uploaded files, which the server cleans up",
			"backups", cfg.Backups.Folder, "hint", "set --backups to a folder on another disk, or to a bucket")
	}
	if isTemporary(cfg.Backups.Folder) && !isTemporary(string(data)) {
		log.Warn("backups are in a temporary folder, which systemd deletes whenever the service stops",
			"backups", cfg.Backups.Folder, "hint", "set --backups to a folder on another disk, or to a bucket")
	}
}

// warnAboutUploads logs uploads that the server no longer serves, because it looks for them in a bucket or nowhere.
func warnAboutUploads(cfg *settings.Server, log *slog.Logger) {
	elsewhere := cfg.Files != "" || cfg.ClusterListen != ""
	if !elsewhere || cfg.Files == settings.NoFiles || cfg.Data == settings.InMemory {
		return
	}
	if data, err := dataFolder(cfg.Data); err == nil && locate.HasUnmigratedUploads(string(data)) {
		log.Warn(
			"the uploads in the data folder are not served",
			"folder",
			filepath.Join(string(data), filesFolder),
			"hint",
			"copy them to the bucket of --files with `hubbub doctor --repair --backups=BACKUP`, then delete the folder",
		)
	}
}

// isTemporary reports whether path is in a folder that PrivateTmp= replaces (systemd.exec(5)).
func isTemporary(path string) bool {
	return locate.IsWithin(path, "/tmp") || locate.IsWithin(path, "/var/tmp")
}
