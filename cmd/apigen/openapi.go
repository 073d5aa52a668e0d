package main

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"hubbub/api/wire"
)

var (
	pathValue = regexp.MustCompile(`\{(\w+)\}`)
	word      = regexp.MustCompile(`[A-Za-z0-9]+`)
)

// pascalCase joins the words of a name or a path: make_room becomes MakeRoom.
func pascalCase(text string) string {
	var joined strings.Builder
	for _, w := range word.FindAllString(text, -1) {
		joined.WriteString(sentence(w))
	}
	return joined.String()
}

// openAPI generates the OpenAPI document: https://spec.openapis.org/oas/v3.1.1.
func (p *protocol) openAPI() ([]byte, error) {
	paths, tags, exchanges := make(map[string]schema), []schema{}, p.exchanges()
	for _, t := range p.topics {
		if len(t.routes) > 0 {
			tags = append(tags,
				schema{"name": t.title, "description": "See “" + t.title + "” in the protocol reference."})
		}
		for _, r := range t.routes {
			if paths[r.path] == nil {
				paths[r.path] = make(schema)
			}
			operations := map[string]schema{strings.ToLower(r.verb): r.operation(exchanges[r.Pattern])}
			if r.Pattern == "POST /v1/files" {
				operations["options"] = tusDiscovery()
			}
			for verb, operation := range operations {
				operation["tags"] = []string{t.title}
				paths[r.path][verb] = operation
			}
			delete(exchanges, r.Pattern)
		}
	}
	if len(exchanges) > 0 {
		return nil, fmt.Errorf("exchange.go describes routes that the server does not have: %q",
			slices.Sorted(maps.Keys(exchanges)))
	}
	hooks := make(map[string]schema)
	for _, e := range p.events {
		hooks[e.name] = schema{"post": e.operation()}
	}
	failure := schema{
		"description": "An error. Its code is the HTTP status.",
		"headers": schema{
			"Retry-After": optional(header("With 429: the seconds to wait.", schema{"type": "integer"})),
		},
		"content": inJSON(schema{
			"type":       "object",
			"properties": schema{"error": schema{"$ref": "#/components/schemas/ErrorObject"}},
			"required":   []string{"error"},
		}),
	}
	return indented(schema{
		"openapi": "3.1.1",
		"info": schema{
			"title": "Hubbub", "version": "1", "license": schema{"name": "Apache-2.0", "identifier": "Apache-2.0"},
			"description": "Hubbub's HTTP API and webhooks. /v1/openrpc.json describes the WebSocket.",
		},
		"servers": []schema{{"url": "/", "description": "The server that serves this document."}},
		"tags":    tags, "paths": paths, "webhooks": hooks,
		"security": anyOf(anonymous, bearerToken, cookie),
		"components": schema{
			"schemas":   p.schemas([]any{paths, hooks, failure}, p.rpcComponents()),
			"responses": schema{"Error": failure}, "securitySchemes": securitySchemes(),
		},
	}), nil
}

func inJSON(s schema) schema { return schema{"application/json": schema{"schema": s}} }

func withErrors(successes schema) schema {
	all := maps.Clone(successes)
	for _, status := range []string{"4XX", "default"} {
		all[status] = schema{"$ref": "#/components/responses/Error"}
	}
	return all
}

func (r route) operation(e exchange) schema {
	parameters := []schema{}
	for _, found := range pathValue.FindAllStringSubmatch(r.path, -1) {
		parameters = append(parameters, schema{"name": found[1], "in": "path", "required": true, "schema": anyString()})
	}
	for _, m := range r.query.fields {
		parameters = append(parameters, schema{
			"name": m.name, "in": "query", "required": !m.optional, "description": m.doc, "schema": m.value.schema(),
		})
	}
	if e.responses == nil {
		response := schema{"description": "Success."}
		if r.response == nil {
			response["content"] = binary("*/*")
		} else if r.verb != http.MethodHead {
			response["content"] = inJSON(r.response.output())
		}
		e.responses = schema{"2XX": response}
	}
	id := strings.ToLower(r.verb) + pascalCase(pathValue.ReplaceAllString(strings.TrimPrefix(r.path, "/v1"), "by/$1"))
	operation := schema{
		"operationId": cmp.Or(e.id, id),
		"summary":     r.doc,
		"parameters":  append(parameters, e.parameters...),
		"responses":   withErrors(e.responses),
	}
	if e.security != nil {
		operation["security"] = e.security
	}
	switch {
	case e.body != nil:
	case r.body == nil:
		e.body = binary("*/*")
	case r.verb == http.MethodPost:
		e.body = inJSON(r.body.input())
	}
	if len(e.body) > 0 {
		operation["requestBody"] = schema{"required": true, "content": e.body}
	}
	return operation
}

// httpMethods returns the methods that POST /v1/rpc serves.
func (p *protocol) httpMethods() (all []method) {
	for _, t := range p.topics {
		for _, m := range t.methods {
			if !m.Flags.Has(wire.NeedsConnection) {
				all = append(all, m)
			}
		}
	}
	return all
}

func (m method) component() string { return "Rpc" + pascalCase(m.Name) }

func rpcID() schema { return schema{"type": []string{"string", "number", "null"}} }

// rpcComponents returns the schema of each method's request, by its name among the components.
func (p *protocol) rpcComponents() schema {
	components := make(schema)
	for _, m := range p.httpMethods() {
		required, params := []string{"jsonrpc", "method"}, m.params.input()
		if params["required"] != nil {
			required = append(required, "params")
		}
		components[m.component()] = schema{
			"type": "object", "description": m.doc, "required": required, "x-result": m.result.output(),
			"properties": schema{
				"jsonrpc": schema{"type": "string", "const": "2.0"},
				"id":      rpcID(),
				"method":  schema{"type": "string", "const": m.Name},
				"params":  params,
			},
		}
	}
	return components
}

// rpcRequests is the schema of the body of POST /v1/rpc.
func (p *protocol) rpcRequests() schema {
	variants, mapping := []schema{}, make(schema)
	for _, m := range p.httpMethods() {
		ref := "#/components/schemas/" + m.component()
		variants, mapping[m.Name] = append(variants, schema{"$ref": ref}), ref
	}
	return schema{"oneOf": variants, "discriminator": schema{"propertyName": "method", "mapping": mapping}}
}

// rpcResponse is the schema of the POST /v1/rpc response, which does not name the method.
func (p *protocol) rpcResponse() schema {
	var results []schema
	for _, m := range p.httpMethods() {
		result := m.result.output()
		if !slices.ContainsFunc(results, func(known schema) bool { return known["$ref"] == result["$ref"] }) {
			results = append(results, result)
		}
	}
	return schema{"type": "object", "required": []string{"jsonrpc", "id"}, "properties": schema{
		"jsonrpc": schema{"type": "string", "const": "2.0"},
		"id":      rpcID(),
		"result": schema{
			"anyOf":       results,
			"description": "The `x-result` of the request's schema names the one that applies. " + warningsDoc,
		},
		"error": schema{"$ref": "#/components/schemas/ErrorObject"},
	}}
}

// operation describes a webhook delivery. The headers follow Standard Webhooks 1.0.0, "Webhook headers".
func (e notification) operation() schema {
	return schema{
		"operationId": "on" + pascalCase(e.name), "summary": e.doc, "security": []schema{},
		"parameters": []schema{
			requestHeader("webhook-id", header("Identifies the event. It is the same in each retry.", anyString())),
			requestHeader("webhook-timestamp",
				header("The time of this attempt, in Unix seconds.", schema{"type": "integer"})),
			requestHeader("webhook-signature", header(
				"For each secret, `v1,` and the Base64 HMAC-SHA256 of `ID.TIMESTAMP.BODY`; separated by spaces.",
				anyString())),
		},
		"requestBody": schema{"required": true, "content": inJSON(schema{
			"type": "object", "required": []string{"type", "timestamp", "data"}, "properties": schema{
				"type":      schema{"const": e.name},
				"timestamp": schema{"type": "string", "format": "date-time"},
				"data":      refTo(e.params[0]),
			},
		})},
		"responses": schema{
			"2XX": schema{"description": "The event was accepted."},
			"410": schema{"description": "The receiver is disabled, and its queued events are discarded."},
			"429": schema{
				"description": "All deliveries to the receiver pause, for `Retry-After` if that is given.",
			},
			"default": schema{"description": "The event is retried for a day."},
		},
	}
}
