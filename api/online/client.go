package online

import (
	"net/netip"
	"sync/atomic"

	"hubbub/api/caller"
	"hubbub/api/identity"
)

// Client is one connection of a user to this node. Notifications are discarded until MarkReady is called.
type Client struct {
	Session string       // session ID
	User    string       // user ID
	Network netip.Prefix // source network
	Seat    caller.Seat  // room membership
	// Identify returns the connection's current identity. It does not block.
	Identify func() identity.Identity
	Conn     Conn
	// ReadsConversations means that the client supports conversations. Other clients receive messages as chat and
	// whisper notifications.
	ReadsConversations bool
	// SupportsMoves means that the client follows a host's request to move to another room.
	SupportsMoves bool
	// SupportsRemote means that the client obeys remote control notifications.
	SupportsRemote bool

	ready        atomic.Bool
	disconnected bool // disconnected but may resume; guarded by Hub.mu
}

// Conn is a client's transport.
type Conn interface {
	// Send queues a frame without blocking.
	Send(frame []byte)
}

// MarkReady enables notifications. Call it after queueing the connect response, which must precede them.
func (c *Client) MarkReady() { c.ready.Store(true) }

// Send queues a notification without blocking.
func (c *Client) Send(frame []byte) {
	if c.ready.Load() {
		c.Conn.Send(frame)
	}
}
