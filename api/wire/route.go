package wire

import (
	"reflect"
)

// Route describes an HTTP endpoint. cmd/apigen generates the OpenAPI document from it.
type Route struct {
	Pattern string // in [http.ServeMux] syntax
	// Query, Body and Response are structs with json tags, or []byte for a file.
	Query, Body, Response reflect.Type
	// Function names the handler, whose doc comment documents the route.
	Function string
}

// RouteOf describes an endpoint handled by function.
func RouteOf[Query, Body, Response any](pattern string, function any) Route {
	return Route{
		Pattern:  pattern,
		Query:    reflect.TypeFor[Query](),
		Body:     reflect.TypeFor[Body](),
		Response: reflect.TypeFor[Response](),
		Function: NameOf(function),
	}
}
