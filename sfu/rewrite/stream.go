package rewrite

import (
	"math/bits"
	"time"
)

const (
	// clockRate is the RTP clock rate of Opus at any sampling rate (RFC 7587, section 4.1).
	clockRate = 48000

	// pause is the idle time after which a slot's timestamps jump to the clock. Before it, the jitter buffer still
	// holds audio and a jump would be concealed; after it, any time not skipped would be.
	pause = 150 * time.Millisecond
	// Maximum drift of a source's timestamps from the clock, after a pause and at any time. The first corrects sound
	// card clock skew during silence. The second exceeds any network delay, and catches timestamps that jump or freeze
	// during silence.
	maxDriftAfterPause = clockRate / 5
	maxDrift           = clockRate

	// seam is how much later than due another speaker's first packet may be and still follow the last one without a gap.
	seam = clockRate / 100
	// leadDecay divides the passing time, to forget a lead at about the pace of a receiver: 20 ms in 2 s.
	leadDecay = 100
)

// Stream rewrites the sequence numbers and timestamps of one slot. It is confined to the sending goroutine.
//
// It adds an offset, chosen at each source switch, to the source's timestamps. If the slot's last packet is recent, the
// new one follows it seamlessly. Otherwise the timestamp comes from the clock and is always later than the last.
// Browsers thus conceal nothing but the pause itself.
//
// A browser measures jitter against the earliest packet of the last 2 s, and keeps its buffer that large for much longer
// (libwebrtc's neteq/packet_arrival_history.cc and underrun_optimizer.cc). So a new speaker is never stamped as later
// than the previous one was: the clock moves ahead by the stream's lead.
type Stream struct {
	anchor   int64 // RTP timestamp at anchorAt
	anchorAt time.Duration
	lead     int64 // of the earliest recent packet over the clock

	started     bool
	source      uint64
	interrupted bool  // see Interrupt
	offset      int64 // from source to slot numbers, for packets after the newest
	aligned     int64 // slot number of the first packet since the last timestamp resync

	// The newest packet: outgoing number and timestamp, incoming timestamp and duration, and send time.
	newest    int64
	timestamp int64
	incoming  uint32
	duration  int64
	sentAt    time.Duration
	// Bit i is set if the source packet i before the newest was merged into its predecessor, and so has no slot number.
	merged uint64

	// The previous source and its last number, so that its late packets do not switch the slot back.
	previous       uint64
	previousNewest int64
}

// NewStream returns a Stream that starts at seq, and at timestamp at time now. Both should be random (RFC 3550, section
// 5.1).
func NewStream(now time.Duration, seq uint16, timestamp uint32) *Stream {
	return &Stream{anchor: int64(timestamp), anchorAt: now, newest: int64(seq) - 1}
}

// Next returns the outgoing sequence number and timestamp for a packet. A packet from a different source switches the
// slot. now is the send time on NewStream's clock. ok is false if the packet predates the switch or is a late one of
// the previous source.
//
// A merged packet takes one sequence number, and later timestamps continue as if its parts had been sent separately, so
// a slot can alternate between merged and plain packets at any time.
func (s *Stream) Next(now time.Duration, p Packet) (seq uint16, timestamp uint32, ok bool) {
	begun := now - time.Duration(p.Span)*time.Second/clockRate // start of the first merged part
	switch number := p.Number + s.offset; {
	case !s.started || p.Source != s.source || s.interrupted:
		seq, timestamp, ok = s.switchSource(begun, p)
	case number > s.newest:
		seq, timestamp, ok = s.send(begun, p, number, s.follow(begun, p, number))
	default:
		return s.late(p)
	}
	if ok && p.Merged > 0 {
		s.offset -= int64(p.Merged)
		s.merged = s.merged<<p.Merged | newerThan(int64(p.Merged))
		s.timestamp += int64(p.Span)
		s.incoming += p.Span
		s.sentAt = now
	}
	return seq, timestamp, ok
}

// Interrupt records that packets of the source are left out on purpose. The next one is treated as another
// speaker's, so that they look neither like loss nor like jitter.
func (s *Stream) Interrupt() { s.interrupted = true }

// late rewrites an out-of-order packet, preserving the reordering.
func (s *Stream) late(p Packet) (seq uint16, timestamp uint32, ok bool) {
	behind := s.newest - s.offset - p.Number
	if p.Merged > 0 || behind >= reorderWindow || s.merged>>behind&1 != 0 {
		return 0, 0, false
	}
	number := s.newest - behind + int64(bits.OnesCount64(s.merged&newerThan(behind)))
	return uint16(number), uint32(s.timestamp) + p.Timestamp - s.incoming, number >= s.aligned
}

// switchSource switches to p's source, unless p is a late packet of the previous one.
func (s *Stream) switchSource(now time.Duration, p Packet) (seq uint16, timestamp uint32, ok bool) {
	next := s.newest + 1
	at := s.clock(now)
	if s.started {
		if p.Source == s.previous && p.Number <= s.previousNewest ||
			p.Source == s.source && p.Number+s.offset <= s.newest {
			return 0, 0, false
		}
		s.previous, s.previousNewest = s.source, s.newest-s.offset
		at = s.timestamp + s.duration
		if paused := now-s.sentAt >= pause; paused || s.interrupted {
			if s.anchor, s.lead = s.anchor+s.lead, 0; paused || s.clock(now) > at+seam {
				at = max(at, s.clock(now))
			}
		}
	}
	s.started, s.interrupted = true, false
	s.source, s.offset = p.Source, next-p.Number
	s.aligned, s.merged = next, 0
	return s.send(now, p, next, at)
}

// follow returns the timestamp for a newer packet of the same source.
func (s *Stream) follow(now time.Duration, p Packet, number int64) int64 {
	steps := number - s.newest
	advance := int64(int32(p.Timestamp - s.incoming))
	own := s.timestamp + advance
	allowed := int64(maxDrift)
	if advance-steps*s.duration >= samples(pause) {
		allowed = maxDriftAfterPause
	}
	drift := own - s.clock(now)
	if advance > 0 && -allowed <= drift && drift <= allowed {
		return own
	}
	joined := s.join(now, steps)
	if joined != own {
		s.aligned = number
	}
	return joined
}

// join returns the timestamp for a packet, steps after the newest, whose own cannot be used: contiguous, or from the
// clock after a pause.
func (s *Stream) join(now time.Duration, steps int64) int64 {
	next := s.timestamp + steps*s.duration
	if now-s.sentAt >= pause {
		return max(next, s.clock(now))
	}
	return next
}

func (s *Stream) send(now time.Duration, p Packet, number, timestamp int64) (uint16, uint32, bool) {
	s.merged <<= number - s.newest
	s.lead = max(timestamp-s.clock(now), s.lead-samples(now-s.sentAt)/leadDecay, 0)
	s.newest, s.timestamp = number, timestamp
	s.incoming, s.duration, s.sentAt = p.Timestamp, int64(p.Duration), now
	return uint16(number), uint32(timestamp), true
}

// TimestampAt returns the RTP timestamp at a given time, for sender reports (RFC 3550, section 6.4.1).
func (s *Stream) TimestampAt(now time.Duration) uint32 {
	if !s.started {
		return uint32(s.clock(now))
	}
	return uint32(s.timestamp + samples(now-s.sentAt))
}

func (s *Stream) clock(now time.Duration) int64 { return s.anchor + samples(now-s.anchorAt) }

// samples converts a duration to timestamp units. It overflows after four years.
func samples(d time.Duration) int64 { return int64(d) * (clockRate / 1000) / int64(time.Millisecond) }
