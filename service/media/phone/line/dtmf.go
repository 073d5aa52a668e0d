package line

import (
	"encoding/binary"
	"slices"
	"time"
)

// Keys are the keys of a phone, in the order of their event codes (RFC 4733, section 3.2).
const Keys = "0123456789*#"

const (
	eventSize = 4
	endFlag   = 0x80
	// pressTimeout ends a press whose final packets were all lost. Updates arrive every 50 ms or sooner.
	pressTimeout = 200 * time.Millisecond
	// minPressInterval is the shortest time from one press to the next, in milliseconds.
	minPressInterval = 60
	// rememberedPresses is the number of presses whose late retransmissions are recognized.
	rememberedPresses = 8
)

// event is a packet of a telephone event.
type event struct {
	code         byte
	marker, ends bool
	timestamp    uint32
	duration     int
	at           time.Time
}

// pressDetector turns the packets of telephone events into one key per press.
//
// By RFC 4733, the packets of a press share a timestamp and the first has the marker bit. It relies on neither alone:
// gateways advance the timestamp within a press, give all presses the same, and set the marker always or never.
type pressDetector struct {
	starts []event // the first packets of the last presses
	last   event
}

// isNewer reports whether a timestamp is later than that of the last event.
func (d *pressDetector) isNewer(timestamp uint32) bool {
	return len(d.starts) == 0 || int32(timestamp-d.last.timestamp) > 0
}

// observe returns the key that a packet starts to press, or 0.
func (d *pressDetector) observe(a *arrival) byte {
	if len(a.Payload) < eventSize || int(a.Payload[0]) >= len(Keys) {
		return 0
	}
	e := event{
		code: a.Payload[0], marker: a.Marker, ends: a.Payload[1]&endFlag != 0, timestamp: a.Timestamp,
		duration: int(binary.BigEndian.Uint16(a.Payload[2:])), at: a.at,
	}
	if e.timestamp != d.last.timestamp && !e.marker && slices.ContainsFunc(d.starts, func(start event) bool {
		return start.timestamp == e.timestamp && start.code == e.code
	}) {
		return 0 // of an earlier press
	}
	if len(d.starts) > 0 && e.code == d.last.code && !d.pressesAgain(e, a.format.clockRate) {
		e.ends = e.ends || d.last.ends
		d.last = e
		return 0
	}
	if len(d.starts) == rememberedPresses {
		d.starts = slices.Delete(d.starts, 0, 1)
	}
	d.starts, d.last = append(d.starts, e), e
	return Keys[e.code]
}

// pressesAgain reports whether a packet of the last key belongs to a new press.
func (d *pressDetector) pressesAgain(e event, clockRate int) bool {
	last, step := d.last, int(int32(e.timestamp-d.last.timestamp))
	paused := e.at.Sub(last.at) >= pressTimeout
	switch {
	case last.ends && !e.ends:
		return step != 0 || e.marker || paused || e.duration <= d.starts[len(d.starts)-1].duration
	case last.ends: // a retransmission, unless the rest of a press was lost
		return step >= max(last.duration, clockRate*minPressInterval/1000) || e.marker && paused
	case step == 0:
		return (e.marker || paused) && e.duration < last.duration
	}
	// The end was lost, or a long press continues with a new timestamp (section 2.5.1.3).
	return (e.marker && last.duration > 0 || paused) && e.duration <= last.duration
}
