package video

import (
	"slices"
	"time"

	"github.com/pion/rtcp"
)

const (
	// maxNACKs limits the packets per NACK. Browsers request a few dozen at a time.
	maxNACKs = 256
	// A retransmission gets up to maxSpareCopies more, until the chance of losing all is residualLoss.
	maxSpareCopies = 2
	residualLoss   = 0.01
)

// ReceiveFeedback handles NACK, PLI and FIR, ignoring unknown SSRCs. RTCP goroutine only.
func (s *Subscriber) ReceiveFeedback(now time.Duration, packet rtcp.Packet) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended || s.pacer == nil {
		return
	}
	switch f := packet.(type) {
	case *rtcp.TransportLayerNack:
		s.handleNACK(now, f)
	case *rtcp.PictureLossIndication:
		s.handlePLI(now, func(ssrc uint32) bool { return f.MediaSSRC == ssrc })
	case *rtcp.FullIntraRequest:
		s.handlePLI(now, func(ssrc uint32) bool {
			return slices.ContainsFunc(f.FIR, func(entry rtcp.FIREntry) bool { return entry.SSRC == ssrc })
		})
	}
}

// handlePLI requests keyframes from the publishers of the slots whose SSRC lost matches.
func (s *Subscriber) handlePLI(now time.Duration, lost func(ssrc uint32) bool) {
	for _, t := range s.slots {
		if t.occupant == nil || !lost(t.plan.SSRC) {
			continue
		}
		s.counters.Video.KeyframeRequestsIn.Add(1)
		if _, ok := t.stream.Current(); ok && !t.keyframe.explainsPLI(now, s.pacer.Backlog(t.lane) > 0) {
			t.keyframe.requested = true
			s.requestKeyframe(now, t)
			t.replayAgain(now)
		}
	}
}

// handleNACK queues retransmissions, at most once per packet and RTT.
func (s *Subscriber) handleNACK(now time.Duration, f *rtcp.TransportLayerNack) {
	var slot *slot
	for _, t := range s.slots {
		if t.plan.SSRC == f.MediaSSRC && t.history != nil {
			slot = t
		}
	}
	if slot == nil || slot.paused {
		return
	}
	s.counters.Video.NacksIn.Add(1)
	// The client repeats a NACK after its own RTT estimate, which may be a little shorter.
	rtt := s.client.Downlink.RTT() * 3 / 4
	requested := 0
	for _, pair := range f.Nacks {
		pair.Range(func(number uint16) bool {
			requested++
			out, kept, ok := slot.history.Get(now, number, rtt)
			if ok && !slot.keyframe.isObsolete(now, number) {
				s.resend(queuedPacket{slot: slot, out: out, packet: kept.Packet, rtx: true})
			}
			return requested < maxNACKs
		})
		if requested >= maxNACKs {
			break
		}
	}
	s.client.schedule()
	s.client.dispatch(s.pacer.Wait(now))
}

// resend queues a retransmission and its spare copies, as far as the pacer takes them.
func (s *Subscriber) resend(v queuedPacket) {
	copies := 1
	if v.slot.plan.RTXSSRC != 0 { // otherwise SRTP drops a copy as a replay, and it is reported as lost
		copies += s.spareCopies
	}
	for range copies {
		if s.pacer.PushRTX(v, v.packet.Length+packetOverhead) {
			v.packet.Retain()
		}
	}
}

// spareCopies returns how many more copies of a retransmission to send, given the random loss, the budget and the rate of
// the video. A lost retransmission stalls the picture: a browser that does not know the RTT repeats its NACK only after
// 100 ms (kDefaultRtt in libwebrtc's nack_requester.cc). Copies use only bandwidth that the layers have left.
func spareCopies(loss float64, budget, used int) (spare int) {
	for lost := loss; lost > residualLoss && spare < maxSpareCopies; lost *= loss {
		if float64(used)*(1+float64(spare+2)*loss) > float64(budget) {
			break
		}
		spare++
	}
	return spare
}
