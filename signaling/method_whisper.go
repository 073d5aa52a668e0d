package signaling

import (
	"context"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/wire"
	"hubbub/service/chat/whisper"
)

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
func sendWhisper(ctx context.Context, c *request, in whisperParams) (any, error) {
	to, text, nonce, files := in.To, "", in.Nonce, in.Files
	switch {
	case c.session.seat.Encrypted():
		return nil, caller.NeedsPlaintext("an unencrypted whisper")
	case in.Text != nil:
		text = *in.Text
	case len(files) == 0:
		return nil, wire.InvalidParams("text is missing")
	}
	if err := identity.CheckIdentifier("to", to); err != nil {
		return nil, err
	}
	if len(files) > 0 && c.server.posts == nil {
		return nil, wire.Invalid("this server takes no files")
	}
	if err := caller.CheckText(text); err != nil && len(files) == 0 {
		return nil, err
	}
	if err := caller.CheckNonce(nonce); err != nil {
		return nil, err
	}
	if err := c.caller().MayWhisper(to); err != nil {
		return nil, err
	}
	if c.server.posts != nil {
		return c.inBackground(ctx, func(context.Context) (caller.Continuation, error) {
			return c.server.posts.Whisper(c.caller(), to, text, nonce, files)
		})
	}
	if !c.reserve() {
		return nil, wire.Unavailable("%d whispers of this connection are waiting", maxOutstanding)
	}
	// Send returns once the whisper is stored, which preserves order. Only the wait for an acknowledgement runs in the
	// background.
	sent, err := c.server.whispers.Send(ctx, whisper.Whisper{
		ID: whisper.ID(c.session.User.ID, to, nonce), From: c.session.User.ID, FromName: c.session.User.Name, To: to, Text: text,
		Room: c.session.seat.RoomWith(to), Time: c.received, Network: c.session.network,
	}, false, c.session.QuotaKey())
	if err != nil {
		c.release()
		return nil, err
	}
	c.finishLater(func() (any, error) { return sent.Wait(ctx) }, sent.Release)
	return nil, nil
}

type ackParams struct {
	// The whisper's id.
	Whisper string `json:"whisper"`
}

// ack acknowledges a whisper for all the user's devices. It may be sent as a notification.
func ack(ctx context.Context, c *request, in ackParams) (any, error) {
	// The device may disconnect immediately.
	ctx = context.WithoutCancel(ctx)
	settle := func() (any, error) {
		return struct{}{}, c.server.whispers.Acknowledge(ctx, c.session.whispers, in.Whisper)
	}
	if !c.reserve() {
		return settle() // too much runs in the background: later requests wait for this one
	}
	c.finishLater(settle, func() {})
	return nil, nil
}
