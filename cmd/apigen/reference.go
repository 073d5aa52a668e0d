package main

import (
	"fmt"
	"strings"

	"hubbub/api/wire"
)

// maxListedValues is the longest enum that fits a table cell. A longer one has a page of its own.
const maxListedValues = 50

// markdown formats a type for a table cell, linking to its object.
func (v value) markdown() string {
	s := v.kind
	switch v.kind {
	case "any":
		s = "any"
	case "true":
		s = "`true`"
	case "array":
		s = "array of " + v.elem.markdown()
	case "map":
		s = "object with " + v.elem.markdown() + " values"
	case "object":
		if v.object != nil {
			s = linkTo(v.object)
		}
	case "string":
		if v.enum != nil && len(v.enum) <= maxListedValues {
			s = "`" + strings.Join(v.enum, "`, `") + "`"
		}
	}
	if v.null {
		s += " or `null`"
	}
	return s
}

func linkTo(o *object) string {
	return fmt.Sprintf("[%s](#object-%s)", o.name, strings.ToLower(o.name))
}

func (b *codeWriter) table(title string, o *object) {
	if len(o.fields) == 0 {
		return
	}
	b.line(0, "\n| %s | type | |\n|---|---|---|", title)
	for _, m := range o.fields {
		mark := ""
		if m.optional {
			mark = "?"
		}
		b.line(0, "| `%s%s` | %s |%s |", m.name, mark, m.value.markdown(), strings.TrimRight(" "+m.doc, " "))
	}
}

func (b *codeWriter) prose(text string) {
	for _, line := range wrap(text, columns) {
		b.line(0, "%s", line)
	}
}

// reference generates the Markdown protocol reference.
func (p *protocol) reference() []byte {
	b := &codeWriter{}
	b.line(0, "# Reference\n")
	b.prose(
		"This page lists all methods, notifications, objects, errors and HTTP endpoints. " +
			"`make generate` builds it from the server's code. The WebSocket endpoint is `GET /v1/signal`. " +
			"Every server also serves machine-readable versions: `GET /v1/openrpc.json` ([OpenRPC](../../api/spec/openrpc.json)) and `GET /v1/openapi.json` " +
			"([OpenAPI](../../api/spec/openapi.json)). The [protocol guide](README.md) explains how these " +
			"work together. A field marked `?` is optional, and an optional parameter may also be `null`. " +
			warningsDoc + " Timestamps are Unix milliseconds on the server's clock.",
	)
	b.line(0, "")
	for _, t := range p.topics {
		for i, line := range wrap("- "+t.title+": "+strings.Join(t.links(), ", "), columns-2) {
			b.line(min(i, 1), "%s", line)
		}
	}
	b.line(0, "- [Webhooks](#webhooks), [objects](#objects), [errors](#errors)")
	for _, t := range p.topics {
		b.line(0, "\n## %s", t.title)
		for _, m := range t.methods {
			b.line(0, "\n### Method `%s`\n", m.Name)
			text := m.doc
			if m.Flags.Has(wire.BeforeConnect) && m.Name != "connect" {
				text += " Allowed before `connect`."
			}
			if m.Flags.Has(wire.NeedsConnection) {
				text += " WebSocket only."
			}
			text += " [Action](permissions.md): `" + string(m.Action) + "`."
			switch {
			case len(m.result.fields) == 0:
				text += " The result is `{}`."
			case m.result.nested:
				text += " The result is " + linkTo(m.result) + "."
			}
			b.prose(text)
			b.table("params", m.params)
			if !m.result.nested {
				b.table("result", m.result)
			}
		}
		for _, n := range t.notifications {
			b.line(0, "\n### Notification `%s`\n", n.name)
			text := n.doc
			if n.params[0].nested {
				text += " The params are " + linkTo(n.params[0]) + "."
			}
			b.prose(text)
			for _, o := range n.params {
				if !o.nested {
					b.table("params", o)
				}
			}
		}
		for _, r := range t.routes {
			b.route(r)
		}
	}
	b.line(0, "\n## Webhooks\n")
	b.prose("Each [webhook event](webhooks.md) is listed by its `type`, with the fields of its `data`.")
	for _, e := range p.events {
		b.line(0, "\n### Event `%s`\n", e.name)
		b.prose(e.doc)
		b.table("data", e.params[0])
	}
	b.line(0, "\n## Objects")
	for _, o := range p.sorted() {
		if !o.nested {
			continue // documented inline where it is used
		}
		b.line(0, "\n### Object `%s`", o.name)
		if o.doc != "" {
			b.line(0, "")
			b.prose(o.doc)
		}
		b.table("field", o)
	}
	b.line(0, "\n## Errors\n")
	b.prose(
		"Over the WebSocket, a failed response has an [ErrorObject](#object-errorobject) in `error`. " +
			"Over HTTP, the body is `{error}` and the status is the error code.",
	)
	b.line(0, "\n| code | reason | when |\n|---|---|---|")
	for _, k := range wire.Kinds() {
		b.line(0, "| %d | `%s` | %s |", k.Code, k.Reason, k.When)
	}
	return []byte(b.String())
}

func (t topic) links() []string {
	var all []string
	for _, m := range t.methods {
		all = append(all, fmt.Sprintf("[%#q](#method-%s)", m.Name, m.Name))
	}
	for _, r := range t.routes {
		all = append(all, fmt.Sprintf("[%#q](#%s)", r.Pattern, r.anchor()))
	}
	return all
}

// anchor returns GitHub's anchor for the route's heading.
func (r route) anchor() string {
	return strings.NewReplacer(" ", "-", "/", "", ".", "", "{", "", "}", "").Replace(strings.ToLower(r.Pattern))
}

func (b *codeWriter) route(r route) {
	b.line(0, "\n### `%s`\n", r.Pattern)
	text := r.doc
	if r.body == nil {
		text += " The body is not JSON."
	}
	if r.response != nil && r.response.nested {
		text += " The response is " + linkTo(r.response) + "."
	}
	b.prose(text)
	b.table("query", r.query)
	if r.body != nil {
		b.table("body", r.body)
	}
	if r.response != nil && !r.response.nested {
		b.table("response", r.response)
	}
}
