package settings

import (
	"cmp"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"hubbub/internal/redact"
)

// Sources of settings, as `hubbub config show` names them.
const (
	SourceFlag       = "flag"
	SourceVariable   = "variable"
	SourceFile       = "file"
	SourceCredential = "credential"
	SourceLastStart  = "last start" // a flag or variable of a server whose process is gone
	sourceSecretFile = "secret file"
	sourceDefault    = "default"
)

const hidden = "(hidden)"

// Layer is the settings of one source.
type Layer struct {
	Source string
	Values Values
}

// Shown is a setting without its secrets.
type Shown struct{ Name, Source, Value string }

// Show returns all settings by name, each from the first layer that has it. Systemd credentials come last, wherever
// their layer is. computed has the defaults that depend on the machine or on other settings.
func Show(layers []Layer, computed Values) (all []Shown) {
	find := func(name string) (value, source string) {
		for _, l := range layers {
			if v, given := l.Values[name]; given {
				if value, source = v, l.Source; source != SourceCredential {
					break
				}
			}
		}
		return value, source
	}
	files := SecretFileSettings()
	for _, name := range slices.Sorted(maps.Keys(flags())) {
		flag := flags()[name]
		value, source := find(name)
		file, fileSource := find(files[name])
		switch {
		case name == "config", flag.Tag.Get("of") != "" && (value == "" || source == SourceCredential):
			continue
		case source != "":
			value = withoutSecrets(flag, value)
		case fileSource == SourceCredential:
			source, value = fileSource, hidden
		case file != "":
			source, value = sourceSecretFile, hidden
		case flag.IsBool():
			source, value = sourceDefault, "false"
		default:
			source, value = sourceDefault, cmp.Or(computed[name], flag.Default, "("+flag.Tag.Get("unset")+")")
		}
		all = append(all, Shown{name, source, cmp.Or(value, `""`)})
	}
	return all
}

// public lists the text settings that hold no secret. Any other is hidden, unless it is a choice, a path or a URL.
var public = strings.Fields(`admin-listen allow-requests-to backup-time cluster-join cluster-listen domain listen
	media-ip node oidc-client-id oidc-member oidc-moderator oidc-name oidc-owner oidc-role-claim oidc-scope
	redirect-listen room-creation sip-allow sip-auth-user sip-caller-id sip-dial-prefix sip-domain sip-listen
	sip-media-ports sip-number sip-tls-listen token-audience transcribe-language transcribe-model transcription
	trusted-proxies turn-listen`)

// urlName matches the name in NAME=URL.
var urlName = regexp.MustCompile(`^[\w-]+=`)

// withoutSecrets returns what is safe to print of a value, which may be malformed or meant for another setting.
func withoutSecrets(flag *kong.Flag, value string) string {
	parts := []string{value}
	if flag.IsSlice() {
		parts = kong.SplitEscaped(value, ',')
	}
	kind := flag.Target.Kind()
	isPublic := kind == reflect.Bool || flag.Target.CanInt() || flag.Enum != "" || slices.Contains(public, flag.Name) ||
		flag.PlaceHolder == "FILE" || flag.PlaceHolder == "FOLDER"
	for i, part := range parts {
		switch {
		case part == "":
		case isPublic && !strings.Contains(part, "://") && tryParse(flag, part) == nil:
		case flag.Name == "backups" && !strings.ContainsAny(part, ":@"):
		case !strings.Contains(flag.PlaceHolder, "URL"):
			parts[i] = hidden
		case part != NoFiles && part != "*":
			var name string
			if strings.HasPrefix(flag.PlaceHolder, "NAME=") {
				name = urlName.FindString(part)
			}
			parts[i] = name + redact.URL(part[len(name):])
		}
	}
	return strings.Join(parts, ",")
}
