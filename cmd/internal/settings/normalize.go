package settings

import (
	"os"
	"reflect"
	"regexp"
	"strings"

	"github.com/alecthomas/kong"
)

// Arguments normalizes the setting values in a command line.
func Arguments(args []string) []string {
	all := make([]string, len(args))
	for i, arg := range args {
		arg = strings.TrimRight(arg, "\r") // from a script with CRLF line endings
		name, value, given := strings.Cut(strings.TrimPrefix(arg, "--"), "=")
		if flag := flagNamed(name); given && flag != nil && strings.HasPrefix(arg, "--") {
			arg = "--" + name + "=" + normalize(flag, value)
		}
		all[i] = arg
	}
	return all
}

// normalize fixes common input mistakes in a value: quotes kept by `docker run --env-file`
// (https://github.com/docker/cli/issues/3630), carriage returns from Windows editors, and a home directory that no
// shell has expanded.
func normalize(flag *kong.Flag, value string) string {
	value = unquote(value)
	if !flag.IsSlice() {
		return canonicalize(flag, value)
	}
	var all []string
	for _, element := range kong.SplitEscaped(value, ',') {
		if element = expandHome(unquote(element)); element != "" {
			all = append(all, element)
		}
	}
	return kong.JoinEscaped(all, ',')
}

// quotes lists quote pairs, including typographic ones.
var quotes = [][2]string{{`"`, `"`}, {`'`, `'`}, {"“", "”"}, {"„", "“"}, {"‘", "’"}}

func unquote(value string) string {
	value = strings.Trim(value, " \t\r\n\ufeff\u00a0")
	for _, pair := range quotes {
		inner, opened := strings.CutPrefix(value, pair[0])
		inner, closed := strings.CutSuffix(inner, pair[1])
		if opened && closed && !strings.Contains(inner, pair[1]) { // otherwise it is a list of quoted values
			return strings.TrimSpace(inner)
		}
	}
	return value
}

// expandHome expands a leading ~, $HOME or ${HOME}.
func expandHome(value string) string {
	for _, name := range []string{"~", "$HOME", "${HOME}"} {
		rest, ok := strings.CutPrefix(value, name)
		if !ok || rest != "" && rest[0] != '/' {
			continue
		}
		if home, err := os.UserHomeDir(); err == nil {
			return home + rest
		}
	}
	return value
}

var leadingZeros = regexp.MustCompile(`^0+([0-9]+)$`)

// switches maps synonyms for on and off to the values that flags accept.
var switches = map[string][]string{
	"true": {"true", "on", "default"}, "yes": {"true", "on", "default"}, "on": {"true", "on", "default"},
	"1":     {"true", "on", "default"},
	"false": {"false", "off"}, "no": {"false", "off"}, "off": {"false", "off"}, "0": {"false", "off"},
}

// canonicalize returns value in the form that flag accepts.
func canonicalize(flag *kong.Flag, value string) string {
	allowed := flag.EnumMap()
	if flag.IsBool() {
		allowed = map[string]bool{"true": true, "false": true}
	}
	switch kind := flag.Target.Kind(); {
	case flag.Enum != "" || flag.IsBool():
		lower := strings.ToLower(value)
		for _, word := range append([]string{lower}, switches[lower]...) {
			if allowed[word] {
				return word
			}
		}
	case reflect.Int <= kind && kind <= reflect.Int64:
		return leadingZeros.ReplaceAllString(value, "$1") // would otherwise parse as octal
	}
	return expandHome(value)
}
