// Package whispersend serves the whisper method. With a database, a whisper becomes a direct message, and package
// conversation has it delivered. Without one, it goes straight to package whisper. Delivery thus never calls back into
// conversations.
package whispersend

import (
	"context"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/wire"
	"hubbub/internal/policy"
	"hubbub/internal/quota"
	"hubbub/service/chat/whisper"
)

// Whispers delivers whispers.
type Whispers interface {
	// Send is [whisper.Whispers.Send].
	Send(ctx context.Context, m whisper.Whisper, stored bool, quotaKey quota.Key) (whisper.Outgoing, error)
}

// DirectMessages stores whispers as messages of the two users' conversation.
type DirectMessages interface {
	// Whisper queues the message without blocking. The continuation stores and delivers it, and returns a
	// [whisper.Result].
	Whisper(c caller.Caller, to, text, nonce string, files []string) (caller.Continuation, error)
}

type methods struct {
	whispers Whispers
	direct   DirectMessages
}

// Module returns the whisper method. direct is nil without a database.
func Module(whispers Whispers, direct DirectMessages) module.Module {
	m := &methods{whispers: whispers, direct: direct}
	return module.Module{
		Topic:   "Whispers and calls",
		Methods: []caller.Method{caller.ServeInline[whisper.Result]("whisper", policy.Whisper, m.sendWhisper)},
	}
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
	sent, err := m.whispers.Send(ctx, whisper.Whisper{
		ID: whisper.ID(c.User.ID, to, nonce), From: c.User.ID, FromName: c.User.Name, To: to, Text: text,
		Room: c.Seat.RoomWith(to), Time: c.Received, Network: c.Network, Refusable: true,
	}, false, c.QuotaKey)
	if err != nil {
		c.Release()
		return nil, err
	}
	c.FinishLater(func() (any, error) { return sent.Wait(ctx) }, sent.Release)
	return nil, nil
}
