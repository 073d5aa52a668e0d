package client

import "context"

// Recording is a room recording in progress.
type Recording struct {
	ID    string `json:"id"`
	By    User   `json:"by"` // who started it
	Since int64  `json:"since"`
	// Transcript means that it will be transcribed when it ends.
	Transcript bool `json:"transcript"`
}

// RecordedTalk describes the ZIP file of a room recording. To fetch it as one mixed Ogg Opus file with
// [HTTP.Download], append "/mix" to the file's ID.
type RecordedTalk struct {
	Duration int64             `json:"duration"`
	End      string            `json:"end"` // "stopped", "empty", "long", "full", "lost"
	Speakers []RecordedSpeaker `json:"speakers"`
	Turns    PartOfFile        `json:"turns"` // JSON: each speaker's speech intervals
	// Transcript is "pending", "ready" or "failed", or empty if the host chose none. See [HTTP.Transcript].
	Transcript string `json:"transcript"`
}

// RecordedSpeaker is one audio track of a recording.
type RecordedSpeaker struct {
	User   User       `json:"user"`
	Screen bool       `json:"screen"` // the track is screen-share audio
	Spoken int64      `json:"spoken"`
	Sound  PartOfFile `json:"sound"` // Ogg Opus; all tracks start at the same instant
}

// PartOfFile is a byte range of a file. To fetch it with [HTTP.Download], append "/parts/turns" to the file's ID, or
// "/parts/" and the speaker's zero-based index.
type PartOfFile struct {
	Name   string `json:"name"`
	Offset int64  `json:"offset"`
	Size   int64  `json:"size"`
}

// Record starts or stops recording the current room, which must be persistent. It requires a host or admin. The
// finished recording is posted to the room's conversation.
func (c *Client) Record(ctx context.Context, recording bool) error {
	return c.Call(ctx, "record", object{"recording": recording}, nil)
}
