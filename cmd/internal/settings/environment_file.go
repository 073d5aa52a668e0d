package settings

import (
	"maps"
	"slices"
	"strings"
)

// Environment returns the settings as the lines of a file for EnvironmentFile= (systemd.exec(5)) and for a shell, to
// set up the same server on another machine. A setting that may contain a secret, or whose value is unknown, is only
// named in a comment. It omits those in except, and where the configuration and the data are.
func (v Values) Environment(unknown []string, except ...string) string {
	except = append([]string{"config", "data"}, except...)
	omitted := slices.Clone(unknown)
	var lines strings.Builder
	for _, name := range slices.Sorted(maps.Keys(v)) {
		switch {
		case v[name] == "" || slices.Contains(except, name):
		case mayBeSecret(name, v[name]):
			omitted = append(omitted, name)
		default:
			lines.WriteString(EnvironmentLine(name, v[name]))
		}
	}
	for i, name := range omitted {
		if flag := flags()[name]; flag != nil && flag.Tag.Get("of") != "" {
			omitted[i] = flag.Tag.Get("of")
		}
	}
	slices.Sort(omitted)
	for _, name := range slices.Compact(omitted) {
		if !slices.Contains(except, name) {
			lines.WriteString(OmittedPrefix + environmentName(name) + "\n")
		}
	}
	return lines.String()
}

// OmittedPrefix precedes the variables that [Values.Environment] only names.
const OmittedPrefix = "# Not in the backup, set it again: "

// mayBeSecret is also true for the path of a secret's file, which another machine lacks.
func mayBeSecret(name, value string) bool {
	switch {
	case name == "backups" || name == "files":
		return strings.Contains(value, ":")
	case name == "webhook" || SecretFileSettings()[name] != "" || flags()[name].Tag.Get("of") != "":
		return true
	}
	return strings.Contains(value, "://") && strings.ContainsAny(value, "@?")
}

// EnvironmentLine returns a line for EnvironmentFile= (systemd.exec(5)) and for a shell.
func EnvironmentLine(setting, value string) string {
	escape := strings.NewReplacer(`\`, `\\`, `"`, `\"`, "$", `\$`, "`", "\\`")
	return environmentName(setting) + `="` + escape.Replace(value) + "\"\n"
}
