package settings

import (
	"fmt"
	"net/url"
	"os"
	"strings"

	"hubbub/internal/redact"
)

// Traces configures OpenTelemetry tracing.
type Traces struct {
	OTLPEndpoint collector `name:"otlp-endpoint" placeholder:"URL" unset:"none" help:"OpenTelemetry collector for request traces (OTLP over HTTP), such as http://127.0.0.1:4318. Equivalent to OTEL_EXPORTER_OTLP_ENDPOINT. The standard variables for headers, certificates, protocol, compression, timeout and sampling apply. gRPC is not supported."`
}

// Enabled reports whether a collector is configured, by the setting or by the OTEL_* variables.
func (t *Traces) Enabled() bool {
	if strings.EqualFold(os.Getenv("OTEL_SDK_DISABLED"), "true") || os.Getenv("OTEL_TRACES_EXPORTER") == "none" {
		return false
	}
	return t.OTLPEndpoint != "" || os.Getenv("OTEL_EXPORTER_OTLP_ENDPOINT") != "" ||
		os.Getenv("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT") != ""
}

// collector is the URL of an OTLP collector.
type collector string

// UnmarshalText parses a base URL, as in OTEL_EXPORTER_OTLP_ENDPOINT.
func (c *collector) UnmarshalText(text []byte) error {
	u, err := url.Parse(string(text))
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" {
		return fmt.Errorf("expected an address such as http://127.0.0.1:4318 but got %q",
			redact.Malformed(string(text)))
	}
	*c = collector(text)
	return nil
}
