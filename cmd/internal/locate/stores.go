package locate

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"hubbub/cmd/internal/settings"
)

// migratedFilesPrefix begins the line of [MigratedFile] that says where the uploads went.
const migratedFilesPrefix = "Uploaded files: "

// CheckStores returns an error if a standalone server would fall back to its data folder although its data is
// elsewhere, as when it has lost a variable. Going back to an existing SQLite database and its uploads is allowed.
// It also fails if a private server or cluster node would become open to guests.
func CheckStores(folder string, cfg *settings.Server) error {
	if cfg.Data == settings.InMemory {
		return nil
	}
	last, running, _ := readRecord(folder) // without one, nothing is known
	if err := checkStillPrivate(folder, cfg, last); err != nil || cfg.ClusterListen != "" {
		return err
	}
	if err := CheckNotMigrated(folder); err != nil && cfg.Database == "" {
		if last != nil && last.Stores["database"] != "" && last.Stores["database"] != MigratedTo(folder) {
			return &settings.Error{Setting: "database", Problem: fmt.Sprintf(
				"not set, but the server last used %s: set it to the full URL", last.Stores["database"])}
		}
		return err
	}
	if last != nil && (running && last.ByHand || !sameFile(last.Folder, folder)) {
		return nil // another server's
	}
	var database, files string
	if last != nil {
		database, files = last.Stores["database"], last.Stores["files"]
	}
	refuse := func(setting, used, instead string) error {
		return &settings.Error{Setting: setting, Problem: fmt.Sprintf(
			"not set, but the server last used %s: set it to the full URL. To use %s instead, delete %s",
			used, instead, filepath.Join(folder, recordFile))}
	}
	switch {
	case cfg.Database == "" && database != "" && !exists(filepath.Join(folder, DatabaseFile)):
		return refuse("database", database, "a new, empty database")
	case cfg.Files != "":
		return nil
	case files != "" && files != settings.NoFiles && (cfg.Database != "" || database == ""):
		return refuse("files", files, "the data folder")
	}
	return checkFilesNotMigrated(folder)
}

// CheckNotInPlaceOfService returns an error if a server with the service's configuration file would start in an empty
// default folder instead of the service's. It would answer at the service's address, and open apps would sign out.
func (m Machine) CheckNotInPlaceOfService(cfg *settings.Server) error {
	if cfg.Config == "" || cfg.Data != "" || cfg.Database != "" {
		return nil
	}
	service := m.service().inspect()
	hasOwnData := candidate{folder: m.Own}.inspect().hasData
	if !service.hasData || hasOwnData || sameFile(service.folder, m.Own) ||
		!sameFile(service.given["config"], cfg.Config) {
		return nil
	}
	return &settings.Error{Setting: "data", Problem: fmt.Sprintf(
		"not set, so this would be a new, empty server, while the service's data is in %s. "+
			"Start the service with systemctl, or confirm with --data=%s", service.folder, m.Own)}
}

// checkStillPrivate refuses to serve a private server's data in guest mode after its settings were lost. Guest mode
// listens on loopback, but the reverse proxy in front of it is still there. A start by hand without a configuration
// file has no settings to lose, and is how a copy of the data is inspected.
func checkStillPrivate(folder string, cfg *settings.Server, last *record) error {
	guestMode := len(cfg.APIKey) == 0 && !cfg.Public() && !cfg.AllowGuests
	configured := cfg.Config != "" || os.Getenv("STATE_DIRECTORY") != ""
	wasPrivate := exists(filepath.Join(folder, AddressFile)) || last != nil && last.Private
	if !guestMode || !configured || !wasPrivate {
		return nil
	}
	return &settings.Error{
		Setting: "api-key",
		Problem: "the data in " + folder + " is a private server's, and without " +
			"--domain, --public-url or --api-key anyone could join its rooms: set one again, or set --allow-guests",
	}
}

// HasUnmigratedUploads reports whether the data folder has uploads that `hubbub migrate` has not copied to a bucket.
func HasUnmigratedUploads(folder string) bool {
	uploads, _ := fs.Glob(os.DirFS(filepath.Join(folder, FilesFolder)), "??/*") // the pattern is valid
	return len(uploads) > 0 && checkFilesNotMigrated(folder) == nil
}

func checkFilesNotMigrated(folder string) error {
	mark := filepath.Join(folder, MigratedFile)
	content, _ := os.ReadFile(mark) //nolint:gosec // operator-supplied path; usually absent
	_, rest, migrated := strings.Cut(string(content), "\n"+migratedFilesPrefix)
	if !migrated {
		return nil
	}
	to, _, _ := strings.Cut(rest, "\n")
	return &settings.Error{Setting: "files", Problem: fmt.Sprintf(
		"not set, but the uploaded files were migrated to %s: set it to the full URL. "+
			"To use the data folder instead, delete that line in %s", to, mark)}
}
