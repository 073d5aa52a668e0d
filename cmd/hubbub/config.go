package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sys/unix"

	"hubbub/cluster/redisconn"
	"hubbub/cmd/internal/locate"
	"hubbub/cmd/internal/settings"
	"hubbub/internal/edge/certs"
	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
)

type configCommand struct {
	Check configCheckCommand `cmd:"" help:"Validate the settings of serve without starting the server."`
	Show  configShowCommand  `cmd:"" help:"Print the settings of serve with their sources, without secrets."`
}

// configCheckCommand takes the same flags, environment and file as serve.
type configCheckCommand struct {
	settings.Server
}

// Run validates the settings and prints the warnings that serve would log. It binds no port, writes no file and
// connects to no database, so it can run beside the server.
func (c *configCheckCommand) Run(args arguments, stdout results, stderr diagnostics) (err error) {
	cfg, subject := &c.Server, "The configuration"
	log := warningsTo(stderr)
	folder, srv := cfg.Data, new(locate.Server)
	if cfg.Config == "" && len(settings.FromArguments(args)) == 0 {
		if srv, err = new(folderFlags).locate(); err != nil {
			return err
		}
		folder = srv.Folder
		if cfg, err = localSettings(srv, cfg, log); err != nil {
			return err
		}
		if cfg.Config != "" {
			subject += " in " + cfg.Config
		}
	} else {
		warnAboutSkippedConfig(cfg, log)
	}
	if err := checkSettings(cfg); err != nil {
		return srv.Explain(err)
	}
	if err := checkEnvironment(context.Background(), cfg, log); err != nil {
		return srv.Explain(err)
	}
	located := *cfg
	located.Data = cmp.Or(cfg.Data, folder)
	warnAboutConfig(&located, log)
	warnAboutSetup(log)
	warnAboutRestore(&located, log)
	_, err = fmt.Fprintln(stdout, subject, "is valid.")
	return err
}

// localSettings returns the settings of this machine's server, or fallback if none were found.
func localSettings(srv *locate.Server, fallback *settings.Server, log *slog.Logger) (*settings.Server, error) {
	if err := srv.Unclear(); err != nil {
		return nil, err
	}
	if srv.Config == "" && len(srv.Given) == 0 {
		log.Warn("found no configuration file: checking only the environment and the defaults", "hint", "--config=FILE")
		return fallback, nil
	}
	if err := srv.Require(slices.Sorted(maps.Keys(srv.Invalid))...); err != nil {
		return nil, err
	}
	warnAboutService(srv, log)
	for _, change := range switches(srv) {
		log.Warn("changed store", "hint", change)
	}
	if len(srv.Unknown) > 0 {
		log.Warn("checking without settings whose values were not found",
			"settings", slices.Sorted(maps.Keys(srv.Unknown)))
	}
	cfg := srv.Next
	cfg.Config = srv.Config
	if cfg.Data != "" { // checkEnvironment checks it
		return cfg, nil
	}
	err := checkDataFolder(srv.Folder, cfg)
	if invalid, is := errors.AsType[*settings.Error](err); is && !srv.Complete && srv.Unknown[invalid.Setting] != nil {
		log.Warn("the server will not start unless it has this setting from another source", "err", err)
		err = nil
	}
	return cfg, err
}

// warnAboutService logs what is wrong for the systemd service, but not for the user who runs the command.
func warnAboutService(srv *locate.Server, log *slog.Logger) {
	for _, variable := range srv.UnknownVariables {
		log.Warn("the service has an unknown environment variable", "variable", variable)
	}
	for _, file := range srv.RootOnlyFiles() {
		log.Warn("only root can read this file: the service will not start", "file", file,
			"hint", "copy it to /etc/hubbub, with the group hubbub-config and mode 0640")
	}
	for _, warning := range unwritableFolders(srv) {
		log.Warn("unusable folder", "hint", warning)
	}
}

func warningsTo(stderr diagnostics) *slog.Logger {
	return slog.New(slog.NewTextHandler(stderr, &slog.HandlerOptions{Level: slog.LevelWarn, ReplaceAttr: withoutTime}))
}

func withoutTime(_ []string, a slog.Attr) slog.Attr {
	if a.Key == slog.TimeKey {
		return slog.Attr{}
	}
	return a
}

// checkEnvironment checks the files, folders and names that the settings refer to.
func checkEnvironment(ctx context.Context, cfg *settings.Server, log *slog.Logger) error {
	if cfg.TLSCert != "" {
		if _, err := certs.OpenFiles(cfg.TLSCert, cfg.TLSKey, log); err != nil {
			return &settings.Error{Setting: "tls-cert", Problem: err.Error()}
		}
	}
	if cfg.Database != "" {
		if _, err := storage.PostgresConfig(cfg.Database); err != nil {
			return &settings.Error{Setting: "database", Problem: err.Error()}
		}
	}
	if cfg.Data != "" && cfg.Data != settings.InMemory && cfg.Database == "" {
		folder, err := dataFolder(cfg.Data)
		if err != nil {
			return err
		}
		if err := checkWritable(string(folder)); err != nil {
			return &settings.Error{Setting: "data", Problem: err.Error()}
		}
	}
	if cfg.Data != "" {
		if err := checkDataFolder(cfg.Data, cfg); err != nil {
			return err
		}
	}
	warnAboutBackupFolder(cfg, log)
	if cfg.SIP.Prompts != "" {
		if _, err := loadPrompts(cfg); err != nil {
			return err
		}
	}
	_, closeTracer, err := openTracer(ctx, cfg, "check", log)
	if err != nil {
		return &settings.Error{Setting: "otlp-endpoint", Problem: err.Error()}
	}
	closeTracer()
	if !cfg.Secure() {
		return nil
	}
	err = deriveFromDomain(ctx, cfg)
	if _, invalid := errors.AsType[*settings.Error](err); err != nil && !invalid {
		log.Warn("the server will not start until the domain resolves", "err", err)
		return nil
	}
	return err
}

// checkDataFolder checks that nothing in the data folder stops the server's start.
func checkDataFolder(folder string, cfg *settings.Server) error {
	if err := locate.CheckStores(folder, cfg); err != nil {
		return err
	}
	if cfg.Files == "" && cfg.ClusterListen == "" && cfg.Data != settings.InMemory {
		if err := blob.CheckLink(filepath.Join(folder, filesFolder)); err != nil {
			return &settings.Error{Setting: "data", Problem: err.Error()}
		}
	}
	return nil
}

// checkWritable checks that this user can write to folder, or create it.
func checkWritable(folder string) error {
	info, err := os.Stat(folder)
	switch {
	case errors.Is(err, fs.ErrNotExist) && filepath.Dir(folder) != folder:
		return checkWritable(filepath.Dir(folder))
	case err != nil:
		return err
	case !info.IsDir():
		return fmt.Errorf("%s is not a folder", folder)
	}
	if err := unix.Access(folder, unix.W_OK|unix.X_OK); err != nil {
		return fmt.Errorf("cannot write to %s: %w", folder, err)
	}
	return nil
}

// checkSettings validates the settings of a server.
func checkSettings(cfg *settings.Server) error { return cfg.Check(redisconn.CheckURL) }
