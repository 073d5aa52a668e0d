package locate

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage"
)

// MigratedFile marks the SQLite database beside it as abandoned. Its first line says where the data went.
const MigratedFile = DatabaseFile + ".migrated"

// MarkMigrated notes in a data folder that its database was copied to PostgreSQL, and its uploads to files, a
// value of --files, unless that is empty.
func MarkMigrated(folder string, to storage.Location, files string) error {
	file := filepath.Join(folder, MigratedFile)
	text := to.String() + "\n\nThe data in " + DatabaseFile + " was migrated to this PostgreSQL database.\n" +
		"To go back to " + DatabaseFile + ", without anything that was added since, delete this file.\n"
	if files != "" && files != settings.NoFiles {
		text += migratedFilesPrefix + describe("files", files) + "\n"
	}
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		return err
	}
	return storage.ChownToServer(file)
}

// MigratedTo returns where the database of a data folder went, or "".
func MigratedTo(folder string) string {
	content, err := os.ReadFile(filepath.Join(folder, MigratedFile)) //nolint:gosec // operator-supplied path
	if err != nil && (errors.Is(err, fs.ErrNotExist) || !exists(filepath.Join(folder, MigratedFile))) {
		return ""
	}
	if to, _, _ := strings.Cut(string(content), "\n"); to != "" {
		return to
	}
	return "PostgreSQL"
}

// CheckNotMigrated returns an error if the SQLite database of a data folder is abandoned.
func CheckNotMigrated(folder string) error {
	to := MigratedTo(folder)
	if to == "" {
		return nil
	}
	return &settings.Error{Setting: "database", Problem: fmt.Sprintf(
		"the data in %s was migrated to %s: set --database to its full URL. "+
			"To go back to SQLite, without anything added since, delete %s",
		folder, to, filepath.Join(folder, MigratedFile))}
}
