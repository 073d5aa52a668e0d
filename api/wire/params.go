package wire

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"

	"golang.org/x/text/unicode/norm"
)

// param maps a JSON parameter to a struct field.
type param struct {
	name     string
	required bool
	index    []int
	read     readValue
}

// readValue decodes a parameter. Its errors include the name.
type readValue func(name string, raw json.RawMessage, field reflect.Value) *Error

// ReaderOf returns a function that decodes request params into a struct, using its json tags. A field is required
// unless it has omitempty. null counts as absent, since clients send it for omitted values; a pointer field then stays
// nil. A tag such as enum:"audio,video" lists the allowed strings. An empty array, which generic JSON-RPC clients send,
// counts as no params. Every integer has a range (see rangeOf), and a string tagged text:"name" is normalized by
// [NormalizeName].
func ReaderOf[P any]() func(json.RawMessage) (P, error) {
	fields := paramsOf(reflect.TypeFor[P]())
	return func(params json.RawMessage) (in P, err error) {
		if isEmptyArray(params) {
			params = nil
		}
		if params != nil && params[0] != '{' {
			return in, InvalidParams("params is not an object")
		}
		if len(fields) == 0 {
			return in, nil
		}
		if invalidErr := readFields("", params, fields, reflect.ValueOf(&in).Elem()); invalidErr != nil {
			return in, invalidErr
		}
		return in, nil
	}
}

func paramsOf(t reflect.Type) (fields []param) {
	for _, f := range reflect.VisibleFields(t) {
		if f.Anonymous || f.Type.Kind() == reflect.Interface { // interface fields are ignored and may hold anything
			continue
		}
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		optional := options == "omitempty"
		fields = append(fields, param{name, !optional, f.Index, readerOf(f, name, optional)})
	}
	return fields
}

// readFields decodes an object into a struct. Errors have prefix before the field's name.
func readFields(prefix string, object json.RawMessage, fields []param, to reflect.Value) *Error {
	given := split(object)
	for _, m := range fields {
		if raw := given[m.name]; raw != nil && string(raw) != "null" {
			if invalidErr := m.read(prefix+m.name, raw, to.FieldByIndex(m.index)); invalidErr != nil {
				return invalidErr
			}
		} else if m.required {
			return InvalidParams("%s%s is missing", prefix, m.name)
		}
	}
	return nil
}

// objectsReader decodes an array of objects by the rules of ReaderOf. An empty array yields a slice that is not nil.
func objectsReader(element reflect.Type) readValue {
	fields := paramsOf(element)
	return func(name string, raw json.RawMessage, v reflect.Value) *Error {
		var values []json.RawMessage
		if json.Unmarshal(raw, &values) != nil {
			return InvalidParams("%s is not an array", name)
		}
		v.Set(reflect.MakeSlice(v.Type(), len(values), len(values)))
		for i, value := range values {
			if value[0] != '{' {
				return InvalidParams("%s[%d] is not an object", name, i)
			}
			if invalidErr := readFields(fmt.Sprintf("%s[%d].", name, i), value, fields, v.Index(i)); invalidErr != nil {
				return invalidErr
			}
		}
		return nil
	}
}

func isEmptyArray(raw json.RawMessage) bool {
	return len(raw) >= 2 && raw[0] == '[' && string(bytes.TrimSpace(raw[1:])) == "]"
}

func readerOf(f reflect.StructField, name string, optional bool) readValue {
	var allowed []string
	if list, ok := f.Tag.Lookup("enum"); ok {
		allowed = strings.Split(list, ",")
		if optional && f.Type.Kind() == reflect.String {
			allowed = append(allowed, "") // some clients send "" for an omitted value
		}
	}
	t := f.Type
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	var read readValue
	switch {
	case t.Kind() == reflect.Int:
		read = rangeOf(f, name).read
	case f.Tag.Get("text") == "name":
		read = readName
	default:
		read = readerOfType(t, allowed)
	}
	if t == f.Type {
		return read
	}
	return func(name string, raw json.RawMessage, v reflect.Value) *Error {
		v.Set(reflect.New(t))
		return read(name, raw, v.Elem())
	}
}

func readName(name string, raw json.RawMessage, v reflect.Value) *Error {
	s, invalidErr := readText(name, raw, "is not a string", nil)
	v.SetString(NormalizeName(s))
	return invalidErr
}

// NormalizeName returns a name in NFC, with single spaces between its words and no white space around them.
func NormalizeName(s string) string {
	isSpace := func(r rune) bool { return unicode.Is(unicode.Zs, r) }
	return norm.NFC.String(strings.Join(strings.FieldsFunc(strings.TrimSpace(s), isSpace), " "))
}

func readerOfType(t reflect.Type, allowed []string) readValue {
	switch {
	case t == reflect.TypeFor[json.RawMessage]():
		return readObject
	case t.Kind() == reflect.String:
		return func(name string, raw json.RawMessage, v reflect.Value) *Error {
			s, invalidErr := readText(name, raw, "is not a string", allowed)
			v.SetString(s)
			return invalidErr
		}
	case t.Kind() == reflect.Bool:
		return readBoolean
	case t == reflect.TypeFor[[]string]():
		return func(name string, raw json.RawMessage, v reflect.Value) *Error { return readList(name, raw, v, allowed) }
	case t == reflect.TypeFor[map[string]string]():
		return func(name string, raw json.RawMessage, v reflect.Value) *Error {
			return readTexts(name, raw, v, allowed)
		}
	case t.Kind() == reflect.Struct:
		return readStruct
	case t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Struct:
		return objectsReader(t.Elem())
	}
	panic(fmt.Sprintf("jsonrpc: unsupported param type %s", t))
}

// readText decodes a string that must be in allowed, unless allowed is nil.
func readText(name string, raw json.RawMessage, typeError string, allowed []string) (string, *Error) {
	s, err := decodeText(raw)
	switch {
	case errors.Is(err, errUnpairedSurrogate):
		return "", Invalid("%s: %s", name, err)
	case err != nil:
		return "", InvalidParams("%s %s", name, typeError)
	case allowed != nil && !slices.Contains(allowed, s):
		return "", Invalid("%s is %.32q, must be one of %s", name, s,
			strings.TrimSuffix(strings.Join(allowed, ", "), ", "))
	}
	return s, nil
}

func readBoolean(name string, raw json.RawMessage, v reflect.Value) *Error {
	text := string(raw)
	if text != "true" && text != "false" {
		return InvalidParams("%s is not a boolean", name)
	}
	v.SetBool(text == "true")
	return nil
}

func readObject(name string, raw json.RawMessage, v reflect.Value) *Error {
	if raw[0] != '{' {
		return InvalidParams("%s is not an object", name)
	}
	v.SetBytes(raw)
	return nil
}

func readStruct(name string, raw json.RawMessage, v reflect.Value) *Error {
	if raw[0] != '{' {
		return InvalidParams("%s is not an object", name)
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](json.Unmarshal(raw, v.Addr().Interface())); ok {
		return Invalid("%s.%s is not of the type %s", name, wrong.Field, wrong.Type.Kind())
	}
	return checkRanges(name, v)
}

func readList(name string, raw json.RawMessage, v reflect.Value, allowed []string) *Error {
	var values []json.RawMessage
	if json.Unmarshal(raw, &values) != nil {
		return InvalidParams("%s is not an array", name)
	}
	list := make([]string, len(values))
	for i, value := range values {
		var invalidErr *Error
		if list[i], invalidErr = readText(name, value, notText, allowed); invalidErr != nil {
			return invalidErr
		}
	}
	v.Set(reflect.ValueOf(list))
	return nil
}

// readTexts decodes an object with string values.
func readTexts(name string, raw json.RawMessage, v reflect.Value, allowed []string) *Error {
	values := split(raw)
	if values == nil {
		return InvalidParams("%s is not an object", name)
	}
	texts := make(map[string]string, len(values))
	for key, value := range values {
		var invalidErr *Error
		if texts[key], invalidErr = readText(name, value, notText, allowed); invalidErr != nil {
			return invalidErr
		}
	}
	v.Set(reflect.ValueOf(texts))
	return nil
}

const notText = "has a value that is not a string"

var (
	errNoString          = errors.New("not a string")
	errUnpairedSurrogate = errors.New("has an unpaired surrogate")
)

// decodeText decodes a JSON string. It rejects unpaired surrogates, which encoding/json would silently replace with
// U+FFFD.
func decodeText(raw json.RawMessage) (string, error) {
	s, ok := jsonString(raw)
	if !ok {
		return "", errNoString
	}
	if !bytes.Contains(raw, []byte(`\u`)) {
		return s, nil
	}
	for i := 0; i < len(raw); i++ {
		if raw[i] != '\\' {
			continue
		}
		i++ // the escaped character, which may itself be a backslash
		if raw[i] != 'u' {
			continue
		}
		high := escapedUnit(raw[i+1 : i+5])
		i += 4
		if !utf16.IsSurrogate(high) {
			continue
		}
		if len(raw) < i+7 || raw[i+1] != '\\' || raw[i+2] != 'u' ||
			utf16.DecodeRune(high, escapedUnit(raw[i+3:i+7])) == '\uFFFD' {
			return "", errUnpairedSurrogate
		}
		i += 6
	}
	return s, nil
}

// escapedUnit returns the UTF-16 code unit of four hexadecimal digits, which the JSON decoder has
// already checked.
func escapedUnit(hex []byte) rune {
	n, _ := strconv.ParseUint(string(hex), 16, 16)
	return rune(n)
}
