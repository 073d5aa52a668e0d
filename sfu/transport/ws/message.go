package ws

import (
	"encoding/binary"
	"fmt"
	"iter"

	"github.com/pion/rtp"

	"hubbub/sfu/port"
	"hubbub/sfu/wire"
)

const (
	// Subprotocol is the WebSocket subprotocol of a media connection.
	Subprotocol = "hubbub.media.v1"
	// MaxMessage limits a message, in bytes.
	MaxMessage = 8 << 10

	headerSize = 10
	lengthSize = 2
)

// stamp is a time on one side's clock, in milliseconds. It wraps around, and 0 means none.
type stamp uint32

// since returns the milliseconds from an earlier stamp of the same clock.
func (s stamp) since(earlier stamp) int { return int(int32(s - earlier)) }

// header starts each message.
type header struct {
	sent         stamp
	acknowledged stamp  // of the last message received
	held         uint16 // milliseconds since that was received
}

func (h header) appendTo(b []byte) []byte {
	b = binary.BigEndian.AppendUint32(b, uint32(h.sent))
	b = binary.BigEndian.AppendUint32(b, uint32(h.acknowledged))
	return binary.BigEndian.AppendUint16(b, h.held)
}

// message is a header and any number of RTP packets, each behind its length (RFC 4571, section 2).
type message struct {
	header
	body []byte
}

// parseMessage validates a message, whose body aliases b. The error is fit for a close frame.
func parseMessage(b []byte) (message, error) {
	if len(b) < headerSize {
		return message{}, fmt.Errorf("a message of %d bytes is shorter than its header", len(b))
	}
	m := message{body: b[headerSize:]}
	m.sent = stamp(binary.BigEndian.Uint32(b))
	m.acknowledged = stamp(binary.BigEndian.Uint32(b[4:]))
	m.held = binary.BigEndian.Uint16(b[8:])
	for rest := m.body; len(rest) > 0; {
		packet, after, whole := cutPacket(rest)
		switch {
		case !whole:
			return message{}, fmt.Errorf("the message ends within a packet, at byte %d", len(b))
		case len(packet) > port.MaxDatagram:
			return message{}, fmt.Errorf("a packet of %d bytes, must be at most %d", len(packet), port.MaxDatagram)
		case !wire.IsRTP(packet):
			return message{}, fmt.Errorf("the packet at byte %d is not RTP", len(b)-len(rest))
		}
		rest = after
	}
	return m, nil
}

func (m message) hasAudio() bool { return len(m.body) > 0 }

// packets yields the RTP packets of a parsed message.
func (m message) packets() iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		packet, rest, whole := cutPacket(m.body)
		for whole && yield(packet) {
			packet, rest, whole = cutPacket(rest)
		}
	}
}

func cutPacket(b []byte) (packet, rest []byte, whole bool) {
	if len(b) < lengthSize {
		return nil, nil, false
	}
	end := lengthSize + int(binary.BigEndian.Uint16(b))
	if len(b) < end {
		return nil, nil, false
	}
	return b[lengthSize:end], b[end:], true
}

// framePacket writes an RTP packet behind its length, and returns that part of buffer.
func framePacket(buffer *packetBuffer, h *rtp.Header, payload []byte) ([]byte, error) {
	size := h.MarshalSize() + len(payload)
	if size > port.MaxDatagram {
		return nil, fmt.Errorf("RTP payload too large: %d bytes", len(payload))
	}
	n, err := h.MarshalTo(buffer[lengthSize:])
	if err != nil {
		return nil, fmt.Errorf("marshal RTP header: %w", err)
	}
	copy(buffer[lengthSize+n:], payload)
	binary.BigEndian.PutUint16(buffer[:], uint16(size))
	return buffer[:lengthSize+size], nil
}

type packetBuffer [lengthSize + port.MaxDatagram]byte
