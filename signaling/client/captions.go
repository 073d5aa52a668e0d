package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"hubbub/signaling/client/e2ee"
)

// CaptionLanguageAttribute is the participant attribute that overrides the room's language for their own speech.
const CaptionLanguageAttribute = "captionLanguage"

// SetCaptionSettings changes the current room's language and vocabulary. It requires a host or a token with admin.
func (c *Client) SetCaptionSettings(ctx context.Context, s CaptionSettings) error {
	return c.Call(ctx, "set_caption_settings", s, nil)
}

// SetCaptions turns the current room's caption notifications on or off. A server with a speech-to-text service
// transcribes the room while anyone has them on, and shows that to everyone. A bot keeps the choice when it reconnects
// or is moved.
func (c *Client) SetCaptions(ctx context.Context, enabled bool) error {
	if c.session != nil {
		if st := c.session.currentSeat(); st != nil {
			st.captions.Store(enabled)
		}
	}
	return c.Call(ctx, "captions", object{"enabled": enabled}, nil)
}

// restoreCaptions repeats SetCaptions after a join. It does not wait, since a refusal must not fail the join.
func (st *seat) restoreCaptions(conn *Client) {
	if st.captions.Load() {
		_ = conn.Notify("captions", object{"enabled": true}) // a broken connection is followed by another join
	}
}

// SendCaption sends a caption to those in the room who have captions on. In an encrypted room it encrypts the text.
func (c *Client) SendCaption(ctx context.Context, p CaptionParams) error {
	if e := c.encryption(); e != nil {
		e.mu.Lock()
		p.Text = e.group.SealCaption(*c.connection().user.Load(), p.Text)
		e.mu.Unlock()
	}
	return c.Call(ctx, "send_caption", p, nil)
}

// OpenCaption decrypts a caption. If ok is false, ignore it: it is forged, repeated, or not from the name that it
// bears.
func (e *Encryption) OpenCaption(c Caption) (text string, ok bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	opened, ok := e.group.ReadCaption(e2ee.Envelope{User: c.User.ID, Name: c.User.Name, Sealed: c.Text})
	if !ok || opened.Check == e2ee.NameFailed || opened.Name != c.User.Name {
		return "", false
	}
	return opened.Text.Text, true
}

// RecordWithTranscript starts a recording like [Client.Record], which the server transcribes once it is posted.
func (c *Client) RecordWithTranscript(ctx context.Context) error {
	return c.Call(ctx, "record", object{"recording": true, "transcript": true}, nil)
}

// Transcript returns the transcript of a recording's file. To fetch it as WebVTT or text with [HTTP.Download], append
// "/transcript.vtt" or "/transcript.txt" to the file's ID.
func (h HTTP) Transcript(ctx context.Context, file string) ([]TranscriptLine, error) {
	content, err := h.Download(ctx, file+"/transcript")
	if err != nil {
		return nil, err
	}
	var transcript struct{ Lines []TranscriptLine }
	if err := errors.Join(json.NewDecoder(content).Decode(&transcript), content.Close()); err != nil {
		return nil, fmt.Errorf("read the transcript: %w", err)
	}
	return transcript.Lines, nil
}
