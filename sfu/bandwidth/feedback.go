package bandwidth

import (
	"time"

	"github.com/pion/rtcp"
)

const (
	referenceUnit = 64 * time.Millisecond // unit of TransportLayerCC.ReferenceTime
	// clockJump is the maximum difference between consecutive reference times. More indicates a long pause or a reset
	// of the receiver's clock.
	clockJump = 10 * time.Second
)

// report is the feedback for one packet in the history.
type report struct {
	packet  *sentPacket
	arrival time.Duration // receiver's clock; valid only if arrived
	arrived bool
}

// feedbackReader parses TWCC feedback into per-packet reports.
type feedbackReader struct {
	reports   []report // from the last feedback
	started   bool
	reference uint32        // 24 bits
	base      time.Duration // unwrapped value of reference
}

// read fills r.reports in sequence number order. restarted is true if the arrival times are not comparable with earlier
// feedback.
func (r *feedbackReader) read(f *rtcp.TransportLayerCC, h *history) (restarted bool, err error) {
	r.reports = r.reports[:0]
	if f.PacketStatusCount == 0 || int(f.PacketStatusCount) > maxHistory {
		return false, ErrMalformed
	}
	base, restarted := r.unwrap(f.ReferenceTime)
	cursor := statusCursor{
		reader:  r,
		history: h,
		number:  f.BaseSequenceNumber,
		left:    int(f.PacketStatusCount),
		deltas:  f.RecvDeltas,
		clock:   base,
	}
	for _, chunk := range f.PacketChunks {
		switch c := chunk.(type) {
		case *rtcp.RunLengthChunk:
			if c == nil {
				return false, ErrMalformed
			}
			for range min(int(c.RunLength), cursor.left) {
				if !cursor.status(c.PacketStatusSymbol) {
					return false, ErrMalformed
				}
			}
		case *rtcp.StatusVectorChunk:
			if c == nil {
				return false, ErrMalformed
			}
			for _, symbol := range c.SymbolList[:min(len(c.SymbolList), cursor.left)] {
				if !cursor.status(symbol) {
					return false, ErrMalformed
				}
			}
		default:
			return false, ErrMalformed
		}
	}
	if cursor.left > 0 {
		return false, ErrMalformed
	}
	r.started, r.reference, r.base = true, f.ReferenceTime, base
	return restarted, nil
}

// unwrap unwraps a 24-bit reference time, which wraps after twelve days.
func (r *feedbackReader) unwrap(reference uint32) (base time.Duration, restarted bool) {
	steps := int32((reference-r.reference)<<8) >> 8
	ahead := time.Duration(steps) * referenceUnit
	if !r.started || ahead > clockJump || ahead < -clockJump {
		return time.Duration(reference&0xffffff) * referenceUnit, true
	}
	return r.base + ahead, false
}

// statusCursor iterates over the packets of one feedback message.
type statusCursor struct {
	reader  *feedbackReader
	history *history
	number  uint16
	left    int
	deltas  []*rtcp.RecvDelta
	clock   time.Duration
}

// status consumes the next packet's status symbol. It returns false if the receive delta is missing.
func (c *statusCursor) status(symbol uint16) bool {
	packet := c.history.find(c.number)
	c.number++
	c.left--
	arrived := symbol == rtcp.TypeTCCPacketReceivedSmallDelta || symbol == rtcp.TypeTCCPacketReceivedLargeDelta
	if arrived {
		if len(c.deltas) == 0 || c.deltas[0] == nil {
			return false
		}
		c.clock += time.Duration(c.deltas[0].Delta) * time.Microsecond
		c.deltas = c.deltas[1:]
	}
	// The fourth symbol means received without a delta: neither a loss nor a usable sample.
	if packet != nil && (arrived || symbol == rtcp.TypeTCCPacketNotReceived) {
		c.reader.reports = append(c.reader.reports, report{packet, c.clock, arrived})
	}
	return true
}
