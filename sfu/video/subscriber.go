package video

import (
	"slices"
	"sync"
	"time"

	"hubbub/sfu/bandwidth"
	"hubbub/sfu/metrics"
	"hubbub/sfu/sdp"
	"hubbub/sfu/track"
	"hubbub/sfu/video/encoding"
	"hubbub/sfu/wire"
	"hubbub/sfu/worker"
)

const (
	// allocationInterval is how often bandwidth is reallocated, in addition to whenever a video starts or ends.
	allocationInterval = 100 * time.Millisecond
	// unmeasuredRate is the fixed budget in bits per second for clients without TWCC.
	unmeasuredRate = 1_500_000
	fastLinkRate   = 25_000_000 // see AssumeFastLink

	// allTemporalLayers selects every temporal layer, including those not yet measured.
	allTemporalLayers = 1<<8 - 1
)

// Subscriber is the Sink that sends video to one peer. It holds the slots, their tracks and the selected layers. Its
// lock is taken by receiving goroutines and the Scheduler; only track inputs are called while it is held.
type Subscriber struct {
	client   *Client
	own      *track.Participant // never sent their own video
	changed  func([]track.Slot)
	counters *metrics.Worker
	fastLink bool

	mu            sync.Mutex
	ended         bool
	slots         []*slot
	twccID        uint8 // TWCC extension ID, or 0
	orientationID uint8 // orientation extension ID, or 0
	number        uint16
	writer        *writer
	estimator     *bandwidth.Estimator
	pacer         *bandwidth.Pacer[queuedPacket]
	allocator     *bandwidth.Allocator
	allocated     time.Duration // time of the last allocation
	rate          int           // bits/s that may be sent, 0 while no slot has a track

	// Scratch space.
	encodings []track.Encoding
	demands   []bandwidth.Demand
	layers    []bandwidth.Layer
}

// NewSubscriber returns the Subscriber of a client whose participant is own. changed is called with all slots whenever
// the assignment may have changed, from any goroutine and with locks held.
func NewSubscriber(c *Client, own *track.Participant, changed func([]track.Slot)) *Subscriber {
	return &Subscriber{
		client:    c,
		own:       own,
		changed:   changed,
		counters:  &c.Worker.Counters,
		allocated: -allocationInterval,
	}
}

// Configure sets the slots to those of an answer. Slots of the last answer keep their tracks.
func (s *Subscriber) Configure(plans []sdp.VideoSlot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ended {
		return
	}
	var ids wire.ExtensionIDs
	if len(plans) > 0 {
		ids = plans[0].IDs // the same in all m-lines, because of BUNDLE
	}
	if s.writer == nil || s.twccID != ids.TransportWide || s.orientationID != ids.Orientation {
		s.twccID, s.orientationID = ids.TransportWide, ids.Orientation
		s.writer = newWriter(s.twccID, s.orientationID) // a new one, as the old one may be in use
	}
	if s.estimator == nil && len(plans) > 0 {
		s.estimator = bandwidth.NewEstimator(bandwidth.Config{})
		s.pacer = bandwidth.NewPacer[queuedPacket](s.budget(s.client.Worker.Now()))
		s.allocator = bandwidth.NewAllocator()
	}
	old := s.slots
	s.slots = make([]*slot, 0, len(plans))
	for _, plan := range plans {
		i := slices.IndexFunc(old, func(t *slot) bool { return t.plan.Mid == plan.Mid && t.plan.SSRC == plan.SSRC })
		if i < 0 {
			s.slots = append(s.slots, newSlot(plan))
			continue
		}
		old[i].plan = plan
		s.slots = append(s.slots, old[i])
	}
	ended := false
	for _, t := range old {
		if !slices.Contains(s.slots, t) {
			t.end(s)
			ended = true
		}
	}
	if ended {
		s.allocate(s.client.Worker.Now()) // all remaining slots may be empty
	}
	s.publish()
}

// Close permanently frees all slots.
func (s *Subscriber) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended = true
	for _, t := range s.slots {
		t.end(s)
	}
	if s.pacer != nil {
		s.pacer.Clear(func(v queuedPacket) { v.packet.Release() })
	}
	s.slots = nil
	s.rate = 0
}

// AssignVideo implements Sink: it frees the slots of tracks that have ended, and gives free slots
// to tracks that have none.
func (s *Subscriber) AssignVideo(now time.Duration, live []*track.Track) {
	defer worker.RecoverDelivery(s.client, nil, nil)
	s.mu.Lock()
	defer s.mu.Unlock()
	changed := false
	for _, t := range s.slots {
		if c := t.occupant; c != nil && (!slices.Contains(live, c) || !t.canDecode(c)) {
			t.occupy(s, nil)
			changed = true
		}
	}
	for _, c := range live {
		if c.Participant == s.own || s.slotOf(c) != nil {
			continue
		}
		if i := slices.IndexFunc(s.slots, func(t *slot) bool { return t.occupant == nil && t.canDecode(c) }); i >= 0 {
			s.slots[i].occupy(s, c)
			changed = true
		}
	}
	if changed {
		s.allocate(now)
		s.publish()
		s.client.schedule()
	}
}

// canDecode reports whether the client supports the track's current codec.
func (t *slot) canDecode(c *track.Track) bool {
	_, ok := t.codec(encoding.Codec(c.Codec.Load()))
	return ok
}

func (s *Subscriber) slotOf(c *track.Track) *slot {
	for _, t := range s.slots {
		if t.occupant == c {
			return t
		}
	}
	return nil
}

// publish calls changed with the current content of the slots.
func (s *Subscriber) publish() {
	seen := make([]track.Slot, 0, len(s.slots))
	for _, t := range s.slots {
		slot := track.Slot{Mid: t.plan.Mid, Kind: "video"}
		if c := t.occupant; c != nil {
			slot.Participant, slot.Source = c.Participant.ID, c.Source
		}
		seen = append(seen, slot)
	}
	s.changed(seen)
}

// WriteVideo implements Sink.
func (s *Subscriber) WriteVideo(now time.Duration, p *Packet) {
	if p.Track.Participant == s.own {
		return
	}
	defer worker.RecoverDelivery(s.client, p.Sender, &p.Fault)
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.slotOf(p.Track)
	if t == nil {
		return
	}
	if _, ok := t.codec(p.Codec); !ok {
		s.counters.Drop(metrics.Unexpected)
		return
	}
	if !s.client.Connected.Load() {
		t.stream.Break()
		s.counters.Drop(metrics.Unsent)
		return
	}
	if p.Info.Keyframe && p.Layer == t.wanted.Layer && t.wanted.Stream != 0 && !t.paused &&
		p.Source != t.wanted.Stream {
		// The wanted layer now arrives over another input. Switch at this keyframe; the next allocation would be too
		// late for it.
		t.wanted.Stream = p.Source
		t.stream.Replace(p.Source)
	}
	ok := t.defersTo(now, p) || s.enqueue(now, t, p)
	s.continueReplay(now, t)
	if stream, needed := t.stream.NeedsKeyframe(); needed {
		t.occupant.RequestKeyframe(stream)
	}
	if t.used != t.using() {
		t.updateWanted(s)
	}
	if ok {
		s.client.schedule()
		s.client.dispatch(s.pacer.Wait(now))
	}
}

// enqueue passes a packet to the pacer, unless the slot's stream drops it.
func (s *Subscriber) enqueue(now time.Duration, t *slot, p *Packet) bool {
	out, ok := t.stream.Next(now, &p.Packet)
	if !ok {
		return false
	}
	t.sending = p.Layer
	p.Retain()
	if !s.pacer.Push(queuedPacket{slot: t, out: out, packet: p}, p.Length+packetOverhead) {
		// The packet already has a sequence number, so the client will NACK it. Nothing else is sent until the next
		// keyframe.
		t.history.Put(out, retainedPacket{Packet: p})
		t.stream.Break()
		s.counters.Drop(metrics.QueueFull)
	}
	return true
}

// AssumeFastLink lifts the budget of a client that lacks TWCC or RTX, and so cannot be probed. It is for restreaming
// servers, which would otherwise never get a broadcast of several Mbit/s. Call it before Configure.
func (s *Subscriber) AssumeFastLink() { s.fastLink = true }

// budget returns how many bits/s of video the client may be sent.
func (s *Subscriber) budget(now time.Duration) int {
	switch {
	case s.fastLink && (s.twccID == 0 || len(s.slots) > 0 && s.slots[0].plan.RTXSSRC == 0):
		return fastLinkRate
	case s.twccID == 0:
		return unmeasuredRate
	}
	return s.estimator.Rate(now)
}

// allocate selects the simulcast and temporal layer of each slot.
func (s *Subscriber) allocate(now time.Duration) {
	s.allocated = now
	s.demands, s.layers = s.demands[:0], s.layers[:0]
	s.encodings = s.encodings[:0]
	for i, t := range s.slots {
		if t.occupant == nil {
			continue
		}
		begin := len(s.layers)
		s.encodings = t.occupant.Encodings(now, s.encodings[:0])
		s.layers = appendQualities(s.layers, s.encodings, t.occupant.Source)
		priority := 0
		if t.occupant.Source == track.Screen {
			priority = 1
		}
		s.demands = append(s.demands, bandwidth.Demand{
			Slot:     i,
			Source:   uint64(t.occupant.Key),
			Layers:   s.layers[begin:len(s.layers):len(s.layers)],
			Priority: priority,
		})
	}
	if len(s.demands) == 0 {
		s.rate = 0
		return
	}
	s.rate = s.budget(now)
	s.pacer.SetRate(s.rate)
	allocation := s.allocator.Allocate(now, s.rate, s.demands)
	for i, choice := range allocation.Choices {
		t := s.slots[choice.Slot]
		if choice.Layer < 0 || choice.Layer >= len(s.demands[i].Layers) {
			s.pause(t, len(s.demands[i].Layers) > 0)
			continue
		}
		layer := s.demands[i].Layers[choice.Layer]
		s.encodings = t.occupant.Encodings(now, s.encodings[:0])
		for _, e := range s.encodings {
			if e.Layer == layer.Spatial {
				t.paused, t.wanted = false, e
				t.stream.Want(e.Stream, layer.Temporal)
			}
		}
		if stream, needed := t.stream.NeedsKeyframe(); needed {
			t.occupant.RequestKeyframe(stream)
		}
		t.updateWanted(s)
	}
	if s.twccID == 0 {
		return
	}
	if probe, ok := s.estimator.Probe(now, allocation.Wanted); ok {
		s.pacer.Start(probe)
		s.client.hurry()
	}
}

// pause stops a slot's video until a later keyframe. congested is set if bandwidth is the cause.
func (s *Subscriber) pause(t *slot, congested bool) {
	if congested && !t.paused {
		s.counters.Video.Pauses.Add(1)
	}
	t.paused, t.replay.active = congested, false
	t.stream.Pause()
	t.updateWanted(s)
}

// using returns the layers that are sent now, or will be after the next keyframe.
func (t *slot) using() track.LayerSet {
	var layers track.LayerSet
	if t.paused || t.wanted.Stream == 0 {
		return 0
	}
	layers = 1 << t.wanted.Layer
	if current, ok := t.stream.Current(); ok && current != t.wanted.Stream {
		layers |= 1 << t.sending
	}
	return layers
}

// updateWanted informs the slot's track of the layers in use.
func (t *slot) updateWanted(s *Subscriber) {
	if used := t.using(); used != t.used {
		t.used = used
		t.occupant.Want(s, used)
	}
}

// appendQualities appends a source's layer options, worst to best. The lowest simulcast layer may drop temporal layers.
// Higher camera layers do not, since a lower resolution at full frame rate is as good; for a screen, the higher
// resolution at half the frame rate is better.
func appendQualities(to []bandwidth.Layer, encodings []track.Encoding, kind track.Source) []bandwidth.Layer {
	for i, e := range encodings {
		top := e.Temporal - 1
		first := top
		switch {
		case i == 0:
			first = 0
		case kind == track.Screen:
			first = top - min(top, 1)
		}
		for temporal := first; temporal < top; temporal++ {
			to = append(to, bandwidth.Layer{Spatial: e.Layer, Temporal: temporal, Rate: e.Rates[temporal]})
		}
		to = append(to, bandwidth.Layer{Spatial: e.Layer, Temporal: allTemporalLayers, Rate: e.Rates[top]})
	}
	return to
}

// Budget returns the video budget in bits per second, or 0 while no slot has a track.
func (s *Subscriber) Budget() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.rate
}

// RoundTrip returns the RTT measured from TWCC feedback.
func (s *Subscriber) RoundTrip() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.estimator.RTT()
}
