package sfu

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/sfu/audio"
	"hubbub/sfu/track"
	"hubbub/sfu/video"
)

// Router forwards one room's media on this node, from publishers to subscribers' slots. It is safe for concurrent use.
type Router struct {
	sfu         *SFU
	audioFanout *audio.Fanout
	videoFanout *video.Fanout
	clipFeeds   atomic.Int32 // feeds that take clips

	mu          sync.Mutex
	closed      bool
	registry    *track.Registry
	subscribers []*subscriber
	relays      []*Relay
	feeds       []*Feed
	merging     bool // listeners may get merged packets; see package audio
	mixing      bool // runMix is running
}

// Attachment describes a peer's identity and publish permissions in a room.
type Attachment struct {
	// Participant is the participant's ID in the room. A participant may have two peers attached while one replaces the
	// other. The newer takes over with its first packet, and they never hear each other.
	Participant string
	// CSRC identifies the participant in RTP packets. It must be non-zero and unique in the room.
	CSRC uint32
	// Publishing and VideoPublishing are the initial values for Peer.SetPublishing and Peer.SetVideoPublishing.
	Publishing, VideoPublishing bool
	// Loopback also sends the peer its own audio, for echo tests.
	Loopback bool
	// OnSlots, if not nil, is called in order with the slots that have changed. It runs on an SFU goroutine and must
	// not block. It is not called for changes made by Attach: read Peer.Slots afterwards.
	OnSlots func(changed []Slot)
	// OnExcess, if not nil, is called periodically with the room's bitrate cap in kbit/s while the peer exceeds it. The
	// rules of OnSlots apply.
	OnExcess func(bitrateCap int)
	// OnLayers, if not nil, is called when other layers are wanted from the peer's camera or screen. At first all are. The
	// rules of OnSlots apply.
	OnLayers func(Layers)
	// Watch is the initial value for Peer.Watch.
	Watch []Watch
}

func newRouter(s *SFU) *Router {
	s.rooms.Add(1)
	r := &Router{
		sfu:         s,
		audioFanout: audio.NewFanout(),
		videoFanout: video.NewFanout(),
		registry:    track.NewRegistry(),
	}
	if s.cfg.MergeAbove > 0 {
		r.audioFanout.MergeUnderOverload(&s.group.Overloaded)
	}
	return r
}

// Attach adds a peer to the room. If it has enough audio slots for all other sources, each is assigned on return.
// Attach returns ErrAttached if the peer is already in a room, and ErrClosed if the peer or router is closed.
func (r *Router) Attach(p *Peer, a Attachment) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case p.ended || r.closed:
		return fmt.Errorf("attach %s: %w", a.Participant, ErrClosed)
	case p.router != nil:
		return fmt.Errorf("attach %s: %w", a.Participant, ErrAttached)
	}
	p.router, p.audio.Fanout, p.video.Fanout = r, r.audioFanout, r.videoFanout
	p.idle.Stop()
	p.SetPublishing(a.Publishing)
	p.SetVideoPublishing(a.VideoPublishing)

	s := newSubscriber(p, r.registry.Join(a.Participant, a.CSRC), r.registry.Generation(), a.Loopback)
	s.audio.Configure(p.plan.Slots) // safe: the worker cannot see these slots yet
	if previous := p.subscriber.Load(); previous != nil {
		p.worker.Do(func() { s.audio.Continue(previous.audio) })
	}
	s.video.Watch(a.Watch)
	p.watchesNone = a.Watch != nil && len(a.Watch) == 0
	r.subscribers = append(r.subscribers, s)
	p.subscriber.Store(s)
	p.video.Subscriber.Store(s.video)
	r.configure(s)
	s.listen(&a)
	return nil
}

// renegotiated applies a peer's new m-lines. The caller holds p.mu.
func (r *Router) renegotiated(p *Peer) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if s := p.subscriber.Load(); slices.Contains(r.subscribers, s) {
		p.worker.Do(func() { s.audio.Configure(p.plan.Slots) })
		r.configure(s)
	}
}

// configure applies a peer's m-lines to the room. Its sources get slots before their packets are accepted. Its own
// slots are filled; the audio ones must already be configured. The caller holds Peer.mu and r.mu.
func (r *Router) configure(s *subscriber) {
	p := s.peer
	inputs := make([]*track.Input, 0, len(p.sources)+len(p.videoSources))
	for _, source := range p.sources {
		inputs = append(inputs, &source.Input)
	}
	for _, source := range p.videoSources {
		inputs = append(inputs, &source.Input)
	}
	for _, f := range s.inputs {
		if !slices.Contains(inputs, f) {
			r.registry.RemoveInput(f)
		}
	}
	for _, f := range inputs {
		if !slices.Contains(s.inputs, f) {
			r.registry.AddInput(s.participant, f, s.generation)
		}
	}
	s.inputs = inputs
	s.video.Configure(p.plan.VideoSlots)
	p.updateWatching()
	r.updateFanout()
	for _, f := range inputs {
		f.Activate()
	}
	if len(p.plan.VideoSlots) > 0 {
		r.videoFanout.Join(r.sfu.group.Now(), s.video)
	} else {
		r.videoFanout.Leave(s.video)
	}
}

// updateFanout ends tracks without inputs, publishes the current subscribers and relays to the workers, and fills
// slots. The caller holds r.mu.
func (r *Router) updateFanout() {
	for _, t := range r.registry.Prune() {
		if t.Source.IsVideo() {
			r.videoFanout.End(r.sfu.group.Now(), t)
		} else {
			r.audioFanout.Remove(t)
		}
	}
	slots := make([]*audio.Slots, 0, len(r.subscribers))
	for _, s := range r.subscribers {
		slots = append(slots, s.audio)
	}
	relays := make(map[audio.Sink]*audio.Queue, len(r.relays))
	for _, l := range r.relays {
		relays[l.link] = l.link.Worker
	}
	for _, f := range r.feeds {
		relays[f.audio] = f.audio.Queue
	}
	r.audioFanout.Update(slots, relays, r.registry.Tracks)
	r.updateMerging()
}

// updateMerging enables merged packets above Config.MergeAbove subscribers, with 20% hysteresis. The caller holds r.mu.
func (r *Router) updateMerging() {
	threshold := r.sfu.cfg.MergeAbove
	if r.merging {
		threshold -= threshold / 5
	}
	r.merging = r.sfu.cfg.MergeAbove > 0 && len(r.subscribers) > threshold
	r.audioFanout.SetMerging(r.merging)
}

// detach removes a peer from the room. Its transport is closed, or its media is no longer forwarded.
func (r *Router) detach(s *subscriber) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if i := slices.Index(r.subscribers, s); i >= 0 {
		r.subscribers = slices.Delete(r.subscribers, i, i+1)
		for _, f := range s.inputs {
			r.registry.RemoveInput(f)
		}
		r.registry.Leave(s.participant)
		r.videoFanout.Leave(s.video)
		s.end()
		r.updateFanout()
	}
}

// SetBitrateCap sets the maximum bitrate per audio source in kbit/s; 0 means unlimited.
func (r *Router) SetBitrateCap(kbit int) { r.audioFanout.SetBitrateCap(kbit) }

// SetPublic says whether the room has a working listen link; see [video.Fanout.SetPublic].
func (r *Router) SetPublic(public bool) { r.videoFanout.SetPublic(public) }

// Speakers returns the IDs of the participants, local or relayed, with voice activity within the given time.
func (r *Router) Speakers(within time.Duration) (speaking []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	since := int64(r.sfu.group.Now() - within)
	for _, t := range r.registry.Tracks {
		if at := t.VoicedAt.Load(); t.Source == track.Microphone && at > 0 && at >= since {
			speaking = append(speaking, t.Participant.ID)
		}
	}
	return speaking
}

// IsConnecting reports whether a peer of this node is attached, but cannot receive media yet.
func (r *Router) IsConnecting() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.ContainsFunc(r.subscribers, func(s *subscriber) bool { return !s.peer.client.Connected.Load() })
}

// Close detaches all peers, without closing them, and closes the relays.
func (r *Router) Close() {
	r.mu.Lock()
	subscribers, relays := slices.Clone(r.subscribers), slices.Clone(r.relays)
	closed := r.closed
	r.closed = true
	r.mu.Unlock()
	if closed {
		return
	}
	for _, s := range subscribers {
		r.detach(s)
	}
	for _, l := range relays {
		l.Close()
	}
	r.sfu.rooms.Add(-1)
}
