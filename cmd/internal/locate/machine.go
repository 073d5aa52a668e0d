package locate

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"hubbub/cmd/internal/settings"
	"hubbub/internal/storage"
)

// Machine is where to look for servers.
type Machine struct {
	Own  string // this user's default data folder, or "" without a home directory
	Root string // prefix of the system's paths, such as /etc; "" except in tests
}

// candidate is a data folder, and how its server is started.
type candidate struct {
	folder     string
	given      settings.Values  // by flags, environment and credentials
	layers     []settings.Layer // given, by source
	encrypted  []string         // settings in credentials that only systemd can read
	directory  string           // the server's working directory, if known
	service    bool             // given is from a unit
	complete   bool             // the unit has no source of settings that was not read
	misspelled []string         // unknown HUBBUB_ variables of the unit
	sandbox    sandbox
	record     *record

	configured  bool // its configuration exists
	hasData     bool
	starting    bool
	running     bool
	sqliteInUse bool
	denied      error

	others []string // the data folders of the candidates to which it was preferred
}

// installed reports whether it is a configured systemd service. That counts even without data, which may be lost.
func (c *candidate) installed() bool { return c.service && c.configured }

// origin describes where the given settings come from.
func (c *candidate) origin() string {
	if c.service {
		return unitName + ", a drop-in or its environment file, such as " + serviceEnv
	}
	return "the server's flags or environment"
}

// choose selects the server. If explicit names a configuration file that is not that server's, the file's settings
// are added to explicit. With an error, the result is a fallback without settings.
func (m Machine) choose(explicit settings.Values) (candidate, error) {
	var file settings.Values
	if path := explicit["config"]; path != "" {
		var err error
		if file, err = settings.FromFile(path); err != nil {
			return candidate{folder: cmp.Or(explicit["data"], m.Own)}, configError(err)
		}
	}
	all := m.candidates(explicit["config"])
	usesFile := func(c candidate) bool { return file != nil && sameFile(c.given["config"], explicit["config"]) }
	switch data := cmp.Or(explicit["data"], file["data"]); {
	case explicit["data"] == "" && slices.ContainsFunc(all, usesFile):
		all = slices.DeleteFunc(all, func(c candidate) bool { return !usesFile(c) })
	case data != "" && data != settings.InMemory:
		beside := filepath.Join(filepath.Dir(explicit["config"]), data)
		if explicit["data"] == "" && !filepath.IsAbs(data) && !exists(data) && exists(beside) {
			return candidate{folder: beside}, &settings.Error{Setting: "data", Problem: fmt.Sprintf(
				"%s is relative to the server's working directory, and is not in this one: set --data=%s",
				data,
				beside,
			)}
		}
		all = []candidate{m.named(all, data)}
	case data != "" || file != nil:
		all = []candidate{m.named(all, m.Own)}
	}
	found, err := best(all)
	if err != nil {
		return candidate{folder: cmp.Or(explicit["data"], m.Own)}, err
	}
	for _, c := range all {
		if c.folder != found.folder && (c.hasData || c.installed()) {
			found.others = append(found.others, c.folder)
		}
	}
	if !usesFile(found) {
		explicit.Fill(file)
	}
	return found, nil
}

// candidates returns the systemd service, the user's default folder and the user's running servers. config is the
// file that the command was given, or "".
func (m Machine) candidates(config string) []candidate {
	all := []candidate{m.service().inspect()}
	for _, folder := range append([]string{m.Own}, m.runningFolders()...) {
		found := candidate{folder: folder}.inspect().successor(config)
		if folder != "" &&
			!slices.ContainsFunc(all, func(c candidate) bool { return sameFile(c.folder, found.folder) }) {
			all = append(all, found)
		}
	}
	return all
}

// named returns the candidate with a data folder.
func (m Machine) named(all []candidate, folder string) candidate {
	if i := slices.IndexFunc(all, func(c candidate) bool { return sameFile(c.folder, folder) }); i >= 0 {
		all[i].folder = folder
		return all[i]
	}
	c := candidate{folder: folder}.inspect()
	// A container has no unit. With an empty volume, only the mounted file can say where the data belongs.
	if config := m.Root + serviceConfig; c.record == nil && !c.hasData && m.unitFiles() == nil && exists(config) {
		c.given = settings.Values{"config": config}
	}
	return c
}

// best prefers the only running server, then the only one with data, then one that is configured.
func best(all []candidate) (candidate, error) {
	having := func(f func(candidate) bool) []candidate {
		return slices.DeleteFunc(slices.Clone(all), func(c candidate) bool { return !f(c) })
	}
	running := having(func(c candidate) bool { return c.running })
	withData := having(func(c candidate) bool { return c.hasData })
	if len(withData) > 0 {
		withData = having(func(c candidate) bool { return c.hasData || c.installed() })
	}
	denied := having(func(c candidate) bool { return c.denied != nil })
	configured := having(func(c candidate) bool { return c.configured })
	existing := having(func(c candidate) bool { return exists(c.folder) })
	switch {
	case len(running) == 1 && running[0].denied == nil:
		return running[0], nil
	case len(withData) > 1:
		var folders []string
		for _, c := range slices.Backward(withData) {
			folders = append(folders, c.folder)
		}
		return candidate{}, severalError(folders)
	case len(denied) > 0:
		return candidate{}, fmt.Errorf("%w: use sudo, or set --data to another folder", denied[0].denied)
	case len(withData) == 1:
		return withData[0], nil
	case len(configured) == 1:
		return configured[0], nil
	case len(existing) == 1:
		return existing[0], nil
	}
	if last := all[len(all)-1]; last.folder != "" {
		return last, nil
	}
	return candidate{}, &settings.Error{Setting: "data", Problem: "required because there is no home directory"}
}

func severalError(folders []string) error {
	return &settings.Error{
		Setting: "data", Problem: "found several data folders, choose one: " + strings.Join(folders, " or "),
	}
}

// inspect adds what the data folder says about its server.
func (c candidate) inspect() candidate {
	if c.folder == "" {
		return c
	}
	for _, name := range []string{DatabaseFile, recordFile, AddressFile} {
		_, err := os.Stat(filepath.Join(c.folder, name))
		c.hasData = c.hasData || err == nil
		c.note(err)
	}
	var err error
	c.sqliteInUse, err = storage.InUse(storage.Location{File: filepath.Join(c.folder, DatabaseFile)})
	c.note(err)
	c.record, c.running, err = readRecord(c.folder)
	c.note(err)
	if c.sqliteInUse && !c.running {
		c.record, c.running = nil, true // left by another server
	}
	// The service is started by its unit. The record of a copied folder describes the original's server.
	if c.record == nil || c.service && !c.record.ByHand || !sameFile(c.record.Folder, c.folder) {
		return c
	}
	assumed := c
	c.service, c.given, c.layers, c.directory = false, make(settings.Values), nil, c.record.Directory
	if c.running {
		arguments, environment := c.record.ofProcess()
		c.add(settings.SourceFlag, settings.FromArguments(arguments))
		c.add(settings.SourceVariable, settings.FromEnvironment(environment))
		c.resolvePaths(c.given)
	}
	c.add(settings.SourceLastStart, c.record.Given)
	if !c.record.ByHand {
		c.given.Fill(assumed.given)
		c.layers = append(c.layers, assumed.layers...)
	}
	return c
}

// add adds a source of lower precedence to the given settings.
func (c *candidate) add(source string, values settings.Values) {
	c.given.Fill(values)
	c.layers = append(c.layers, settings.Layer{Source: source, Values: values})
}

// successor returns the server in the data folder that a stopped server's configuration file names by now, if that
// folder has data or the command was given the file. Otherwise it returns c.
func (c candidate) successor(config string) candidate {
	file, _ := settings.FromFile(c.given["config"]) // Find reports an error
	c.resolvePaths(file)
	data := file["data"]
	if c.running || c.given["data"] != "" || data == "" || data == settings.InMemory || sameFile(data, c.folder) {
		return c
	}
	next := candidate{folder: data, given: c.given, layers: c.layers, directory: c.directory}.inspect()
	if next.hasData || sameFile(config, c.given["config"]) {
		return next
	}
	return c
}

// Configs returns the existing configuration files of the service, and of the last start in a data folder. A second
// server beside the service, such as a restored copy, must not be pointed to the service's stores.
func (m Machine) Configs(folder string) (files []string) {
	service := m.service().inspect()
	isSecondServer := service.hasData && !sameFile(service.folder, folder)
	if !isSecondServer {
		files = append(files, service.given["config"])
	}
	if last, _, _ := readRecord(folder); last != nil && sameFile(last.Folder, folder) {
		files = append(files, last.Given["config"])
	}
	return slices.DeleteFunc(slices.Compact(files), func(file string) bool { return !exists(file) })
}

func (c *candidate) note(err error) {
	if errors.Is(err, fs.ErrPermission) {
		c.denied = cmp.Or(c.denied, err)
	}
}

// resolvePaths makes the relative paths in values absolute, as the server does.
func (c *candidate) resolvePaths(values settings.Values) {
	if c.directory == "" {
		return
	}
	for _, name := range pathSettings() {
		path := values[name]
		if path != "" && path != settings.InMemory && !filepath.IsAbs(path) && !strings.Contains(path, "://") &&
			path[0] != '$' { // which the server refuses
			values[name] = filepath.Join(c.directory, path)
		}
	}
}

func pathSettings() []string {
	names := []string{"config", "data", "backups", "tls-cert", "tls-key", "sip-prompts"}
	for _, name := range settings.SecretFileSettings() {
		names = append(names, name)
	}
	return names
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// sameFile reports whether two paths name the same file or folder, which need not exist.
func sameFile(a, b string) bool {
	if a == "" || b == "" {
		return false
	}
	first, errFirst := os.Stat(a)
	second, errSecond := os.Stat(b)
	return filepath.Clean(a) == filepath.Clean(b) || errFirst == nil && errSecond == nil && os.SameFile(first, second)
}
