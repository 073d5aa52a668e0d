package settings

import (
	"maps"
	"reflect"
	"slices"

	"github.com/alecthomas/kong"
)

// reloadable lists the settings that can change at run time. True means that switching between unset and set still
// needs a restart, because startup depends on it.
var reloadable = map[string]bool{
	"api-key": true, "token-audience": false, "origin": false, "frame-origin": false, "room-limit": false,
	"file-size": false, "files-per-person": false, "files-total": false, "recordings-per-room": true,
	"webhook-secret": false, "log-level": false, "sip-trace": false,
}

// Reloadable returns the names of the settings that [Server.Adopt] applies.
func Reloadable() []string { return slices.Sorted(maps.Keys(reloadable)) }

// Adopt copies the reloadable settings from newer. It returns the names of those it changed, and of those that differ
// but need a restart.
func (s *Server) Adopt(newer *Server) (adopted, needRestart []string) {
	before, after := fieldsOf(s), fieldsOf(newer)
	for _, name := range slices.Sorted(maps.Keys(before)) {
		current, next := before[name], after[name]
		if reflect.DeepEqual(current.Interface(), next.Interface()) {
			continue
		}
		fixedPresence, known := reloadable[name]
		if !known || fixedPresence && current.IsZero() != next.IsZero() {
			needRestart = append(needRestart, name)
			continue
		}
		current.Set(next)
		adopted = append(adopted, name)
	}
	return adopted, needRestart
}

// fieldsOf returns the fields of s by setting name. It omits settings that only name a file of other settings.
func fieldsOf(s *Server) map[string]reflect.Value {
	parser, err := kong.New(s, kong.NoDefaultHelp())
	if err != nil {
		panic(err) // invalid flag declaration
	}
	fields := make(map[string]reflect.Value)
	for _, flag := range parser.Model.Flags {
		if flag.Name != "config" && flag.Tag.Get("of") == "" {
			fields[flag.Name] = flag.Target
		}
	}
	return fields
}
