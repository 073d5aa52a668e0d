package caller

import (
	"context"
	"encoding/json"

	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// Last is a result after which the session may end. Then is called once the response is queued.
type Last struct {
	Result any
	Then   func()
}

// Continuation is the part of a method that may block, for example on the database. Its result is the response.
type Continuation func() (result any, err error)

// Method is a protocol method and its handler. Begin is called in request order for each connection, so it must not
// block. The Continuation runs concurrently with later requests.
type Method struct {
	wire.Method

	Begin func(ctx context.Context, c Caller, params json.RawMessage) (Continuation, error)
	// Inline is set instead of Begin by [ServeInline].
	Inline func(ctx context.Context, r Request, params json.RawMessage) (result any, err error)
}

// Serve declares a method handled by begin, which runs only if the access policy allows the action. The action's room is
// the param `room`, or else the caller's; see also [Targeting] and [Escalating]. R is the result type.
func Serve[R, P any](
	name string,
	action policy.Action,
	begin func(context.Context, Caller, P) (Continuation, error),
	flags ...wire.Flags,
) Method {
	read := permittedParams[P](action)
	return Method{
		Method: wire.Declare[R, P](name, action, begin, flags...),
		Begin: func(ctx context.Context, c Caller, params json.RawMessage) (Continuation, error) {
			in, err := read(c, params)
			if err != nil {
				return nil, err
			}
			return begin(ctx, c, in)
		},
	}
}
