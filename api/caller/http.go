package caller

import (
	"context"
	"errors"
	"io"
	"net/http"

	"hubbub/api/wire"
	"hubbub/internal/policy"
)

type (
	guardKey struct{}
	routeKey struct{}
)

// WithGuard returns a handler whose requests can pass [Admit].
func WithGuard(guard Guard, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		guarded := r.WithContext(context.WithValue(r.Context(), guardKey{}, guard))
		next.ServeHTTP(w, guarded)
		r.Pattern = guarded.Pattern // names the request's trace
	})
}

// Mux routes requests to handlers that have declared their action. The zero value is ready to use.
type Mux struct{ routes http.ServeMux }

// Handle registers a route, and panics if its action has no rule. Unless that is [policy.Discover], the handler can
// only respond with an error until [Admit] has succeeded.
func (m *Mux) Handle(route wire.Route, handle http.HandlerFunc) {
	wire.MustHaveRule(route.Action)
	if route.Action == policy.Discover {
		m.routes.Handle(route.Pattern, handle)
		return
	}
	m.routes.HandleFunc(route.Pattern, func(w http.ResponseWriter, r *http.Request) {
		guarded := &guardedResponse{ResponseWriter: w, action: route.Action}
		handle(guarded, r.WithContext(context.WithValue(r.Context(), routeKey{}, guarded)))
	})
}

// ServeHTTP implements http.Handler.
func (m *Mux) ServeHTTP(w http.ResponseWriter, r *http.Request) { m.routes.ServeHTTP(w, r) }

// Admit returns a protocol error unless the sender of a request may do its route's action. Call it on the handler's
// goroutine, wherever a request is authenticated.
func Admit(r *http.Request, who Viewer, on Target) error {
	return AdmitBy(r, func(guard Guard, action policy.Action) error { return guard.Check(who, nil, action, on) })
}

// AdmitBy is Admit for a request with a derived credential, whose check needs the issuer.
func AdmitBy(r *http.Request, check func(Guard, policy.Action) error) error {
	response, guarded := r.Context().Value(routeKey{}).(*guardedResponse)
	if !guarded {
		return nil // the route is public
	}
	guard, found := r.Context().Value(guardKey{}).(Guard)
	if !found {
		return errUnchecked
	}
	err := check(guard, response.action)
	response.admitted = response.admitted || err == nil
	return err
}

var errUnchecked = errors.New("the request has not passed the access policy")

// guardedResponse replaces a successful response with an internal error until the request is admitted.
type guardedResponse struct {
	http.ResponseWriter

	action                    policy.Action
	admitted, begun, withheld bool
}

func (w *guardedResponse) WriteHeader(status int) {
	switch {
	case w.withheld:
	case w.admitted || status >= http.StatusBadRequest:
		w.begun = true
		w.ResponseWriter.WriteHeader(status)
	default:
		w.withheld = true
		clear(w.Header())
		wire.WriteError(w.ResponseWriter, wire.Internal())
	}
}

// mayWrite begins the response if necessary, and reports whether its body may follow.
func (w *guardedResponse) mayWrite() bool {
	if !w.admitted && !w.begun {
		w.WriteHeader(http.StatusOK)
	}
	return !w.withheld
}

func (w *guardedResponse) Write(b []byte) (int, error) {
	if !w.mayWrite() {
		return 0, errUnchecked
	}
	return w.ResponseWriter.Write(b)
}

// ReadFrom keeps sendfile available for downloads.
func (w *guardedResponse) ReadFrom(from io.Reader) (int64, error) {
	if !w.mayWrite() {
		return 0, errUnchecked
	}
	return io.Copy(w.ResponseWriter, from)
}

// Unwrap serves [http.ResponseController].
func (w *guardedResponse) Unwrap() http.ResponseWriter { return w.ResponseWriter }
