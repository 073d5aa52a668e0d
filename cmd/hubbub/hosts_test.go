package main

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"hubbub/test/helpers/cli"
)

// With DNS rebinding to 127.0.0.1, a browser treats a foreign page as same-origin.
func TestDNSRebindingIsRejected(t *testing.T) {
	t.Parallel()
	s := cli.StartServer(t, nil, "--origin=http://known.example:8080")
	port := s.URL[strings.LastIndex(s.URL, ":"):]
	for _, c := range []struct {
		host          string
		proxied       bool
		public, admin int
	}{
		{"evil.example" + port, false, 421, 421},
		{"EVIL.example.", false, 421, 421},
		{"localhost.evil.example", false, 421, 421},
		{"127.0.0.1.evil.example", false, 421, 421},
		{"known.example:8080", false, 200, 200},
		{"localhost" + port, false, 200, 200},
		{"a.localhost", false, 200, 200},
		{"192.0.2.1", false, 200, 200},
		{"[::1]:1", false, 200, 200},
		{"machine", false, 200, 200},
		{"talk.example", true, 200, 421},
	} {
		header := http.Header{"Host": {c.host}}
		if c.proxied {
			header.Set("X-Forwarded-For", "203.0.113.7")
		}
		for url, want := range map[string]int{s.URL + "/": c.public, s.Admin + "/metrics": c.admin} {
			response, body := cli.Ask(t, http.MethodGet, url, header, "")
			assert.Equal(t, want, response.StatusCode, "%s as %s", url, c.host)
			if want == http.StatusMisdirectedRequest {
				assert.Contains(t, body, "--origin=http://"+c.host)
			}
		}
	}
	_, status := handshake(s, "http://evil.example"+port, "evil.example"+port)
	assert.Equal(t, http.StatusMisdirectedRequest, status, "a WebSocket")
}
