package locate

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"hubbub/cmd/internal/settings"
)

// The systemd service, as in deploy/hubbub.service.
const (
	unitName      = "hubbub.service"
	serviceConfig = "/etc/hubbub/hubbub.yaml"
	serviceEnv    = "/etc/hubbub/secrets.env"
	stateFolder   = "/var/lib"
)

// StartingFile is in the service's runtime directory from before its process starts until the server is serving.
const StartingFile = "starting"

// maxStart is the age at which StartingFile is ignored. An earlier release never removes it.
const maxStart = 10 * time.Minute

// startsDirectly matches an ExecStart= without a wrapper or variables.
var startsDirectly = regexp.MustCompile(`^(\S*/)?hubbub serve[^$]*$`)

// unit has the directives of a service's unit by name, in the order of their appearance.
type unit map[string][]string

// service returns the systemd service. Without a unit, it assumes the one that Hubbub ships.
func (m Machine) service() candidate {
	c := candidate{given: make(settings.Values)}
	u := unit{"EnvironmentFile": {"-" + m.Root + serviceEnv}}
	if _, err := os.Stat(m.Root + serviceConfig); !errors.Is(err, fs.ErrNotExist) {
		u["ExecStart"] = []string{"hubbub serve --config=" + m.Root + serviceConfig}
	}
	if files := m.unitFiles(); files != nil {
		u, c.service = make(unit), true
		for _, file := range files {
			c.note(u.read(file))
		}
	}
	for _, folder := range words(strings.Join(u["RuntimeDirectory"], " ")) {
		info, err := os.Stat(filepath.Join(m.Root+"/run", folder, StartingFile))
		c.starting = c.starting || err == nil && time.Since(info.ModTime()).Abs() < maxStart
	}
	c.sandbox = m.sandboxOf(u)
	c.directory = cmp.Or(strings.TrimPrefix(u.last("WorkingDirectory"), "-"), "/")
	c.add(settings.SourceFlag, settings.FromArguments(words(u.last("ExecStart"))))
	variables := c.environment(u)
	c.add(settings.SourceVariable, settings.FromEnvironment(variables))
	m.addCredentials(&c, u)
	c.add(settings.SourceCredential, maps.Clone(c.given)) // the earlier layers hide all but the credentials
	c.misspelled = settings.Unknown(variables)
	c.complete = len(c.encrypted) == 0 && startsDirectly.MatchString(u.last("ExecStart"))
	c.resolvePaths(c.given)

	values := maps.Clone(c.given)
	if config := values["config"]; config != "" {
		file, err := settings.FromFile(config)
		c.note(err)
		c.configured = !errors.Is(err, fs.ErrNotExist)
		c.resolvePaths(file)
		values.Fill(file)
	}
	c.hasData = values["database"] != "" || values[settings.SecretFileSettings()["database"]] != ""
	state := filepath.Join(m.Root+stateFolder, append(words(strings.Join(u["StateDirectory"], " ")), "hubbub")[0])
	last, running, _ := readRecord(state) // inspect reports errors
	// The service may still run there, although another folder is configured for its next start.
	if c.folder = values["data"]; c.folder == "" || c.folder == settings.InMemory || running && !last.ByHand {
		c.folder = state
	}
	return c
}

// unitFiles returns the unit and its drop-ins in the order in which they apply, or nil (systemd.unit(5)).
func (m Machine) unitFiles() []string {
	var main string
	dropIns := make(map[string]string)
	for _, folder := range []string{"/lib", "/usr/lib", "/usr/local/lib", "/run", "/etc"} { // by rising precedence
		path := m.Root + folder + "/systemd/system/" + unitName
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
			main = path
		}
		files, _ := filepath.Glob(path + ".d/*.conf")
		for _, file := range files {
			dropIns[filepath.Base(file)] = file
		}
	}
	if main == "" {
		return nil
	}
	files := []string{main}
	for _, name := range slices.Sorted(maps.Keys(dropIns)) {
		files = append(files, dropIns[name])
	}
	return files
}

// read adds a file's directives. An empty value resets a directive (systemd.syntax(7)).
func (u unit) read(file string) error {
	content, err := os.ReadFile(file) //nolint:gosec // one of systemd's folders
	specifiers := strings.NewReplacer("%%", "%", "%N", "hubbub", "%p", "hubbub", "%n", unitName, "%S", stateFolder,
		"%E", "/etc", "%t", "/run", "${CREDENTIALS_DIRECTORY}", "%d")
	for _, line := range assignments(string(content)) {
		name, value, _ := strings.Cut(line, "=")
		if value == "" {
			delete(u, name)
		} else {
			u[name] = append(u[name], specifiers.Replace(value))
		}
	}
	return err
}

func (u unit) last(name string) string {
	if values := u[name]; len(values) > 0 {
		return values[len(values)-1]
	}
	return ""
}

// assignments returns the lines of a unit or an environment file as NAME=VALUE, without comments.
func assignments(text string) (all []string) {
	var continued string
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); strings.HasPrefix(line, "#") || strings.HasPrefix(line, ";") {
			continue
		}
		if start, continues := strings.CutSuffix(line, `\`); continues {
			continued += start + " "
			continue
		}
		if name, value, ok := strings.Cut(continued+line, "="); ok {
			all = append(all, strings.TrimSpace(name)+"="+strings.TrimSpace(value))
		}
		continued = ""
	}
	return all
}

var (
	word    = regexp.MustCompile(`(?:[^\s'"\\]|\\.|'[^']*'|"(?:[^"\\]|\\.)*")+`)
	quoting = regexp.MustCompile(`\\.|'[^']*'|"(?:[^"\\]|\\.)*"`)
	escape  = regexp.MustCompile("\\\\([\"\\\\`$])")
)

// words splits a command line or a list, and removes quotes.
func words(text string) []string {
	all := word.FindAllString(text, -1)
	for i, w := range all {
		all[i] = quoting.ReplaceAllStringFunc(w, unquote)
	}
	return all
}

// unquote resolves one escape sequence or quoted string.
func unquote(text string) string {
	switch text[0] {
	case '\\':
		return text[1:]
	case '"':
		return escape.ReplaceAllString(text[1:len(text)-1], "$1")
	}
	return text[1 : len(text)-1]
}

var (
	wholeQuoted = regexp.MustCompile(`^(?:'[^']*'|"(?:[^"\\]|\\.)*")$`)
	backslash   = regexp.MustCompile(`\\(.)`)
)

// environment returns the service's variables. Those of files override those of the unit (systemd.exec(5)).
func (c *candidate) environment(u unit) []string {
	variables := words(strings.Join(u["Environment"], " "))
	for _, file := range u["EnvironmentFile"] {
		content, err := os.ReadFile(strings.TrimPrefix(file, "-"))
		c.note(err)
		for _, line := range assignments(string(content)) {
			name, value, _ := strings.Cut(line, "=")
			if wholeQuoted.MatchString(value) {
				value = unquote(value)
			} else {
				value = backslash.ReplaceAllString(value, "$1")
			}
			variables = append(variables, name+"="+value)
		}
	}
	return variables
}

// addCredentials points the settings that name secret files to the service's credentials: to the copies of a running
// service, or else to their sources (systemd.exec(5), "Credentials").
func (m Machine) addCredentials(c *candidate, u unit) {
	sources := make(map[string]string)
	for _, credential := range slices.Concat(u["ImportCredential"], u["LoadCredential"]) {
		id, path, _ := strings.Cut(credential, ":")
		if sources[id] = path; !filepath.IsAbs(path) {
			sources[id] = m.Root + "/etc/credstore/" + cmp.Or(path, id)
		}
	}
	find := func(id string) string {
		if copied := m.Root + "/run/credentials/" + unitName + "/" + id; exists(copied) {
			return copied
		}
		return sources[id]
	}
	for secret, setting := range settings.SecretFileSettings() {
		id, named := strings.CutPrefix(c.given[setting], "%d/")
		if !named && id != "" {
			continue
		}
		id = cmp.Or(id, secret)
		delete(c.given, setting)
		if file := find(id); file != "" {
			c.given[setting] = file
		} else if named || slices.ContainsFunc(
			slices.Concat(u["LoadCredentialEncrypted"], u["SetCredentialEncrypted"], u["SetCredential"]),
			func(credential string) bool { return credential == id || strings.HasPrefix(credential, id+":") },
		) {
			c.encrypted = append(c.encrypted, secret)
		}
	}
}
