package client

import "context"

// Aside is a voice whisper: audio that only selected users hear.
type Aside struct {
	ID     string        `json:"id"`
	From   User          `json:"from"`
	To     []string      `json:"to"`     // the recipients' user IDs
	People []AsidePerson `json:"people"` // the users currently connected to it
	Commit string        `json:"commit"` // its key, in an end-to-end encrypted room
	Ended  bool          `json:"ended"`

	Slots      map[string]string `json:"slots"`      // the user ID in each audio slot, by mid
	ListenOnly bool              `json:"listenOnly"` // the role or the whisper grant forbids speaking here
	Muted      bool              `json:"muted"`      // a moderator has stopped the audio; SpeakAside resumes it
}

// AsidePerson is a member of a voice whisper.
type AsidePerson struct {
	ID       string `json:"id"` // user ID
	Name     string `json:"name"`
	Speaking bool   `json:"speaking"`
}

// AsideEvent is an invitation to a voice whisper or an update of one.
type AsideEvent struct {
	Aside Aside `json:"aside"`
}

// WhisperingEvent reports that a participant started or stopped a voice whisper.
type WhisperingEvent struct {
	Participant string `json:"participant"`
	Whispering  bool   `json:"whispering"`
}

// AsideResult is the result of aside.
type AsideResult struct {
	Answer string `json:"answer"` // SDP
	Aside  Aside  `json:"aside"`
}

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
