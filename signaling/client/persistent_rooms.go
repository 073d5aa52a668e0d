package client

import "context"

// MakeRoom creates a persistent room. It requires an account or an access token.
func (c *Client) MakeRoom(ctx context.Context, name string, s RoomSettings) (LastingRoom, error) {
	return invokeField[LastingRoom](ctx, c, "room", "make_room", struct {
		Name string `json:"name"`
		RoomSettings
	}{name, s})
}

// ChangeRoom updates a persistent room. It requires a host.
func (c *Client) ChangeRoom(ctx context.Context, room string, s RoomSettings) (LastingRoom, error) {
	return invokeField[LastingRoom](ctx, c, "room", "change_room", struct {
		Room string `json:"room"`
		RoomSettings
	}{room, s})
}

// RemoveRoom deletes a persistent room and its messages. It requires a host.
func (c *Client) RemoveRoom(ctx context.Context, room string) error {
	return c.Call(ctx, "remove_room", object{"room": room}, nil)
}

// RoomPeople lists the roles and bans of a persistent room. It requires a host.
func (c *Client) RoomPeople(ctx context.Context, room string) ([]RoomPerson, error) {
	return invokeField[[]RoomPerson](ctx, c, "people", "room_people", object{"room": room})
}

// ServerMutes lists the server mutes of a persistent room. It requires a host.
func (c *Client) ServerMutes(ctx context.Context, room string) ([]ServerMute, error) {
	return invokeField[[]ServerMute](ctx, c, "serverMutes", "room_people", object{"room": room})
}

// SetRoomRole assigns a user's role in a persistent room; "" removes the assignment.
func (c *Client) SetRoomRole(ctx context.Context, room, user, role string) error {
	params := object{"room": room, "user": user, "role": nil}
	if role != "" {
		params["role"] = role
	}
	return c.Call(ctx, "set_room_role", params, nil)
}

// LeavePersistentRoom gives up the user's role in a persistent room, and their access if it is private.
func (c *Client) LeavePersistentRoom(ctx context.Context, room string) error {
	return c.Call(ctx, "leave_room", object{"room": room}, nil)
}

// RoomLog returns the latest audit log entries before the given ID, or the latest of all for 0. It requires a host.
func (c *Client) RoomLog(ctx context.Context, room string, before int) ([]RoomLogEntry, error) {
	return invokeField[[]RoomLogEntry](ctx, c, "entries", "room_log", struct {
		Room   string `json:"room"`
		Before int    `json:"before,omitempty"`
	}{room, before})
}

// WatchRooms lists the rooms like [Client.Rooms], and subscribes to or unsubscribes from changes.
func (c *Client) WatchRooms(ctx context.Context, watch bool) ([]RoomView, error) {
	return invokeField[[]RoomView](ctx, c, "rooms", "rooms", object{"watch": watch})
}
