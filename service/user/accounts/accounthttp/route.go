package accounthttp

import (
	"context"
	"net/http"
	"strings"

	"hubbub/api/endpoint"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Handler serves a request. A result other than nil is encoded as the JSON response.
type Handler func(ctx context.Context, r *Request) (status int, result any, err error)

// Body and result types.
type (
	// None is an empty query, body or result.
	None = struct{}
	// Binary is a body or result that is not JSON.
	Binary = []byte
)

// Route is an HTTP route with its handler.
type Route struct {
	spec   wire.Route
	handle Handler
	asset  http.HandlerFunc // set instead of handle
	json   bool             // the body must be JSON
	bursty bool             // uses the higher rate limit
}

// JSON returns a route for a POST with a JSON body. R is the result type.
func JSON[R, B any](path string, action policy.Action, f func(context.Context, *Request, B) (int, any, error)) Route {
	read := wire.ReaderOf[B]()
	return Route{
		spec: wire.RouteOf[None, B, R]("POST "+path, action, f),
		json: true,
		handle: func(ctx context.Context, r *Request) (int, any, error) {
			in, err := read(r.body)
			if err != nil {
				return 0, nil, err
			}
			return f(ctx, r, in)
		},
	}
}

// Raw returns a route without a JSON body. Q, B and R are the query, body and result types. Browsers send such a GET
// or POST without a CORS preflight, so use [JSON] for one that changes the caller's account.
func Raw[Q, B, R any](pattern string, action policy.Action, f Handler) Route {
	return Route{spec: wire.RouteOf[Q, B, R](pattern, action, f), handle: f}
}

// Asset returns a route for a GET of public content, with the higher rate limit. f sets Cache-Control.
func Asset(path string, f http.HandlerFunc) Route {
	return Route{spec: wire.RouteOf[None, None, Binary]("GET "+path, policy.Discover, f), asset: f, bursty: true}
}

// Bursty returns the route with the higher rate limit.
func (r Route) Bursty() Route {
	r.bursty = true
	return r
}

// Specs describes routes for the protocol reference.
func Specs(routes []Route) []wire.Route {
	all := make([]wire.Route, len(routes))
	for i, r := range routes {
		all[i] = r.spec
	}
	return all
}

// routeOf returns the route of another service's endpoint.
func routeOf(e endpoint.Endpoint) Route {
	return Route{
		spec: e.Route,
		json: strings.HasPrefix(e.Pattern, http.MethodPost),
		// Many devices behind one address may request this simultaneously, in response to the same message.
		bursty: true,
		handle: func(ctx context.Context, r *Request) (int, any, error) {
			who, err := r.Caller(ctx)
			if err != nil {
				return 0, nil, err
			}
			result, err := e.Serve(ctx, who, r.Request)
			return http.StatusOK, result, err
		},
	}
}
