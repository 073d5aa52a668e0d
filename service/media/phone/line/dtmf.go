package line

import (
	"slices"
	"time"

	"hubbub/sfu/wire"
)

// Keys are the keys of a phone, in the order of their event codes (RFC 4733, section 3.2).
const Keys = "0123456789*#"

const (
	eventSize = 4
	endFlag   = 0x80
	// pressTimeout ends a press whose final packets were all lost. Updates arrive every 50 ms or sooner.
	pressTimeout = 200 * time.Millisecond
)

// pressDetector turns the packets of telephone events into one key per press. The packets of a press share a timestamp.
// The marker bit is not required, since the first packet may be lost and some gateways never set it.
type pressDetector struct {
	recent []uint32 // timestamps of the last presses, against late retransmissions
	event  byte
	open   bool // the last press has not ended
	seenAt time.Time
}

// observe returns the key that a packet starts to press, or 0.
func (d *pressDetector) observe(now time.Time, h *wire.Header) byte {
	if len(h.Payload) < eventSize || int(h.Payload[0]) >= len(Keys) {
		return 0
	}
	event, ends := h.Payload[0], h.Payload[1]&endFlag != 0
	if i := slices.Index(d.recent, h.Timestamp); i >= 0 {
		if i == len(d.recent)-1 {
			d.open, d.seenAt = d.open && !ends, now
		}
		return 0
	}
	// A long press continues with a new timestamp (section 2.5.1.3).
	continues := d.open && event == d.event && !h.Marker && now.Sub(d.seenAt) < pressTimeout
	const remembered = 8
	if len(d.recent) == remembered {
		d.recent = slices.Delete(d.recent, 0, 1)
	}
	d.recent, d.event, d.open, d.seenAt = append(d.recent, h.Timestamp), event, !ends, now
	if continues {
		return 0
	}
	return Keys[event]
}
