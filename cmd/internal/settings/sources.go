package settings

import (
	"fmt"
	"os"
	"reflect"
	"slices"
	"sync"

	"github.com/alecthomas/kong"
)

// Sources is a kong.Resolver for settings not given as flags. It tries the environment, then the --config file. An
// empty environment variable counts as unset.
type Sources struct {
	getenv func(name string) string
	found  map[string]string // source of each setting that did not come from a flag
	load   func(*kong.Context) (settingsFile, error)
}

// httpsListen is the default of --listen with --domain.
const httpsListen = ":443"

// NewSources returns Sources that read the process environment.
func NewSources() *Sources { return NewSourcesWith(os.Getenv) }

// NewSourcesWith is like [NewSources], but looks up the HUBBUB_ variables with getenv.
func NewSourcesWith(getenv func(name string) string) *Sources {
	s := &Sources{getenv: getenv, found: make(map[string]string)}
	var once sync.Once
	var file settingsFile
	var err error
	s.load = func(ctx *kong.Context) (settingsFile, error) {
		once.Do(func() { file, err = s.readFile(ctx) })
		return file, err
	}
	return s
}

// Validate implements kong.Resolver. kong calls it when all values are set.
func (s *Sources) Validate(app *kong.Application) error { return checkPaths(app) }

// Resolve implements kong.Resolver. It validates the value itself so that errors can name the source.
func (s *Sources) Resolve(ctx *kong.Context, path *kong.Path, flag *kong.Flag) (any, error) {
	if !isSetting(flag.Value) {
		return nil, nil
	}
	value, name, err := eitherName(flag.Name, s.variable, environmentName)
	if err != nil {
		return nil, err
	}
	source := describeVariable(name)
	// Commands without --config read shared settings from the environment only.
	if value == "" && hasConfigFlag(path) {
		file, err := s.load(ctx)
		if err != nil {
			return nil, err
		}
		value, source = file.values[flag.Name], "the file "+file.path
	}
	if value == "" {
		if value, source, err = s.fromSecretFile(ctx, path, flag.Name); err != nil {
			return nil, err
		}
	}
	if value == "" {
		return s.dependentDefault(ctx, path, flag.Name)
	}
	s.found[flag.Name] = source
	if err := tryParse(flag, value); err != nil {
		return nil, fmt.Errorf("%w%s", err, s.suffix(flag.Name))
	}
	return value, nil
}

// dependentDefault returns the default of a setting that no source gives, if it depends on another
// setting, or else nil. Only the resolver can tell an unset value from one that equals the default.
func (s *Sources) dependentDefault(ctx *kong.Context, path *kong.Path, setting string) (any, error) {
	if setting != "listen" {
		return nil, nil
	}
	if domain, err := s.lookUp(ctx, path, "domain"); domain == "" || err != nil {
		return nil, err
	}
	return httpsListen, nil
}

// lookUp returns the value of a string setting while other settings are still being resolved.
func (s *Sources) lookUp(ctx *kong.Context, path *kong.Path, setting string) (string, error) {
	if value, given := fromCommandLine(ctx, setting); given {
		return value, nil
	}
	if value := s.variable(setting); value != "" || !hasConfigFlag(path) {
		return value, nil
	}
	file, err := s.load(ctx)
	return file.values[setting], err
}

func hasConfigFlag(path *kong.Path) bool {
	return slices.ContainsFunc(path.Flags, func(f *kong.Flag) bool { return f.Name == "config" })
}

// fromCommandLine returns the value of a string flag, and whether it was given. An empty flag is
// given, and overrides the other sources.
func fromCommandLine(ctx *kong.Context, setting string) (value string, given bool) {
	for _, element := range ctx.Path {
		if element.Flag != nil && element.Flag.Name == setting && !element.Resolved {
			value, _ = ctx.FlagValue(element.Flag).(string)
			return value, true
		}
	}
	return "", false
}

// variable returns the normalized value of the environment variable for a setting or an alias.
func (s *Sources) variable(name string) string {
	variable := environmentName(name)
	value := s.getenv(variable)
	if value == "" || serviceLink.MatchString(variable+"="+value) {
		return ""
	}
	return normalize(flagNamed(name), value)
}

func describeVariable(setting string) string {
	return "the environment variable " + environmentName(setting)
}

// Explain formats e with the source of the invalid value.
func (s *Sources) Explain(e *Error) string { return e.Error() + s.suffix(e.Setting) }

// suffix describes a setting's source, for appending to an error.
func (s *Sources) suffix(setting string) string {
	if source, ok := s.found[setting]; ok {
		return " (from " + source + ")"
	}
	return ""
}

// tryParse parses a flag's value without setting it.
func tryParse(flag *kong.Flag, value string) error {
	if flag.Enum != "" && !flag.EnumMap()[value] {
		return fmt.Errorf("must be one of %q but got %q", flag.EnumSlice(), value)
	}
	scan := kong.ScanFromTokens(kong.Token{Type: kong.FlagValueToken, Value: value})
	target := reflect.New(flag.Target.Type()).Elem()
	if target.Kind() == reflect.Pointer {
		target.Set(reflect.New(target.Type().Elem()))
	}
	return flag.Mapper.Decode(&kong.DecodeContext{Value: flag.Value, Scan: scan}, target)
}

// isSetting reports whether v is one of Server's flags, in any command. Those have environment variables.
func isSetting(v *kong.Value) bool {
	return v.Flag != nil && flags()[v.Name] != nil
}

// flags returns Server's flags by name.
var flags = sync.OnceValue(func() map[string]*kong.Flag {
	parser, err := kong.New(new(Server), kong.NoDefaultHelp())
	if err != nil {
		panic(err) // invalid flag declaration
	}
	all := make(map[string]*kong.Flag)
	for _, flag := range parser.Model.Flags {
		all[flag.Name] = flag
	}
	return all
})
