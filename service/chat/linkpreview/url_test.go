package linkpreview

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFindReturnsFirstURL(t *testing.T) {
	t.Parallel()
	file, err := os.ReadFile("testdata/links.json")
	require.NoError(t, err)
	var cases [][2]string
	require.NoError(t, json.Unmarshal(file, &cases))
	for _, c := range cases {
		require.Equal(t, c[1], find(c[0]), "%q", c[0])
	}
}

func TestFindReturnsFetchableURL(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"at WWW.example.org/a.": "https://WWW.example.org/a",
		"http://a.example":      "http://a.example",
		"https://a.example/" + strings.Repeat("a", maxURLLength): "",
	} {
		require.Equal(t, want, Find(text), "%.80q", text)
	}
}
