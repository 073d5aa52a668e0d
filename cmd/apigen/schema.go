package main

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"hubbub/api/wire"
)

// schema is a JSON Schema 2020-12 object.
type schema map[string]any

func refTo(o *object) schema { return schema{"$ref": "#/components/schemas/" + o.name} }

func (v value) schema() schema {
	var s schema
	switch v.kind {
	case "any":
		return schema{}
	case "true":
		return schema{"const": true}
	case "array":
		s = schema{"type": "array", "items": v.elem.schema()}
	case "map":
		s = schema{"type": "object", "additionalProperties": v.elem.schema()}
	case "object":
		if s = (schema{"type": "object"}); v.object != nil {
			s = refTo(v.object)
		}
	default:
		s = schema{"type": v.kind}
		if v.enum != nil {
			s["enum"] = v.enum
		}
	}
	if v.null {
		return schema{"anyOf": []schema{s, {"type": "null"}}}
	}
	return s
}

func (o *object) schema() schema {
	properties, required := make(schema), []string{}
	for _, m := range o.fields {
		s := m.value.schema()
		if m.doc != "" {
			s["description"] = m.doc
		}
		properties[m.name] = s
		if !m.optional {
			required = append(required, m.name)
		}
	}
	s := schema{"type": "object"}
	if len(properties) > 0 {
		s["properties"] = properties
	}
	if len(required) > 0 {
		s["required"] = required
	}
	if o.doc != "" {
		s["description"] = o.doc
	}
	return s
}

// parameters returns the fields of params or a request body as the server reads them: optional fields may be null. See
// [wire.ReaderOf].
func (o *object) parameters() []field {
	members := slices.Clone(o.fields)
	for i, m := range members {
		members[i].value.null = m.optional
	}
	return members
}

// input is the schema of params or of a request body.
func (o *object) input() schema { return (&object{doc: o.doc, fields: o.parameters()}).schema() }

// warningsDoc describes what [wire.WithWarnings] adds to results.
const warningsDoc = "Unknown parameters are ignored; the result then has `warnings`, an array of strings that name them."

// output is the schema of a result or response body.
func (o *object) output() schema {
	if len(o.fields) == 0 {
		return schema{"type": "object"}
	}
	return refTo(o)
}

// schemas returns the schemas that doc references, transitively. References may also name entries of extra.
func (p *protocol) schemas(doc any, extra schema) schema {
	all := make(schema)
	for text := string(indented(doc)); text != ""; {
		var pending strings.Builder
		for _, found := range reference.FindAllStringSubmatch(text, -1) {
			if name := found[1]; all[name] == nil {
				if all[name] = extra[name]; all[name] == nil {
					all[name] = p.objects[name].schema()
				}
				pending.Write(indented(all[name]))
			}
		}
		text = pending.String()
	}
	return all
}

var reference = regexp.MustCompile(`"#/components/schemas/(\w+)"`)

type rpcMethod struct {
	Name           string     `json:"name"`
	Summary        string     `json:"summary"`
	Description    string     `json:"description,omitempty"`
	Servers        []schema   `json:"servers,omitempty"`
	Tags           []rpcTag   `json:"tags"`
	ParamStructure string     `json:"paramStructure"`
	Params         []rpcValue `json:"params"`
	Result         rpcValue   `json:"result"`
	BeforeConnect  bool       `json:"x-before-connect,omitempty"`
	WebSocketOnly  bool       `json:"x-websocket-only,omitempty"`
}

type rpcTag struct {
	Name string `json:"name"`
}

type rpcValue struct {
	Name        string `json:"name"`
	Description string `json:"description,omitempty"`
	Required    bool   `json:"required,omitempty"`
	Schema      schema `json:"schema"`
}

// rpcNotification is a server notification. These go in an extension because OpenRPC only describes server methods, and
// some notifications share a method's name.
type rpcNotification struct {
	Name    string   `json:"name"`
	Summary string   `json:"summary"`
	Tags    []rpcTag `json:"tags"`
	Params  schema   `json:"params"`
}

// openRPC generates the OpenRPC document: https://spec.open-rpc.org.
func (p *protocol) openRPC() []byte {
	methods, notifications := []rpcMethod{}, []rpcNotification{}
	webSocket := schema{
		"name":    "WebSocket",
		"summary": "A local server: all methods, and notifications.",
		"url":     "ws://localhost:8080/v1/signal",
	}
	byHTTP := schema{
		"name":    "HTTP",
		"summary": "A local server: the methods without x-websocket-only.",
		"url":     "http://localhost:8080/v1/rpc",
	}
	for _, t := range p.topics {
		tags := []rpcTag{{t.title}}
		for _, m := range t.methods {
			params := []rpcValue{}
			for _, member := range m.params.parameters() {
				params = append(params, rpcValue{member.name, member.doc, !member.optional, member.value.schema()})
			}
			described := rpcMethod{
				Name:           m.Name,
				Summary:        m.doc,
				Tags:           tags,
				ParamStructure: "by-name",
				Params:         params,
				Result:         rpcValue{Name: "result", Schema: m.result.output()},
				BeforeConnect:  m.Flags.Has(wire.BeforeConnect),
			}
			if m.Flags.Has(wire.NeedsConnection) {
				described.WebSocketOnly, described.Servers = true, []schema{webSocket}
				described.Description = "WebSocket only: `POST /v1/rpc` refuses it with 409."
			}
			methods = append(methods, described)
		}
		for _, n := range t.notifications {
			params := refTo(n.params[0])
			if len(n.params) > 1 {
				kinds := []schema{}
				for _, o := range n.params {
					kinds = append(kinds, refTo(o))
				}
				params = schema{"anyOf": kinds}
			}
			notifications = append(notifications, rpcNotification{n.name, n.doc, tags, params})
		}
	}
	errors := make(schema)
	for _, k := range wire.Kinds() {
		errors[k.Reason] = schema{"code": k.Code, "message": k.When, "data": schema{"reason": k.Reason}}
	}
	return indented(struct {
		Version    string            `json:"openrpc"`
		Info       schema            `json:"info"`
		Servers    []schema          `json:"servers"`
		Methods    []rpcMethod       `json:"methods"`
		Notices    []rpcNotification `json:"x-notifications"`
		Components schema            `json:"components"`
	}{
		"1.3.2",
		schema{
			"title":       "Hubbub",
			"version":     "1",
			"description": "Hubbub's JSON-RPC methods and server notifications. " + warningsDoc,
		},
		[]schema{webSocket, byHTTP},
		methods,
		notifications,
		schema{"schemas": p.schemas([]any{methods, notifications}, nil), "errors": errors},
	})
}

func indented(v any) []byte {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent("", " ")
	if err := e.Encode(v); err != nil {
		panic(err) // maps, strings and numbers always encode
	}
	return b.Bytes()
}
