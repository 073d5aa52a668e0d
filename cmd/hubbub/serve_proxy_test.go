package main

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/assert"

	"hubbub/cmd/internal/settings"
	"hubbub/test/helpers/logcapture"
)

func TestMistakesAroundAProxyAreLoggedOnce(t *testing.T) {
	t.Parallel()
	const client, key = "203.0.113.7", "dGhlIHNhbXBsZSBub25jZQ=="
	public := settings.Server{PublicURL: "https://voice.example.org"}
	for name, c := range map[string]struct {
		cfg    settings.Server
		header http.Header
		want   string
	}{
		"no public URL":     {header: http.Header{"X-Forwarded-For": {client}}, want: "--public-url"},
		"no proxy":          {},
		"guests by request": {cfg: settings.Server{AllowGuests: true}, header: http.Header{"X-Forwarded-For": {client}}},
		"no upgrade":        {cfg: public, header: http.Header{"Sec-Websocket-Key": {key}}, want: "WebSocket support"},
		"a correct setup": {
			cfg:    public,
			header: http.Header{"X-Forwarded-For": {client}, "Sec-Websocket-Key": {key}, "Upgrade": {"websocket"}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var log logcapture.Text
			handler := guardPublic(&c.cfg, log.Logger(), http.NotFoundHandler())
			for range 2 {
				r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://localhost/v1/signal", nil)
				r.Header = c.header.Clone()
				handler.ServeHTTP(httptest.NewRecorder(), r)
			}
			if c.want == "" {
				assert.Empty(t, log.String())
				return
			}
			assert.Len(t, log.Lines(c.want), 1, log.String())
		})
	}
}
