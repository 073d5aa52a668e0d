package online

import (
	"net/netip"
	"sync"
	"sync/atomic"

	"hubbub/api/caller"
	"hubbub/api/identity"
)

// Client is one connection of a user to this node. Notifications are discarded until MarkReady is called.
type Client struct {
	Session string       // session ID
	Lineage string       // the same for a session and all that resume it
	User    string       // user ID
	Network netip.Prefix // source network
	Seat    caller.Seat  // room membership
	// Identify returns the connection's current identity. It does not block.
	Identify func() identity.Identity
	Conn     Conn // nil for a method call over HTTP
	// ReadsConversations means that the client supports conversations. Other clients receive messages as chat and
	// whisper notifications.
	ReadsConversations bool
	// SupportsMoves means that the client follows a host's request to move to another room.
	SupportsMoves bool
	// Exclusive means that the session is to be its user's only one in voice.
	Exclusive bool
	// SupportsRemote means that the client obeys remote control notifications.
	SupportsRemote bool
	// ReadsPermissions means that the client has asked for the actions that it may take.
	ReadsPermissions bool

	ready        atomic.Bool
	hub          atomic.Pointer[Hub]
	disconnected bool // disconnected but may resume; guarded by Hub.mu

	mu       sync.Mutex
	attached []attachment
}

type attachment struct{ key, value any }

// Attached returns the state that a service keeps for this client under key, and calls create on first use. The state
// lives as long as the client, so it needs no cleanup. Keys are compared like those of a context.
func (c *Client) Attached(key any, create func() any) any {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, a := range c.attached {
		if a.key == key {
			return a.value
		}
	}
	value := create()
	c.attached = append(c.attached, attachment{key, value})
	return value
}

// Conn is a client's transport.
type Conn interface {
	// Send queues a frame without blocking.
	Send(frame []byte)
}

// MarkReady enables notifications. Call it after queueing the connect response, which must precede them.
func (c *Client) MarkReady() { c.ready.Store(true) }

// Send queues a notification, unless the client's user has blocked its sender: the user who has caused it, or
// [NoSender]. It does not block.
func (c *Client) Send(sender string, frame []byte) {
	if c.ready.Load() && c.accepts(sender) {
		c.Conn.Send(frame)
	}
}
