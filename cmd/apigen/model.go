package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"hubbub/api/wire"
	"hubbub/server"
	"hubbub/service/integration/webhook"
)

// protocol is the model from which all outputs are generated.
type protocol struct {
	topics  []topic
	events  []notification     // webhook events
	objects map[string]*object // by name
	types   map[reflect.Type]*object

	sources *sources
}

type topic struct {
	title         string
	methods       []method
	notifications []notification
	routes        []route
}

// route is an HTTP endpoint. A body or response without fields is {}; nil means binary content.
type route struct {
	wire.Route

	verb, path     string
	doc            string
	query          *object
	body, response *object
}

type method struct {
	wire.Method

	doc    string
	params *object
	result *object // {} if it has no fields
}

// notification is a server notification. Its params are one of the listed objects.
type notification struct {
	name, doc string
	params    []*object
}

// object describes a struct. Params structs are inlined and not listed as protocol objects.
type object struct {
	name, doc string
	fields    []field
	nested    bool // used inside another object
}

type field struct {
	name, doc string
	optional  bool
	value     value
}

// value is the type of a field.
type value struct {
	kind   string // "string", "integer", "number", "boolean", "true", "array", "map", "object" or "any"
	scalar string // the Go type, unless it is made of other values
	enum   []string
	null   bool
	elem   *value  // element type of an array or map
	object *object // nil: any object
}

func readProtocol(root string) (*protocol, error) {
	p := &protocol{
		objects: make(map[string]*object),
		types:   make(map[reflect.Type]*object),
		sources: &sources{
			root:      root,
			parsed:    make(map[string]bool),
			comments:  make(map[string]string),
			constants: make(map[string][]string),
		},
	}
	modules, err := server.Protocol(context.Background())
	if err != nil {
		return nil, err
	}
	for _, declared := range byTopic(modules) {
		t := topic{title: declared.Topic}
		for _, m := range declared.Methods {
			params, err := p.structOf(m.Params, true)
			if err != nil {
				return nil, err
			}
			result, err := p.structOf(m.Result, false)
			if err != nil {
				return nil, err
			}
			doc, err := p.sources.summary(m.Function)
			if err != nil {
				return nil, err
			}
			t.methods = append(t.methods, method{m.Method, doc, params, result})
		}
		for _, n := range declared.Notifications {
			params, err := p.structOf(n.Params, false)
			if err != nil {
				return nil, err
			}
			if i := slices.IndexFunc(
				t.notifications, func(other notification) bool { return other.name == n.Name },
			); i >= 0 {
				t.notifications[i].params = append(t.notifications[i].params, params)
				continue
			}
			t.notifications = append(t.notifications,
				notification{n.Name, p.sources.comments["notice "+n.Name], []*object{params}})
		}
		for _, r := range declared.Routes {
			described, err := p.routeOf(r)
			if err != nil {
				return nil, err
			}
			t.routes = append(t.routes, described)
		}
		p.topics = append(p.topics, t)
	}
	for _, e := range webhook.Events() {
		data, err := p.structOf(e.Params, false)
		if err != nil {
			return nil, err
		}
		p.events = append(p.events, notification{e.Name, p.sources.comments["notice "+e.Name], []*object{data}})
	}
	errorObject, err := p.structOf(reflect.TypeFor[wire.Error](), false)
	errorObject.nested = true // nested in the HTTP error response
	return p, err
}

func (p *protocol) routeOf(r wire.Route) (route, error) {
	described := route{Route: r}
	described.verb, described.path, _ = strings.Cut(r.Pattern, " ")
	var err error
	if described.doc, err = p.sources.summary(r.Function); err != nil {
		return described, err
	}
	if described.query, err = p.structOf(r.Query, true); err != nil {
		return described, err
	}
	file := reflect.TypeFor[[]byte]()
	if r.Body != file {
		if described.body, err = p.structOf(r.Body, true); err != nil {
			return described, err
		}
	}
	if r.Response != file {
		described.response, err = p.structOf(r.Response, false)
	}
	return described, err
}

// structOf describes a struct. Non-empty output structs become named protocol objects.
func (p *protocol) structOf(t reflect.Type, isInput bool) (*object, error) {
	if known := p.types[t]; known != nil {
		return known, nil
	}
	if err := p.sources.load(t.PkgPath()); err != nil {
		return nil, err
	}
	o := &object{}
	o.name, o.doc = p.sources.object(t)
	p.types[t] = o
	if !isInput && t.NumField() > 0 {
		if p.objects[o.name] != nil {
			return nil, fmt.Errorf("duplicate protocol object name %s (%s)", o.name, t)
		}
		p.objects[o.name] = o
	}
	return o, p.addFields(o, t, isInput)
}

func (p *protocol) addFields(o *object, t reflect.Type, isInput bool) error {
	if err := p.sources.load(t.PkgPath()); err != nil {
		return err
	}
	own, _, _ := strings.Cut(t.Name(), "[")
	for f := range t.Fields() {
		if f.Anonymous {
			if err := p.addFields(o, f.Type, isInput); err != nil {
				return err
			}
			continue
		}
		if !f.IsExported() { // encoding/json ignores it
			continue
		}
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if name == "" {
			return fmt.Errorf("%s.%s has no json tag", t, f.Name)
		}
		m := field{
			name:     name,
			doc:      p.sources.comments[t.PkgPath()+"."+own+"."+f.Name],
			optional: options == "omitempty",
		}
		var allowed []string
		if list := f.Tag.Get("enum"); list != "" {
			allowed = strings.Split(list, ",")
		}
		var err error
		if m.value, err = p.valueOf(f.Type, allowed); err != nil {
			return fmt.Errorf("%s.%s: %w", t, f.Name, err)
		}
		m.value.null = f.Type.Kind() == reflect.Pointer && !m.optional
		if m.value.kind == "boolean" && m.optional && !isInput && f.Type.Kind() == reflect.Bool {
			m.value.kind = "true" // false is omitted
		}
		o.fields = append(o.fields, m)
	}
	return nil
}

func (p *protocol) valueOf(t reflect.Type, allowed []string) (value, error) {
	switch {
	case t == reflect.TypeFor[json.RawMessage]():
		return value{kind: "object", scalar: "json.RawMessage"}, nil
	case t == reflect.TypeFor[[]byte]():
		return value{kind: "string", scalar: "[]byte"}, nil
	}
	switch t.Kind() {
	case reflect.Pointer:
		return p.valueOf(t.Elem(), allowed)
	case reflect.Interface:
		return value{kind: "any", scalar: "any"}, nil
	case reflect.Bool:
		return value{kind: "boolean", scalar: "bool"}, nil
	case reflect.Int, reflect.Int64, reflect.Uint32, reflect.Uint64:
		return value{kind: "integer", scalar: t.Kind().String()}, nil
	case reflect.Float64:
		return value{kind: "number", scalar: "float64"}, nil
	case reflect.String:
		if allowed == nil && t.PkgPath() != "" {
			if err := p.sources.load(t.PkgPath()); err != nil {
				return value{}, err
			}
			allowed = p.sources.constants[t.PkgPath()+"."+t.Name()]
		}
		return value{kind: "string", scalar: "string", enum: allowed}, nil
	case reflect.Slice, reflect.Map:
		of, err := p.valueOf(t.Elem(), allowed)
		if t.Kind() == reflect.Map {
			return value{kind: "map", elem: &of}, err
		}
		return value{kind: "array", elem: &of}, err
	case reflect.Struct:
		o, err := p.structOf(t, false)
		if o != nil {
			o.nested = true
		}
		return value{kind: "object", object: o}, err
	default:
		return value{}, fmt.Errorf("unsupported type %s", t)
	}
}

// sorted returns the objects sorted by name.
func (p *protocol) sorted() []*object {
	all := make([]*object, 0, len(p.objects))
	for _, name := range slices.Sorted(maps.Keys(p.objects)) {
		all = append(all, p.objects[name])
	}
	return all
}
