package encoding

import "time"

const (
	clockRate = 90_000 // clock rate of RTP timestamps of video, in Hz

	// minFrameStep is the minimum timestamp increase on a stream switch. Decoders distinguish frames by timestamp.
	minFrameStep = clockRate / 1000
	// maxDeviation is how far a new stream's first timestamp may be from the one extrapolated from the previous stream.
	// Beyond it, a sender's clock is wrong.
	maxDeviation = clockRate

	// layerSwitchTimeout is how long to wait for a temporal layer switch point before requesting a keyframe. Most
	// senders have one about every 250 ms.
	layerSwitchTimeout = 3 * time.Second
)

// Stream rewrites successive incoming streams into one continuous RTP stream for a video slot. It takes 12 KB and is
// not safe for concurrent use.
//
// Layer and source switches happen at a keyframe; the previous stream continues until then. Temporal layers are added
// at switch points and dropped at any frame.
//
// Dropped packets leave no sequence number gaps. Packets lost upstream have a number reserved, so the receiver NACKs
// them, and use it if they arrive late. Timestamps follow the clock across switches.
//
// Receivers also check for gaps in VP8 picture IDs (libwebrtc's RtpVp8RefFinder waits for a missing one) and for a VP9
// ID's position in the group of pictures. VP8 IDs are therefore renumbered without dropped pictures, and VP9 IDs get a
// constant offset per stream.
type Stream struct {
	wanted   uint64 // the target stream; 0: none
	temporal uint8  // target temporal layer of the current stream
	next     uint8  // target temporal layer after a pending switch

	segments [2]segment
	active   int  // index of the latest segment
	live     bool // the active segment is being forwarded

	// Whether and since when a target temporal layer awaits a switch point, and whether that timed out.
	short      bool
	shortSince time.Duration
	starved    bool

	// The last sequence number and IDs sent, the newest timestamp and when it was processed, and the timestamp at time
	// 0.
	number    uint16
	picture   uint16
	tl0       uint8
	begun     bool
	timestamp uint32
	decidedAt time.Duration
	anchor    uint32
}

// NewStream returns the Stream of a slot. number is the sequence number of its first packet, and
// timestamp belongs to time 0 of the caller's clock. Both should be random (RFC 3550, section 5.1).
func NewStream(number uint16, timestamp uint32) *Stream {
	return &Stream{number: number - 1, anchor: timestamp}
}

// Want sets the target stream (Packet.Source) and temporal layer. A new stream takes over at its next keyframe; until
// then the current one continues. Temporal layers are dropped from the next frame and added at a switch point. Want is
// cheap and idempotent. A source of 0 is equivalent to Pause.
func (s *Stream) Want(source uint64, temporal uint8) {
	if source == 0 {
		s.Pause()
		return
	}
	s.wanted, s.next = source, temporal
	if current, ok := s.Current(); ok && current == source {
		s.temporal = temporal
	} else {
		s.clearShortage()
	}
}

// Replace changes the target stream but not its layers, for a stream that moved to another connection. It does nothing
// if there is no target.
func (s *Stream) Replace(source uint64) {
	if s.wanted != 0 && s.wanted != source {
		s.wanted = source
		s.clearShortage()
	}
}

// Pause stops forwarding immediately, until the first keyframe after the next Want.
func (s *Stream) Pause() {
	s.wanted = 0
	s.Break()
}

// Break records that packets of the current stream were skipped for good, making later ones undecodable. Forwarding
// resumes at the target stream's next keyframe.
func (s *Stream) Break() {
	s.live = false
	s.clearShortage()
}

// Current returns the incoming stream that is sent at present. ok is false before the first one,
// and after Pause and Break.
func (s *Stream) Current() (source uint64, ok bool) {
	return s.segments[s.active].source, s.live
}

// NeedsKeyframe reports whether the slot awaits a keyframe, and from which stream: for a pending switch; after Break, a
// codec change or a large gap; or after three seconds without a temporal switch point. The caller requests keyframes
// periodically while it returns true.
func (s *Stream) NeedsKeyframe() (source uint64, ok bool) {
	if s.wanted == 0 {
		return 0, false
	}
	current, live := s.Current()
	return s.wanted, !live || current != s.wanted || s.starved
}

// Next returns a packet's outgoing header fields, or false to drop it. Call it in arrival order for the target and
// current streams, including retransmissions and padding (zero FrameInfo) but not duplicates. Packets of other streams
// are harmless. now must be monotonic.
func (s *Stream) Next(now time.Duration, p *Packet) (out Out, ok bool) {
	if s.wanted == 0 || p.Source == 0 {
		return Out{}, false
	}
	o := &s.segments[s.active]
	if s.live && p.Source == o.source && p.Number > o.newest {
		if o.is(p) && p.Number-o.newest <= maxGap {
			return s.follow(now, o, p)
		}
		s.Break() // the codec has changed, or too much is missing
	}
	if !s.live || p.Source != o.source {
		if p.Source == s.wanted && p.Info.Keyframe && !p.Late {
			return s.begin(now, p), true
		}
	}
	if o.is(p) && o.knows(p.Number) {
		return late(o, p)
	}
	if former := &s.segments[1-s.active]; former.is(p) && former.knows(p.Number) {
		return late(former, p)
	}
	return Out{}, false
}

// begin starts a new segment at the first packet of a keyframe.
func (s *Stream) begin(now time.Duration, p *Packet) Out {
	s.active = 1 - s.active
	o := &s.segments[s.active]
	o.begin(p)
	o.shift = s.advance(now, p.Captured) - p.Timestamp
	s.live, s.temporal = true, s.next
	out, _ := s.follow(now, o, p) // a keyframe is of the base layer
	out.Begins = true
	return out
}

// advance returns the timestamp for the first frame of a new stream. It follows the clock, and is
// later than all timestamps before.
func (s *Stream) advance(now, captured time.Duration) uint32 {
	timestamp := s.anchor + ticks(captured)
	if !s.begun {
		return timestamp
	}
	expected := s.timestamp + ticks(now-s.decidedAt)
	if deviation := int32(timestamp - expected); deviation > maxDeviation || deviation < -maxDeviation {
		s.anchor += expected - timestamp
		timestamp = expected
	}
	if earliest := s.timestamp + minFrameStep; int32(timestamp-earliest) < 0 {
		return earliest
	}
	return timestamp
}

// TimestampAt returns the timestamp of a frame captured now, if it is the first.
func (s *Stream) TimestampAt(now time.Duration) uint32 { return s.anchor + ticks(now) }

// ticks converts a time to units of the timestamp, modulo 2^32.
func ticks(d time.Duration) uint32 {
	return uint32(int64(d/time.Second)*clockRate + int64(d%time.Second)*clockRate/int64(time.Second))
}

// follow handles the newest packet of a segment.
func (s *Stream) follow(now time.Duration, o *segment, p *Packet) (out Out, ok bool) {
	lost := p.Number - o.newest - 1
	what := missing
	if o.fillsDropped(p) {
		what, lost = dropped, 0
	}
	for m := o.newest + 1; m < p.Number; m++ {
		if what == missing {
			s.number++
		}
		*o.seqEntry(m) = seqEntry{out: s.number, fate: what}
	}
	o.pictures.lost += lost
	begins := o.newest < o.first || p.Timestamp != o.frame
	o.newest = p.Number
	if begins {
		s.enter(now, o, p)
	}
	// Include dropped frames: packets missing before them may still arrive and be sent.
	if timestamp := p.Timestamp + o.shift; !s.begun || int32(timestamp-s.timestamp) > 0 {
		s.begun, s.timestamp = true, timestamp
	}
	s.decidedAt = now
	if !o.forwarded {
		*o.seqEntry(p.Number) = seqEntry{fate: dropped}
		return Out{}, false
	}
	s.number++
	*o.seqEntry(p.Number) = seqEntry{out: s.number, fate: sent}
	out = Out{Number: s.number, Timestamp: p.Timestamp + o.shift, Marker: p.Marker}
	// An in-order packet with an unknown picture is malformed and is sent unchanged.
	o.pictures.rewrite(&out, p)
	return out, true
}

// enter decides whether to forward a frame, on its first packet.
func (s *Stream) enter(now time.Duration, o *segment, p *Packet) {
	f := &p.Info
	o.levels.enter(p, s.temporal)
	o.frame, o.forwarded = p.Timestamp, o.decodable(p, o.levels.now())
	what := sent
	if !o.forwarded {
		what = dropped
	}
	s.picture, s.tl0 = o.pictures.enter(p, what, s.picture, s.tl0)

	switch {
	case f.Keyframe || o.levels.now() >= s.temporal:
		s.clearShortage()
	case o.forwarded || f.Temporal > s.temporal:
	case !s.short:
		s.short, s.shortSince = true, now
	case now-s.shortSince >= layerSwitchTimeout:
		s.starved = true
	}
}

// clearShortage resets the wait for a temporal switch point.
func (s *Stream) clearShortage() { s.short, s.starved = false, false }

// late handles an out-of-order packet, using its reserved sequence number if it has one.
func late(o *segment, p *Packet) (out Out, ok bool) {
	at := o.seqEntry(p.Number)
	if at.fate != missing {
		return Out{}, false
	}
	at.fate = sent
	out = Out{Number: at.out, Timestamp: p.Timestamp + o.shift, Marker: p.Marker}
	if !o.decodableLate(p) || !o.pictures.rewrite(&out, p) {
		return Out{Number: out.Number, Timestamp: out.Timestamp, Blank: true}, true
	}
	return out, true
}
