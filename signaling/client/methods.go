package client

import (
	"context"
	"fmt"
	"time"
)

// Agent identifies the client software.
type Agent struct {
	Name    string `json:"name"`
	Version string `json:"version"`
}

// Connect authenticates the connection. It must be the first call.
func (c *Client) Connect(ctx context.Context, p ConnectParams) (ConnectResult, error) {
	r, err := invoke[ConnectResult](ctx, c, "connect", p)
	if err == nil {
		c.chosenName.Store(new(chosenName(p)))
		c.grants.Store(new(r.Grants))
		c.user.Store(new(r.User.ID))
	}
	return r, err
}

// Renew extends the session with a newer access token, before the current one expires.
func (c *Client) Renew(ctx context.Context, token string) (Renewal, error) {
	return invoke[Renewal](ctx, c, "renew", object{"token": token})
}

// Join joins a room, or fetches its snapshot if the client is already in it. [Media.Join] joins with media.
func (c *Client) Join(ctx context.Context, p JoinParams) (JoinResult, error) {
	if c.session != nil {
		return c.session.join(ctx, p, nil)
	}
	if p.Encryption != nil {
		return c.joinEncrypted(ctx, p)
	}
	r, err := invoke[JoinResult](ctx, c, "join", p)
	if err == nil && !r.Room.Encrypted {
		c.setKeyedRoom(nil)
	}
	return r, err
}

// SetMix changes JoinParams.Mix, until the next join.
func (c *Client) SetMix(ctx context.Context, enabled bool) error {
	_, err := invoke[struct{}](ctx, c, "set_mix", object{"enabled": enabled})
	return err
}

// Watch sets the videos that the client gets, in order of priority, until it leaves the room. An empty list means no
// video, and nil lets the server choose.
func (c *Client) Watch(ctx context.Context, videos []WatchedVideo) error {
	params := object{}
	if videos != nil {
		params["videos"] = videos
	}
	_, err := invoke[struct{}](ctx, c, "watch", params)
	return err
}

// Negotiate sends a new offer. [Media.Restart] uses it for an ICE restart.
func (c *Client) Negotiate(ctx context.Context, p NegotiateParams) (NegotiateResult, error) {
	return invoke[NegotiateResult](ctx, c, "negotiate", p)
}

// LeaveRoom leaves the room but keeps the connection open for another Join.
func (c *Client) LeaveRoom(ctx context.Context) error {
	if c.session != nil {
		return c.session.leave(ctx)
	}
	err := c.Call(ctx, "leave", nil, nil)
	if err == nil {
		c.setKeyedRoom(nil)
	}
	return err
}

// Update changes the client's participant and returns the result.
func (c *Client) Update(ctx context.Context, ch Change) (Participant, error) {
	if e := c.encryption(); e != nil && (ch.Name != nil || ch.Attributes != nil) {
		return c.updateDeclared(ctx, e, ch)
	}
	return invokeField[Participant](ctx, c, "participant", "update", ch)
}

// Chat sends a message to the room. A non-empty nonce makes the call idempotent. In an end-to-end encrypted room it
// encrypts the text, which others read with [Encryption.Open].
func (c *Client) Chat(ctx context.Context, text, nonce string) (ChatReceipt, error) {
	if e := c.encryption(); e != nil {
		return c.sendSealed(
			ctx,
			e,
			nonce,
			func(user string) (string, error) { return e.group.SealChat(user, text), nil },
		)
	}
	return invoke[ChatReceipt](ctx, c, "chat", chatParams{text, nonce})
}

type chatParams struct {
	Text  string `json:"text"`
	Nonce string `json:"nonce,omitempty"`
}

// History returns earlier messages of the room, oldest first.
func (c *Client) History(ctx context.Context, p HistoryParams) ([]Message, error) {
	return invokeField[[]Message](ctx, c, "messages", "history", p)
}

// Whisper sends a private message to a user. The server waits up to 2 s for one of their devices to acknowledge it.
// In an end-to-end encrypted room it is encrypted for the recipient, who must be connected to that room.
func (c *Client) Whisper(ctx context.Context, to, text, nonce string) (WhisperReceipt, error) {
	if e := c.encryption(); e != nil {
		return c.whisperEncrypted(ctx, e, to, text, nonce)
	}
	return invoke[WhisperReceipt](ctx, c, "whisper", struct {
		To    string `json:"to"`
		Text  string `json:"text"`
		Nonce string `json:"nonce,omitempty"`
	}{to, text, nonce})
}

// Ack acknowledges a whisper for all the user's devices.
func (c *Client) Ack(ctx context.Context, id string) error {
	return c.Call(ctx, "ack", object{"whisper": id}, nil)
}

// NotifyAck is like Ack but does not wait for a response, so [Options.OnNotification] may call it.
func (c *Client) NotifyAck(id string) error { return c.Notify("ack", object{"whisper": id}) }

// Ring calls a user; media is "audio" or "video". All their devices ring.
func (c *Client) Ring(ctx context.Context, to, media string) (Call, error) {
	return invokeField[Call](ctx, c, "call", "call", object{"to": to, "media": media})
}

// Answer accepts or declines a ringing call for all the user's devices.
func (c *Client) Answer(ctx context.Context, call string, accept bool) (Call, error) {
	return invokeField[Call](ctx, c, "call", "answer", object{"call": call, "accept": accept})
}

// HangUp ends a call, or cancels or declines a ringing one.
func (c *Client) HangUp(ctx context.Context, call string) (Call, error) {
	return invokeField[Call](ctx, c, "call", "hangup", object{"call": call})
}

// Moderate applies a moderation action to a participant. It requires a host or admin.
func (c *Client) Moderate(ctx context.Context, o Order) error {
	return c.Call(ctx, "moderate", o, nil)
}

// MuteEveryone mutes everyone but hosts and the caller. It requires a host or admin.
func (c *Client) MuteEveryone(ctx context.Context) error {
	return c.Call(ctx, "mute_everyone", nil, nil)
}

// Lock locks or unlocks the room for new participants. It requires a host or admin.
func (c *Client) Lock(ctx context.Context, locked bool) error {
	return c.Call(ctx, "lock", object{"locked": locked}, nil)
}

// SetQuality sets the room's audio bitrate cap per participant, in kbit/s: 16 to 256, or 0 for the default of 128. It
// requires a host or admin.
func (c *Client) SetQuality(ctx context.Context, quality int) error {
	return c.Call(ctx, "set_quality", object{"quality": quality}, nil)
}

// AllowInviting sets whether all participants may invite, or only hosts. It requires a host or admin.
func (c *Client) AllowInviting(ctx context.Context, allowed bool) error {
	return c.Call(ctx, "allow_inviting", object{"allowed": allowed}, nil)
}

// InviteTo creates an invitation to a persistent room that the caller moderates, without being in it.
func (c *Client) InviteTo(ctx context.Context, room string, ttl time.Duration) (Invitation, error) {
	return invoke[Invitation](ctx, c, "invite", struct {
		Room string `json:"room,omitempty"`
		TTL  int64  `json:"ttl,omitempty"` // ms
	}{room, ttl.Milliseconds()})
}

// Invite creates an invitation to the current room, valid for ttl (0: the server's default). It requires a host or
// admin, unless [Room.Inviting] is set.
func (c *Client) Invite(ctx context.Context, ttl time.Duration) (Invitation, error) {
	return c.InviteTo(ctx, "", ttl)
}

// Users lists the users online in a room, or on the whole server if room is "".
func (c *Client) Users(ctx context.Context, room string) ([]OnlineUser, error) {
	return invokeField[[]OnlineUser](ctx, c, "users", "users", struct {
		Room string `json:"room,omitempty"`
	}{room})
}

// Rooms lists the rooms.
func (c *Client) Rooms(ctx context.Context) ([]RoomSummary, error) {
	return invokeField[[]RoomSummary](ctx, c, "rooms", "rooms", nil)
}

// Translate translates text to a BCP 47 language. It requires [Home.Translates].
func (c *Client) Translate(ctx context.Context, text, to string) (Translation, error) {
	if c.encryption() != nil {
		return Translation{}, fmt.Errorf("translation is %w", ErrNeedsPlaintext)
	}
	return invoke[Translation](ctx, c, "translate", object{"text": text, "to": to})
}

// Ping returns the server's time in Unix milliseconds.
func (c *Client) Ping(ctx context.Context) (int64, error) {
	return invokeField[int64](ctx, c, "time", "ping", nil)
}
