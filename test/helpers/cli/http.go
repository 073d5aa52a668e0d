package cli

import (
	"io"
	"maps"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/wait"
)

// Ask sends a request, honoring a Host header, and reads the response.
func Ask(t *testing.T, method, url string, header http.Header, content string) (*http.Response, string) {
	t.Helper()
	request, err := http.NewRequestWithContext(wait.Context(t), method, url, strings.NewReader(content))
	require.NoError(t, err)
	maps.Copy(request.Header, header)
	request.Host = header.Get("Host")
	response, err := http.DefaultTransport.RoundTrip(request) // does not follow redirects
	require.NoError(t, err)
	defer response.Body.Close() //nolint:errcheck // read to the end
	body, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	return response, string(body)
}

// Get returns the status and body of a URL.
func Get(t *testing.T, url string) (status int, body string) {
	t.Helper()
	response, body := Ask(t, http.MethodGet, url, nil, "")
	return response.StatusCode, body
}

// Account sends an account request and returns the response status.
func (s *Server) Account(method, body string) int {
	s.Helper()
	response, _ := Ask(s.T, http.MethodPost, s.URL+"/v1/account/"+method,
		http.Header{"Content-Type": {"application/json"}}, body)
	return response.StatusCode
}
