// Package tracing exports request traces to an OpenTelemetry collector. The media path is not traced.
//
// A [Tracer] starts a trace for each request. [Query] and [NodeCall] add child spans, and do nothing if the context has
// no trace.
package tracing

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/felixge/httpsnoop"
	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/sdk/resource"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"
)

// scope is the instrumentation scope (https://opentelemetry.io/docs/concepts/instrumentation-scope/).
const scope = "hubbub"

// errorLogInterval rate limits the logging of export errors.
const errorLogInterval = time.Minute

// Config holds a Tracer's settings. The rest come from OpenTelemetry's environment variables
// (https://opentelemetry.io/docs/specs/otel/configuration/sdk-environment-variables/).
type Config struct {
	// Endpoint is the collector's OTLP/HTTP address. If empty, it comes from the environment.
	Endpoint string
	Node     string
	Version  string
	Log      *slog.Logger
}

// Tracer starts traces and exports them. A nil *Tracer is a no-op.
type Tracer struct {
	provider *sdk.TracerProvider
	tracer   trace.Tracer
}

// New makes a Tracer. End it with [Tracer.Close]. An unavailable collector is no error.
//
// A process may inherit OpenTelemetry's variables from a platform that meant them for other programs.
// So if they are unusable, New logs a warning and returns a nil Tracer, which does nothing.
func New(ctx context.Context, cfg Config) (*Tracer, error) {
	to, err := newExporter(cfg.Endpoint, cfg.Log)
	if err != nil {
		cfg.Log.Warn("tracing is off", "err", err)
		return nil, nil //nolint:nilnil // a nil Tracer is valid
	}
	res, err := resource.New(ctx,
		resource.WithAttributes(
			attribute.String(
				"service.name",
				"hubbub",
			),
			attribute.String("service.version", cfg.Version),
			attribute.String("service.instance.id", cfg.Node),
		),
		resource.WithFromEnv(), // last, so that it takes precedence
	)
	if errors.Is(err, resource.ErrPartialResource) {
		cfg.Log.Warn("ignoring a part of OTEL_RESOURCE_ATTRIBUTES", "err", err)
	} else if err != nil {
		return nil, fmt.Errorf("set up tracing: %w", err)
	}
	// The library has one handler for the whole process, which writes plain text to standard error.
	var next atomic.Int64
	otel.SetErrorHandler(otel.ErrorHandlerFunc(func(err error) {
		now := time.Now()
		if due := next.Load(); now.UnixNano() >= due && next.CompareAndSwap(due, now.Add(errorLogInterval).UnixNano()) {
			cfg.Log.Warn("failed to export traces", "err", err)
		}
	}))
	provider := sdk.NewTracerProvider(sdk.WithBatcher(to), sdk.WithResource(res))
	return &Tracer{provider, provider.Tracer(scope)}, nil
}

// Close flushes the remaining spans, until ctx ends.
func (t *Tracer) Close(ctx context.Context) error {
	if t == nil {
		return nil
	}
	return t.provider.Shutdown(ctx)
}

// Done ends a span. failure is an error class, or "" on success. Error texts are omitted, since they may be sensitive.
type Done func(failure string)

func noop(string) {}

// Request starts a span for a JSON-RPC request, as a child of the HTTP request if there is one.
func (t *Tracer) Request(ctx context.Context, method string) (context.Context, Done) {
	if t == nil {
		return ctx, noop
	}
	return startSpan(ctx, t.tracer, method, trace.SpanKindServer, attribute.String("rpc.system.name", "jsonrpc"),
		attribute.String("rpc.method", method))
}

// Query starts a span for a database query.
func Query(ctx context.Context, system, text string) (context.Context, Done) {
	parent := trace.SpanFromContext(ctx)
	if !parent.IsRecording() {
		return ctx, noop
	}
	operation, _, _ := strings.Cut(strings.TrimSpace(text), " ")
	return startSpan(ctx, parent.TracerProvider().Tracer(scope), operation, trace.SpanKindClient,
		attribute.String("db.system.name", system), attribute.String("db.query.text", text))
}

// NodeCall starts a span for an RPC to another node.
func NodeCall(ctx context.Context, kind, node string) (context.Context, Done) {
	parent := trace.SpanFromContext(ctx)
	if !parent.IsRecording() {
		return ctx, noop
	}
	return startSpan(ctx, parent.TracerProvider().Tracer(scope), "ask "+kind, trace.SpanKindClient,
		attribute.String("server.address", node))
}

func startSpan(
	ctx context.Context, by trace.Tracer, name string, kind trace.SpanKind, attributes ...attribute.KeyValue,
) (context.Context, Done) {
	ctx, span := by.Start(ctx, name, trace.WithSpanKind(kind), trace.WithAttributes(attributes...))
	return ctx, func(failure string) {
		if failure != "" {
			span.SetStatus(codes.Error, failure)
		}
		span.End()
	}
}

// Handler traces HTTP requests, except WebSocket upgrades, whose messages are traced individually. An incoming trace is
// linked rather than continued, since clients can send any ID. Paths and queries are omitted, since they may contain
// secrets.
func (t *Tracer) Handler(next http.Handler) http.Handler {
	if t == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Upgrade") != "" {
			next.ServeHTTP(w, r)
			return
		}
		from := trace.SpanContextFromContext(
			propagation.TraceContext{}.Extract(r.Context(), propagation.HeaderCarrier(r.Header)),
		)
		ctx, span := t.tracer.Start(r.Context(), r.Method, trace.WithSpanKind(trace.SpanKindServer),
			trace.WithLinks(linked(from)...))
		defer span.End()
		r = r.WithContext(ctx)
		status := http.StatusOK
		next.ServeHTTP(
			httpsnoop.Wrap(
				w,
				httpsnoop.Hooks{WriteHeader: func(write httpsnoop.WriteHeaderFunc) httpsnoop.WriteHeaderFunc {
					return func(code int) {
						status = code
						write(code)
					}
				}},
			),
			r,
		)
		_, route, found := strings.Cut(r.Pattern, " ") // which the http.ServeMux has set
		if !found {
			route = r.Pattern
		}
		span.SetName(strings.TrimSpace(r.Method + " " + route))
		span.SetAttributes(attribute.String("http.request.method", r.Method), attribute.String("http.route", route),
			attribute.Int("http.response.status_code", status))
		if status >= http.StatusInternalServerError {
			span.SetStatus(codes.Error, "")
		}
	})
}

func linked(to trace.SpanContext) []trace.Link {
	if !to.IsValid() {
		return nil
	}
	return []trace.Link{{SpanContext: to}}
}
