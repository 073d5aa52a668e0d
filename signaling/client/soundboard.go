package client

import "context"

// PlaySound plays a clip to everyone in the room: a built-in one by name, or one of the room's by ID.
func (c *Client) PlaySound(ctx context.Context, sound string) error {
	return c.Call(ctx, "play_sound", object{"sound": sound}, nil)
}

// Sounds lists a persistent room's soundboard clips.
func (c *Client) Sounds(ctx context.Context, room string) ([]Sound, error) {
	return invokeField[[]Sound](ctx, c, "sounds", "sounds", object{"room": room})
}

// AddSound adds a clip to a persistent room. file is an uploaded WAV file that is not attached to a message.
func (c *Client) AddSound(ctx context.Context, room, file, name, emoji string) (Sound, error) {
	return invokeField[Sound](ctx, c, "sound", "add_sound",
		object{"room": room, "file": file, "name": name, "emoji": emoji})
}

// RemoveSound removes a clip from a persistent room. It requires the user who added it, or a host.
func (c *Client) RemoveSound(ctx context.Context, room, sound string) error {
	return c.Call(ctx, "remove_sound", object{"room": room, "sound": sound}, nil)
}
