package client

import (
	"context"
)

// Mention returns the entry of a message's mentions that notifies the group's members.
func (g UserGroup) Mention() string { return "group:" + g.ID }

// Groups lists all groups.
func (c *Client) Groups(ctx context.Context) ([]UserGroup, error) {
	return invokeField[[]UserGroup](ctx, c, "groups", "groups", object{})
}

// GroupMembers lists a group's members. It requires a server moderator.
func (c *Client) GroupMembers(ctx context.Context, group string) ([]GroupMember, error) {
	return invokeField[[]GroupMember](ctx, c, "members", "group_members", object{"group": group})
}

// MakeGroup creates a group with the given members. It requires a server moderator.
func (c *Client) MakeGroup(ctx context.Context, name string, users ...string) (UserGroup, error) {
	return invokeField[UserGroup](ctx, c, "group", "make_group", GroupChange{Name: &name, Add: users})
}

// ChangeGroup updates a group. It requires a server moderator.
func (c *Client) ChangeGroup(ctx context.Context, group string, change GroupChange) (UserGroup, error) {
	return invokeField[UserGroup](ctx, c, "group", "change_group", struct {
		Group string `json:"group"`
		GroupChange
	}{group, change})
}

// RemoveGroup deletes a group. It requires a server moderator.
func (c *Client) RemoveGroup(ctx context.Context, group string) error {
	return c.Call(ctx, "remove_group", object{"group": group}, nil)
}

// RoomGroups lists the groups with a role in a persistent room. It requires a host.
func (c *Client) RoomGroups(ctx context.Context, room string) ([]RoomGroup, error) {
	return invokeField[[]RoomGroup](ctx, c, "groups", "room_people", object{"room": room})
}

// SetRoomGroup gives a group's members a role in a persistent room; "" revokes it. It requires a host.
func (c *Client) SetRoomGroup(ctx context.Context, room, group, role string) error {
	params := object{"room": room, "group": group, "role": nil}
	if role != "" {
		params["role"] = role
	}
	return c.Call(ctx, "set_room_group", params, nil)
}
