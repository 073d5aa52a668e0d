package audio

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"

	"hubbub/sfu/metrics"
	"hubbub/sfu/rewrite"
	"hubbub/sfu/sdp"
	"hubbub/sfu/speech"
	"hubbub/sfu/track"
	"hubbub/sfu/wire"
	"hubbub/sfu/worker"
)

const (
	// senderReportInterval is the recommended minimum RTCP interval (RFC 3550, section 6.2).
	senderReportInterval = 5 * time.Second
	// warmUpPeriod is how long a new stream gets plain packets. A browser that starts with merged ones conceals audio
	// until its jitter buffer has adapted.
	warmUpPeriod = time.Second
)

// Slots are a subscriber's audio slots. They are confined to the client's worker.
type Slots struct {
	// Per-packet fields come first, to minimize cache misses in large rooms.
	Selection
	client      *Client
	queue       *Queue
	streams     []*slotStream // by slot; allocated on first send, as most slots stay unused
	fitMerged   bool          // every slot's maxptime permits merged packets
	takesMerged bool          // streams get merged packets once warmed up
	warmingUp   bool          // at least one stream is warming up
	mix         mixState

	floor *speech.Assigner // the speakers that a congested link has room for; nil while there is no limit

	slots      []sdp.Slot
	reportedAt time.Duration // time of the last sender reports
	changed    func([]track.Slot)

	// Used by Fanout.Update: whether the slots are registered, and whether they were filled since the last Configure.
	registered, filled bool
}

// NewSlots returns the slots of a client. Tracks of own, the client's participant, are excluded. changed is called on
// the worker with all slots whenever the assignment may have changed.
func NewSlots(c *Client, l *Queue, own *track.Participant, changed func([]track.Slot)) *Slots {
	return &Slots{
		Selection: NewSelection(own, 0),
		client:    c,
		queue:     l,
		changed:   changed,
		mix:       mixState{phase: int(l.subscribed.Add(1) % MixPhases)},
	}
}

// slotStream is the outgoing RTP stream of a slot, which is a recvonly m-line of the client.
type slotStream struct {
	rewriter rewrite.Stream

	packets, octets uint32 // for sender reports
	sentAt          time.Duration
	warmUpEnd       time.Duration
	warmingUp       bool   // still gets plain packets
	newest          uint16 // highest sequence number sent

	// From the SDP answer.
	payloadType, levelID uint8
	redType              uint8 // 0: RED not negotiated
	transportID          uint8 // 0: TWCC not negotiated
	ssrc                 uint32

	stats *SlotStats
	red   *redEncoder // allocated on first use
}

func newSlotStream(now time.Duration, plan *sdp.Slot, stats *SlotStats) *slotStream {
	s := &slotStream{
		rewriter: *rewrite.NewStream(now, wire.InitialSeq(), rand.Uint32()),
		sentAt:   -time.Hour,
		stats:    stats,
	}
	s.warmingUp, s.warmUpEnd = true, now+warmUpPeriod
	s.applyPlan(plan)
	return s
}

// applyPlan sets the negotiated header fields.
func (s *slotStream) applyPlan(plan *sdp.Slot) {
	s.ssrc, s.payloadType, s.levelID, s.redType = plan.SSRC, plan.PayloadType, plan.LevelID, plan.REDType
	s.transportID = plan.TransportID
}

// Configure applies the slots of an answer. Existing slots keep their streams and tracks. The next Fanout.Update fills
// free ones.
func (s *Slots) Configure(plans []sdp.Slot) {
	s.filled = false
	old, streams := s.slots, s.streams
	s.slots, s.streams = slices.Clone(plans), make([]*slotStream, len(plans))
	s.fitMerged = !slices.ContainsFunc(
		plans,
		func(plan sdp.Slot) bool { return plan.MaxDuration != 0 && plan.MaxDuration < MergedDuration },
	)
	s.mix.fits = !slices.ContainsFunc(
		plans,
		func(plan sdp.Slot) bool { return plan.MaxDuration != 0 && plan.MaxDuration < MixDuration },
	)
	kept := true
	for i := range plans {
		at := slices.IndexFunc(old, func(o sdp.Slot) bool { return o.Mid == plans[i].Mid })
		if at >= 0 && streams[at] != nil {
			s.streams[i] = streams[at]
			s.streams[i].applyPlan(&plans[i])
		}
		kept = kept && (i >= len(old) || at == i)
	}
	if kept && len(plans) >= len(old) {
		s.assigner.Grow(len(plans))
	} else {
		// M-lines were removed, which is rare. Clear all slots; speakers win new ones with their next packets.
		s.Clear(len(plans))
	}
	s.publish()
}

// Close releases all slots. Their streams remain for Continue.
func (s *Slots) Close() {
	s.Clear(0)
	s.slots = nil
}

// Continue takes over the streams of the client's closed slots in its previous room. SRTP must not repeat a sequence
// number of an SSRC (RFC 3711, section 9.1).
func (s *Slots) Continue(closed *Slots) {
	for _, stream := range closed.streams {
		if i := slices.IndexFunc(
			s.slots,
			func(p sdp.Slot) bool { return stream != nil && p.SSRC == stream.ssrc },
		); i >= 0 {
			stream.rewriter.Interrupt()
			s.streams[i], s.warmingUp = stream, true
		}
	}
	s.mix.number, closed.streams = closed.mix.number, nil
}

// mayFill reports whether there may be enough slots for all tracks. Unlike most methods, Fanout.Update may call it off
// the worker.
func (s *Slots) mayFill(tracks []*track.Track) bool {
	return len(tracks) <= len(s.slots)+sdp.MaxSources
}

func (s *Slots) fill(tracks []*track.Track) {
	if s.Selection.Fill(tracks) {
		s.publish()
	}
}

func (s *Slots) remove(t *track.Track) {
	if s.floor != nil {
		s.floor.Remove(t.Key)
	}
	if s.Selection.Remove(t) {
		s.publish()
	}
}

// updateMode chooses plain or merged packets, and must be called while the merger holds none. Merged packets go to
// clients that do not publish, and so will not notice the delay, and whose loss is low enough to tolerate gaps twice as
// long.
func (s *Slots) updateMode(now time.Duration) {
	s.takesMerged = s.mayTakeMerged()
	if !s.warmingUp {
		return
	}
	s.warmingUp = false
	for _, stream := range s.streams {
		if stream != nil {
			stream.warmingUp = stream.warmingUp && now < stream.warmUpEnd
			s.warmingUp = s.warmingUp || stream.warmingUp
		}
	}
}

func (s *Slots) mayTakeMerged() bool {
	return s.fitMerged && !s.client.MaySpeak() && !s.client.Loss.Heavy()
}

// wantsPlain reports whether any slot gets plain packets.
func (s *Slots) wantsPlain() bool { return !s.takesMerged || s.warmingUp }

// getsPlain reports whether the client gets plain packets of t.
func (s *Slots) getsPlain(t *track.Track) bool {
	if !s.takesMerged || !s.warmingUp {
		return !s.takesMerged
	}
	i := s.assigner.Find(t.Key)
	return i >= 0 && s.streams[i] != nil && s.streams[i].warmingUp
}

// prefetch loads the state that forward needs. See Queue.prefetch.
func (s *Slots) prefetch() int {
	sum := s.assigner.Prefetch()
	if s.client.MaySpeak() || !s.client.Connected.Load() {
		sum++
	}
	for _, stream := range s.streams {
		if stream == nil {
			break
		}
		sum += int(stream.newest)
	}
	if last := len(s.streams) - 1; s.mix.on && last >= 0 && s.streams[last] != nil {
		sum += int(s.streams[last].newest)
	}
	return sum
}

// deliver sends the client its part of a delivery. A stream switches between plain and merged packets only after a
// delivery that drains the merger, so no audio is lost or duplicated.
func (s *Slots) deliver(now time.Duration, d *delivery) {
	if d.merged == nil {
		if !d.plainOnly || s.getsPlain(d.packet.Track) {
			s.forward(now, d.packet)
		}
		return
	}
	for p := d.merged; p != nil; p = p.next {
		switch {
		case !s.getsPlain(p.Track):
			s.forward(p.Arrival, p) // timed as if it had not been held
		case d.packet != nil && d.packet.Track == p.Track:
			s.forward(now, d.packet)
		}
	}
}

// forward sends p if its track has or wins a slot.
func (s *Slots) forward(now time.Duration, p *Packet) {
	defer worker.RecoverDelivery(s.client, p.Sender, &p.Fault)
	if p.Track.Participant == s.own || p.Track.IsGone() || s.client.ignores(p.Track.Participant) {
		return
	}
	if s.client.mutesScreen(p.Track) {
		s.remove(p.Track) // which also makes its return a switch, and not loss
		return
	}
	counters := &s.queue.Counters
	i, switched, ok := s.Assign(now, p)
	if !ok {
		counters.Drop(metrics.NotSelected)
		return
	}
	if switched {
		counters.Switches.Add(1)
		s.publish()
	}
	if !s.client.Connected.Load() {
		counters.Drop(metrics.Unsent)
		return
	}
	if s.mix.shown && i == len(s.slots)-1 {
		s.hideMix()
	}
	stream := s.streamOf(now, i)
	admitted, won := s.admit(now, p)
	if !admitted {
		stream.rewriter.Interrupt()
		counters.Drop(metrics.Congested)
		return
	}
	if switched || won {
		stream.rewriter.Interrupt() // which also rejects the packets that it has sent already
		p.ReplayOnset(func(earlier *Packet) { s.send(now, stream, earlier) })
	}
	s.send(now, stream, p)
}

// send sends a packet in a slot's stream.
func (s *Slots) send(now time.Duration, stream *slotStream, p *Packet) {
	counters := &s.queue.Counters
	seq, timestamp, ok := stream.rewriter.Next(now, p.Position)
	if !ok {
		counters.Drop(metrics.Late)
		return
	}
	header := s.queue.headers.build(stream, p)
	header.SequenceNumber, header.Timestamp = seq, timestamp
	payload := p.Payload()
	if s.transmit(now, stream, header, payload, p.Position.Span+p.Position.Duration) && p.Position.Merged > 0 {
		counters.Merged.Add(1)
	}
}

// streamOf returns a slot's stream, which starts with its first packet.
func (s *Slots) streamOf(now time.Duration, slot int) *slotStream {
	if s.streams[slot] == nil {
		s.streams[slot], s.warmingUp = newSlotStream(now, &s.slots[slot], s.client.statsFor(s.slots[slot].SSRC)), true
	}
	return s.streams[slot]
}

// transmit sends and counts a packet with that many samples, and reports whether it was sent.
func (s *Slots) transmit(
	now time.Duration,
	stream *slotStream,
	header *rtp.Header,
	payload []byte,
	samples uint32,
) bool {
	counters := &s.queue.Counters
	if plan := s.client.Downlink.Audio(); plan.Measured {
		header, payload = s.measure(stream, header, payload, samples, plan.Redundancy)
	}
	if err := s.client.Transport.SendRTP(header, payload); err != nil {
		counters.Drop(metrics.Unsent)
		return false
	}
	stream.count(header.SequenceNumber)
	stream.octets += uint32(len(payload))
	stream.sentAt = now
	counters.PacketsOut.Add(1)
	counters.BytesOut.Add(uint64(len(payload)))
	return true
}

// count records a sent packet and any sequence numbers skipped before it.
func (s *slotStream) count(seq uint16) {
	step := int16(seq - s.newest)
	if s.packets > 0 && step != 1 {
		s.stats.missing.Add(uint32(max(step, 0) - 1)) // a late packet decrements the count
	}
	if s.packets == 0 || step > 0 {
		s.newest = seq
	}
	s.packets++
}

// publish calls changed with the current slot assignment.
func (s *Slots) publish() {
	slots := make([]track.Slot, len(s.slots))
	for i, slot := range s.slots {
		slots[i] = track.Slot{Mid: slot.Mid, Kind: "audio"}
		if s.mix.shown && i == len(s.slots)-1 {
			slots[i].Mix = true
		} else if t := s.occupant(i); t != nil {
			slots[i].Participant, slots[i].Source = t.Participant.ID, t.Source
		}
	}
	s.changed(slots)
}

// AppendReports appends sender reports for recently active slots, when due.
func (s *Slots) AppendReports(to []rtcp.Packet, now time.Duration) []rtcp.Packet {
	if now-s.reportedAt < senderReportInterval {
		return to
	}
	s.reportedAt = now
	for _, stream := range s.streams {
		if stream == nil || now-stream.sentAt >= wire.ActiveFor {
			continue
		}
		to = append(to, &rtcp.SenderReport{
			SSRC: stream.ssrc, NTPTime: wire.NTPTime(s.queue.WallClock(now)), RTPTime: stream.rewriter.TimestampAt(now),
			PacketCount: stream.packets, OctetCount: stream.octets,
		})
	}
	return to
}
