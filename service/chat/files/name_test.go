package files

import (
	"mime"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
)

func TestSafeNamesArePreserved(t *testing.T) {
	t.Parallel()
	for _, name := range []string{
		"plan.pdf", ".gitignore", ".env.example", "می\u200cخواهم.txt",
		"🏴\U000e0067\U000e0062\U000e0065\U000e006e\U000e0067\U000e007f.png", "👩\u200d🚀 + friends & co #1.jpg",
		"50%20off.txt", "100%.txt", `6" or "half a foot"?.txt`,
		"What: a <day>|night*.txt", "it's.txt", "a; filename=b.txt", "שלום.txt", "notes.", "two  spaces.txt",
		strings.Repeat("长", 83) + ".txt",
	} {
		require.Equal(t, name, cleanName(name))
		for _, kind := range []string{"inline", "attachment"} {
			header := disposition(kind, name)
			as, params, err := mime.ParseMediaType(header)
			require.NoError(t, err, header)
			require.Equal(t, []string{kind, name}, []string{as, params["filename"]}, header)
			require.NotContains(t, header, "filename=50%", "Chromium would decode it")
		}
	}
}

func TestUnsafeNamesAreSanitized(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"": "file", " ": "file", "..": "file", "a/": "file", "../../etc/passwd": "passwd",
		`C:\Users\ada\plan.pdf`: "plan.pdf",
		"a\u202egnp.exe":        "agnp.exe", "a\nb\x00.txt": "ab.txt", "\xff.txt": "_.txt", " a .txt ": "a .txt",
	} {
		require.Equal(t, want, cleanName(name))
	}
	one, two := cleanName(strings.Repeat("长", 100)+" part 1.tar.gz"),
		cleanName(strings.Repeat("长", 100)+" part 2.tar.gz")
	require.NotEqual(t, one, two)
	for _, name := range []string{one, two, cleanName(strings.Repeat("🏴", 300)), cleanName("." + strings.Repeat("x", 300))} {
		require.LessOrEqual(t, len(name), MaxName)
		require.Greater(t, len(name), MaxName-8)
		require.True(t, utf8.ValidString(name))
	}
	require.True(t, strings.HasSuffix(one, " part 1.tar.gz"))
}
