package online

import (
	"context"

	"hubbub/cluster/node"
)

// Session is one connection of a user, on any node.
type Session struct {
	ID      string // unique
	User    string
	Name    string
	Room    string       // empty if not in a room
	Process node.Process // holds the connection
}

// Locator finds the sessions on other nodes. Its methods are safe for concurrent use and may block on the network until
// ctx is done. During an outage they return [hubbub/cluster/sharedstore.ErrUnavailable], and for a few seconds after one
// their results may be incomplete.
type Locator interface {
	// Sessions returns the sessions that users have on other nodes, in no particular order.
	Sessions(ctx context.Context, users ...string) ([]Session, error)
	// Nodes returns the other live processes that have sessions.
	Nodes(ctx context.Context) ([]node.Process, error)
}
