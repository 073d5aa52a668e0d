package video

import (
	"slices"
	"sync"
	"time"

	"hubbub/sfu/bandwidth"
	"hubbub/sfu/metrics"
	"hubbub/sfu/sdp"
	"hubbub/sfu/track"
	"hubbub/sfu/wire"
	"hubbub/sfu/worker"
)

const (
	// Frames are left out while the backlog exceeds these. A camera always gets minCameraBacklog bytes, which hold a small
	// keyframe at any rate. A page of text takes seconds on a slow link.
	maxCameraBacklog = 1500 * time.Millisecond
	minCameraBacklog = 48 << 10
	maxScreenBacklog = 6 * time.Second
	// staleBacklog is the backlog beyond which packets are discarded once a keyframe or a pause has made them obsolete.
	staleBacklog = 500 * time.Millisecond
)

// Subscriber is the Sink that sends video to one peer. It holds the slots, their tracks and the selected layers. Its
// lock is taken by receiving goroutines and the Scheduler; only track inputs are called while it is held.
type Subscriber struct {
	interest   interest
	client     *Client
	own        *track.Participant // never sent their own video
	changed    func([]track.Slot)
	audioSlots func() []track.Slot
	counters   *metrics.Worker
	fastLink   bool

	mu            sync.Mutex
	ended         bool
	slots         []*slot
	watched       map[watchKey]choice            // nil: automatic selection
	keyframes     map[*track.Track]time.Duration // when each track's keyframe quota is whole again
	twccID        uint8                          // TWCC extension ID, or 0
	orientationID uint8                          // orientation extension ID, or 0
	writer        *writer
	pacer         *bandwidth.Pacer[queuedPacket]
	allocator     *bandwidth.Allocator
	allocated     time.Duration // time of the last allocation
	rate          int           // bits/s that may be sent, 0 while no slot has a track
	spareCopies   int           // of each retransmission

	// Scratch space.
	chosen  []choice
	demands []bandwidth.Demand
	layers  []bandwidth.Layer
}

// NewSubscriber returns the Subscriber of a client whose participant is own. changed is called with all slots whenever
// the assignment may have changed, and audioSlots returns the client's audio slots. Both are called from any goroutine
// and with locks held.
func NewSubscriber(
	c *Client, own *track.Participant, changed func([]track.Slot), audioSlots func() []track.Slot,
) *Subscriber {
	return &Subscriber{
		client:     c,
		own:        own,
		changed:    changed,
		audioSlots: audioSlots,
		counters:   &c.Worker.Counters,
		allocated:  -allocationInterval,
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
	if s.pacer == nil && len(plans) > 0 {
		s.pacer = bandwidth.NewPacer[queuedPacket](0)
		s.keyframes = make(map[*track.Track]time.Duration)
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
		s.updateInterest()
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

// WriteVideo implements Sink.
func (s *Subscriber) WriteVideo(now time.Duration, p *Packet) {
	if s.interest.mayWant(p) || p.Info.Keyframe {
		s.forward(now, p)
	}
}

func (s *Subscriber) forward(now time.Duration, p *Packet) {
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
	if p.Info.Keyframe && p.Layer != t.wanted.Layer && now-t.offeredAt[p.Layer] >= time.Second {
		// The layer may have just started. Choosing it any later would cost another keyframe.
		t.offeredAt[p.Layer] = now
		s.allocate(now)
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
	s.updateWanted(t)
	s.requestKeyframe(now, t)
	if ok {
		s.client.schedule()
		s.client.dispatch(s.pacer.Wait(now))
	}
}

// enqueue passes a packet to the pacer, unless the slot's stream drops it. A frame that has begun is always completed.
func (s *Subscriber) enqueue(now time.Duration, t *slot, p *Packet) bool {
	current, live := t.stream.Current()
	begins := live && p.Source == current && int32(p.Timestamp-t.frame) > 0
	if begins && !p.Info.Keyframe && s.isBehind(t) {
		t.stream.Break()
		t.keyframe.behind = current
		s.counters.Drop(metrics.QueueFull)
	}
	out, ok := t.stream.Next(now, &p.Packet)
	if !ok {
		return false
	}
	if begins || out.Begins {
		t.sending, t.frame = p.Layer, p.Timestamp
		if p.Info.Keyframe {
			s.discardBacklog(t, p.Source == current)
			if t.lane == bandwidth.Live && (!live || p.Source != current) {
				t.keyframe.restart, t.keyframe.restartUntil = out.Number, now+obsoleteFor
			}
			t.keyframe.keyframeQueued(out.Timestamp, p.Source == t.wanted.Stream)
		}
	}
	p.Retain()
	if !s.pacer.Push(t.lane, queuedPacket{slot: t, out: out, packet: p}, p.Length+packetOverhead) {
		// The packet already has a sequence number, so the client will NACK it. Nothing else is sent until the next
		// keyframe.
		t.history.Put(out, retainedPacket{Packet: p})
		t.stream.Break()
		t.keyframe.behind = p.Source
		s.counters.Drop(metrics.QueueFull)
	}
	return true
}

// isBehind reports whether the backlog is too long for another frame of the slot.
func (s *Subscriber) isBehind(t *slot) bool {
	backlog := s.pacer.Backlog(t.lane)
	if t.lane == bandwidth.Bulk {
		return backlog > maxScreenBacklog
	}
	return backlog > maxCameraBacklog && backlog.Seconds()*float64(s.rate) > 8*minCameraBacklog
}

// discardBacklog drops the slot's queued packets if they are stale. finish keeps the rest of the frame that is being
// sent, without which frequent keyframes would cut each other off.
func (s *Subscriber) discardBacklog(t *slot, finish bool) {
	if s.pacer.Backlog(t.lane) <= staleBacklog {
		return
	}
	t.keyframe.queued = false
	s.pacer.Remove(t.lane, func(v queuedPacket) bool {
		if v.slot != t || finish && v.out.Timestamp == t.sent.Timestamp {
			return false
		}
		v.packet.Release()
		s.counters.Drop(metrics.QueueFull)
		return true
	})
}
