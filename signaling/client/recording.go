package client

import "context"

// Record starts or stops recording the current room, which must be persistent. It requires a host or admin. The
// finished recording is posted to the room's conversation.
func (c *Client) Record(ctx context.Context, recording bool) error {
	return c.Call(ctx, "record", object{"recording": recording}, nil)
}
