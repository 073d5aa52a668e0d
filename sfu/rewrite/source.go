package rewrite

import "math/bits"

const (
	// reorderWindow is how many packets late a packet may be: over a second of audio, more than any jitter buffer
	// waits.
	reorderWindow = 64
	// maxDropout is the largest forward jump that counts as loss (RFC 3550, appendix A.1).
	maxDropout = 3000

	// Opus packet durations are multiples of 2.5 ms up to 120 ms (RFC 6716, section 2.1.4), here in 48 kHz units.
	// Clients default to 20 ms.
	durationStep    = 120
	maxDuration     = 5760
	defaultDuration = 960
)

// Packet is the position of a forwarded packet in its source's stream.
type Packet struct {
	Source    uint64 // stream ID; one participant may have several over time
	Number    int64  // counts forwarded and lost packets, but not dropped ones; does not wrap
	Timestamp uint32 // as received
	Duration  uint32 // estimated, in 48 kHz timestamp units

	// Merged is the number of following packets merged into this one, 0 to 63. Span is the timestamp offset of the last
	// of them.
	Merged, Span uint32
}

// Source numbers the packets of one incoming RTP stream (one SSRC). It is confined to the receiving goroutine.
//
// Call Forward or Drop for each packet in arrival order, or Skip for packets dropped unparsed.
type Source struct {
	id      uint64
	started bool

	// The newest packet's sequence number, raw and unwrapped.
	newestSeq uint16
	newest    int64
	// Packets dropped up to the newest; subtracted from Packet.Number.
	dropped int64
	// Bit i describes the packet i before the newest: whether it has arrived or is no longer wanted, and whether it was
	// dropped.
	seen, droppedMask uint64

	// Skip was called since the newest packet.
	skipping bool

	// After an out-of-range sequence number, its successor confirms that the stream has restarted.
	restart         uint16
	restartPossible bool

	timestamp          uint32 // of the newest packet
	duration, proposed uint32
}

// NewSource returns a Source. Every incoming stream needs a distinct id, including when a participant returns with a
// new SSRC or PeerConnection.
func NewSource(id uint64) *Source { return &Source{id: id, duration: defaultDuration} }

// Forward numbers a packet that is to be forwarded. ok is false for duplicate, too late and out-of-range packets;
// discard those without calling Drop. A stream that restarts with other sequence numbers thus loses its first packet.
func (s *Source) Forward(seq uint16, timestamp uint32) (p Packet, ok bool) {
	behind, ok := s.observe(seq, timestamp)
	if !ok {
		return Packet{}, false
	}
	newerDropped := int64(bits.OnesCount64(s.droppedMask & newerThan(behind)))
	return Packet{
		Source:    s.id,
		Number:    s.newest - behind - (s.dropped - newerDropped),
		Timestamp: timestamp,
		Duration:  s.duration,
	}, true
}

// Drop records a packet that is not forwarded, so that its absence does not look like loss. Gaps between dropped
// packets are hidden too, since they would not have been heard.
func (s *Source) Drop(seq uint16, timestamp uint32) {
	skipping := s.skipping
	s.skipping = skipping || s.started && s.droppedMask&1 != 0
	behind, ok := s.observe(seq, timestamp)
	if !ok || behind > 0 {
		s.skipping = skipping
	}
	if !ok {
		return
	}
	if s.droppedMask&newerThan(behind) != newerThan(behind) {
		return // a newer packet was already numbered with this one as lost
	}
	s.droppedMask |= 1 << behind
	s.dropped++
}

// Missed returns how many packets directly before seq have not arrived. It is 0 for a stream's first packet, after
// Skip, and for a packet that is late or out of range.
func (s *Source) Missed(seq uint16) int {
	if ahead := int(int16(seq - s.newestSeq)); s.started && !s.skipping && ahead > 0 && ahead <= maxDropout {
		return ahead - 1
	}
	return 0
}

// Seen reports whether a recent packet has arrived before, or is no longer wanted.
func (s *Source) Seen(seq uint16) bool {
	behind := s.newestSeq - seq
	return s.started && behind < reorderWindow && s.seen>>behind&1 != 0
}

// Skip records that packets with unknown sequence numbers may have been dropped, so a gap before the next packet is not
// loss.
func (s *Source) Skip() { s.skipping = true }

// observe marks a packet as seen and returns its distance behind the newest, or 0 if it is the newest.
func (s *Source) observe(seq uint16, timestamp uint32) (behind int64, ok bool) {
	if !s.started {
		s.started = true
		s.newestSeq, s.timestamp, s.seen = seq, timestamp, 1
		return 0, true
	}
	ahead := int64(int16(seq - s.newestSeq))
	switch {
	case ahead > 0 && ahead <= maxDropout:
		if ahead == 1 {
			s.learnDuration(timestamp - s.timestamp)
		}
		s.newest += ahead
		s.seen = s.seen<<ahead | 1
		s.droppedMask <<= ahead
		if missed := ahead - 1; s.skipping && missed > 0 {
			s.droppedMask |= newerThan(min(missed, reorderWindow-1)) << 1
			s.seen |= s.droppedMask
			s.dropped += missed
		}
		s.skipping = false
	case ahead <= 0 && ahead > -reorderWindow:
		bit := uint64(1) << -ahead
		if s.seen&bit != 0 {
			return 0, false
		}
		s.seen |= bit
		return -ahead, true
	case s.restartPossible && seq == s.restart:
		s.newest++
		s.seen, s.droppedMask = ^uint64(0), 0 // reject older packets, which would look new
	default:
		s.restart, s.restartPossible = seq+1, true
		return 0, false
	}
	s.newestSeq, s.timestamp, s.restartPossible = seq, timestamp, false
	return 0, true
}

// learnDuration takes the timestamp difference of two consecutive packets. DTX can inflate it, so a new duration is
// accepted only after two equal differences in a row.
func (s *Source) learnDuration(advance uint32) {
	if advance == 0 || advance > maxDuration || advance%durationStep != 0 {
		return
	}
	if advance == s.proposed {
		s.duration = advance
	}
	s.proposed = advance
}

// newerThan returns the mask of packets newer than the one at distance behind.
func newerThan(behind int64) uint64 { return 1<<behind - 1 }
