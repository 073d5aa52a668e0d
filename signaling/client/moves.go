package client

import "context"

// Move moves participants to another room by sending their clients a [MovedEvent]. It requires a host or admin.
func (c *Client) Move(ctx context.Context, p MoveParams) (MoveResult, error) {
	return invoke[MoveResult](ctx, c, "move", p)
}
