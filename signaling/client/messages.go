package client

import (
	"context"
	"time"
)

// Conversations lists the user's conversations, most recently active first.
func (c *Client) Conversations(ctx context.Context) ([]Conversation, error) {
	return invokeField[[]Conversation](ctx, c, "conversations", "conversations", nil)
}

// OpenConversation returns a conversation, creating it if necessary.
func (c *Client) OpenConversation(ctx context.Context, p OpenParams) (Conversation, error) {
	return invokeField[Conversation](ctx, c, "conversation", "open_conversation", p)
}

// Post sends a message to a conversation.
func (c *Client) Post(ctx context.Context, p PostParams) (PostReceipt, error) {
	return invoke[PostReceipt](ctx, c, "post", p)
}

// Posts returns a conversation's messages, oldest first.
func (c *Client) Posts(ctx context.Context, p PostsParams) ([]Post, error) {
	return invokeField[[]Post](ctx, c, "posts", "posts", p)
}

// postRef identifies a message.
type postRef struct {
	Conversation string `json:"conversation"`
	Seq          int    `json:"seq"`
}

// Edit replaces the text of one of the user's messages.
func (c *Client) Edit(ctx context.Context, conversation string, seq int, text string, mentions []string) (Post, error) {
	return invokeField[Post](ctx, c, "post", "edit", struct {
		postRef
		Text     string   `json:"text"`
		Mentions []string `json:"mentions,omitempty"`
	}{postRef{conversation, seq}, text, mentions})
}

// Delete deletes the content of one of the user's messages. A room's hosts may delete any.
func (c *Client) Delete(ctx context.Context, conversation string, seq int) (Post, error) {
	return invokeField[Post](ctx, c, "post", "delete", postRef{conversation, seq})
}

// PurgeMessages deletes what a user has written since a time, at most 7 days ago. It requires a host of the room, or a
// server moderator for all rooms if room is "".
func (c *Client) PurgeMessages(ctx context.Context, user, room string, since time.Time) (PurgeResult, error) {
	return invoke[PurgeResult](ctx, c, "purge_messages",
		object{"user": user, "room": room, "since": max(0, since.UnixMilli())})
}

// PurgeUsers is PurgeMessages for up to 100 users, with their reactions of any age. If room is "", it also covers group
// chats and the conversations that nobody has answered.
func (c *Client) PurgeUsers(ctx context.Context, users []string, room string, since time.Time) (PurgeResult, error) {
	return invoke[PurgeResult](ctx, c, "purge_users",
		object{"users": users, "room": room, "since": max(0, since.UnixMilli())})
}

// RemoveReactions removes a message's reactions with an emoji and by a user; "" is any. It requires a host of the room.
func (c *Client) RemoveReactions(ctx context.Context, conversation string, seq int, emoji, user string) (Post, error) {
	return invokeField[Post](ctx, c, "post", "remove_reactions",
		object{"conversation": conversation, "seq": seq, "emoji": emoji, "user": user})
}

// RemoveFromGroupChat removes members from a group conversation. It requires its owner.
func (c *Client) RemoveFromGroupChat(ctx context.Context, conversation string, users ...string) (Conversation, error) {
	return invokeField[Conversation](ctx, c, "conversation", "change_conversation",
		object{"conversation": conversation, "remove": users})
}

// RemovePreview removes the link preview from one of the user's messages. A room's hosts may remove any.
func (c *Client) RemovePreview(ctx context.Context, conversation string, seq int) (Post, error) {
	return invokeField[Post](ctx, c, "post", "remove_preview", postRef{conversation, seq})
}

// React adds or removes the user's emoji reaction.
func (c *Client) React(ctx context.Context, conversation string, seq int, emoji string, remove bool) (Post, error) {
	return invokeField[Post](ctx, c, "post", "react", struct {
		postRef
		Emoji  string `json:"emoji"`
		Remove bool   `json:"remove,omitempty"`
	}{postRef{conversation, seq}, emoji, remove})
}

// MarkRead marks messages up to seq as read on all devices.
func (c *Client) MarkRead(ctx context.Context, conversation string, seq int) error {
	return c.Call(ctx, "read", postRef{conversation, seq}, nil)
}

// NotifyTyping shows a typing indicator to others for 5 s.
func (c *Client) NotifyTyping(conversation string) error {
	return c.Notify("typing", object{"conversation": conversation})
}

// Search searches the messages that the user may read, newest first. next is "" on the last page.
func (c *Client) Search(ctx context.Context, p SearchParams) (posts []Post, next string, err error) {
	var r struct {
		Posts []Post `json:"posts"`
		Next  string `json:"next"`
	}
	err = c.Call(ctx, "search", p, &r)
	return r.Posts, r.Next, err
}
