package webhook

import (
	"context"

	"hubbub/cluster/node"
	"hubbub/service/voice/call"
)

// Rooms is the source of room events, which it passes to [Hooks.OnEvents] on each room's owner node.
type Rooms interface {
	// FlushEvents blocks until this node has passed on a room's events so far and [Hooks.Flush] has returned, or ctx
	// ends. If another node owns the room, it returns that node, which has the rest.
	FlushEvents(ctx context.Context, room string) (owner node.Process, remote bool)
}

// Calls looks up calls whose end was not reported.
type Calls interface {
	// Get returns a call. It blocks on the call store. A protocol error with code 404 means that the
	// call is gone. After any other error, its state is unknown.
	Get(ctx context.Context, id string) (call.Result, error)
}
