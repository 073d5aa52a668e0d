package locate

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
)

const (
	// recordFile is in the data folder. The server holds a lock on it while it runs.
	recordFile = "server.json"
	maxRecord  = 1 << 20
	// runningSuffix forms, with the default data folder, a folder of links to those of the user's running servers.
	runningSuffix = "-running"
)

// record says how a server was last started. It contains no secrets.
type record struct {
	Folder    string          `json:"folder"`
	Directory string          `json:"directory"` // working directory
	PID       int             `json:"pid"`
	ByHand    bool            `json:"byHand"`  // not by a systemd unit with a state directory
	Private   bool            `json:"private"` // guests needed an invitation or a token
	Admin     string          `json:"admin"`
	Given     settings.Values `json:"given"`    // by flags, environment and credentials
	Withheld  []string        `json:"withheld"` // names of the other settings that were given so
	// Stores describes the values of --database and --files, from whichever source.
	Stores map[string]string `json:"stores"`
}

func stores(cfg *settings.Server) map[string]*string {
	return map[string]*string{"database": &cfg.Database, "files": &cfg.Files}
}

// describe names the value of --database or --files without its credentials.
func describe(setting, value string) string {
	if value == "" || value == settings.NoFiles {
		return value
	}
	if setting == "database" {
		return storage.Location{Postgres: value}.String()
	}
	if bucket, err := blob.ParseBucket(value); err == nil {
		return bucket.String()
	}
	return "S3"
}

// storable reports whether commands need a setting, and its value is certain to contain no secret.
func storable(name, value string) bool {
	switch {
	case value == "":
		return true
	case name == "database":
		u, err := url.Parse(value)
		if err != nil || strings.Contains(u.Path+u.RawQuery+u.Fragment, "@") {
			return false
		}
		_, hasPassword := u.User.Password()
		return !hasPassword && !strings.Contains(strings.ToLower(fmt.Sprint(u.Query())), "password")
	case name == "files":
		return value == settings.NoFiles
	case slices.Contains(pathSettings(), name):
		return !strings.Contains(value, "://")
	}
	return slices.Contains([]string{
		"domain", "public-url", "listen", "admin-listen", "media-port", "cluster-listen", "allow-guests",
		"backup-interval", "backup-keep", "backup-time", "audit-retention", "limits",
	}, name)
}

// Start describes a starting server.
type Start struct {
	Folder    string   // data folder
	Arguments []string // command line
	Settings  *settings.Server
	Admin     string // bound address of the admin endpoint
}

// Publish lets commands find this process's server, until stop is called. The record outlasts it. Publish does nothing
// if another server is running with the same data folder.
func (m Machine) Publish(start Start) (stop func(), err error) {
	stop = func() {}
	folder, err := filepath.Abs(start.Folder)
	if err != nil {
		return stop, err
	}
	if other := (candidate{folder: folder}).inspect(); start.Settings.Database != "" && other.running {
		return stop, nil
	}
	r := newRecord(start, folder)
	file, err := r.write()
	if err != nil {
		return stop, err
	}
	unlink := func() {}
	if r.ByHand && m.Own != "" && !sameFile(m.Own, folder) {
		unlink = m.link(folder)
	}
	return func() { unlink(); _ = file.Close() }, nil
}

func newRecord(start Start, folder string) *record {
	given := settings.FromArguments(start.Arguments)
	given.Fill(settings.FromEnvironment(os.Environ()))
	credentials := settings.Credentials()
	given.Fill(credentials)
	directory, _ := os.Getwd() // without it, relative paths stay as they are
	(&candidate{directory: directory}).resolvePaths(given)
	r := &record{
		Folder: folder, Directory: directory, PID: os.Getpid(), ByHand: os.Getenv("STATE_DIRECTORY") == "",
		Admin: start.Admin, Given: given, Stores: make(map[string]string),
		Private: len(start.Settings.APIKey) > 0 && !start.Settings.AllowGuests,
	}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if !storable(name, given[name]) {
			r.Withheld = append(r.Withheld, name)
			delete(given, name)
		}
	}
	for secret, file := range settings.SecretFileSettings() {
		if credentials[file] != "" {
			r.Withheld = append(r.Withheld, secret) // the file disappears with the process
		}
	}
	for name, value := range stores(start.Settings) {
		r.Stores[name] = describe(name, *value)
	}
	return r
}

// write replaces the record atomically, and returns its locked file.
func (r *record) write() (*os.File, error) {
	if err := os.MkdirAll(r.Folder, 0o700); err != nil {
		return nil, err
	}
	file, err := os.CreateTemp(r.Folder, recordFile+".")
	if err != nil {
		return nil, err
	}
	encoder := json.NewEncoder(file)
	encoder.SetIndent("", "  ")
	err = errors.Join(encoder.Encode(r), file.Sync(), syscall.Flock(int(file.Fd()), syscall.LOCK_EX),
		storage.ChownToServer(file.Name()))
	if err == nil {
		err = os.Rename(file.Name(), filepath.Join(r.Folder, recordFile))
	}
	if err != nil {
		return nil, errors.Join(err, file.Close(), os.Remove(file.Name()))
	}
	return file, nil
}

// readRecord returns nil if the folder has no valid record.
func readRecord(folder string) (r *record, running bool, err error) {
	file, err := os.Open(filepath.Join(folder, recordFile)) //nolint:gosec // operator-supplied path
	if err != nil {
		return nil, false, err
	}
	defer file.Close() //nolint:errcheck // it was read
	r = new(record)
	if err := json.NewDecoder(io.LimitReader(file, maxRecord)).Decode(r); err != nil {
		return nil, false, err
	}
	return r, errors.Is(syscall.Flock(int(file.Fd()), syscall.LOCK_SH|syscall.LOCK_NB), syscall.EWOULDBLOCK), nil
}

// ofProcess returns the running server's command line and environment, as far as Linux shows them to this user
// (proc(5)). Another process has the ID if the server runs in another PID namespace.
func (r *record) ofProcess() (arguments, environment []string) {
	process := "/proc/" + strconv.Itoa(r.PID)
	if !holds(process, filepath.Join(r.Folder, recordFile)) {
		return nil, nil
	}
	read := func(name string) []string {
		content, _ := os.ReadFile(process + name) //nolint:gosec // see above
		return strings.Split(string(content), "\x00")
	}
	return read("/cmdline"), read("/environ")
}

// holds reports whether a process has a file open.
func holds(process, file string) bool {
	descriptors, _ := os.ReadDir(process + "/fd")
	return slices.ContainsFunc(descriptors, func(d fs.DirEntry) bool {
		return sameFile(process+"/fd/"+d.Name(), file)
	})
}

// link registers a data folder that commands could not guess. Without a writable home directory, they need --data.
func (m Machine) link(folder string) (unlink func()) {
	links := m.Own + runningSuffix
	entries, _ := os.ReadDir(links)
	for _, entry := range entries { // left by killed servers
		if _, running, _ := readRecord(filepath.Join(links, entry.Name())); !running {
			_ = os.Remove(filepath.Join(links, entry.Name()))
		}
	}
	link := filepath.Join(links, strconv.Itoa(os.Getpid()))
	if os.MkdirAll(links, 0o700) != nil || os.Symlink(folder, link) != nil {
		return func() {}
	}
	return func() { _ = os.Remove(link) }
}

// runningFolders returns the data folders that [Machine.link] has registered, if their servers run.
func (m Machine) runningFolders() (folders []string) {
	if m.Own == "" {
		return nil
	}
	entries, _ := os.ReadDir(m.Own + runningSuffix)
	for _, entry := range entries {
		folder, err := os.Readlink(filepath.Join(m.Own+runningSuffix, entry.Name()))
		if err != nil {
			continue
		}
		if _, running, _ := readRecord(folder); running {
			folders = append(folders, folder)
		}
	}
	return folders
}
