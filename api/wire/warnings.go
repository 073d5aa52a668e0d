package wire

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// maxWarnings limits the unknown parameters reported per response.
const maxWarnings = 5

// namesOf returns the JSON names of a params struct's fields.
func namesOf(params reflect.Type) (names []string) {
	for _, f := range reflect.VisibleFields(params) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); !f.Anonymous {
			names = append(names, name)
		}
	}
	return names
}

// Warnings names the parameters of a decoded request that the method ignores. They are not errors,
// so that newer clients work with older servers, but a misspelled setting should not go unnoticed.
func (m Method) Warnings(params json.RawMessage) (warnings []string) {
	if len(params) == 0 || params[0] != '{' {
		return nil
	}
	var unknown []string
	for name := range split(params) {
		if !slices.Contains(m.names, name) {
			unknown = append(unknown, name)
		}
	}
	slices.Sort(unknown)
	for _, name := range unknown[:min(len(unknown), maxWarnings)] {
		known := "none"
		if len(m.names) > 0 {
			known = strings.Join(m.names, ", ")
		}
		warnings = append(warnings,
			fmt.Sprintf("unknown parameter %+.32q was ignored; %s takes %s", name, m.Name, known))
	}
	return warnings
}

// WithWarnings adds a warnings field to the result in a frame from [Result]. It goes inside the result because strict
// JSON-RPC clients reject extra top-level fields.
func WithWarnings(frame []byte, warnings []string) []byte {
	if len(warnings) == 0 {
		return frame
	}
	open, isObject := bytes.CutSuffix(frame, []byte("}}"))
	if !isObject {
		return frame
	}
	field := []byte(`,"warnings":`)
	if bytes.HasSuffix(open, []byte("{")) {
		field = field[1:]
	}
	return slices.Concat(open, field, Encode(warnings), []byte("}}"))
}
