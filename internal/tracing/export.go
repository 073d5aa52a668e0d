package tracing

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"time"

	sdk "go.opentelemetry.io/otel/sdk/trace"

	"hubbub/internal/redact"
	"hubbub/internal/retry"
)

// The backoff between two attempts starts at firstBackoff and doubles up to maxBackoff.
const (
	firstBackoff = 500 * time.Millisecond
	maxBackoff   = 5 * time.Second
)

// exporter sends spans by OTLP over HTTP (https://opentelemetry.io/docs/specs/otlp/#otlphttp). The official exporter
// depends on gRPC, which would grow the binary by a tenth.
type exporter struct {
	client   *http.Client
	url      *url.URL
	header   http.Header
	timeout  time.Duration // for a batch, including retries; 0: only the SDK's applies
	protobuf bool          // in place of JSON
	gzip     bool
}

// ExportSpans implements [sdk.SpanExporter]. All spans are of one Tracer.
func (e *exporter) ExportSpans(ctx context.Context, spans []sdk.ReadOnlySpan) error {
	if len(spans) == 0 {
		return nil
	}
	body, header, err := e.encode(exportOf(spans))
	if err != nil {
		return err
	}
	if e.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, e.timeout)
		defer cancel()
	}
	for failures := 1; ; failures++ {
		err := e.post(ctx, body, header)
		again, retryable := errors.AsType[*retryableError](err)
		if !retryable {
			return err
		}
		backoff := retry.Backoff(failures, firstBackoff, maxBackoff)
		select {
		case <-time.After(max(again.after, backoff/2+rand.N(backoff/2))):
		case <-ctx.Done():
			return err
		}
	}
}

func (e *exporter) encode(request export) (body []byte, header http.Header, err error) {
	header = e.header.Clone()
	if e.protobuf {
		header.Set("Content-Type", "application/x-protobuf")
		body = request.protobuf()
	} else {
		header.Set("Content-Type", "application/json")
		body, err = json.Marshal(request)
	}
	if err != nil || !e.gzip {
		return body, header, err
	}
	header.Set("Content-Encoding", "gzip")
	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	_, err = w.Write(body)
	err = errors.Join(err, w.Close())
	return compressed.Bytes(), header, err
}

// retryableError is a failure that the specification asks clients to retry.
type retryableError struct {
	error

	after time.Duration // from Retry-After
}

func (e *exporter) post(ctx context.Context, body []byte, header http.Header) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, e.url.String(), bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header = header.Clone()
	response, err := e.client.Do(request)
	err = redact.Error(err)
	if _, untrusted := errors.AsType[*tls.CertificateVerificationError](err); untrusted {
		return err
	}
	if err != nil {
		return &retryableError{error: err}
	}
	defer response.Body.Close() //nolint:errcheck // nothing depends on it
	_, _ = io.CopyN(io.Discard, response.Body, 64<<10)
	if response.StatusCode/100 == 2 {
		return nil
	}
	err = fmt.Errorf("%s responded with %d %s", redact.URL(e.url.String()), response.StatusCode,
		http.StatusText(response.StatusCode))
	switch response.StatusCode {
	case http.StatusTooManyRequests, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		return &retryableError{err, retry.After(response.Header, time.Now(), 24*time.Hour)}
	case http.StatusUnsupportedMediaType:
		return fmt.Errorf("%w: try OTEL_EXPORTER_OTLP_PROTOCOL=http/protobuf", err)
	}
	return err
}

// Shutdown implements [sdk.SpanExporter].
func (e *exporter) Shutdown(context.Context) error {
	e.client.CloseIdleConnections()
	return nil
}
