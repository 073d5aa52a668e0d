package contract

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"hubbub/api/spec"
)

// HTTP is a RoundTripper that validates requests and responses against api/spec/openapi.json.
type HTTP struct {
	http.RoundTripper

	T testing.TB
}

// RoundTrip implements [http.RoundTripper].
func (h HTTP) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := h.RoundTripper.RoundTrip(r)
	if err == nil {
		if problem := checkExchange(r, answer); problem != "" {
			h.T.Errorf("%s %s does not match api/spec/openapi.json: %s", r.Method, r.URL.Path, problem)
		}
	}
	if err != nil || r.Method == http.MethodHead || answer.Header.Get("Content-Type") != "application/json" {
		return answer, err
	}
	_, pattern := requests().routes.Handler(r)
	if answer.StatusCode >= http.StatusBadRequest {
		pattern = "error"
	}
	if requests().schemas["answer "+pattern] == nil || answer.Header.Get("Content-Disposition") != "" {
		return answer, nil // a file
	}
	text, err := io.ReadAll(answer.Body)
	_ = answer.Body.Close()
	answer.Body = io.NopCloser(bytes.NewReader(text))
	h.compare("answer "+pattern, bytes.NewReader(text))
	var refusal struct{ Error any }
	if json.Unmarshal(text, &refusal) == nil && refusal.Error == nil && r.GetBody != nil {
		if body, err := r.GetBody(); err == nil {
			h.compare("body "+pattern, body)
		}
	}
	return answer, err
}

func (h HTTP) compare(what string, text io.Reader) {
	known := requests().schemas[what]
	if known == nil {
		return
	}
	value, err := jsonschema.UnmarshalJSON(text)
	if err == nil {
		err = known.Validate(value)
	}
	if err != nil {
		h.T.Errorf("the %s does not match api/spec/openapi.json: %s", what, err)
	}
}

type requestsDescription struct {
	routes  *http.ServeMux
	schemas map[string]*jsonschema.Schema // of JSON request and response bodies, by pattern
}

var requests = sync.OnceValue(func() requestsDescription {
	type content struct {
		Content map[string]struct{ Schema map[string]any }
	}
	var d struct {
		Paths map[string]map[string]struct {
			RequestBody content
			Responses   map[string]content
		}
		Components struct {
			Schemas   map[string]any
			Responses map[string]content
		}
	}
	if err := json.Unmarshal([]byte(spec.OpenAPI), &d); err != nil {
		panic(err)
	}
	parts := make(map[string]any)
	add := func(name string, c content) {
		if s := c.Content["application/json"].Schema; s != nil {
			parts[name] = s
		}
	}
	add("answer error", d.Components.Responses["Error"])
	routes := http.NewServeMux()
	for path, operations := range d.Paths {
		for verb, o := range operations {
			pattern := strings.ToUpper(verb) + " " + path
			routes.Handle(pattern, http.NotFoundHandler())
			add("body "+pattern, o.RequestBody)
			add("answer "+pattern, o.Responses["2XX"])
			add("answer "+pattern, o.Responses["200"])
		}
	}
	return requestsDescription{routes, compile(parts, d.Components.Schemas)}
})
