package plain

import (
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/charmbracelet/x/ansi"
	"github.com/stretchr/testify/require"
)

func TestTextStripsControlSequences(t *testing.T) {
	t.Parallel()
	for given, want := range map[string]string{
		"到了吗? 👩‍💻":                     "到了吗? 👩‍💻",
		"a\nb\r\nc":                    "a\nb\nc",
		"a\tb":                         "a    b",
		"\x1b[31mred\x1b[0m":           "red",
		"\x1b]0;title\x07text":         "text",
		"\x1b]52;c;aGFybQ==\x1b\\text": "text",
		"a\u009b31mb":                  "a31mb",
		"\x1b\x1b[2Jgone":              "gone",
		"back\b\b\b\bover":             "backover",
		"abc\u202edcba":                "abcdcba",
		"\u2066x\u2069":                "x",
		"ne\u0301e":                    "ne\u0301e",
		"x\u0301\u0301\u0301\u0301\u0301\u0301\u0301\u0301\u0301\u0301": "x\u0301\u0301\u0301\u0301\u0301\u0301\u0301\u0301",
	} {
		require.Equal(t, want, Text(given), "%q", given)
	}
	require.Equal(t, "a b", Line("a\nb"))
}

func TestAllStringsOfAValueAreCleaned(t *testing.T) {
	t.Parallel()
	type inner struct{ Names []string }
	v := struct {
		Text  string
		Inner *inner
		More  map[string]inner
		Raw   []byte
	}{"\x07a", &inner{[]string{"\x1b[1mb"}}, map[string]inner{"k": {[]string{"\x00c"}}}, []byte("\x1b")}
	Clean(&v)
	require.Equal(t, "a", v.Text)
	require.Equal(t, []string{"b"}, v.Inner.Names)
	require.Equal(t, []string{"c"}, v.More["k"].Names)
	require.Equal(t, []byte("\x1b"), v.Raw)
}

func FuzzText(f *testing.F) {
	for _, seed := range []string{"", "到了吗?", "\x1b[31mred", "\x1b]0;t\x07", "\u009b2J", "\x1bP+q\x1b\\", "a\u202eb", "\xff\xfe", "\r\n\t", "\x1b\x1b[[31m"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, s string) {
		got := Text(s)
		for _, r := range got {
			require.False(t, r != '\n' && (unicode.IsControl(r) || isBidiOverride(r) || r == utf8.RuneError),
				"%q still contains %q: %q", s, r, got)
		}
		require.Equal(t, got, Text(got), "cleaning %q is not idempotent", s)
		require.Equal(t, got, ansi.Strip(got), "%q still contains an escape sequence", s)
	})
}
