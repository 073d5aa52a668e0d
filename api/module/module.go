// Package module defines what a feature adds to the server. Package signaling serves a list of modules and knows
// nothing else of the features. A feature that is switched off is absent from the list.
package module

import (
	"context"
	"encoding/json"
	"net/http"

	"hubbub/api/caller"
	"hubbub/api/online"
	"hubbub/api/userdata"
	"hubbub/api/wire"
)

// Module is one feature. All fields are optional.
type Module struct {
	// Topic is the section of the protocol reference that lists the methods, notifications and routes.
	Topic         string
	Methods       []caller.Method
	Notifications []wire.NotificationSpec
	Routes        []wire.Route

	// Mount registers the handlers of Routes. They get only requests under /v1/ from allowed origins.
	Mount func(*caller.Mux)
	// ServesOptions reports whether OPTIONS requests for a path go to the handlers, and not only get the CORS headers.
	ServesOptions func(path string) bool
	// AllowsAnyOrigin reports whether a web page on any site may make a request. Its handler must ignore cookies.
	AllowsAnyOrigin func(*http.Request) bool

	Hooks Hooks
	Rooms RoomHooks
	Drain Drain

	// UserData exports and erases what the feature stores about a user. It is used only on a server with a database.
	UserData []userdata.Provider

	// Close ends the module's own clients, such as streams and phone calls, and waits for them. It is called at
	// shutdown, while rooms still work. Goroutines that end with the server's context need no Close.
	Close func()
}

// Hooks follow the sessions of this node. Each is called for all modules in list order, with no lock held, and must not
// block unless its comment says so. Hooks for different sessions run concurrently.
type Hooks struct {
	// Connecting is called for an authenticated client before other users can reach it. It may block until ctx ends.
	Connecting func(ctx context.Context, c *online.Client)
	// Opened is called once the connect response is queued, and before a method call over HTTP, whose client has no Conn.
	Opened func(c *online.Client)
	// Closed is called for each opened client after its last request was read. It may block briefly.
	Closed func(c *online.Client)
	// Disconnected is called when a session has lost its connection. It may still be resumed.
	Disconnected func(c *online.Client)
	// Ended is called, at least once, when a session can no longer be resumed.
	Ended func(c *online.Client)
	// GrantsChanged is called when a session's identity may have changed.
	GrantsChanged func(c *online.Client)
	// Joined is called once the response to a join is queued. resumed means that the session has taken over from an
	// earlier one. It may block until ctx ends.
	Joined func(ctx context.Context, c *online.Client, room string, resumed bool)
	// Leaving is called before a client leaves its room by request. It may block briefly.
	Leaving func(c *online.Client)
	// Displaced is called when an exclusive session loses voice because its user has entered the room `to` elsewhere.
	// It has yet to leave its own room, if it has one.
	Displaced func(c *online.Client, to string)
	// Request is called before each method call of a session. An error refuses the call. succeeded, if not nil, gets
	// the result of a call that did not fail, on any goroutine. Read params with [wire.ReaderOf], as the method does:
	// unmarshaling them into a struct ignores case, and can yield other values.
	Request func(c caller.Caller, method string, params json.RawMessage) (succeeded func(result any), err error)
}

// Drain lets a module take part in moving this node's clients to other nodes before shutdown.
type Drain struct {
	// Begin is called when the node stops accepting clients, even if no other node can take over. It must not block.
	Begin func()
	// Migrate is called next if another node can take over. It disconnects clients that reconnect by themselves.
	Migrate func()
	// Clients counts the module's own clients that the drain waits for.
	Clients func() int
	// End is called after Migrate, once the node is empty or ctx has ended, to hand over what is left.
	End func(ctx context.Context)
}

// Refuse returns m without its behavior: each method fails with err. It stands in for a feature that is switched off
// if the protocol documents an error for that case, rather than an unknown method.
func Refuse(m Module, err error) Module {
	refusing := Module{Topic: m.Topic, Notifications: m.Notifications}
	for _, method := range m.Methods {
		refusing.Methods = append(refusing.Methods, caller.Method{
			Method: method.Method,
			Begin: func(context.Context, caller.Caller, json.RawMessage) (caller.Continuation, error) {
				return nil, err
			},
		})
	}
	return refusing
}
