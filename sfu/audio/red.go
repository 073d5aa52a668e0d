package audio

import (
	"encoding/binary"

	"hubbub/sfu/bandwidth"
	"hubbub/sfu/wire"
)

const (
	redDistance = bandwidth.MaxRedundancy
	// Limits of the block header fields (RFC 2198, section 3).
	maxBlockLength = 1<<10 - 1
	maxBlockOffset = 1<<14 - 1
	// maxREDBlocks limits the blocks of a received packet. libwebrtc sends at most nine redundant ones.
	maxREDBlocks = 10
)

// redFrame is a block of a received RED packet.
type redFrame struct {
	offset  uint32 // how much older than the packet it is, in RTP timestamp units
	payload []byte
}

// parseRED appends the blocks of a RED payload, the primary one last. They alias b. ok is false if it is malformed, has
// more than maxREDBlocks, or holds another payload type than opus.
func parseRED(to []redFrame, b []byte, opus uint8) (frames []redFrame, ok bool) {
	const follows, headerLength = 0x80, 4
	headers := 0
	for headers < len(b) && b[headers] == follows|opus {
		headers += headerLength
	}
	if headers >= len(b) || b[headers] != opus || headers/headerLength >= maxREDBlocks {
		return nil, false
	}
	rest := b[headers+1:]
	for at := 0; at < headers; at += headerLength {
		header := binary.BigEndian.Uint32(b[at:])
		length := int(header & maxBlockLength)
		if length > len(rest) {
			return nil, false
		}
		to = append(to, redFrame{offset: header >> 10 & maxBlockOffset, payload: rest[:length]})
		rest = rest[length:]
	}
	return append(to, redFrame{payload: rest}), true
}

// redEncoder encodes a stream as RED (RFC 2198).
type redEncoder struct {
	older  [redDistance]redBlock // newest first
	buffer []byte
}

type redBlock struct {
	timestamp uint32
	payload   []byte
}

// encode returns a RED payload with payload and up to distance predecessors, all of payload type opus. The result is
// valid until the next call. ok is false if no redundant block is available or fits.
func (r *redEncoder) encode(timestamp uint32, payload []byte, opus, distance uint8) (all []byte, ok bool) {
	all = r.buffer[:0]
	var repeated [redDistance][]byte // oldest first, in header order
	count, length := 0, 1+len(payload)
	for i := range distance {
		b := &r.older[distance-1-i]
		offset := timestamp - b.timestamp
		added := 4 + len(b.payload)
		if len(b.payload) == 0 || len(b.payload) > maxBlockLength || offset == 0 || offset > maxBlockOffset ||
			length+added > wire.MaxPayload {
			continue
		}
		all = append(all, 0x80|opus, uint8(offset>>6), uint8(offset<<2)|uint8(len(b.payload)>>8), uint8(len(b.payload)))
		repeated[count] = b.payload
		count++
		length += added
	}
	all = append(all, opus)
	for _, b := range repeated[:count] {
		all = append(all, b...)
	}
	all = append(all, payload...)
	r.buffer = all
	r.remember(timestamp, payload)
	return all, count > 0
}

func (r *redEncoder) remember(timestamp uint32, payload []byte) {
	last := r.older[redDistance-1].payload
	copy(r.older[1:], r.older[:])
	r.older[0] = redBlock{timestamp, append(last[:0], payload...)}
}
