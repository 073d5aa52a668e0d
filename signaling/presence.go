package signaling

import (
	"context"

	"hubbub/api/online"
)

// Presence publishes this node's sessions to the other nodes, and lists theirs. Its methods are safe for concurrent use
// and may block on the network until ctx is done.
type Presence interface {
	// Put adds or updates a local session. During an outage it returns nil and publishes the session later.
	Put(ctx context.Context, s online.Session) error
	// Remove deletes a local session. During an outage it returns nil, and the entry expires.
	Remove(ctx context.Context, session string) error
	// Online returns up to limit sessions of other nodes, or sharedstore.ErrUnavailable during an outage.
	Online(ctx context.Context, limit int) ([]online.Session, error)
}
