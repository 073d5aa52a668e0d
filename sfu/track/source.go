package track

// Source is the kind of media that a sending m-line carries.
type Source string

// The sources defined by the protocol.
const (
	Microphone  Source = "microphone"
	Camera      Source = "camera"
	Screen      Source = "screen"
	ScreenAudio Source = "screen_audio"
)

// IsVideo reports whether the source is a camera or a screen.
func (s Source) IsVideo() bool { return s == Camera || s == Screen }

// Slot is a recvonly m-line of a client and the source it currently carries. Participant and Source are empty for a
// free slot.
type Slot struct {
	Mid         string
	Kind        string // "audio" or "video"
	Participant string
	Source      Source
	Mix         bool // it carries the room's mix instead
	Paused      PauseReason
	Delayed     bool // its screen is sent several seconds late
}

// PauseReason says why a slot's video is not being sent. It is empty while it is.
type PauseReason string

// The reasons defined by the protocol.
const (
	PausedByBandwidth PauseReason = "bandwidth"
	PausedByCodec     PauseReason = "codec"
)
