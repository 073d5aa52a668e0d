package wire

import (
	"encoding/json"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
)

// split and jsonString must agree with encoding/json.
func FuzzSplit(f *testing.F) {
	for _, seed := range []string{
		`{}`, ` { "a" : 1 , "b":[{"c":"}"},"]"],"a":null} `, `{"a":"\"\\","\u0061":true,"":-1.5e3}`,
		`{"a":"x\r\ny\/\b\f\t","é":"\ud83d\ude00\ud800"}`,
		`[1,2]`, `"a\\"`, `null`, `{"a":{"b":{}},"c":[]}`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		if !utf8.Valid(text) || !json.Valid(text) {
			split(text) // must not panic
			return
		}
		var want map[string]json.RawMessage
		if json.Unmarshal(text, &want) != nil {
			want = nil
		}
		got := split(text)
		require.Equal(t, want, got, "%q", text)
		for name, value := range want {
			var s string
			isString := value[0] == '"' && json.Unmarshal(value, &s) == nil
			own, ok := jsonString(got[name])
			require.Equal(t, []any{s, isString}, []any{own, ok}, "%q", value)
		}
	})
}

// valid must agree with encoding/json.
func FuzzValid(f *testing.F) {
	for _, seed := range []string{
		`{"a":"x\r\n\"","\u00e9":[1,"",null]}`, `"\u12g4"`, `"\x"`, `"\`, `"\u12"`, `"a`, "\"\t\"", `{"a" "b"}`, `""""`,
		`"a"b`, `1`, ``, `\"`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, text []byte) { require.Equal(t, json.Valid(text), valid(text), "%q", text) })
}
