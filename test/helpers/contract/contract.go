// Package contract validates client and server traffic against the OpenRPC and OpenAPI documents in api/spec.
package contract

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"hubbub/api/spec"
)

// Check validates the frames of one connection. It is safe for concurrent use.
type Check struct {
	t testing.TB

	mu    sync.Mutex
	asked map[string]request // pending requests by ID
}

type request struct {
	method string
	params json.RawMessage
}

// New returns a Check that reports violations as test errors.
func New(t testing.TB) *Check { return &Check{t: t, asked: make(map[string]request)} }

// Frame validates a sent or received frame. Request params are validated only if the request succeeds.
func (c *Check) Frame(sent bool, text []byte) {
	var frame struct {
		ID             json.RawMessage
		Method         string
		Params, Result json.RawMessage
		Error          *struct {
			Code int
			Data struct{ Reason string }
		}
	}
	if json.Unmarshal(text, &frame) != nil {
		return // some tests send malformed frames
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	id := string(frame.ID)
	switch {
	case sent:
		c.asked[id] = request{frame.Method, frame.Params}
	case frame.Method != "":
		c.compare("notification "+frame.Method, frame.Params)
	case frame.Error != nil:
		if !described().errors[fmt.Sprintf("%d %s", frame.Error.Code, frame.Error.Data.Reason)] {
			c.t.Errorf("the protocol has no such error: %s", text)
		}
		delete(c.asked, id)
	default:
		asked, known := c.asked[id]
		if delete(c.asked, id); known {
			c.compare("params "+asked.method, asked.params)
			c.compare("result "+asked.method, frame.Result)
		}
	}
}

func (c *Check) compare(what string, text json.RawMessage) {
	var value any = map[string]any{}
	if text != nil {
		value, _ = jsonschema.UnmarshalJSON(strings.NewReader(string(text))) // already parsed once
	}
	if members, ok := value.(map[string]any); ok && strings.HasPrefix(what, "params ") {
		for name, member := range members {
			if member == nil { // null is treated as absent
				delete(members, name)
			}
		}
	}
	known := described().schemas[what]
	if known == nil {
		c.t.Errorf("the protocol has no %s", what)
	} else if err := known.Validate(value); err != nil {
		c.t.Errorf("the %s does not match api/spec/openrpc.json: %s\n%.2000s", what, err, text)
	}
}

type description struct {
	schemas map[string]*jsonschema.Schema // of params, results and notifications
	errors  map[string]bool               // by code and reason
}

var described = sync.OnceValue(func() description {
	var d struct {
		Methods []struct {
			Name   string
			Params []struct {
				Name     string
				Required bool
				Schema   map[string]any
			}
			Result struct{ Schema map[string]any }
		}
		Notices []struct {
			Name   string
			Params map[string]any
		} `json:"x-notifications"`
		Components struct {
			Schemas map[string]any
			Errors  map[string]struct{ Code int }
		}
	}
	if err := json.Unmarshal([]byte(spec.OpenRPC), &d); err != nil {
		panic(err)
	}
	parts := make(map[string]any)
	for _, m := range d.Methods {
		properties, required := make(map[string]any), []any{}
		for _, p := range m.Params {
			properties[p.Name] = p.Schema
			if p.Required {
				required = append(required, p.Name)
			}
		}
		parts["params "+m.Name] = map[string]any{"type": "object", "properties": properties, "required": required}
		parts["result "+m.Name] = m.Result.Schema
	}
	for _, n := range d.Notices {
		parts["notification "+n.Name] = n.Params
	}
	all := description{compile(parts, d.Components.Schemas), make(map[string]bool)}
	for reason, e := range d.Components.Errors {
		all.errors[fmt.Sprintf("%d %s", e.Code, reason)] = true
	}
	return all
})

// compile compiles schemas that may refer to components. Unlike the published schemas, these forbid unknown fields.
func compile(parts, components map[string]any) map[string]*jsonschema.Schema {
	numbered, all := make([]any, 0, len(parts)), make(map[string]*jsonschema.Schema)
	names := slices.Collect(maps.Keys(parts))
	for _, name := range names {
		numbered = append(numbered, parts[name])
	}
	whole := map[string]any{"components": map[string]any{"schemas": components}, "parts": numbered}
	forbidOthers(whole)
	compiler := jsonschema.NewCompiler()
	if err := compiler.AddResource("protocol.json", whole); err != nil {
		panic(err)
	}
	for i, name := range names {
		all[name] = compiler.MustCompile(fmt.Sprintf("protocol.json#/parts/%d", i))
	}
	return all
}

// forbidOthers sets additionalProperties to false on all object schemas with properties.
func forbidOthers(part any) {
	switch part := part.(type) {
	case map[string]any:
		if _, isObject := part["properties"].(map[string]any); isObject && part["type"] == "object" {
			part["additionalProperties"] = false
		}
		for _, inner := range part {
			forbidOthers(inner)
		}
	case []any:
		for _, inner := range part {
			forbidOthers(inner)
		}
	}
}
