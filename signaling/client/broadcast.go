package client

import "context"

// BroadcastSettings returns a room's stream keys and listen link. Like the methods that change them, it requires a host
// or admin, who must be in the room unless it is persistent.
func (c *Client) BroadcastSettings(ctx context.Context, room string) (BroadcastSettings, error) {
	return invoke[BroadcastSettings](ctx, c, "broadcast_settings", object{"room": room})
}

// CreateStreamKey creates a stream key. Its stream joins under the given name.
func (c *Client) CreateStreamKey(ctx context.Context, room, name string) (NewStreamKey, error) {
	return invoke[NewStreamKey](ctx, c, "create_stream_key", object{"room": room, "name": name})
}

// RevokeStreamKey deletes the stream key with this ID, and ends its stream.
func (c *Client) RevokeStreamKey(ctx context.Context, room, key string) (BroadcastSettings, error) {
	return invoke[BroadcastSettings](ctx, c, "revoke_stream_key", object{"room": room, "key": key})
}

// SetListenLink switches a room's public listen link on or off.
func (c *Client) SetListenLink(ctx context.Context, room string, enabled bool) (BroadcastSettings, error) {
	return invoke[BroadcastSettings](ctx, c, "set_listen_link", object{"room": room, "enabled": enabled})
}

// ShowSpeakers switches a room's public listen link on, and sets whether its page names who is speaking.
func (c *Client) ShowSpeakers(ctx context.Context, room string, show bool) (BroadcastSettings, error) {
	params := object{"room": room, "enabled": true, "showSpeakers": show}
	return invoke[BroadcastSettings](ctx, c, "set_listen_link", params)
}

// PauseListenLink switches a room's public listen link on, and pauses or resumes it. A paused link keeps its token, but
// carries nothing.
func (c *Client) PauseListenLink(ctx context.Context, room string, paused bool) (BroadcastSettings, error) {
	return invoke[BroadcastSettings](ctx, c, "set_listen_link", object{"room": room, "enabled": true, "paused": paused})
}

// RemoveListener disconnects a user who listens from outside with their own token, and optionally bans them from the
// room.
func (c *Client) RemoveListener(ctx context.Context, room, user string, ban bool) error {
	_, err := invoke[struct{}](ctx, c, "remove_listener", object{"room": room, "user": user, "ban": ban})
	return err
}

// UnmuteStream unmutes the WHIP stream of a user. It does not lift a server mute.
func (c *Client) UnmuteStream(ctx context.Context, room, user string) error {
	_, err := invoke[struct{}](ctx, c, "unmute_stream", object{"room": room, "user": user})
	return err
}
