package redact

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestURLKeepsOnlySchemeAndHost(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"https://crm.example":                  "https://crm.example",
		"https://crm.example:8443/":            "https://crm.example:8443",
		"https://crm.example/x?code=SECRET":    "https://crm.example/…",
		"https://crm.example?SECRET":           "https://crm.example/…",
		"https://crm.example/hooks/SECRET":     "https://crm.example/…",
		"https://SECRET@crm.example#SECRET":    "https://crm.example",
		"https://ada:SECRET@[::1]:1":           "https://[::1]:1",
		"https://ada:123/SECRET@crm.example":   "https://…",
		"https://ada:SECRET/x@crm.example":     "…",
		"https://crm.example/x?code=a@SECRET":  "https://crm.example/…",
		"crm.example/x?code=SECRET":            "…",
		"ada:SECRET@crm.example":               "…",
		"https://crm.example/%zz?code=SECRET":  "…",
		"https://crm.example/x?code=SECRET\n1": "…",
	} {
		require.Equal(t, want, URL(text), text)
	}
}

func TestMalformedShowsOnlyHarmlessText(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{"collector:4318": "collector:4318", "ada:SECRET@host": "…", "host?key=SECRET": "…"} {
		require.Equal(t, want, Malformed(text))
	}
}

func TestErrorHidesWhatThePeerEchoes(t *testing.T) {
	t.Parallel()
	for name, respond := range map[string]func(target string) string{
		"hangs up":     func(string) string { return "" },
		"not HTTP":     func(target string) string { return "GET " + target + " HTTP/1.1\r\n\r\n" },
		"bad redirect": func(target string) string { return "HTTP/1.1 302 Found\r\nLocation: /%zz" + target + "\r\n\r\n" },
	} {
		peer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if conn, _, err := http.NewResponseController(w).Hijack(); err == nil {
				_, _ = io.WriteString(conn, respond(r.RequestURI))
				_ = conn.Close()
			}
		}))
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, peer.URL+"/SECRET?code=SECRET",
			http.NoBody)
		require.NoError(t, err)
		_, err = peer.Client().Do(request)
		peer.Close()
		require.ErrorContains(t, err, "SECRET", name)
		require.ErrorContains(t, Error(err), peer.URL, name)
		require.NotContains(t, Error(err).Error(), "SECRET", name)
	}
}

func TestErrorKeepsTheCause(t *testing.T) {
	t.Parallel()
	require.ErrorIs(t, Error(&url.Error{Op: "Post", URL: "https://a.example", Err: context.Canceled}), context.Canceled)
	other := errors.New(`no room "tea"`)
	require.Equal(t, other, Error(other))
	require.NoError(t, Error(nil))
}
