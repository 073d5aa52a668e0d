// Package endpoint lets a service offer HTTP routes to signed-in accounts without knowing how they are authenticated.
package endpoint

import (
	"context"
	"net/http"

	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Handler serves a request of an authenticated account. It returns the response or a protocol error.
type Handler func(ctx context.Context, who identity.Identity, r *http.Request) (any, error)

// Endpoint is an HTTP route that requires an account's device token.
type Endpoint struct {
	wire.Route

	Serve Handler
}

// Of returns an Endpoint. The body of a POST is {}.
func Of[Query, Response any](pattern string, action policy.Action, serve Handler) Endpoint {
	return Endpoint{Route: wire.RouteOf[Query, struct{}, Response](pattern, action, serve), Serve: serve}
}
