package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"

	"hubbub/cmd/internal/backup"
	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
)

// databaseFlags selects the database for backup and restore.
type databaseFlags struct {
	Data     string `placeholder:"FOLDER" unset:"the local server's folder" help:"The server's data folder."`
	Database string `placeholder:"URL" unset:"SQLite in --data" help:"The server's --database, if set. For PostgreSQL, this prints the pg_dump or pg_restore command to use instead."`
	Files    string `placeholder:"URL" unset:"a folder in --data" help:"The server's --files, if set. External file storage must be backed up separately."`
}

// find returns the database's location and whether it exists. For PostgreSQL it returns an error that suggests command.
func (d *databaseFlags) find(command string) (at storage.Location, found bool, err error) {
	if d.Database != "" {
		return at, false, &settings.Error{Setting: "database", Problem: "use PostgreSQL's own tools: " + command}
	}
	return findDatabase(d.Data)
}

// findDatabase returns the location of the local server's database and whether it exists.
func findDatabase(data string) (at storage.Location, found bool, err error) {
	if data == settings.InMemory {
		return at, false, &settings.Error{Setting: "data", Problem: "a server with --data=memory has no database file"}
	}
	folder, found, err := findData(data, databaseFile)
	return storage.Location{File: filepath.Join(string(folder), databaseFile)}, found, err
}

func (d *databaseFlags) hasExternalFiles() bool { return d.Files != "" }

// backupCommand copies the database and uploaded files. The server may be running.
type backupCommand struct {
	File string `arg:"" help:"The backup file to write. An existing one is replaced."`
	databaseFlags
}

// Run creates the backup and prints a summary.
func (b *backupCommand) Run(stdout io.Writer) error {
	at, found, err := b.find("pg_dump --format=custom --file=FILE URL")
	if err != nil {
		return err
	}
	if !found {
		return fmt.Errorf("no database found in %s: set --data", filepath.Dir(at.File))
	}
	source := backup.Source{Database: at}
	if !b.hasExternalFiles() {
		source.Files = filepath.Join(filepath.Dir(at.File), filesFolder)
	}
	files, err := source.Write(context.Background(), b.File)
	if err != nil {
		return err
	}
	to := b.File + backup.FilesSuffix
	summary := to + " contains the uploaded files. Keep it next to the backup."
	switch {
	case !files.Copied:
		summary = to + " was not created: the server has no uploaded files, or they are in external storage (--files), which needs its own backup."
	case files.Missing > 0:
		summary = fmt.Sprintf("Uploaded files copied to %s, but %d of %d are missing from %s.", to, files.Missing,
			files.All, source.Files)
	}
	lines := []string{"Backed up " + at.File + " to " + b.File + ".", summary}
	if used, err := storage.InUse(at); err == nil && !used && b.Data == "" {
		lines = append(lines, "No server is using this database. If yours uses another folder, set --data.")
	}
	_, err = fmt.Fprintln(stdout, strings.Join(lines, "\n"))
	return err
}

// restoreCommand replaces a server's database with a backup.
type restoreCommand struct {
	File string `arg:"" help:"The backup file to restore."`
	databaseFlags
}

// Run restores the backup and prints when it takes effect. Missing uploaded files are reported as an error after the
// restore.
func (r *restoreCommand) Run(stdout io.Writer) error {
	at, found, err := r.find("pg_restore --clean --if-exists --dbname=URL FILE, with all nodes stopped")
	if err != nil {
		return err
	}
	folder := filepath.Dir(at.File)
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return err
	}
	// Restore the files first. A running server ignores files that its database does not reference.
	err = blob.Mirror(r.File+backup.FilesSuffix, filepath.Join(folder, filesFolder), false, storage.ChownToServer)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("restore uploaded files: %w", err)
	}
	waiting, err := storage.Restore(context.Background(), at, r.File, slog.New(slog.DiscardHandler))
	if err != nil {
		return fmt.Errorf("restore database: %w", err)
	}
	summary := at.File + " was restored from the backup. "
	switch {
	case waiting:
		summary = "A running server is using " + at.File + ". The backup takes effect when you restart it."
	case found:
		summary += "The previous database was saved next to it."
	default:
		summary += "Start the server with --data=" + folder + " to use it."
	}
	if _, err := fmt.Fprintln(stdout, summary); err != nil || r.hasExternalFiles() {
		return err
	}
	return r.checkFiles(filepath.Join(folder, filesFolder))
}

// checkFiles returns an error if the backup references files that are missing from folder.
func (r *restoreCommand) checkFiles(folder string) error {
	missing, all, err := backup.MissingFiles(context.Background(), r.File, folder)
	if err != nil || missing == 0 {
		return err
	}
	from := r.File + backup.FilesSuffix
	cause := from + " does not contain them"
	if _, err := os.Stat(from); err != nil {
		cause = "the backup's folder " + from + " was not found: put it there and restore again"
	}
	return fmt.Errorf("%d of %d uploaded files are missing: %s. If they are in external storage, set --files", missing,
		all, cause)
}
