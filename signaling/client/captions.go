package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"hubbub/signaling/client/e2ee"
)

// CaptionStatus describes a room in which somebody has turned captions on.
type CaptionStatus struct {
	// Transcribing means that the server sends the speakers' audio to its speech-to-text service.
	Transcribing bool `json:"transcribing"`
}

// Caption is the params of caption: the text of one utterance. It replaces an earlier one with the same ID.
type Caption struct {
	ID          string `json:"id"`
	Participant string `json:"participant"` // the speaker
	User        User   `json:"user"`
	Text        string `json:"text"`  // in an encrypted room, see [Encryption.OpenCaption]
	Final       bool   `json:"final"` // false while the utterance continues
	Time        int64  `json:"time"`  // Unix milliseconds
	Duration    int64  `json:"duration"`
	Language    string `json:"language"`
	By          *User  `json:"by"` // who sent it; nil if the server transcribed it
}

// CaptionPending is the params of caption_pending: speech has begun. A [Caption], [CaptionGap] or [CaptionCancelled]
// with the same ID follows.
type CaptionPending struct {
	ID          string `json:"id"`
	Participant string `json:"participant"` // the speaker
	User        User   `json:"user"`
	Time        int64  `json:"time"` // Unix milliseconds
}

// CaptionGap is the params of caption_gap: speech that has no caption.
type CaptionGap struct {
	CaptionPending

	Duration int64  `json:"duration"` // milliseconds; 0 if unknown
	Cause    string `json:"cause"`    // "slow", "failed", "quota", "unrecognized", "interrupted"
}

// CaptionCancelled is the params of caption_cancelled: a pending caption had no words, or is part of another caption.
type CaptionCancelled struct {
	ID string `json:"id"`
}

// CaptionLanguageAttribute is the participant attribute that overrides the room's language for their own speech.
const CaptionLanguageAttribute = "captionLanguage"

// CaptionSettings guide the transcription of a room; nil fields are unchanged.
type CaptionSettings struct {
	Language   *string `json:"language,omitempty"`   // a BCP 47 tag; "": the server's
	Vocabulary *string `json:"vocabulary,omitempty"` // terms, separated by commas
}

// SetCaptionSettings changes the current room's language and vocabulary. It requires a host or a token with admin.
func (c *Client) SetCaptionSettings(ctx context.Context, s CaptionSettings) error {
	return c.Call(ctx, "set_caption_settings", s, nil)
}

// CaptionProblem is the params of caption_problem: the server's captions are late or missing.
type CaptionProblem struct {
	Problem     string `json:"problem"` // "slow", "failed"
	Cause       string `json:"cause"`   // of "failed", unless it is the service: "quota", "not_allowed"
	Participant string `json:"participant"`
}

// CaptionParams is a caption to send.
type CaptionParams struct {
	Text string `json:"text"`
	// ID names the utterance, so that a later caption can replace this one. Partial needs it.
	ID       string `json:"id,omitempty"`
	Partial  bool   `json:"partial,omitempty"`
	Language string `json:"language,omitempty"`
	// Participant is the speaker, by default the caller. Only hosts may name another.
	Participant string `json:"participant,omitempty"`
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

// TranscriptLine is one utterance in a recording.
type TranscriptLine struct {
	Speaker int    `json:"speaker"` // the index in RecordedTalk.Speakers
	Start   int64  `json:"start"`   // milliseconds since the recording began
	End     int64  `json:"end"`
	Text    string `json:"text"`
	Gap     bool   `json:"gap"` // the speech was not transcribed, and Text says so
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
