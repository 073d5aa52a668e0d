package tracing

import (
	"bytes"
	"compress/gzip"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
)

// traceOnce exports one span, and returns the log.
func traceOnce(t *testing.T, endpoint string) string {
	t.Helper()
	var log bytes.Buffer
	tracer, err := New(t.Context(), Config{Endpoint: endpoint, Log: slog.New(slog.NewTextHandler(&log, nil))})
	require.NoError(t, err)
	_, done := tracer.Request(t.Context(), "chat")
	done("")
	require.NoError(t, tracer.Close(t.Context()))
	return log.String()
}

type roundTripFunc func(*http.Request) (*http.Response, error)

func (f roundTripFunc) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestTemporaryFailuresAreRetried(t *testing.T) {
	for name, c := range map[string]struct {
		status     int // of the first response; 0: the connection fails
		retryAfter string
		requests   int
		waits      time.Duration // at least
		fails      bool
	}{
		"accepted":          {status: http.StatusAccepted, requests: 1},
		"unavailable":       {status: http.StatusServiceUnavailable, retryAfter: "3", requests: 2, waits: 3 * time.Second},
		"throttled":         {status: http.StatusTooManyRequests, retryAfter: "Sat, 01 Jan 2000 00:00:05 GMT", requests: 2, waits: 5 * time.Second},
		"bad gateway":       {status: http.StatusBadGateway, requests: 2, waits: firstBackoff / 2},
		"connection failed": {requests: 2, waits: firstBackoff / 2},
		"beyond timeout":    {status: http.StatusTooManyRequests, retryAfter: "600", requests: 1, waits: defaultTimeout, fails: true},
		"rejected":          {status: http.StatusBadRequest, requests: 1, fails: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				requests, start := 0, time.Now()
				e := &exporter{
					url: &url.URL{
						Scheme:   "http",
						User:     url.User("secret"),
						Host:     "collector.example",
						RawQuery: "key=secret",
					},
					header:  http.Header{},
					timeout: defaultTimeout,
				}
				e.client = &http.Client{Transport: roundTripFunc(func(*http.Request) (*http.Response, error) {
					if requests++; requests > 1 {
						return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
					}
					if c.status == 0 {
						return nil, io.ErrUnexpectedEOF
					}
					return &http.Response{
						StatusCode: c.status,
						Header:     http.Header{"Retry-After": {c.retryAfter}},
						Body:       http.NoBody,
					}, nil
				})}
				err := e.ExportSpans(t.Context(), tracetest.SpanStubs{{Name: "chat"}}.Snapshots())
				require.Equal(t, c.fails, err != nil, "%v", err)
				if c.fails {
					require.NotContains(t, err.Error(), "secret")
				}
				require.Equal(t, c.requests, requests)
				require.GreaterOrEqual(t, time.Since(start), c.waits)
				require.LessOrEqual(t, time.Since(start), defaultTimeout)
			})
		})
	}
}

func TestCertificatesProtocolAndCompressionComeFromTheEnvironment(t *testing.T) {
	var requests atomic.Int32
	collector := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		assert.Equal(t, []string{"/v1/traces", "application/x-protobuf", "gzip"},
			[]string{r.URL.Path, r.Header.Get("Content-Type"), r.Header.Get("Content-Encoding")})
		if plain, err := gzip.NewReader(r.Body); assert.NoError(t, err) {
			body, err := io.ReadAll(plain)
			assert.NoError(t, err)
			assert.Contains(t, string(body), "\x2a\x04chat")
		}
		requests.Add(1)
	}))
	collector.TLS = &tls.Config{ClientAuth: tls.RequireAnyClientCert}
	collector.StartTLS()
	defer collector.Close()
	key, err := x509.MarshalPKCS8PrivateKey(collector.TLS.Certificates[0].PrivateKey)
	require.NoError(t, err)
	file := func(kind string, der []byte) string {
		name := filepath.Join(t.TempDir(), "file.pem")
		require.NoError(t, os.WriteFile(name, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o600))
		return name
	}
	for name, value := range map[string]string{
		"ENDPOINT": collector.URL + "/", "PROTOCOL": "grpc", "TRACES_PROTOCOL": "http/protobuf", "COMPRESSION": "gzip",
		"TIMEOUT":            "0",
		"CERTIFICATE":        file("CERTIFICATE", collector.Certificate().Raw),
		"CLIENT_CERTIFICATE": file("CERTIFICATE", collector.Certificate().Raw), "CLIENT_KEY": file("PRIVATE KEY", key),
	} {
		t.Setenv(anySignal+name, value)
	}
	require.Empty(t, traceOnce(t, ""))
	require.EqualValues(t, 1, requests.Load())
}

func TestTheTimeoutComesFromTheEnvironment(t *testing.T) {
	t.Setenv(tracesSignal+"TIMEOUT", "1500")
	e, err := newExporter("http://collector.example", slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	require.Equal(t, 1500*time.Millisecond, e.timeout)
}

func TestUnusableVariablesAreLoggedAndNotFatal(t *testing.T) {
	for variable, c := range map[string]struct {
		value    string
		requests int32
	}{
		anySignal + "ENDPOINT":     {"127.0.0.1:4317", 0},
		anySignal + "HEADERS":      {"secret", 0},
		anySignal + "CERTIFICATE":  {filepath.Join(t.TempDir(), "missing.pem"), 0},
		anySignal + "CLIENT_KEY":   {filepath.Join(t.TempDir(), "missing.pem"), 0},
		anySignal + "PROTOCOL":     {"grpc", 1},
		anySignal + "COMPRESSION":  {"zstd", 1},
		anySignal + "TIMEOUT":      {"10s", 1},
		"OTEL_RESOURCE_ATTRIBUTES": {"no-value", 1},
	} {
		t.Run(variable, func(t *testing.T) {
			var requests atomic.Int32
			collector := httptest.NewServer(
				http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests.Add(1) }),
			)
			defer collector.Close()
			t.Setenv(anySignal+"ENDPOINT", collector.URL)
			t.Setenv(variable, c.value)
			log := traceOnce(t, "")
			require.Contains(t, log, variable)
			require.NotContains(t, log, "secret")
			require.Equal(t, c.requests, requests.Load())
		})
	}
}

// The expected bytes are what go.opentelemetry.io/proto/otlp encodes for this request.
func TestProtobufEncoding(t *testing.T) {
	spans := scopeSpans{Spans: []span{{
		TraceID:    "0af7651916cd43dd8448eb211c80319c",
		SpanID:     "b7ad6b7169203331",
		ParentID:   "00f067aa0ba902b7",
		Name:       "chat",
		Kind:       2,
		Start:      1000,
		End:        2000,
		Attributes: []keyValue{{"n", map[string]string{"intValue": "-7"}}},
		Links:      []link{{"4bf92f3577b34da6a3ce929d0e0e4736", "53995c3f42cd8ad8"}},
		Status:     status{statusError, "forbidden"},
	}}}
	spans.Scope.Name = scope
	request := export{
		[]resourceSpans{
			{
				resourceInfo{[]keyValue{{"service.name", map[string]string{"stringValue": "hubbub"}}}},
				[]scopeSpans{spans},
			},
		},
	}
	const want = "0aaa010a1a0a180a0c736572766963652e6e616d6512080a06687562627562128b010a080a06687562627562127f0a100af7651916cd43dd8448eb21" +
		"1c80319c1208b7ad6b7169203331220800f067aa0ba902b72a0463686174300239e80300000000000041d0070000000000004a100a016e120b18f9ff" +
		"ffffffffffffff016a1c0a104bf92f3577b34da6a3ce929d0e0e4736120853995c3f42cd8ad87a0d1209666f7262696464656e1802"
	require.Equal(t, want, hex.EncodeToString(request.protobuf()))
}
