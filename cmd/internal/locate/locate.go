// Package locate finds the server that a command acts on, with the settings that it really uses.
//
// In order of precedence, settings come from the command's own flags and environment, from the way the server is
// started (its systemd unit, or else its process and the record that it leaves in its data folder), and from its
// configuration file. A setting that the server has but whose value cannot be found is an error, never a default.
package locate

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
)

// Names in the data folder.
const (
	DatabaseFile = "hubbub.db"
	FilesFolder  = "files"
	AddressFile  = "address" // the public URL, for invitations
)

// Server is a server on this machine, or one that is only configured.
type Server struct {
	// Settings are not validated as a whole. Call [Server.Require] before relying on one.
	Settings *settings.Server
	// Next are the settings of its next start. Settings has the stores of a running server instead, and always Folder.
	Next *settings.Server
	// Switching names the stores that the running server leaves at its next start: data, database or files.
	Switching []string
	Folder    string // the data folder, which may not exist
	Config    string // the configuration file, or ""
	Running   bool
	Starting  bool // systemd is starting it, and its database may not be migrated yet
	Service   bool // it is started by systemd
	// Complete means that all sources of the service's settings were read: one that was not found is not set.
	Complete bool
	// UnknownVariables are the service's HUBBUB_ variables that match no setting, with suggestions.
	UnknownVariables []string
	// Named is false if Folder is only the default: no flag, variable or configuration led to it.
	Named bool
	// AdminAddress is where the running server's admin endpoint listens, or "".
	AdminAddress string

	// Given has the settings that are not from the configuration file, but from flags, variables and credentials.
	Given settings.Values
	// Layers are the server's flags, variables and credentials, by precedence.
	Layers []settings.Layer
	// Invalid has the settings whose value is malformed or in an unreadable file.
	Invalid map[string]error
	// Unknown has the settings that the server was started with and whose value was not found.
	Unknown map[string]error

	explicit settings.Values
	sources  map[string]string // of the settings that the command itself was not given
	others   []string          // data folders of other servers on this machine
	sandbox  sandbox
	unclear  error // why the data folder or the configuration is in doubt
}

// Find returns the server that the settings given to a command select. It does not fail: what is in doubt is reported
// by the methods of the result, so that a command that was given all it needs always works.
func (m Machine) Find(given settings.Values) *Server {
	explicit := maps.Clone(given)
	found, err := m.choose(explicit)
	s := &Server{
		Folder: found.folder, Running: found.running, Unknown: make(map[string]error), explicit: explicit, unclear: err,
	}
	s.Service, s.Starting, s.others, s.Layers = found.service, found.starting, found.others, found.layers
	s.Complete, s.UnknownVariables = found.service && found.complete, found.misspelled
	if found.service {
		s.sandbox = found.sandbox
	}
	values := maps.Clone(explicit)
	values.Fill(found.given)
	s.Given = maps.Clone(values)
	s.sources = make(map[string]string)
	for name := range found.given {
		if _, overridden := explicit[name]; !overridden && name != "config" {
			s.sources[name] = found.origin()
		}
	}
	if s.Config = values["config"]; s.Config != "" {
		file, err := settings.FromFile(s.Config)
		if err != nil {
			s.unclear = cmp.Or(s.unclear, configError(err))
		}
		maps.DeleteFunc(s.Given, func(name, value string) bool { return file[name] == value })
		found.resolvePaths(file)
		for name := range file {
			if _, overridden := s.Given[name]; !overridden {
				s.sources[name] = "the file " + s.Config
			}
		}
		values.Fill(file)
	}
	s.Named = s.Config != "" || values["data"] != ""
	s.Settings, s.Invalid = values.Parse()
	for name, err := range s.Invalid {
		s.Invalid[name] = fmt.Errorf("%w%s", err, s.source(name))
	}
	s.Next = new(*s.Settings)
	if s.Settings.Data != settings.InMemory {
		if s.Running && s.Settings.Data != "" && !sameFile(s.Settings.Data, s.Folder) {
			s.Switching = append(s.Switching, "data")
		}
		s.Settings.Data = s.Folder
	}
	for _, name := range found.encrypted {
		if _, has := values[name]; !has {
			s.Unknown[name] = errors.New("the service has it as an encrypted credential")
		}
	}
	s.compare(found, values)
	return s
}

// compare checks the reconstructed settings against the server's last start.
func (s *Server) compare(found candidate, values settings.Values) {
	last := found.record
	if last == nil {
		if !found.sqliteInUse {
			return
		}
		last = &record{Stores: map[string]string{"database": ""}} // a release that leaves no record
	}
	if found.running {
		s.AdminAddress = last.Admin
	}
	files := settings.SecretFileSettings()
	for _, name := range last.Withheld {
		if values[name] == "" && values[files[name]] == "" {
			s.Unknown[name] = errors.New("the server was last started with it, and its value is not stored")
		}
	}
	for name, current := range stores(s.Settings) {
		used, recorded := last.Stores[name]
		switch {
		case !recorded || s.explicit[name] != "" || s.explicit[files[name]] != "" || used == describe(name, *current):
		case found.running && used == "":
			s.Switching = append(s.Switching, name)
			*current = "" // configured for the next start
			delete(s.Invalid, name)
		case found.running:
			if *current != "" {
				s.Switching = append(s.Switching, name)
			}
			s.Unknown[name] = fmt.Errorf("the running server uses %s, whose full URL was not found", used)
		case slices.Contains(last.Withheld, name) && (*current == "" || !found.service):
			s.Unknown[name] = fmt.Errorf("the server last used %s, whose full URL is not stored", used)
		}
	}
}

func configError(err error) error {
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("%w: use sudo, or set --config", err)
	}
	return &settings.Error{Setting: "config", Problem: err.Error()}
}

// source names a setting's source, for appending to an error.
func (s *Server) source(name string) string {
	if source, known := s.sources[name]; known {
		return " (from " + source + ")"
	}
	return ""
}

// Explain adds the setting's source to an error from validating the server's settings. Other errors stay as they are.
func (s *Server) Explain(err error) error {
	if invalid, is := errors.AsType[*settings.Error](err); is {
		return &settings.Error{Setting: invalid.Setting, Problem: invalid.Problem + s.source(invalid.Setting)}
	}
	return err
}

// Misses returns the settings with which a server would not use this one's data, if file replaced its configuration
// file.
func (s *Server) Misses(file settings.Values) (names []string) {
	if data := file["data"]; data != "" && !sameFile(data, s.Folder) ||
		data == "" && s.sources["data"] == "the file "+s.Config {
		names = append(names, "data")
	}
	secretFiles := settings.SecretFileSettings()
	for name, current := range stores(s.Settings) {
		if file[name] != "" && describe(name, file[name]) != describe(name, *current) ||
			file[secretFiles[name]] != "" && *current == "" {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// Unclear returns an error if it is in doubt which server is meant, or if its configuration cannot be read.
func (s *Server) Unclear() error { return s.unclear }

// RequireOnly returns an error if the server was merely preferred to others, as for running. A command that replaces
// data calls it.
func (s *Server) RequireOnly() error {
	if len(s.others) == 0 {
		return nil
	}
	return severalError(append([]string{s.Folder}, s.others...))
}

// Require returns an error unless the values of these settings are known to be the server's.
func (s *Server) Require(names ...string) error {
	for _, name := range names {
		switch {
		case s.Invalid[name] != nil:
			problem := strings.TrimPrefix(s.Invalid[name].Error(), "--"+name+": ")
			return &settings.Error{Setting: name, Problem: problem}
		case s.explicit[name] != "":
		case s.unclear != nil:
			return s.unclear
		case s.Unknown[name] != nil:
			variable := "HUBBUB_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
			problem := fmt.Sprintf("%v: set %s, or --config to a file that has it", s.Unknown[name], variable)
			if record := filepath.Join(
				s.Folder,
				recordFile,
			); stores(s.Settings)[name] != nil && !s.Running &&
				exists(record) {
				problem += ". If the server is to use its data folder instead, delete " + record
			}
			return &settings.Error{Setting: name, Problem: problem}
		}
	}
	return nil
}

// SQLite returns the location of the data folder's SQLite database, whether or not the server uses it.
func (s *Server) SQLite() storage.Location {
	return storage.Location{File: filepath.Join(s.Folder, DatabaseFile)}
}

// Database returns the location of the server's database. An SQLite file may not exist yet.
func (s *Server) Database() (at storage.Location, err error) {
	if err := s.Require("database"); err != nil {
		return at, err
	}
	if s.Settings.Database != "" {
		if err := settings.CheckDatabase(s.Settings.Database); err != nil {
			return at, &settings.Error{Setting: "database", Problem: err.Error()}
		}
		return storage.Location{Postgres: s.Settings.Database}, nil
	}
	switch {
	case s.Settings.Data == settings.InMemory:
		return at, &settings.Error{Setting: "data", Problem: "a server with --data=memory has no database file"}
	case s.Settings.ClusterListen != "" && !s.Running:
		return at, &settings.Error{Setting: "database", Problem: "required for a cluster node"}
	}
	return s.SQLite(), CheckNotMigrated(s.Folder)
}

// ErrNoDatabase means that the data folder has no SQLite database.
var ErrNoDatabase = errors.New("no database found")

// ExistingDatabase is like [Server.Database], but fails with [ErrNoDatabase] if the SQLite file is missing.
func (s *Server) ExistingDatabase() (storage.Location, error) {
	at, err := s.Database()
	if err != nil || at.File == "" {
		return at, err
	}
	if storage.RestoreInterrupted(at) {
		return at, fmt.Errorf("a restore of %s was interrupted: start the server, which completes it", at)
	}
	_, err = os.Stat(at.File)
	switch {
	case errors.Is(err, fs.ErrPermission):
		err = fmt.Errorf("%w: use sudo", err)
	case err != nil:
		err = fmt.Errorf("%w in %s: set --config, --data or --database", ErrNoDatabase, s.Folder)
	}
	return at, err
}

// Files is the store of uploaded files. At most one field is set, and none if uploads are disabled.
type Files struct {
	Folder string
	Bucket *blob.Bucket
}

// Files returns the server's file store. A folder may not exist.
func (s *Server) Files() (files Files, err error) {
	if err := s.Require("files"); err != nil {
		return files, err
	}
	switch cfg := s.Settings; {
	case cfg.Files == settings.NoFiles:
	case cfg.Files != "":
		if files.Bucket, err = blob.ParseBucket(cfg.Files); err != nil {
			return files, &settings.Error{Setting: "files", Problem: err.Error()}
		}
	case cfg.ClusterListen == "" && cfg.Data != settings.InMemory:
		files.Folder = filepath.Join(s.Folder, FilesFolder)
	}
	return files, nil
}
