package caller

import (
	"context"
	"encoding/json"

	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Request is a request whose handler controls the response; see [ServeInline]. It is valid until the handler returns.
type Request struct {
	Caller
	Responder
}

// Responder decides when and where a request's response is produced.
type Responder interface {
	// Reply queues the response without blocking, so that a handler can order it relative to notifications. The
	// handler's result is then ignored.
	Reply(result any)
	// InBackground calls begin and runs its continuation concurrently with the connection's later requests. The
	// handler returns its results.
	InBackground(ctx context.Context, begin func(context.Context) (Continuation, error)) (any, error)
	// WithDatabase is like InBackground, but the continuation waits its turn as with [wire.UsesDatabase].
	WithDatabase(ctx context.Context, begin func(context.Context) (Continuation, error)) (any, error)
	// Reserve takes one of the connection's permits for background requests, or returns an error if none is left.
	// Either Release or FinishLater must follow a success.
	Reserve() error
	// Release returns the permit.
	Release()
	// FinishLater responds with the result of rest, which runs in the background, and then calls done and returns the
	// permit. If the connection has closed, it skips rest.
	FinishLater(rest Continuation, done func())
	// LogAction logs what the client did, within the log's rate limit for its address. Actions of administrators are
	// always logged.
	LogAction(event string, args ...any)
}

// ServeInline declares a method whose handler runs on the connection's goroutine: later requests wait until it
// returns. Use it for methods that must take effect in request order, and [Serve] otherwise. R is the result type.
func ServeInline[R, P any](
	name string, action policy.Action, handle func(context.Context, Request, P) (any, error), flags ...wire.Flags,
) Method {
	read := permittedParams[P](action)
	return Method{
		Method: wire.Declare[R, P](name, action, handle, flags...),
		Inline: func(ctx context.Context, r Request, params json.RawMessage) (any, error) {
			in, err := read(r.Caller, params)
			if err != nil {
				return nil, err
			}
			return handle(ctx, r, in)
		},
	}
}
