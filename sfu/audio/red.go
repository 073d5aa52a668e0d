package audio

import "hubbub/sfu/wire"

const (
	// redDistance is the number of previous packets repeated in each packet. Two recovers two consecutive losses.
	redDistance = 2
	// Limits of the block header fields (RFC 2198, section 3).
	maxBlockLength = 1<<10 - 1
	maxBlockOffset = 1<<14 - 1
)

// redEncoder encodes a stream as RED (RFC 2198).
type redEncoder struct {
	older  [redDistance]redBlock // newest first
	buffer []byte
}

type redBlock struct {
	timestamp uint32
	payload   []byte
}

// encode returns a RED payload with payload and its predecessors, all of payload type opus. The result is valid until
// the next call. ok is false if no redundant block is available or fits.
func (r *redEncoder) encode(timestamp uint32, payload []byte, opus uint8) (all []byte, ok bool) {
	all = r.buffer[:0]
	var repeated [redDistance][]byte // oldest first, in header order
	count, length := 0, 1+len(payload)
	for i := range r.older {
		b := &r.older[len(r.older)-1-i]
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
