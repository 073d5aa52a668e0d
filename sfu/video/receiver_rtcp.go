package video

import (
	"time"

	"github.com/pion/rtcp"

	"hubbub/sfu/wire"
)

const (
	// feedbackInterval is the TWCC feedback interval; browsers use 50 to 250 ms. It costs 20 packets of about 50 bytes
	// per second.
	feedbackInterval = 50 * time.Millisecond
	// nackInterval is how often the receiver scans for missing packets.
	nackInterval = 10 * time.Millisecond
	// maxFeedbackPackets limits the TWCC packets sent at a time. One covers thousands of arrivals unless their times
	// jump.
	maxFeedbackPackets = 8
)

// updateDemand notifies the client of changes in the wanted layers.
func (r *Receiver) updateDemand(now time.Duration) {
	var space [2]Layers // a camera and a screen
	changes := space[:0]
	r.mu.Lock()
	for _, s := range r.sources {
		if s.plan.Ingest {
			continue
		}
		if on, changed := s.updateDemand(now); changed || s.replaced {
			changes, s.replaced = append(changes, Layers{Source: s.plan.Kind, Wanted: on, Bitrate: s.fittedTo}), false
		}
	}
	r.mu.Unlock()
	for _, layers := range changes {
		if r.client.OnLayers != nil {
			r.client.OnLayers(layers)
		}
	}
}

// appendFeedback appends the due NACKs, PLIs and TWCC feedback.
func (r *Receiver) appendFeedback(to []rtcp.Packet, now time.Duration) []rtcp.Packet {
	r.mu.Lock()
	defer r.mu.Unlock()
	if now-r.nackScanAt >= nackInterval {
		r.nackScanAt = now
		to = r.appendRequests(to, now)
	}
	if r.twccPending && now-r.twccSentAt >= feedbackInterval {
		r.twccPending, r.twccSentAt = false, now
		packets := r.arrivals.BuildFeedbackPacket()
		to = append(to, packets[:min(len(packets), maxFeedbackPackets)]...)
	}
	return to
}

// appendRequests appends NACKs and PLIs for layers in use.
func (r *Receiver) appendRequests(to []rtcp.Packet, now time.Duration) []rtcp.Packet {
	counters := &r.client.Worker.Counters.Video
	rtt := r.client.RoundTrip()
	for _, s := range r.sources {
		for _, t := range s.streams {
			if t.ssrc == 0 {
				continue
			}
			r.missing = t.reception.AppendMissing(r.missing[:0], now, rtt)
			if t.reception.Abandoned() && s.wants(t.layer) {
				t.keyframeDue = true
			}
			if len(r.missing) > 0 && s.wants(t.layer) {
				counters.NacksOut.Add(1)
				to = append(to, &rtcp.TransportLayerNack{
					SenderSSRC: r.client.RTCPSSRC,
					MediaSSRC:  t.ssrc,
					Nacks:      rtcp.NackPairsFromSequenceNumbers(r.missing),
				})
			}
			if t.keyframeDue && t.mayRequestKeyframe(now, rtt) {
				t.keyframeDue, t.keyframeAt = false, now
				counters.KeyframeRequestsOut.Add(1)
				to = append(to, &rtcp.PictureLossIndication{SenderSSRC: r.client.RTCPSSRC, MediaSSRC: t.ssrc})
			}
		}
	}
	return to
}

// busy reports whether packets have arrived recently or feedback is due.
func (r *Receiver) busy(now time.Duration) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.twccPending {
		return true
	}
	for _, s := range r.sources {
		for _, t := range s.streams {
			if t.ssrc != 0 && (t.keyframeDue || t.meter.receivedAt > 0 && now-t.meter.receivedAt < trackIdleTimeout) {
				return true
			}
		}
	}
	return false
}

// urgent reports whether a NACK or PLI may be due soon.
func (r *Receiver) urgent() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.sources {
		for _, t := range s.streams {
			if t.ssrc != 0 && (t.keyframeDue || t.reception.Waiting()) {
				return true
			}
		}
	}
	return false
}

// AppendReports appends blocks for receiver reports about the streams with new packets.
func (r *Receiver) AppendReports(to []rtcp.ReceptionReport, now time.Duration) []rtcp.ReceptionReport {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.sources {
		for _, t := range s.streams {
			if len(to) == wire.MaxReportBlocks {
				return to
			}
			if block, ok := t.stats.Report(now); ok {
				to = append(to, block)
			}
		}
	}
	return to
}
