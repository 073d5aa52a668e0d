package settings

import (
	"maps"
	"reflect"
	"slices"
	"strings"
)

// Defaults returns the settings of a server that was given none.
func Defaults() *Server {
	s, _ := Values{}.parse() // the defaults are valid
	return s
}

// Unused describes the settings that differ from their defaults although their feature is off.
func (s *Server) Unused() (problems []string) {
	given, defaults := fieldsOf(new(*s)), fieldsOf(Defaults())
	for _, feature := range []struct {
		prefix, needs string
		on            bool
	}{
		{"acme-", "--domain", s.Secure()},
		{"backup-", "--backups", s.Backups.Folder != ""},
		{"oidc-", "--oidc-issuer", s.OIDC.Issuer != ""},
		{"sip-", "--sip-trunk or --sip-listen", s.SIP.Enabled()},
		{"transcribe-", "--transcribe-url", s.TranscribeURL != ""},
		{"translate-", "--translate-url", s.TranslateURL != ""},
	} {
		names := slices.DeleteFunc(slices.Sorted(maps.Keys(given)), func(name string) bool {
			return feature.on || !strings.HasPrefix(name, feature.prefix) ||
				reflect.DeepEqual(given[name].Interface(), defaults[name].Interface())
		})
		if len(names) > 0 {
			problems = append(problems, "set "+feature.needs+", or remove --"+strings.Join(names, " and --"))
		}
	}
	return problems
}
