package audio

import (
	"sync/atomic"
	"time"

	"hubbub/sfu/rewrite"
	"hubbub/sfu/speech"
	"hubbub/sfu/track"
	"hubbub/sfu/wire"
)

const (
	// maxTapped is the capacity of a Tap: 13 seconds of six concurrent speakers. Inaudible packets may fill only half
	// of it, so open microphones cannot displace speech.
	maxTapped = 4096
	// maxLosers limits the sources that wait for DrainLosses. Others are added with their next lost packet.
	maxLosers = 512

	// A packet is audible above these levels, in -dBov, without and with the sender's voice flag.
	audibleLevel, flaggedLevel = 60, 80

	// A source's rate limit in a Tap. The burst is long enough for the backlog of a network outage.
	tapBurst       = 5 * time.Second
	maxOpusBitrate = 510 // kbit/s (RFC 6716, section 2.1.1)
	maxPacketRate  = 450 // per second; the shortest Opus frames make 400
)

// TapKind says what a Tap is for. A room has at most one of each kind.
type TapKind int

// Kinds of taps.
const (
	// RecordingTap gets all sources.
	RecordingTap TapKind = iota
	// SpeechTap gets nothing of a source after some seconds without voice.
	SpeechTap
	tapKinds
)

// Tap collects the audio of a room's clients on this node. It gets every packet of a
// publishing source from the first audible one on, whether or not the source holds a slot. Audio
// relayed from other nodes is not in it. Forwarding never blocks on it: when it is full, further
// packets are dropped and counted.
type Tap struct {
	packets *deliveryQueue
	slot    *atomic.Pointer[Tap] // in the Fanout
	epoch   time.Time            // zero of the workers' clock
	waiting atomic.Int32
	lost    atomic.Uint64
	losers  chan *track.Track // of a SpeechTap: sources that have lost an audible packet
}

// TapPacket is a packet read from a Tap.
type TapPacket struct {
	Participant string // the participant's id in the room
	Source      track.Source
	// Stream numbers the incoming streams. Sequence and Timestamp are the packet's RTP header fields,
	// which the sender chooses.
	Stream    uint64
	Sequence  uint16
	Timestamp uint32
	Arrival   time.Time
	Silent    bool   // the source has had no voice for some seconds
	Music     bool   // the source is in music mode
	Ingest    bool   // the source is a broadcast encoder, which is always in music mode
	Payload   []byte // an Opus packet
}

// Tap starts collecting the audio of local publishers, replacing any previous Tap of the kind. now is the workers' clock.
func (a *Fanout) Tap(kind TapKind, now time.Duration) *Tap {
	t := &Tap{packets: newDeliveryQueue(maxTapped), slot: &a.taps[kind], epoch: time.Now().Add(-now)}
	if kind == SpeechTap {
		t.losers = make(chan *track.Track, maxLosers)
	}
	t.slot.Store(t)
	return t
}

// Close stops collecting. Queued packets can still be read.
func (t *Tap) Close() { t.slot.CompareAndSwap(t, nil) }

// put enqueues a packet with its own reference, or returns false if the Tap is full.
func (t *Tap) put(p *Packet) bool {
	p.Retain()
	if !t.packets.put(delivery{packet: p}) {
		t.lost.Add(1)
		p.release()
		return false
	}
	t.waiting.Add(1)
	return true
}

// Drain removes all queued packets and calls f for each, oldest first. f must not retain the payload. Drain must not be
// called concurrently. It returns even if packets arrive faster than f takes them.
func (t *Tap) Drain(f func(TapPacket)) {
	for range maxTapped {
		d, ok := t.packets.take()
		if !ok {
			return
		}
		t.waiting.Add(-1)
		p := d.packet
		f(TapPacket{
			Participant: p.Track.Participant.ID,
			Source:      p.Track.Source,
			Stream:      p.Position.Source,
			Sequence:    uint16(p.Position.Number),
			Timestamp:   p.Position.Timestamp,
			Arrival:     t.epoch.Add(p.Arrival),
			Silent:      p.VAD.Activity == speech.Silent,
			Music:       p.music,
			Ingest:      p.ingest,
			Payload:     p.Payload(),
		})
		d.release()
	}
}

// Lost returns the number of packets dropped on overflow since the last call.
func (t *Tap) Lost() int { return int(t.lost.Swap(0)) }

// DrainLosses calls f with the participants who have lost audible packets on overflow of a SpeechTap since the last call.
// It must not be called concurrently.
func (t *Tap) DrainLosses(f func(participant string)) {
	for range len(t.losers) {
		f((<-t.losers).Participant.ID)
	}
}

// tapState is a Source's state in one Tap.
type tapState struct {
	tap *Tap // set after the source's first audible packet
	// paidUntil is when the packets so far would have been sent at the highest allowed rate.
	paidUntil time.Duration
	losing    bool // the current run of lost packets is in Tap.losers
}

func isAudible(l speech.Level) bool {
	return l.Attenuation < audibleLevel || l.Voice && l.Attenuation < flaggedLevel
}

// isTapped reports whether a Tap needs a packet with this level.
func (s *Source) isTapped(level speech.Level) bool {
	for kind := range tapKinds {
		if tap := s.client.Fanout.taps[kind].Load(); tap != nil && (s.tapStates[kind].tap == tap || isAudible(level)) {
			return true
		}
	}
	return false
}

// record copies a packet into the room's taps, if there are any.
func (s *Source) record(now time.Duration, h *wire.Header, t *track.Track, vad speech.VADResult) {
	for kind := range tapKinds {
		if tap := s.client.Fanout.taps[kind].Load(); tap == nil || kind == SpeechTap && vad.Activity == speech.Silent {
			s.tapStates[kind].tap = nil
		} else {
			s.recordTo(tap, &s.tapStates[kind], now, h, t, vad)
		}
	}
}

func (s *Source) recordTo(
	tap *Tap, state *tapState, now time.Duration, h *wire.Header, t *track.Track, vad speech.VADResult,
) {
	audible := isAudible(h.Level) && (h.Level.Present || len(h.Payload) > dtxPayload)
	if !audible && (state.tap != tap || tap.waiting.Load() >= maxTapped/2) {
		return
	}
	state.tap = tap
	if !state.allow(now, len(h.Payload), s.bitrateCap()) {
		return
	}
	p := NewPacket(h.Payload)
	p.Arrival, p.Track, p.VAD, p.music, p.ingest = now, t, vad, s.music.Load(), s.Plan.Ingest
	p.Position = rewrite.Packet{Source: s.stream, Number: int64(h.Seq), Timestamp: h.Timestamp}
	if tap.put(p) {
		state.losing = false
	} else if audible && !state.losing {
		select {
		case tap.losers <- t:
			state.losing = true
		default:
		}
	}
	p.release()
}

// allow enforces the room's bitrate cap (0: none), so that one source cannot exhaust the Tap or the recording quota.
func (t *tapState) allow(now time.Duration, size, bitrateCap int) bool {
	if bitrateCap == 0 {
		bitrateCap = maxOpusBitrate
	}
	cost := max(time.Duration(size)*time.Second/time.Duration(allowedByteRate(bitrateCap)), time.Second/maxPacketRate)
	until := max(t.paidUntil, now) + cost
	if until-now > tapBurst {
		return false
	}
	t.paidUntil = until
	return true
}
