// Package plain sanitizes untrusted text for a terminal. It removes escape sequences, control characters and
// bidirectional overrides.
package plain

import (
	"reflect"
	"strings"
	"unicode"

	"github.com/charmbracelet/x/ansi"
)

const (
	tab = "    "
	// maxMarks limits consecutive combining marks. No script needs more, and more would overdraw adjacent lines.
	maxMarks = 8
)

// Text sanitizes s, keeping line breaks.
func Text(s string) string {
	if !needsSanitizing(s) {
		return s
	}
	s = strings.ReplaceAll(s, "\r\n", "\n")
	var b strings.Builder
	marks := 0
	for _, r := range ansi.Strip(s) {
		if unicode.In(r, unicode.Mn, unicode.Me) {
			marks++
		} else {
			marks = 0
		}
		switch {
		case r == '\n', r == '\u2028', r == '\u2029', r == '\u0085':
			b.WriteByte('\n')
		case r == '\t':
			b.WriteString(tab)
		case unicode.IsControl(r), isBidiOverride(r), marks > maxMarks, r == unicode.ReplacementChar:
		default:
			b.WriteRune(r)
		}
	}
	return b.String()
}

// Line sanitizes s and replaces line breaks with spaces.
func Line(s string) string {
	return strings.ReplaceAll(Text(s), "\n", " ")
}

// needsSanitizing is the fast path check for Text.
func needsSanitizing(s string) bool {
	for _, r := range s {
		if r < ' ' && r != '\n' || r >= 0x7f && r < 0xa0 || r == unicode.ReplacementChar || r == '\u2028' ||
			r == '\u2029' ||
			isBidiOverride(r) ||
			unicode.In(r, unicode.Mn, unicode.Me) {
			return true
		}
	}
	return false
}

// isBidiOverride reports whether r is an explicit directional formatting character (Unicode Standard Annex 9, section
// 2).
func isBidiOverride(r rune) bool {
	return r >= '\u202a' && r <= '\u202e' || r >= '\u2066' && r <= '\u2069'
}

// Clean applies [Text] to every string reachable from the pointer v through structs, slices and maps. Byte slices are
// left unchanged.
func Clean(v any) {
	if at := reflect.ValueOf(v); at.Kind() == reflect.Pointer && !at.IsNil() {
		clean(at.Elem())
	}
}

func clean(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		if v.CanSet() {
			v.SetString(Text(v.String()))
		}
	case reflect.Pointer:
		if !v.IsNil() {
			clean(v.Elem())
		}
	case reflect.Struct:
		for _, field := range v.Fields() {
			clean(field)
		}
	case reflect.Slice, reflect.Array:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			return
		}
		for i := range v.Len() {
			clean(v.Index(i))
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			value := reflect.New(v.Type().Elem()).Elem()
			value.Set(v.MapIndex(key))
			clean(value)
			v.SetMapIndex(key, value)
		}
	default:
	}
}
