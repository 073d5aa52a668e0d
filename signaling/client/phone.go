package client

import "context"

// DialIn returns a room's phone numbers and PIN, to whoever may invite to it.
func (c *Client) DialIn(ctx context.Context, room string) (DialIn, error) {
	return invoke[DialIn](ctx, c, "dial_in", object{"room": room})
}

// SetDialIn switches dial-in on or off. It requires a host or admin.
func (c *Client) SetDialIn(ctx context.Context, room string, enabled bool) (DialIn, error) {
	return invoke[DialIn](ctx, c, "set_dial_in", object{"room": room, "enabled": enabled})
}

// ReplacePIN revokes a room's PIN and creates a new one. It requires a host or admin.
func (c *Client) ReplacePIN(ctx context.Context, room string) (DialIn, error) {
	return invoke[DialIn](ctx, c, "replace_pin", object{"room": room})
}

// CallPhone calls a number into a room. The outcome follows in "phone_call" notifications.
func (c *Client) CallPhone(ctx context.Context, room, number string) (PhoneCall, error) {
	return invoke[PhoneCall](ctx, c, "call_phone", object{"room": room, "number": number})
}

// CallPhoneAs is CallPhone with the name that the person gets in the room.
func (c *Client) CallPhoneAs(ctx context.Context, room, number, name string) (PhoneCall, error) {
	return invoke[PhoneCall](ctx, c, "call_phone", object{"room": room, "number": number, "name": name})
}

// RenameCaller names a phone caller for the rest of their call; "" restores the default. It requires a host or admin.
func (c *Client) RenameCaller(ctx context.Context, room, user, name string) error {
	_, err := invoke[struct{}](ctx, c, "rename_caller", object{"room": room, "user": user, "name": name})
	return err
}

// CancelPhoneCall hangs up a call that this user has placed.
func (c *Client) CancelPhoneCall(ctx context.Context, call string) error {
	_, err := invoke[struct{}](ctx, c, "cancel_phone_call", object{"call": call})
	return err
}
