package main

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/test/helpers/cli"
)

// span is an OTLP/JSON span.
type span struct {
	Name, SpanID, ParentSpanID string
	Links                      []any
}

// TestRequestsAreTraced configures the collector in the standard OpenTelemetry way.
func TestRequestsAreTraced(t *testing.T) {
	t.Parallel()
	received := make(chan []byte, 100)
	at := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		assert.NoError(t, err)
		assert.Equal(t, "/v1/traces key", r.URL.Path+" "+r.Header.Get("Api"))
		received <- body
	}))
	defer at.Close()
	s := cli.StartServer(
		t,
		[]string{
			"OTEL_EXPORTER_OTLP_ENDPOINT=" + at.URL,
			"OTEL_EXPORTER_OTLP_HEADERS=api=key",
			"OTEL_RESOURCE_ATTRIBUTES=deployment=test",
		},
		"--api-key=app:"+cli.Secret,
	)
	caller := client.HTTP{
		URL:    s.URL,
		Key:    "app:" + cli.Secret,
		Header: http.Header{"Traceparent": {"00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"}},
	}
	request := json.RawMessage(`{"jsonrpc":"2.0","id":1,"method":"make_room","params":{"name":"tea"}}`)
	require.NoError(t, caller.Post(t.Context(), "/v1/rpc?secret", request, nil))
	require.Zero(t, s.Signal(syscall.SIGTERM)) // flushes the remaining spans
	close(received)

	spans := make(map[string]span)
	for body := range received {
		assert.NotContains(t, string(body), "secret")
		assert.Contains(t, string(body), `"deployment"`)
		var in struct {
			ResourceSpans []struct{ ScopeSpans []struct{ Spans []span } }
		}
		require.NoError(t, json.Unmarshal(body, &in))
		for _, s := range in.ResourceSpans[0].ScopeSpans[0].Spans {
			spans[s.Name] = s
		}
	}
	whole, method := spans["POST /v1/rpc"], spans["make_room"]
	require.NotEmpty(t, whole.SpanID, "%v", spans)
	assert.Equal(t, whole.SpanID, method.ParentSpanID)
	for _, query := range []string{"BEGIN", "INSERT", "COMMIT"} {
		assert.Equal(t, method.SpanID, spans[query].ParentSpanID, query)
	}
	assert.Len(t, whole.Links, 1, "to the caller's trace")
}
