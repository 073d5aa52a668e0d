package tracing

import (
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	sdk "go.opentelemetry.io/otel/sdk/trace"
)

// The objects of OTLP that a trace needs, tagged for its JSON encoding
// (https://opentelemetry.io/docs/specs/otlp/#json-protobuf-encoding).
type (
	export struct {
		ResourceSpans []resourceSpans `json:"resourceSpans"`
	}
	resourceSpans struct {
		Resource   resourceInfo `json:"resource"`
		ScopeSpans []scopeSpans `json:"scopeSpans"`
	}
	resourceInfo struct {
		Attributes []keyValue `json:"attributes"`
	}
	scopeSpans struct {
		Scope struct {
			Name string `json:"name"`
		} `json:"scope"`
		Spans []span `json:"spans"`
	}
	span struct {
		TraceID    string     `json:"traceId"`
		SpanID     string     `json:"spanId"`
		ParentID   string     `json:"parentSpanId,omitempty"`
		Name       string     `json:"name"`
		Kind       int        `json:"kind"`
		Start      int64      `json:"startTimeUnixNano,string"`
		End        int64      `json:"endTimeUnixNano,string"`
		Attributes []keyValue `json:"attributes"`
		Links      []link     `json:"links,omitempty"`
		Status     status     `json:"status"`
	}
	link struct {
		TraceID string `json:"traceId"`
		SpanID  string `json:"spanId"`
	}
	status struct {
		Code    int    `json:"code,omitempty"`
		Message string `json:"message,omitempty"`
	}
	keyValue struct {
		Key   string            `json:"key"`
		Value map[string]string `json:"value"`
	}
)

// statusError is STATUS_CODE_ERROR.
const statusError = 2

func attributesOf(from []attribute.KeyValue) []keyValue {
	all := make([]keyValue, len(from))
	for i, a := range from {
		kind := "stringValue"
		if a.Value.Type() == attribute.INT64 {
			kind = "intValue" // encoded as a JSON string
		}
		all[i] = keyValue{string(a.Key), map[string]string{kind: a.Value.String()}}
	}
	return all
}

func spanOf(from sdk.ReadOnlySpan) span {
	s := span{
		TraceID:    from.SpanContext().TraceID().String(),
		SpanID:     from.SpanContext().SpanID().String(),
		Name:       from.Name(),
		Kind:       int(from.SpanKind()),
		Start:      from.StartTime().UnixNano(),
		End:        from.EndTime().UnixNano(),
		Attributes: attributesOf(from.Attributes()),
	}
	if from.Parent().HasSpanID() {
		s.ParentID = from.Parent().SpanID().String()
	}
	for _, l := range from.Links() {
		s.Links = append(s.Links, link{l.SpanContext.TraceID().String(), l.SpanContext.SpanID().String()})
	}
	if from.Status().Code == codes.Error {
		s.Status = status{statusError, from.Status().Description}
	}
	return s
}

// exportOf builds the export request for spans of one Tracer. spans must not be empty.
func exportOf(spans []sdk.ReadOnlySpan) export {
	of := scopeSpans{Spans: make([]span, len(spans))}
	of.Scope.Name = scope
	for i, s := range spans {
		of.Spans[i] = spanOf(s)
	}
	return export{[]resourceSpans{{resourceInfo{attributesOf(spans[0].Resource().Attributes())}, []scopeSpans{of}}}}
}
