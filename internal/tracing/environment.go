package tracing

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"
)

// This file reads the exporter's variables (https://opentelemetry.io/docs/specs/otel/protocol/exporter/).

const (
	anySignal    = "OTEL_EXPORTER_OTLP_"
	tracesSignal = "OTEL_EXPORTER_OTLP_TRACES_"

	defaultTimeout = 10 * time.Second
)

// option returns the variable that sets an option, and its value. The one for traces takes precedence.
func option(name string) (variable, value string) {
	if value := strings.TrimSpace(os.Getenv(tracesSignal + name)); value != "" {
		return tracesSignal + name, value
	}
	return anySignal + name, strings.TrimSpace(os.Getenv(anySignal + name))
}

// newExporter configures an exporter from the environment; endpoint, if set, overrides its address.
// Unknown values that have a safe default are logged and ignored.
func newExporter(endpoint string, log *slog.Logger) (*exporter, error) {
	e := &exporter{timeout: defaultTimeout}
	var err error
	if e.url, err = tracesURL(endpoint); err != nil {
		return nil, err
	}
	if e.header, err = headers(); err != nil {
		return nil, err
	}
	secure, err := tlsConfig()
	if err != nil {
		return nil, err
	}
	e.client = &http.Client{Transport: &http.Transport{
		Proxy:             http.ProxyFromEnvironment,
		TLSClientConfig:   secure,
		ForceAttemptHTTP2: true,
		IdleConnTimeout:   time.Minute,
	}}
	ignore := func(variable, value, supported string) {
		log.Warn("ignoring an unsupported OpenTelemetry setting", "variable", variable, "value", value,
			"supported", supported)
	}
	switch variable, value := option("PROTOCOL"); strings.ToLower(value) {
	case "", "http/json":
	case "http/protobuf":
		e.protobuf = true
	default:
		ignore(variable, value, "http/json or http/protobuf, usually on port 4318")
	}
	switch variable, value := option("COMPRESSION"); strings.ToLower(value) {
	case "", "none":
	case "gzip":
		e.gzip = true
	default:
		ignore(variable, value, "gzip or none")
	}
	if variable, value := option("TIMEOUT"); value != "" {
		if ms, err := strconv.ParseUint(value, 10, 31); err == nil {
			e.timeout = time.Duration(ms) * time.Millisecond
		} else {
			ignore(variable, value, "milliseconds")
		}
	}
	return e, nil
}

// tracesURL returns where spans are posted. Its error omits the address, which may hold a password.
func tracesURL(endpoint string) (*url.URL, error) {
	source := "--otlp-endpoint"
	if endpoint == "" {
		source, endpoint = option("ENDPOINT")
	}
	u, err := url.Parse(endpoint)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return nil, fmt.Errorf("%s: expected an OTLP/HTTP address such as http://127.0.0.1:4318; gRPC is not supported",
			source)
	}
	if source != tracesSignal+"ENDPOINT" {
		u.Path, u.RawPath = strings.TrimSuffix(u.Path, "/")+"/v1/traces", ""
	}
	return u, nil
}

func headers() (http.Header, error) {
	header := make(http.Header)
	for _, variable := range []string{anySignal + "HEADERS", tracesSignal + "HEADERS"} {
		for pair := range strings.SplitSeq(os.Getenv(variable), ",") {
			name, value, ok := strings.Cut(pair, "=")
			value, err := url.PathUnescape(strings.TrimSpace(value))
			if err != nil || !ok && strings.TrimSpace(pair) != "" {
				return nil, fmt.Errorf("%s: expected NAME=VALUE,NAME=VALUE", variable)
			}
			if ok {
				header.Set(strings.TrimSpace(name), value)
			}
		}
	}
	return header, nil
}

func tlsConfig() (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if variable, file := option("CERTIFICATE"); file != "" {
		pem, err := os.ReadFile(file) //nolint:gosec // the operator names it
		if err != nil {
			return nil, fmt.Errorf("%s: %w", variable, err)
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("%s: %s has no PEM certificate", variable, file)
		}
	}
	certificateVariable, certificate := option("CLIENT_CERTIFICATE")
	keyVariable, key := option("CLIENT_KEY")
	if cmp.Or(certificate, key) != "" {
		pair, err := tls.LoadX509KeyPair(certificate, key)
		if err != nil {
			return nil, fmt.Errorf("%s and %s: %w", certificateVariable, keyVariable, err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}
