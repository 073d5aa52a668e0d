package whisper

import (
	"context"
	"slices"

	"hubbub/api/caller"
	"hubbub/api/online"
	"hubbub/api/wire"
)

type ackParams struct {
	// The whisper's id.
	Whisper string `json:"whisper"`
}

// ack acknowledges a whisper for all the user's devices. It may be sent as a notification.
func (w *Whispers) ack(ctx context.Context, c caller.Request, in ackParams) (any, error) {
	clients := w.Hub.Of(c.User.ID)
	i := slices.IndexFunc(clients, func(own *online.Client) bool { return own.Session == c.Session })
	if i < 0 {
		return nil, wire.WebSocketOnly("ack")
	}
	device := deviceOf(clients[i])
	// The device may disconnect immediately.
	ctx = context.WithoutCancel(ctx)
	settle := func() (any, error) {
		return struct{}{}, w.Acknowledge(ctx, device, in.Whisper)
	}
	if c.Reserve() != nil {
		return settle() // too much runs in the background: later requests wait for this one
	}
	c.FinishLater(settle, func() {})
	return nil, nil
}
