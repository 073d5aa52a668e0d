package backup

import (
	"os"
	"path/filepath"
	"strings"

	"hubbub/internal/storage"
)

// Replaced reports whether this is a database that a restore has moved aside in its data folder. It has no manifest.
func (b *Backup) Replaced() bool {
	_, local := b.database.store.(folder)
	name, suffix := splitReplaced(b.database.name)
	return local && b.Legacy && name == databaseFile && suffix != "" &&
		storage.HasServed(filepath.Join(filepath.Dir(b.String()), databaseFile))
}

// splitReplaced splits the name of a file that has a [storage.FreeSuffix]. For other files, suffix is empty.
func splitReplaced(file string) (name, suffix string) {
	suffix = strings.TrimPrefix(filepath.Ext(file), ".")
	if !IsName("hubbub-" + suffix) {
		return file, ""
	}
	return strings.TrimSuffix(file, "."+suffix), suffix
}

// replacedKeys returns the keys from the time of a replaced database: of each, the first version that was moved aside
// with it or later, or else the current one.
func (b *Backup) replacedKeys() (map[string]string, error) {
	data := filepath.Dir(b.String())
	keys, err := Server{Data: data}.readKeys()
	if err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(data)
	if err != nil {
		return nil, err
	}
	_, since := splitReplaced(b.database.name)
	found := make(map[string]bool)
	for _, entry := range entries { // sorted by name, and so by time
		name, suffix := splitReplaced(entry.Name())
		if !isKey(name) || suffix < since || found[name] {
			continue
		}
		content, err := os.ReadFile(filepath.Join(data, entry.Name())) //nolint:gosec // the server's own
		if err != nil {
			return nil, err
		}
		keys[name], found[name] = string(content), true
	}
	return keys, nil
}
