package settings

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// Values holds settings by name, in flag syntax. Commands use it to reconstruct the settings of another process from
// its sources. An empty value is given, and hides those of lower sources.
type Values map[string]string

// FromArguments returns the settings on a command line of serve. It skips other arguments.
func FromArguments(args []string) Values {
	values := make(Values)
	for i := 0; i < len(args); i++ {
		name, value, hasValue := strings.Cut(strings.TrimPrefix(args[i], "--"), "=")
		flag := flagNamed(name)
		if flag == nil || !strings.HasPrefix(args[i], "--") {
			continue
		}
		switch {
		case hasValue:
		case flag.IsBool():
			value = "true"
		case i+1 < len(args):
			i++
			value = args[i]
		}
		if value = normalize(flag, value); flag.IsSlice() && values[flag.Name] != "" {
			value = values[flag.Name] + "," + value
		}
		values[flag.Name] = value
	}
	return values
}

// FromEnvironment returns the settings in the HUBBUB_ variables of an environment of NAME=VALUE entries.
func FromEnvironment(environment []string) Values {
	variables := make(map[string]string, len(environment))
	for _, entry := range environment {
		name, value, _ := strings.Cut(entry, "=")
		variables[name] = value
	}
	return FromVariables(func(name string) string { return variables[name] })
}

// FromVariables is like [FromEnvironment], but looks up the variables with getenv.
func FromVariables(getenv func(name string) string) Values {
	src, values := NewSourcesWith(getenv), make(Values)
	for setting := range flags() {
		if value, _, _ := eitherName(setting, src.variable, environmentName); value != "" {
			values[setting] = value
		}
	}
	return values
}

// FromFile returns the settings in a configuration file.
func FromFile(path string) (Values, error) {
	content, err := os.ReadFile(path) //nolint:gosec // path is set by the operator
	if err != nil {
		return nil, err
	}
	values, err := parseSettings(content)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	maps.DeleteFunc(values, func(name, value string) bool { return value == "" || flags()[name] == nil })
	return values, nil
}

// Fill adds the settings of a source with lower precedence.
func (v Values) Fill(lower Values) {
	for name, value := range lower {
		if _, given := v[name]; !given {
			v[name] = value
		}
	}
}

// SecretFileSettings maps each secret setting to the setting that names its file.
func SecretFileSettings() map[string]string {
	files := make(map[string]string)
	for name, flag := range flags() {
		if secret := flag.Tag.Get("of"); secret != "" {
			files[secret] = name
		}
	}
	return files
}

// Credentials returns this process's systemd credentials, as the settings that name secret files.
func Credentials() Values {
	values := make(Values)
	for secret, setting := range SecretFileSettings() {
		if file := credential(secret); file != "" {
			values[setting] = file
		}
	}
	return values
}

// Parse returns the settings, with secrets read from their files and --config ignored. A setting that is invalid or
// unreadable has its default, and an entry in problems. It does not call [Server.Check].
func (v Values) Parse() (s *Server, problems map[string]error) {
	problems = make(map[string]error)
	valid, files := maps.Clone(v), SecretFileSettings()
	delete(valid, "config")
	for _, name := range slices.Sorted(maps.Keys(flags())) {
		single := Values{name: valid[name]}
		if file := files[name]; file != "" {
			single[file] = valid[file]
		}
		if flags()[name].Tag.Get("of") != "" || single[name] == "" && single[files[name]] == "" {
			continue
		}
		if _, err := single.parse(); err != nil {
			problems[name] = err
			delete(valid, name)
			delete(valid, files[name])
		}
	}
	s, err := valid.parse()
	if err != nil {
		problems["config"] = err
	}
	return s, problems
}

func (v Values) parse() (*Server, error) {
	variables := make(map[string]string, len(v))
	for name, value := range v {
		variables[environmentName(name)] = value
	}
	src, s := NewSourcesWith(func(name string) string { return variables[name] }), new(Server)
	parser, err := kong.New(s, kong.NoDefaultHelp(), kong.Resolvers(src))
	if err != nil {
		panic(err) // invalid flag declaration
	}
	if _, err := parser.Parse(nil); err != nil {
		problem, _, _ := strings.Cut(err.Error(), " (from the environment variable ") // the source is unknown here
		return s, errors.New(problem)
	}
	return s, nil
}
