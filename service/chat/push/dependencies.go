package push

import (
	"context"
	"time"

	"hubbub/api/identity"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/voice/call"
)

// Conversations supplies the state that decides whether a push is needed, and its content.
type Conversations interface {
	// View returns a user's view of a conversation, or false if they may not read it. It blocks on the database. An
	// error means that the result is unknown, and the push is retried.
	View(ctx context.Context, who identity.Identity, id postdb.ID) (postdb.Conversation, bool, error)
	// IsAllBlocked reports whether the user has blocked the authors of all that is unread. It blocks on the database.
	IsAllBlocked(ctx context.Context, who identity.Identity, c postdb.Conversation) (bool, error)
	// UnreadDigest returns the content of a notification, as a conversation.Digest. It blocks on the database, and
	// returns a protocol error if the user may not read the conversation.
	UnreadDigest(ctx context.Context, who identity.Identity, id postdb.ID) (any, error)
	// IsViewing reports whether a user is viewing a conversation on this node. It must not block.
	IsViewing(user string, id postdb.ID) bool
	// NotifyUser sends a frame to a user's connections on all nodes, except to one session. It must not block.
	NotifyUser(user, except string, frame []byte)
}

// Rings is like Calls for rings.
type Rings interface {
	// Find returns one of the user's rings.
	Find(ctx context.Context, user, id string) (call.RingResult, error)
	// Stop declines a ring on behalf of all the user's devices.
	Stop(ctx context.Context, user, id string) (call.RingResult, error)
}

// Calls serves a service worker that shows a ringing call. Its methods block on the call store and return protocol
// errors.
type Calls interface {
	// Find returns one of the user's calls.
	Find(ctx context.Context, user, id string) (call.Result, error)
	// Decline declines a ringing call on behalf of all the callee's devices.
	Decline(ctx context.Context, user, id string, now time.Time) (call.Result, error)
}

// Privacy knows the status that users have set.
type Privacy interface {
	// Status returns a user's status, such as privacy.DoNotDisturb. It must not block.
	Status(user string) string
}
