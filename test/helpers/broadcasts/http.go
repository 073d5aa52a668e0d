package broadcasts

import (
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/testclient"
)

// Response is a complete HTTP response.
type Response struct {
	Status int
	Header http.Header
	Body   string
}

// Do sends a request. header has pairs of name and value.
func Do(t testing.TB, at testclient.Endpoint, method, path, token, body string, header ...string) *http.Response {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, at.URL+path, strings.NewReader(body))
	require.NoError(t, err)
	maps.Copy(r.Header, at.Header)
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	for pair := range slices.Chunk(header, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	web := at.HTTP
	if web == nil {
		web = http.DefaultClient
	}
	answer, err := web.Do(r)
	require.NoError(t, err)
	t.Cleanup(func() { _ = answer.Body.Close() })
	return answer
}

// Request is like [Do], and reads the body unless it is audio.
func Request(t testing.TB, at testclient.Endpoint, method, path, token, body string, header ...string) Response {
	t.Helper()
	answer := Do(t, at, method, path, token, body, header...)
	if answer.Header.Get("Content-Type") == "audio/ogg" {
		require.NoError(t, answer.Body.Close())
		return Response{answer.StatusCode, answer.Header, ""}
	}
	text, err := io.ReadAll(answer.Body)
	require.NoError(t, err)
	return Response{answer.StatusCode, answer.Header, string(text)}
}

// Post sends an SDP offer.
func Post(t testing.TB, at testclient.Endpoint, path, token, offer string) Response {
	t.Helper()
	return Request(t, at, http.MethodPost, path, token, offer, "Content-Type", "application/sdp")
}

// StreamStatus is 415 for a token that may stream, since the request has no offer.
func StreamStatus(t *testing.T, at testclient.Endpoint, token string) int {
	t.Helper()
	return Request(t, at, http.MethodPost, "/v1/whip/tea", token, "").Status
}
