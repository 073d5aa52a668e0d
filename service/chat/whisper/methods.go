package whisper

import (
	"context"
	"slices"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/api/wire"
	"hubbub/internal/policy"
)

// DirectMessages stores whispers as messages of the two users' conversation.
type DirectMessages interface {
	// Whisper queues the message without blocking. The continuation stores and delivers it, and returns a [Result].
	Whisper(c caller.Caller, to, text, nonce string, files []string) (caller.Continuation, error)
}

// methods handles the whisper methods.
type methods struct {
	whispers *Whispers
	direct   DirectMessages // nil without a database
}

type whisperParams struct {
	// The user's id.
	To string `json:"to"`
	// May be missing with `files`.
	Text *string `json:"text,omitempty"`
	// The IDs of uploaded files.
	Files []string `json:"files,omitempty"`
	// Idempotency key: a retry returns the same result and sends nothing.
	Nonce string `json:"nonce,omitempty"`
}

// sendWhisper sends a private message to all devices of one user.
func (m *methods) sendWhisper(ctx context.Context, c caller.Request, in whisperParams) (any, error) {
	to, text, nonce, files := in.To, "", in.Nonce, in.Files
	switch {
	case c.Seat.Encrypted():
		return nil, caller.NeedsPlaintext("an unencrypted whisper")
	case in.Text != nil:
		text = *in.Text
	case len(files) == 0:
		return nil, wire.InvalidParams("text is missing")
	}
	if err := identity.CheckIdentifier("to", to); err != nil {
		return nil, err
	}
	if len(files) > 0 && m.direct == nil {
		return nil, wire.Invalid("this server takes no files")
	}
	if err := caller.CheckText(text); err != nil && len(files) == 0 {
		return nil, err
	}
	if err := caller.CheckNonce(nonce); err != nil {
		return nil, err
	}
	if err := c.May(policy.Whisper, caller.Target{Recipient: to}); err != nil {
		return nil, err
	}
	if m.direct != nil {
		return c.InBackground(ctx, func(context.Context) (caller.Continuation, error) {
			return m.direct.Whisper(c.Caller, to, text, nonce, files)
		})
	}
	if err := c.Reserve(); err != nil {
		return nil, err
	}
	// Send returns once the whisper is stored, which preserves order. Only the wait for an acknowledgement runs in the
	// background.
	sent, err := m.whispers.Send(ctx, Whisper{
		ID: ID(c.User.ID, to, nonce), From: c.User.ID, FromName: c.User.Name, To: to, Text: text,
		Room: c.Seat.RoomWith(to), Time: c.Received, Network: c.Network,
	}, false, c.QuotaKey)
	if err != nil {
		c.Release()
		return nil, err
	}
	c.FinishLater(func() (any, error) { return sent.Wait(ctx) }, sent.Release)
	return nil, nil
}

type ackParams struct {
	// The whisper's id.
	Whisper string `json:"whisper"`
}

// ack acknowledges a whisper for all the user's devices. It may be sent as a notification.
func (m *methods) ack(ctx context.Context, c caller.Request, in ackParams) (any, error) {
	clients := m.whispers.Hub.Of(c.User.ID)
	i := slices.IndexFunc(clients, func(own *online.Client) bool { return own.Session == c.Session })
	if i < 0 {
		return nil, wire.WebSocketOnly("ack")
	}
	device := deviceOf(clients[i])
	// The device may disconnect immediately.
	ctx = context.WithoutCancel(ctx)
	settle := func() (any, error) {
		return struct{}{}, m.whispers.Acknowledge(ctx, device, in.Whisper)
	}
	if c.Reserve() != nil {
		return settle() // too much runs in the background: later requests wait for this one
	}
	c.FinishLater(settle, func() {})
	return nil, nil
}
