package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"hubbub/cmd/internal/backup"
	"hubbub/cmd/internal/locate"
	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage"
)

// restoreCommand replaces a server's data with a backup.
type restoreCommand struct {
	File   string `arg:"" optional:"" help:"A backup's file or folder; a folder or S3 URL with backups, for the newest intact one; or, from the server's --backups, a name such as hubbub-20270105-031500, or latest."`
	List   bool   `xor:"mode" help:"List the backups, by default those in the server's --backups."`
	Verify bool   `xor:"mode" help:"Verify the backup, and change nothing."`
	Cancel bool   `xor:"mode" help:"Discard a restore that is waiting for the server's restart."`
	serverFlags
}

// Validate implements kong's hook.
func (r *restoreCommand) Validate() error {
	switch {
	case r.Cancel && r.File != "":
		return errors.New("--cancel takes no backup")
	case r.File == "" && !r.Cancel && !r.List:
		return errors.New(`expected "<file>": a backup, a folder or S3 URL with backups, or latest`)
	}
	return nil
}

// Run restores the backup and prints when it takes effect. What the backup lacks is an error after the restore.
func (r *restoreCommand) Run(stdout results, stderr diagnostics) error {
	if err := checkBackupArgument(r.File); err != nil {
		return err
	}
	srv, err := r.locate()
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	switch {
	case r.List:
		err = r.list(ctx, srv, stdout)
	case r.Verify:
		err = r.verify(ctx, srv, stdout, stderr)
	case r.Cancel:
		err = cancelRestore(ctx, srv, stdout)
	default:
		err = r.restore(ctx, srv, stdout, stderr)
	}
	if err != nil && ctx.Err() != nil {
		return errors.New("interrupted: run the same command again")
	}
	return err
}

// find returns the backups that the argument stands for. An existing file wins over a name, but not over latest.
func (r *restoreCommand) find(ctx context.Context, srv *locate.Server) ([]*backup.Backup, error) {
	name := r.File
	if repository, err := configuredBackups(srv); err == nil && repository.NameOf(name) != "" {
		return repository.Find(ctx, repository.NameOf(name)) // a line of --list has no credentials
	}
	if _, err := os.Stat(name); name != "latest" && (err == nil || name != "" && !backup.IsName(name)) {
		if err != nil && isCommandWord(name) {
			return nil, fmt.Errorf("%w: restore has no subcommands, but --list, --verify and --cancel", err)
		}
		return backup.Find(ctx, name)
	}
	repository, err := configuredBackups(srv)
	if err != nil {
		return nil, err
	}
	return repository.Find(ctx, strings.TrimPrefix(name, "latest"))
}

// otherServers is [backup.Server.Others] for a server whose database may be unknown.
func otherServers(ctx context.Context, srv *locate.Server, backups []*backup.Backup) []*backup.Backup {
	at, err := srv.ExistingDatabase()
	if err != nil {
		return nil
	}
	return backup.Server{Database: at}.Others(ctx, backups)
}

// findOwn is find without the backups of other servers, if this one has its own among them.
func (r *restoreCommand) findOwn(
	ctx context.Context,
	srv *locate.Server,
	stderr diagnostics,
) ([]*backup.Backup, error) {
	backups, err := r.find(ctx, srv)
	if err != nil {
		return nil, err
	}
	others := otherServers(ctx, srv, backups)
	if len(others) > 0 {
		fmt.Fprintf(stderr, "Warning: backups of another server's data were passed over, the newest being %s. "+
			"If you meant that one, name it.\n", others[0])
	}
	return slices.DeleteFunc(backups, func(b *backup.Backup) bool { return slices.Contains(others, b) }), nil
}

func (r *restoreCommand) list(ctx context.Context, srv *locate.Server, stdout io.Writer) error {
	backups, err := r.find(ctx, srv)
	if err != nil {
		return err
	}
	others := otherServers(ctx, srv, backups)
	for _, b := range backups {
		var note string
		switch {
		case b.Err != nil:
			note = "  (" + b.Err.Error() + ")"
		case slices.Contains(others, b):
			note = "  (another server's data)"
		case b.InFuture():
			note = "  (dated in the future)"
		case b.Empty:
			note = "  (no accounts, rooms or messages)"
		case b.Legacy:
			note = "  (no manifest or keys)"
		case b.Missing > 0:
			note = fmt.Sprintf("  (lacks %d of the uploaded files)", b.Missing)
		}
		fmt.Fprintf(stdout, "%s%s\n", b, note)
	}
	return nil
}

func (r *restoreCommand) verify(ctx context.Context, srv *locate.Server, stdout io.Writer, stderr diagnostics) error {
	backups, err := r.findOwn(ctx, srv, stderr)
	if err != nil {
		return err
	}
	b := backups[0]
	problems, err := b.Verify(ctx, backup.PrintProgress(stderr))
	switch {
	case err != nil:
		return err
	case len(problems) > 0:
		return fmt.Errorf("%s lacks %d of the uploaded files:%s", b, len(problems), listProblems(problems))
	case b.Legacy:
		fmt.Fprintln(stderr, "It has no manifest, so it has no keys, and uploaded files were checked by size only.")
	}
	noteDeleted(b, stderr)
	_, err = fmt.Fprintf(stdout, "%s is intact.\n", b)
	return err
}

func cancelRestore(ctx context.Context, srv *locate.Server, stdout io.Writer) error {
	at, err := srv.Database()
	if err != nil {
		return err
	}
	server, err := locatedData(srv, at)
	if err != nil {
		return err
	}
	if err := server.CancelRestore(ctx); err != nil {
		return fmt.Errorf("%s: %w", at, err)
	}
	_, err = fmt.Fprintf(stdout, "The restore was cancelled. %s stays as it is.\n", at)
	return err
}

func (r *restoreCommand) restore(ctx context.Context, srv *locate.Server, stdout io.Writer, stderr diagnostics) error {
	if err := srv.RequireOnly(); err != nil {
		return err
	}
	at, err := srv.Database()
	if err != nil {
		return err
	}
	server, err := locatedData(srv, at)
	if err != nil {
		return err
	}
	candidates, err := r.findOwn(ctx, srv, stderr)
	if err != nil {
		return err
	}
	progress := backup.PrintProgress(stderr)
	from, err := backup.Choose(ctx, candidates, progress)
	if err != nil {
		return fmt.Errorf("nothing was restored: %w", err)
	}
	defer from.Close() //nolint:errcheck // the next run removes a leftover
	explainChoice(from, stdout, stderr)
	_, missing := os.Stat(at.File)
	if target, err := os.Readlink(at.File); err == nil {
		fmt.Fprintf(stderr, "Warning: %s is a link, which the restored database replaces. %s stays as it is. "+
			"To use that disk, move the whole data folder there.\n", at, target)
	}
	restored, err := server.Restore(ctx, from, progress)
	if err != nil {
		return err
	}
	summary := at.String() + " was restored from the backup. "
	switch {
	case restored.Waiting:
		expires, _ := storage.PendingRestore(at)
		summary = fmt.Sprintf("A running server is using %s. The backup takes effect when you restart it, "+
			"and is discarded at %s otherwise. To cancel: hubbub restore --cancel", at, expires.Format("15:04 MST"))
	case at.Postgres != "":
		summary += "Start the server with this --database to use it."
	case missing == nil:
		summary += "The previous database was saved next to it."
	case srv.Service:
		summary += "Run `systemctl start hubbub` to use it."
	default:
		summary += "To replace the original server, start it with its usual settings and --data=" + srv.Folder +
			". Without those settings, it admits anyone who can reach it. Never give them to a copy for a test."
	}
	fmt.Fprintln(stdout, summary)
	fmt.Fprintln(stdout, "Repeat any account deletions, bans and revocations that came after the backup.")
	if from.FromPostgres() && at.Postgres == "" {
		fmt.Fprintln(stdout, "The backup is of a PostgreSQL database. To use one again, restore with --database.")
	}
	if len(restored.Settings) > 0 {
		differ := "differ"
		if len(srv.Unknown) > 0 {
			differ = "may differ"
		}
		fmt.Fprintf(stdout, "The backup's settings %s from this server's, and were not applied. They are in %s.\n",
			differ, strings.Join(restored.Settings, " and "))
		warnAboutStores(srv, restored.Settings, stderr)
		for line := range strings.Lines(from.Setting(environmentFile)) {
			if variable, omitted := strings.CutPrefix(line, settings.OmittedPrefix); omitted {
				fmt.Fprintf(stdout, "The server that was backed up also had %s, which is not in the backup.\n",
					strings.TrimSpace(variable))
			}
		}
	}
	return restoreLosses(from, restored, stderr)
}

// warnAboutStores says if the configuration file among the restored ones leads away from the restored data.
func warnAboutStores(srv *locate.Server, restored []string, stderr diagnostics) {
	for _, path := range restored {
		file, err := settings.FromFile(path)
		if err != nil || !strings.HasSuffix(path, configFile) {
			continue
		}
		for _, name := range srv.Misses(file) {
			fmt.Fprintf(stderr, "Warning: with %s, the server would not find what was restored: %s.\n",
				path, storeRemedy(srv, name, file[name]))
		}
	}
}

// storeRemedy says how to correct a setting that names another store than the one that was restored to.
func storeRemedy(srv *locate.Server, name, value string) string {
	switch {
	case name == "data" && value == "":
		return "set `data: " + srv.Folder + "` in it"
	case name == "data":
		return "set `data: " + srv.Folder + "` in it, or restore again with --data=" + value
	case name == "database" && srv.Settings.Database != "", name == "files" && srv.Settings.Files != "":
		return "set `" + name + "` in it to the --" + name + " of this restore"
	}
	return "keep `" + name + "` in it only if your data has survived there. " +
		"Otherwise remove it, or restore again with a new --" + name
}

func explainChoice(from *backup.Choice, stdout io.Writer, stderr diagnostics) {
	for _, err := range from.Skipped {
		fmt.Fprintf(stderr, "Skipped a backup: %v\n", err)
	}
	if from.Name() != "" {
		fmt.Fprintf(stdout, "Restoring %s, of %s.\n", from.Backup, from.Time.Local().Format(time.DateTime+" MST"))
	}
	if from.Future != nil {
		fmt.Fprintf(stderr, "Warning: %s is dated in the future, and was passed over. "+
			"If this machine's clock is wrong, restore it by name.\n", from.Future)
	}
	if from.Foreign != nil {
		fmt.Fprintf(stderr, "Warning: these backups are of several servers, or from before and after a restore. "+
			"The newest of the others is %s. If you meant that one, restore it by name.\n", from.Foreign)
	}
}

func noteDeleted(b *backup.Backup, stderr diagnostics) {
	if b.Deleted > 0 {
		fmt.Fprintf(stderr, "Warning: %d of the uploaded files were deleted while this backup was made. "+
			"It has their messages without them.\n", b.Deleted)
	}
}

// restoreLosses reports what a restore could not bring back.
func restoreLosses(from *backup.Choice, restored backup.Restored, stderr diagnostics) (err error) {
	noteDeleted(from.Backup, stderr)
	files := from.String() + backup.FilesSuffix
	if from.Legacy && !from.Replaced() && from.ManifestErr() == nil {
		fmt.Fprintf(stderr, "There is no manifest in %s, so no keys were restored. "+
			"Invitations stay valid only if the data folder still has its api-key.\n", files)
	}
	if restored.Unchecked != nil {
		fmt.Fprintf(stderr, "The backup has no uploaded files, and the server's could not be checked: %v\n",
			restored.Unchecked)
	}
	if damage := from.ManifestErr(); damage != nil {
		err = fmt.Errorf("the keys and settings were not restored: %w", damage)
	}
	if len(restored.Lacking) == 0 {
		return err
	}
	cause := "the backup does not have them intact"
	if !from.HasFiles() && !from.Replaced() {
		cause = "the backup's folder " + files + " was not found: put it there and restore again. " +
			"If they are in external storage, set --files"
	}
	return errors.Join(err, fmt.Errorf("%d of %d uploaded files are missing: %s:%s", len(restored.Lacking),
		restored.All, cause, listProblems(restored.Lacking)))
}
