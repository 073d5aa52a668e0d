package client

import "context"

// Aside starts a voice whisper to the given users. The Media must be dedicated to it: its audio reaches only them.
func (m *Media) Aside(ctx context.Context, c *Client, to ...string) (Aside, error) {
	offer, _, err := m.Offer(false)
	if err != nil {
		return Aside{}, err
	}
	r, err := invoke[AsideResult](ctx, c, "aside", object{"to": to, "offer": offer})
	if err != nil {
		return r.Aside, err
	}
	return r.Aside, m.Answer(r.Answer)
}

// JoinAside joins the voice whisper announced by an [AsideEvent]. The Media must be dedicated to it.
func (m *Media) JoinAside(ctx context.Context, c *Client, id string) error {
	offer, _, err := m.Offer(false)
	if err != nil {
		return err
	}
	answer, err := invokeField[string](ctx, c, "answer", "join_aside", object{"aside": id, "offer": offer})
	if err != nil {
		return err
	}
	return m.Answer(answer)
}

// SpeakAside signals the start or end of speech in a voice whisper. An error means that the audio is not forwarded. In
// a room with `asides: shown`, the server drops audio sent without this signal.
func (c *Client) SpeakAside(ctx context.Context, id string, speaking bool) error {
	return c.Call(ctx, "speak_aside", object{"aside": id, "speaking": speaking}, nil)
}

// LeaveAside leaves a voice whisper, and ends it if this connection started it.
func (c *Client) LeaveAside(ctx context.Context, id string) error {
	return c.Call(ctx, "leave_aside", object{"aside": id}, nil)
}
