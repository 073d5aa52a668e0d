package client

import "context"

// Members returns a page of the member list. It needs an account. One members_changed follows when the list changes.
func (c *Client) Members(ctx context.Context, query MemberQuery) (MemberPage, error) {
	var page MemberPage
	err := c.Call(ctx, "members", query, &page)
	return page, err
}

// SetIdle reports whether the user is away from this connection. They are idle while all of their connections are.
func (c *Client) SetIdle(ctx context.Context, idle bool) error {
	return c.Call(ctx, "set_idle", object{"idle": idle}, nil)
}
