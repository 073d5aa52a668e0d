package settings

import (
	"regexp"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// serviceLink matches the variables that Kubernetes injects for services named hubbub*
// (https://kubernetes.io/docs/concepts/services-networking/service/#environment-variables), such as
// HUBBUB_MEDIA_PORT=tcp://10.0.0.11:7880 for hubbub-media.
var serviceLink = regexp.MustCompile(`^HUBBUB\w*_(SERVICE_(HOST|PORT\w*)=|PORT_\d+_(TCP|UDP|SCTP)\w*=|PORT=\w+://)`)

// Variables of `hubbub chat`.
const (
	tokenVariable   = "HUBBUB_TOKEN"
	roomKeyVariable = "HUBBUB_ROOM_KEY"
)

// Unknown returns the HUBBUB_* variables that match no setting, with suggestions.
func Unknown(environment []string) (unknown []string) {
	known := map[string]bool{tokenVariable: true, roomKeyVariable: true}
	for setting := range flags() {
		known[environmentName(setting)] = true
		if alias := aliasOf(setting); alias != "" {
			known[environmentName(alias)] = true
		}
	}
	for _, variable := range environment {
		name, value, _ := strings.Cut(variable, "=")
		setting, ours := strings.CutPrefix(name, "HUBBUB_")
		if !ours || value == "" || known[name] || serviceLink.MatchString(variable) {
			continue
		}
		if similar := similarTo(setting); len(similar) > 0 {
			name += ", did you mean " + environmentName(similar[0]) + "?"
		}
		unknown = append(unknown, name)
	}
	slices.Sort(unknown)
	return unknown
}

var suggestion = regexp.MustCompile(`"--([a-z-]+)"`)

// similarTo returns the settings with similar names. kong exposes its suggestions only in the error text.
func similarTo(name string) (settings []string) {
	name = strings.ReplaceAll(strings.ToLower(name), "_", "-")
	parser, err := kong.New(new(Server), kong.NoDefaultHelp())
	if err != nil {
		panic(err) // invalid flag declaration
	}
	if _, err = parser.Parse([]string{"--" + name + "=x"}); err == nil {
		return nil
	}
	_, hint, _ := strings.Cut(err.Error(), "did you mean")
	for _, found := range suggestion.FindAllStringSubmatch(hint, -1) {
		settings = append(settings, found[1])
	}
	return settings
}
