package client

import (
	"context"
	"errors"
	"fmt"

	"hubbub/signaling/client/e2ee"
)

// maxSealings limits how often one message is encrypted, if key changes keep overtaking it.
const maxSealings = 3

// sendSealed sends the result of seal as chat, again under the new key if a key change was first. seal runs under e.mu.
func (c *Client) sendSealed(
	ctx context.Context, e *Encryption, nonce string, seal func(user string) (string, error),
) (r ChatReceipt, err error) {
	for sealings := 1; ; sealings++ {
		conn := c
		if c.session != nil { // first, because the key may change while it reconnects
			if conn, err = c.session.await(ctx); err != nil {
				return r, fmt.Errorf("chat: %w", err)
			}
		}
		pending, err := conn.startSealed(e, nonce, seal)
		if err == nil {
			err = pending.Wait(ctx, &r)
		}
		if refused, _ := errors.AsType[*Error](err); refused == nil || !refused.KeyChanged || sealings == maxSealings {
			e.noteSeq(r.Seq)
			return r, err
		}
		if err := conn.presentKeyPackage(ctx, e); err != nil {
			return r, err
		}
	}
}

func (c *Client) startSealed(e *Encryption, nonce string, seal func(user string) (string, error)) (*Pending, error) {
	e.sending.Lock()
	defer e.sending.Unlock()
	e.mu.Lock()
	text, err := seal(*c.user.Load())
	if e.err != nil {
		err = e.err
	}
	e.mu.Unlock()
	if err != nil {
		return nil, fmt.Errorf("chat: %w", err)
	}
	return c.Start("chat", chatParams{text, nonce})
}

// whisperEncrypted sends a whisper within an encrypted room, where it travels as chat.
func (c *Client) whisperEncrypted(ctx context.Context, e *Encryption, to, text, nonce string) (WhisperReceipt, error) {
	if grants := c.connection().grants.Load(); grants != nil && grants.Whisper == "none" { // the server cannot check it
		return WhisperReceipt{}, &Error{
			Code: CodeForbidden, Reason: "forbidden", Message: "the token does not allow you to send whispers",
		}
	}
	seal := func(user string) (string, error) { return e.group.SealWhisper(user, to, text) }
	if err := e.await(ctx, func() bool {
		_, err := seal("")
		return len(e.group.Status().Members) > 0 && !errors.Is(err, e2ee.ErrNameUnchecked)
	}); err != nil {
		return WhisperReceipt{}, fmt.Errorf("whisper: %w", err)
	}
	r, err := c.sendSealed(ctx, e, nonce, seal)
	if errors.Is(err, e2ee.ErrNotMember) {
		err = &Error{Code: CodeOffline, Reason: "offline", Message: e2ee.ErrNotMember.Error()}
	}
	if err != nil {
		return WhisperReceipt{}, err
	}
	return WhisperReceipt{ID: r.ID, Time: r.Time, Status: "delivered"}, nil
}

// noteSeq records that the room has a message with this number.
func (e *Encryption) noteSeq(seq int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.lastSeq = max(e.lastSeq, int64(seq))
}
