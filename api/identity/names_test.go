package identity

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCheckName(t *testing.T) {
	t.Parallel()
	for _, name := range []string{
		"Ada", "Ada Lovelace", "李明", "علي", "משה", "محمد\u200cرضا", "श्रीमान्", "ක්\u200dෂ", "José", "?", "…",
		"👩\u200d💻", "🏳️\u200d🌈", "❤️", "🏴\U000e0067\U000e0062\U000e0073\U000e0063\U000e0074\U000e007f", "؁١٢",
	} {
		require.Nil(t, CheckName(name), "%q", name)
	}
	for what, name := range map[string]string{
		"empty": "", "spaces": "  ", "no-break spaces": "\u00a0\u2003", "only joiners": "\u200d\u200c",
		"only a mark":     "\u0301",
		"a Hangul filler": "\u3164", "Braille without dots": "\u2800\u2800", "variation selectors": "\ufe0f",
		"an override": "Ada \u202egnp.exe", "an embedding": "\u202bAda", "an isolate": "\u2067Ada\u2069",
		"a direction mark":   "Ada\u200f",
		"a zero width space": "A\u200bda", "a byte order mark": "\ufeffAda", "a soft hyphen": "Ad\u00ada",
		"tags":      "Ada\U000e0041",
		"a newline": "Ada\nBea", "a line separator": "Ada\u2028Bea", "a tab": "Ada\tBea", "NUL": "A\x00",
		"65 characters": strings.Repeat("x", 65),
	} {
		require.NotNil(t, CheckName(name), "%s: %q", what, name)
	}
}
