package client

import "context"

// CustomEmoji lists the server's custom emoji, the oldest first.
func (c *Client) CustomEmoji(ctx context.Context) ([]CustomEmoji, error) {
	return invokeField[[]CustomEmoji](ctx, c, "emoji", "custom_emoji", object{})
}

// CreateEmoji adds a custom emoji. file is an uploaded image that is not attached to a message. It requires a server
// moderator, as do RenameEmoji and RemoveEmoji.
func (c *Client) CreateEmoji(ctx context.Context, name, file string) (CustomEmoji, error) {
	return invokeField[CustomEmoji](ctx, c, "emoji", "create_emoji", object{"name": name, "file": file})
}

// RenameEmoji changes a custom emoji's name.
func (c *Client) RenameEmoji(ctx context.Context, id, name string) (CustomEmoji, error) {
	return invokeField[CustomEmoji](ctx, c, "emoji", "rename_emoji", object{"emoji": id, "name": name})
}

// RemoveEmoji deletes a custom emoji and its image.
func (c *Client) RemoveEmoji(ctx context.Context, id string) error {
	return c.Call(ctx, "remove_emoji", object{"emoji": id}, nil)
}
