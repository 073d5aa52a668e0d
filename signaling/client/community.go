package client

import (
	"context"
	"time"
)

// Block stops a user's calls, private messages, voice whispers, notifications and audio.
func (c *Client) Block(ctx context.Context, user string) error {
	return c.Call(ctx, "block", object{"user": user}, nil)
}

// Unblock removes a block.
func (c *Client) Unblock(ctx context.Context, user string) error {
	return c.Call(ctx, "unblock", object{"user": user}, nil)
}

// SetStatus sets the status to "online", "idle", "invisible" or "dnd", which refuses calls and stops push
// notifications.
func (c *Client) SetStatus(ctx context.Context, status string) error {
	return c.Call(ctx, "set_status", object{"status": status}, nil)
}

// SetPrivacy sets whether the user refuses new direct messages, and being added to group chats.
func (c *Client) SetPrivacy(ctx context.Context, refuseDirect, refuseGroups bool) error {
	return c.Call(ctx, "set_privacy", object{"refuseDirect": refuseDirect, "refuseGroups": refuseGroups}, nil)
}

// SetTimeout bars a user from speaking and writing for a duration; 0 ends that. It requires a server moderator.
func (c *Client) SetTimeout(ctx context.Context, user string, d time.Duration) error {
	return c.Call(ctx, "timeout", object{"user": user, "duration": d.Milliseconds()}, nil)
}

// Timeouts lists the active timeouts. It requires a server moderator.
func (c *Client) Timeouts(ctx context.Context) ([]Timeout, error) {
	return invokeField[[]Timeout](ctx, c, "timeouts", "timeouts", object{})
}

// Pin pins or unpins a message. In a room it requires a host.
func (c *Client) Pin(ctx context.Context, conversation string, seq int, pinned bool) (Post, error) {
	return invokeField[Post](ctx, c, "post", "pin", object{"conversation": conversation, "seq": seq, "pinned": pinned})
}

// Pins returns a conversation's pinned messages, most recently pinned first.
func (c *Client) Pins(ctx context.Context, conversation string) ([]Post, error) {
	return invokeField[[]Post](ctx, c, "posts", "pins", object{"conversation": conversation})
}

// ArrangeRooms puts persistent rooms in the given order, and moves those in categories, which may be nil, to another
// category. It requires a server moderator.
func (c *Client) ArrangeRooms(ctx context.Context, rooms []string, categories map[string]string) error {
	return c.Call(ctx, "arrange_rooms", struct {
		Rooms      []string          `json:"rooms"`
		Categories map[string]string `json:"categories,omitempty"`
	}{rooms, categories}, nil)
}

// MakeRemoteToken creates the user's remote-control token, and revokes any earlier one.
func (c *Client) MakeRemoteToken(ctx context.Context) (string, error) {
	return invokeField[string](ctx, c, "token", "make_remote_token", object{})
}

// RevokeRemoteToken revokes the user's remote-control token.
func (c *Client) RevokeRemoteToken(ctx context.Context) error {
	return c.Call(ctx, "revoke_remote_token", object{}, nil)
}
