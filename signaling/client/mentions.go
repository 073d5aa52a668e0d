package client

import "context"

// Mentions returns the 50 most recent messages that mention the user or reply to them, newest first.
func (c *Client) Mentions(ctx context.Context) ([]InboxEntry, error) {
	return invokeField[[]InboxEntry](ctx, c, "mentions", "mentions", nil)
}

// MarkUnread marks the message seq and all later ones as unread on all devices.
func (c *Client) MarkUnread(ctx context.Context, conversation string, seq int) (Conversation, error) {
	return invokeField[Conversation](ctx, c, "conversation", "mark_unread", postRef{conversation, seq})
}

// MarkAllRead marks all of the user's conversations as read on all devices.
func (c *Client) MarkAllRead(ctx context.Context) error { return c.Call(ctx, "read_all", nil, nil) }
