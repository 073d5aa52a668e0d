// Package welcome completes the response to connect with what a client must know of the server's features.
package welcome

import (
	"context"
	"reflect"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/online"
	"hubbub/service/user/accounts"
	"hubbub/service/user/permissions"
	"hubbub/service/user/userstate"
	"hubbub/service/voice/call"
)

// Greeter builds connect responses. It is safe for concurrent use.
type Greeter struct {
	// Calls subscribes a client to its user's calls and passes the active ones to reply. No call notification is sent
	// while reply runs.
	Calls func(ctx context.Context, c *online.Client, reply func([]call.Object))
	// Rings reads a client's rings. Its result subscribes the client like Calls, and does not wait.
	Rings func(ctx context.Context, c *online.Client) (subscribe func(reply func([]call.RingObject)))
	// Home describes the server and the user's account. It may wait for the database, and is nil without one.
	Home func(ctx context.Context, who identity.Identity, origin string) *accounts.Home
	// UserState must not block. It is nil without a database.
	UserState func(*online.Client) userstate.Object
	// Permissions subscribes a client that has asked for them, and is nil for others. It may take a room's lock.
	Permissions func(*online.Client) *permissions.Object

	Phone       bool // the server takes phone calls
	Transcribes bool // the server has a speech-to-text service
}

// connectResult is the new session and the server's configuration.
type connectResult struct {
	objects.Session

	// The user's active calls.
	Calls []call.Object `json:"calls"`
	// The rings from and to the user that have not stopped.
	Rings []call.RingObject `json:"rings,omitempty"`
	// The server takes phone calls; see `dial_in`.
	Phone bool `json:"phone,omitempty"`
	// The server has a speech-to-text service, for captions and transcripts.
	Transcribes bool `json:"transcribes,omitempty"`
	// Server and account information; absent without a database.
	Home *accounts.Home `json:"home,omitempty"`
	// Absent without a database.
	UserState *userstate.Object `json:"userState,omitempty"`
	// What the session may do, if `permissions` was set.
	Permissions *permissions.Object `json:"permissions,omitempty"`
}

// ResultType returns the type of the results of Greet.
func (Greeter) ResultType() reflect.Type { return reflect.TypeFor[connectResult]() }

// Greet calls reply once with the response for a new client. It calls session just before.
func (g Greeter) Greet(
	ctx context.Context, by caller.Caller, c *online.Client, session func() objects.Session, reply func(result any),
) {
	result := connectResult{Phone: g.Phone, Transcribes: g.Transcribes}
	if g.Home != nil {
		result.Home = g.Home(ctx, by.Identity, by.Origin)
	}
	result.Permissions = g.Permissions(c)
	subscribeToRings := g.Rings(ctx, c)
	g.Calls(ctx, c, func(calls []call.Object) {
		subscribeToRings(func(rings []call.RingObject) {
			// Notifications are discarded until the reply, so what they would update is read last.
			result.Session, result.Calls, result.Rings = session(), calls, rings
			if g.UserState != nil {
				result.UserState = new(g.UserState(c))
			}
			reply(result)
		})
	})
}
