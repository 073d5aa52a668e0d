package client

// CaptionStatus describes a room in which somebody has turned captions on.
type CaptionStatus struct {
	// Transcribing means that the server sends the speakers' audio to its speech-to-text service.
	Transcribing bool `json:"transcribing"`
}
