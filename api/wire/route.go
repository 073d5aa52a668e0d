package wire

import (
	"reflect"

	"hubbub/internal/policy"
)

// Route describes an HTTP endpoint. cmd/apigen generates the OpenAPI document from it.
type Route struct {
	Pattern string // in [http.ServeMux] syntax
	// Action is what the access policy must allow before the route can succeed.
	Action policy.Action
	// Query, Body and Response are structs with json tags, or []byte for a file.
	Query, Body, Response reflect.Type
	// Function names the handler, whose doc comment documents the route.
	Function string
}

// RouteOf describes an endpoint handled by function.
func RouteOf[Query, Body, Response any](pattern string, action policy.Action, function any) Route {
	return Route{
		Pattern:  pattern,
		Action:   action,
		Query:    reflect.TypeFor[Query](),
		Body:     reflect.TypeFor[Body](),
		Response: reflect.TypeFor[Response](),
		Function: NameOf(function),
	}
}

// PublicRoute describes an undocumented endpoint that anyone may request, such as a fallback or a response to OPTIONS.
func PublicRoute(pattern string) Route { return Route{Pattern: pattern, Action: policy.Discover} }
