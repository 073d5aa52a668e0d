package video

import (
	"slices"
	"sync"
	"time"

	"github.com/pion/interceptor/pkg/twcc"
	"github.com/pion/rtcp"

	"hubbub/sfu/metrics"
	"hubbub/sfu/sdp"
	"hubbub/sfu/track"
	"hubbub/sfu/video/encoding"
	"hubbub/sfu/wire"
)

const (
	// maxTransportLeap is the largest jump in transport-wide sequence numbers before the TWCC recorder is reset. A
	// legitimate sender jumps only after an outage of seconds, which need not be reported per packet.
	maxTransportLeap = 4096
)

// Receiver receives a publisher's video, detects loss and generates its RTCP feedback.
//
// Its lock is a leaf lock, taken by the receiving goroutine, the Scheduler, and subscribers requesting keyframes.
type Receiver struct {
	client *Client

	mu          sync.Mutex
	sources     []*Source
	bindings    map[uint32]binding // by SSRC; at most two for each stream of the sources
	arrivals    *twcc.Recorder     // nil until the first packet with a TWCC sequence number
	last        uint16             // the last transport-wide number
	twccPending bool               // there are arrivals not yet reported by TWCC
	transit     wire.Transit       // of video
	twccSentAt  time.Duration
	nackScanAt  time.Duration // time of the last NACK scan
	missing     []uint16      // scratch space
}

// binding maps an SSRC to a stream.
type binding struct {
	stream *stream
	rtx    bool // it is the RTX SSRC (RFC 4588)
}

func newReceiver(c *Client) *Receiver {
	return &Receiver{client: c, bindings: make(map[uint32]binding)}
}

// configure applies and returns the sources of an answer, reusing unchanged ones.
func (r *Receiver) configure(plans []sdp.VideoSource) []*Source {
	r.mu.Lock()
	defer r.mu.Unlock()
	old := r.sources
	r.sources = make([]*Source, 0, len(plans))
	for _, plan := range plans {
		var source *Source
		for _, s := range old {
			if s.plan.Equal(plan) {
				source = s
			}
		}
		if source == nil {
			source = newSource(r, plan)
			source.replaced = slices.ContainsFunc(old, func(s *Source) bool { return s.plan.Kind == plan.Kind })
		}
		r.sources = append(r.sources, source)
	}
	for ssrc, b := range r.bindings {
		if !slices.Contains(r.sources, b.stream.source) {
			delete(r.bindings, ssrc)
		}
	}
	for _, s := range r.sources {
		if slices.Contains(old, s) {
			continue
		}
		for i, named := range s.plan.SSRCs {
			if i < len(s.streams) {
				r.bind(named.Primary, binding{s.streams[i], false})
				r.bind(named.RTX, binding{s.streams[i], true})
			}
		}
	}
	return r.sources
}

// bind gives a stream an SSRC, which replaces its former one.
func (r *Receiver) bind(ssrc uint32, b binding) {
	if ssrc == 0 {
		return
	}
	for other, bound := range r.bindings {
		if bound == b {
			delete(r.bindings, other)
		}
	}
	r.bindings[ssrc] = b
	if !b.rtx {
		b.stream.begin(ssrc, r.client.Worker.Streams.Add(1))
	}
}

// find returns the binding of a packet's SSRC, binding a new one by its MID and RID.
func (r *Receiver) find(h *wire.VideoHeader) (binding, bool) {
	if b, ok := r.bindings[h.SSRC]; ok {
		return b, true
	}
	for _, s := range r.sources {
		if t, rtx, ok := s.match(h, len(r.sources) == 1); ok && h.SSRC != 0 {
			b := binding{t, rtx}
			r.bind(h.SSRC, b)
			return b, true
		}
	}
	return binding{}, false
}

// unpublish ends the sources' tracks without waiting for trackIdleTimeout.
func (r *Receiver) unpublish() {
	r.mu.Lock()
	sources := r.sources
	r.mu.Unlock()
	for _, s := range sources {
		for _, t := range s.streams {
			t.gop.reset()
		}
		if t := s.Input.Track(); t != nil && t.Release(&s.Input) {
			r.client.Fanout.End(r.client.Worker.Now(), t)
		}
	}
}

// Receive handles a packet with a video payload type and distributes it.
func (r *Receiver) Receive(now time.Duration, packet []byte, ids wire.ExtensionIDs) {
	counters := &r.client.Worker.Counters
	h, ok := wire.ParseVideo(packet, ids)
	if !ok || len(h.Payload) > wire.MaxPayload {
		counters.Drop(metrics.Malformed)
		return
	}
	counters.Video.PacketsIn.Add(1)
	counters.Video.BytesIn.Add(uint64(len(h.Payload)))
	if !r.client.Publishing.Load() {
		counters.Drop(metrics.Muted)
		return
	}
	p, cause := r.buildPacket(now, &h)
	r.client.schedule()
	if p == nil {
		if cause != metrics.None {
			counters.Drop(cause)
		}
		return
	}
	r.client.Fanout.Distribute(now, p)
}

// buildPacket returns the packet to forward, or nil for probe padding, malformed packets and duplicates.
func (r *Receiver) buildPacket(now time.Duration, h *wire.VideoHeader) (*Packet, metrics.Cause) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if h.Numbered {
		r.record(now, h)
	}
	b, ok := r.find(h)
	if !ok {
		return nil, metrics.Unexpected
	}
	t, s := b.stream, b.stream.source
	codec, rtx, ok := s.codec(h.PayloadType)
	c := s.Input.Track()
	switch {
	case !ok || rtx != b.rtx || c == nil || t.ssrc == 0:
		return nil, metrics.Unexpected
	case !c.Accept(&s.Input):
		return nil, metrics.Superseded
	}
	seq, payload := h.Seq, h.Payload
	if rtx {
		if seq, payload, ok = encoding.DecapsulateRTX(h.Payload); !ok || len(payload) == 0 {
			return nil, metrics.None // probe padding
		}
		r.client.Worker.Counters.Video.RtxIn.Add(1)
	} else {
		t.stats.Observe(now, &h.Header, 0)
	}
	return t.buildPacket(now, c, codec, seq, payload, h)
}

// record records an arrival for TWCC feedback.
func (r *Receiver) record(now time.Duration, h *wire.VideoHeader) {
	leap := int16(h.TransportWide - r.last)
	if r.arrivals == nil || leap > maxTransportLeap || leap < -maxTransportLeap {
		// The recorder needs memory for all numbers between the first and the last one.
		r.arrivals = twcc.NewRecorder(r.client.RTCPSSRC)
	}
	r.arrivals.Record(h.SSRC, h.TransportWide, now.Microseconds())
	r.last, r.twccPending = h.TransportWide, true
}

// buildPacket validates an original or retransmitted packet and returns the packet to forward.
func (t *stream) buildPacket(
	now time.Duration, c *track.Track, codec encoding.Codec, seq uint16, payload []byte, h *wire.VideoHeader,
) (*Packet, metrics.Cause) {
	var info encoding.FrameInfo
	if len(payload) > 0 { // an empty one is padding, which has a sequence number too
		var ok bool
		if info, ok = encoding.Inspect(codec, payload); !ok {
			return nil, metrics.Malformed
		}
	}
	number, ok := t.numbers.Unwrap(seq)
	if !ok {
		return nil, metrics.Duplicate
	}
	fresh, late := t.reception.Observe(now, number, info.Keyframe)
	if !fresh {
		return nil, metrics.Duplicate
	}
	if t.reception.Waiting() {
		t.source.receiver.client.hurry()
	}
	t.meter.observe(now, len(payload)+packetOverhead, &info, h.Timestamp)
	t.cadence.observe(codec, h.Timestamp, info.Keyframe)
	if h.Marker && c.Source == track.Screen {
		c.StalledUntil.Store(max(int64(now+t.meter.stall(t.assumedRate())), c.StalledUntil.Load()))
	}
	if info.Keyframe {
		t.keyframeDue, t.keyframe = false, h.Timestamp
		if info.Width > 0 {
			t.width, t.height = info.Width, info.Height
		}
	}
	if len(payload) > 0 && !late && (h.Timestamp == t.keyframe || now-t.meter.frameAt >= slowFrame) {
		t.source.busyAt = now
	}
	p := NewPacket(payload)
	p.Packet = encoding.Packet{
		Source: t.id, Codec: codec, Number: number, Timestamp: h.Timestamp, Marker: h.Marker, Late: late,
		Info: info, Captured: t.source.receiver.captured(now, &t.clock, h.Timestamp),
	}
	p.Track, p.Sender, p.Layer = c, t.source.receiver.client.Client, t.layer
	p.Orientation, p.Oriented = h.Orientation, h.Oriented
	if t.gop != nil {
		t.gop.add(p, t.source.receiver.client.Fanout)
	}
	return p, metrics.None
}

// captured returns Packet.Captured for a frame with that timestamp.
func (r *Receiver) captured(now time.Duration, clock *encoding.Clock, timestamp uint32) time.Duration {
	at, ok := clock.At(timestamp)
	if !ok {
		return now
	}
	r.transit.Observe(now, now-at)
	if transit, ok := r.client.AudioTransit.Value(); ok {
		return at + transit
	}
	transit, _ := r.transit.Value()
	return at + transit
}

// HandleSenderReport records the RTP-to-NTP mapping of a sender report.
func (r *Receiver) HandleSenderReport(now time.Duration, report *rtcp.SenderReport) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if b, ok := r.bindings[report.SSRC]; ok && !b.rtx {
		b.stream.stats.HandleSenderReport(now, report)
		b.stream.clock.Observe(report.NTPTime, report.RTPTime)
	}
}
