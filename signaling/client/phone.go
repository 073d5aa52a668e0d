package client

import "context"

// DialIn describes how to join a room by phone.
type DialIn struct {
	Numbers   []string `json:"numbers"`
	PIN       string   `json:"pin"`       // empty while dial-in is off or suspended
	Suspended bool     `json:"suspended"` // the PIN's creator could not create it now
	Host      bool     `json:"host"`      // this user may call SetDialIn
	Prefixes  []string `json:"prefixes"`  // of the numbers that this user may pass to CallPhone
}

// PhoneCall is a call that a host has placed. It is also the payload of the "phone_call" notification.
type PhoneCall struct {
	ID     string `json:"id"`
	Room   string `json:"room"`
	Number string `json:"number"`
	State  string `json:"state"`  // "calling", "answered", "joined" or "ended"
	Reason string `json:"reason"` // why it has ended, such as "busy" or "no_answer"
}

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
