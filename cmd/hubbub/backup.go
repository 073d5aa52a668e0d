package main

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"hubbub/cmd/internal/backup"
	"hubbub/cmd/internal/locate"
	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage"
)

// backupCommand backs up a server, which may be running.
type backupCommand struct {
	File string `arg:"" optional:"" help:"The backup file to write; an earlier backup of this server is replaced. Or a folder or S3 URL to add a backup to. Default: the server's --backups."`
	serverFlags
}

// errNoStream is the response to "-" as a backup.
var errNoStream = errors.New("a backup is a file and a folder, so it cannot go through a pipe: name a file or a folder")

// checkBackupArgument refuses what the file system would take as a path, although it cannot be meant as one.
func checkBackupArgument(location string) error {
	switch {
	case location == "-":
		return errNoStream
	case backup.IsURL(location): // is checked when it is opened
		return nil
	}
	return settings.CheckBackupArgument(location)
}

// isCommandWord reports whether an argument looks like a subcommand rather than a file.
func isCommandWord(argument string) bool {
	return slices.Contains([]string{
		"latest",
		"list",
		"ls",
		"show",
		"status",
		"verify",
		"check",
		"restore",
		"cancel",
		"create",
		"run",
		"now",
		"help",
	}, argument)
}

// Run creates the backup and prints a summary. It fails, after the backup is written, if that lacks uploads.
func (b *backupCommand) Run(stdout results, stderr diagnostics) error {
	if isCommandWord(b.File) {
		return fmt.Errorf("backup has no subcommand %[1]s: see `hubbub restore --list` and --verify, "+
			"or write ./%[1]s for a file of that name", b.File)
	}
	if err := checkBackupArgument(b.File); err != nil {
		return err
	}
	srv, err := b.locate()
	if err != nil {
		return err
	}
	at, err := srv.ExistingDatabase()
	if err != nil {
		return err
	}
	server, err := locatedData(srv, at)
	if err != nil {
		return err
	}
	if err := srv.Require("api-key", "cluster-key"); err != nil {
		fmt.Fprintf(stderr, "Warning: the backup will lack a key on which invitations depend: %v\n", err)
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	result, err := b.write(ctx, srv, server, backup.PrintProgress(stderr))
	if err != nil && ctx.Err() != nil {
		return errors.New("interrupted: earlier backups are unchanged")
	}
	if err != nil {
		return err
	}
	outcome := "and verified it"
	if len(result.Lacking) > 0 {
		outcome = "but not all uploaded files"
	}
	fmt.Fprintf(stdout, "Backed up %s to %s, %s.\n", at, result.Backup, outcome)
	if result.Name() == "" {
		fmt.Fprintf(stdout,
			"%s%s contains the uploaded files, the keys and the manifest. Keep it next to the backup.\n",
			result.Backup, backup.FilesSuffix)
	}
	fmt.Fprintf(stdout, "Uploaded files: %d, of which %d had to be copied.\n", result.All-len(result.Lacking),
		result.Copied)
	if used, err := storage.InUse(at); at.File != "" && err == nil && !used && !srv.Named {
		fmt.Fprintln(stdout, "No server is using this database. If yours uses another folder, set --data.")
	}
	if result.SearchDamaged {
		fmt.Fprintln(stderr, "The server's search index is damaged, and was rebuilt in the backup. "+
			"Stop the server and run hubbub doctor --repair.")
	}
	if len(result.Gone) > 0 {
		fmt.Fprintf(stderr, "Deleted during the backup, which has their messages without them:%s\n",
			listProblems(result.Gone))
	}
	if len(result.Rescued) > 0 {
		fmt.Fprintf(stderr, "Damaged on the server, but intact in the backup (run hubbub doctor --repair):%s\n",
			listProblems(result.Rescued))
	}
	if len(result.Lacking) > 0 {
		return fmt.Errorf("the backup lacks %d of %d uploaded files, which %s does not have intact:%s",
			len(result.Lacking), result.All, server.Uploads, listProblems(result.Lacking))
	}
	return nil
}

func (b *backupCommand) write(
	ctx context.Context, srv *locate.Server, server backup.Server, progress backup.Progress,
) (backup.Result, error) {
	info, err := os.Stat(b.File)
	if b.File != "" && !backup.IsURL(b.File) && !strings.HasSuffix(b.File, "/") && (err != nil || !info.IsDir()) {
		return server.WriteFile(ctx, b.File, progress)
	}
	var repository *backup.Repository
	if b.File == "" {
		if repository, err = configuredBackups(srv); err == nil && repository.Absent() {
			err = fmt.Errorf("the folder %s does not exist: mount its disk, or create it", repository)
		}
	} else {
		repository, err = backup.OpenRepository(b.File)
	}
	if err != nil {
		return backup.Result{}, err
	}
	return repository.Add(ctx, server, progress)
}

func configuredBackups(srv *locate.Server) (*backup.Repository, error) {
	if err := srv.Require("backups"); err != nil {
		return nil, err
	}
	location := srv.Settings.Backups.Folder
	if location == "" {
		return nil, &settings.Error{Setting: "backups", Problem: "not set: name a file, a folder or an S3 URL"}
	}
	if err := settings.CheckBackups(location); err != nil {
		return nil, &settings.Error{Setting: "backups", Problem: err.Error()}
	}
	return backup.OpenRepository(location)
}

// listProblems returns a line for each problem, each after a line break.
func listProblems(problems []backup.Problem) string {
	var lines strings.Builder
	for _, p := range problems {
		lines.WriteString("\n  " + p.String())
	}
	return lines.String()
}

// locatedData is serverData for a command.
func locatedData(srv *locate.Server, at storage.Location) (backup.Server, error) {
	if _, err := srv.Files(); err != nil {
		return backup.Server{}, err
	}
	server, err := serverData(srv.Settings, srv.Folder, at)
	if err == nil {
		server.Settings, err = settingsFiles(
			srv.Config,
			srv.Settings,
			srv.Given,
			slices.Collect(maps.Keys(srv.Unknown)),
		)
	}
	return server, err
}

// serverData describes where a server has its data.
func serverData(cfg *settings.Server, folder string, at storage.Location) (backup.Server, error) {
	uploads, err := backup.OpenUploads(cfg.Files, folder)
	if err != nil {
		return backup.Server{}, &settings.Error{Setting: "files", Problem: err.Error()}
	}
	return backup.Server{Database: at, Uploads: uploads, Data: folder, Backups: cfg.Backups.Folder}, nil
}

// The names of a backup's settings.
const (
	configFile      = "hubbub.yaml"
	environmentFile = "secrets.env" // from flags and variables
)

// settingsFiles returns the configuration file, the settings given outside it, and the configured keys on which
// invitations and tokens depend. Other secrets outside the file are only named, like the unknown settings, since they
// can be replaced without affecting users.
func settingsFiles(
	config string, cfg *settings.Server, given settings.Values, unknown []string,
) (map[string]string, error) {
	files := make(map[string]string)
	if config != "" {
		content, err := os.ReadFile(config) //nolint:gosec // operator-supplied path
		if err != nil {
			return nil, fmt.Errorf("read the configuration: %w", err)
		}
		files[configFile] = string(content)
	}
	var apiKeys, clusterKeys []string
	for _, key := range cfg.APIKey {
		apiKeys = append(apiKeys, strings.ReplaceAll(key.ID+":"+key.Secret, ",", `\,`))
	}
	for _, key := range cfg.ClusterKeys() {
		clusterKeys = append(clusterKeys, base64.StdEncoding.EncodeToString(key))
	}
	var lines, included []string
	for _, setting := range []struct {
		name string
		keys []string
	}{{"api-key", apiKeys}, {"cluster-key", clusterKeys}} {
		if len(setting.keys) > 0 {
			lines = append(lines, settings.EnvironmentLine(setting.name, strings.Join(setting.keys, ",")))
			included = append(included, setting.name)
		}
	}
	if environment := strings.Join(lines, "") + given.Environment(unknown, included...); environment != "" {
		files[environmentFile] = environment
	}
	return files, nil
}
