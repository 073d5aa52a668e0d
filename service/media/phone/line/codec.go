package line

import "strings"

// Codec is an audio codec of a phone call.
type Codec int

// The supported codecs, in the order in which they are offered.
const (
	Opus Codec = iota
	G722
	PCMU
	PCMA
	// Codecs is the number of codecs.
	Codecs

	// telephoneEvent is the payload format of DTMF (RFC 4733).
	telephoneEvent = Codecs
)

// String returns the codec's name in SDP.
func (c Codec) String() string {
	return [...]string{"opus", "G722", "PCMU", "PCMA", "telephone-event"}[c]
}

// ClockRate returns the rate of the codec's RTP timestamps in Hz.
func (c Codec) ClockRate() int {
	if c == Opus {
		return 48000
	}
	return 8000
}

// format is a payload type of a session description.
type format struct {
	payloadType uint8
	codec       Codec
	clockRate   int
}

// offeredFormats returns the formats of an initial offer. The static payload types are those of RFC 3551, section 6.
func offeredFormats() []format {
	return []format{
		{111, Opus, 48000}, {9, G722, 8000}, {0, PCMU, 8000}, {8, PCMA, 8000},
		{101, telephoneEvent, 8000}, {110, telephoneEvent, 48000},
	}
}

func codecNamed(name string, clockRate int) (Codec, bool) {
	for c := range telephoneEvent + 1 {
		if strings.EqualFold(name, c.String()) {
			// Some equipment gives G.722 its true sample rate.
			return c, c == telephoneEvent || c == G722 || clockRate == c.ClockRate()
		}
	}
	return 0, false
}
