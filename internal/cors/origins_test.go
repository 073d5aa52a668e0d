package cors

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestParse(t *testing.T) {
	for address, want := range map[string]string{
		"https://example.org":         "https://example.org",
		"example.org":                 "https://example.org",
		"HTTPS://Example.ORG/":        "https://example.org",
		"https://example.org:443":     "https://example.org",
		"http://example.org:80/":      "http://example.org",
		"http://example.org:8080":     "http://example.org:8080",
		"https://bücher.example:8443": "https://xn--bcher-kva.example:8443",
		"https://*.Bücher.example":    "https://*.xn--bcher-kva.example",
		"http://[::1]:8080":           "http://[::1]:8080", "https://my_host": "https://my_host",
		"ftp://example.org": "", "file:///home/ann/page.html": "", "https://": "", "https://ann@example.org": "",
		"https://a b": "", "": "",
	} {
		got, more, err := Parse(address)
		require.Equal(t, want, got, address)
		require.Equal(t, want == "", err != nil, address)
		require.False(t, more, address)
	}
	for _, address := range []string{"https://example.org/app", "example.org?a=b", "https://example.org/#top"} {
		got, more, err := Parse(address)
		require.NoError(t, err)
		require.True(t, more, address)
		require.Equal(t, "https://example.org", got)
	}
}

func TestMatch(t *testing.T) {
	listed := []string{"https://one.example", "https://*.two.example", "http://*.three.example:8080"}
	for origin, want := range map[string]bool{
		"https://one.example": true, "http://one.example": false, "https://a.one.example": false,
		"https://one.example:8443": false,
		"https://a.two.example":    true, "https://a.b.two.example": true, "https://two.example": false,
		"https://eviltwo.example":            false,
		"http://a.two.example":               false,
		"https://a.two.example:8443":         false,
		"https://a.two.example.evil.example": false,
		"http://a.three.example:8080":        true, "http://a.three.example": false, "null": false, "": false,
	} {
		require.Equal(t, want, Match(listed, origin), origin)
	}
	require.True(t, Match([]string{"*"}, "null"))
	require.False(t, Match(nil, "https://one.example"))
}
