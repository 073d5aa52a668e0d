package sfu

import (
	"slices"
	"sync"

	"hubbub/internal/task"
	"hubbub/sfu/audio"
	"hubbub/sfu/track"
	"hubbub/sfu/video"
)

// subscriber is a peer's state in a room: its inputs and its slot assignment.
type subscriber struct {
	peer        *Peer
	participant *track.Participant
	generation  uint64         // increases with each attachment in the room
	inputs      []*track.Input // in the room's registry; guarded by Router.mu
	audio       *audio.Slots
	video       *video.Subscriber

	mu         sync.Mutex
	audioSlots []Slot // in m-line order
	videoSlots []Slot // in m-line order
	current    []Slot // audio, then video
	notified   []Slot // as last passed to onSlots
	onSlots    func([]Slot)
	queued     bool // queued in slotEvents

	onExcess    func(bitrateCap int)
	exceededCap int // bitrate cap to pass to onExcess; 0: no call pending

	onLayers func(Layers)
	layers   []Layers // the latest per source that is yet to be passed to onLayers
}

func newSubscriber(p *Peer, participant *track.Participant, generation uint64, loopback bool) *subscriber {
	s := &subscriber{peer: p, participant: participant, generation: generation}
	excluded := participant
	if loopback {
		excluded = nil
	}
	s.audio = audio.NewSlots(&p.audio, p.worker.Queue, excluded,
		func(audioSlots []Slot) { s.publish(&s.audioSlots, audioSlots) })
	s.video = video.NewSubscriber(&p.video, participant,
		func(videoSlots []Slot) { s.publish(&s.videoSlots, videoSlots) }, s.audioState)
	return s
}

// audioState returns the audio slots, which must not be modified.
func (s *subscriber) audioState() []Slot {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.audioSlots
}

// reportLayers schedules onLayers. It is safe for concurrent use.
func (s *subscriber) reportLayers(layers Layers) {
	s.mu.Lock()
	s.layers = append(slices.DeleteFunc(s.layers, func(l Layers) bool { return l.Source == layers.Source }), layers)
	s.mu.Unlock()
	s.peer.sfu.events.changed(s)
}

// publish stores the audio or video slots for Peer.Slots and schedules onSlots if they have changed. It is safe for
// concurrent use.
func (s *subscriber) publish(kind *[]Slot, slots []Slot) {
	s.mu.Lock()
	*kind = slots
	s.current = slices.Concat(s.audioSlots, s.videoSlots)
	s.mu.Unlock()
	s.peer.sfu.events.changed(s)
}

func (s *subscriber) state() []Slot {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.current)
}

// reportExcess schedules onExcess. It is safe for concurrent use.
func (s *subscriber) reportExcess(bitrateCap int) {
	s.mu.Lock()
	s.exceededCap = bitrateCap
	s.mu.Unlock()
	s.peer.sfu.events.changed(s)
}

// end permanently clears all slots and stops the callbacks.
func (s *subscriber) end() {
	s.video.Close()
	s.peer.worker.Do(s.audio.Close)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.onSlots, s.audioSlots, s.videoSlots, s.current, s.notified = nil, nil, nil, nil, nil
	s.onExcess, s.onLayers = nil, nil
}

// slotEvents runs the callbacks of Attachment on a dedicated goroutine, so that they never block a
// worker. Changes are coalesced: each subscriber is queued at most once.
type slotEvents struct {
	mu    sync.Mutex
	queue []*subscriber
	wake  chan struct{}
	stop  chan struct{}
	done  sync.WaitGroup
}

func newSlotEvents() *slotEvents {
	e := &slotEvents{wake: make(chan struct{}, 1), stop: make(chan struct{})}
	e.done.Go(e.run)
	return e
}

func (e *slotEvents) close() {
	close(e.stop)
	e.done.Wait()
}

// changed queues a subscriber that has unreported slot changes or another pending callback.
func (e *slotEvents) changed(s *subscriber) {
	s.mu.Lock()
	queue := !s.queued &&
		(s.exceededCap != 0 || len(s.layers) > 0 || s.onSlots != nil && !slices.Equal(s.current, s.notified))
	s.queued = s.queued || queue
	s.mu.Unlock()
	if !queue {
		return
	}
	e.mu.Lock()
	e.queue = append(e.queue, s)
	e.mu.Unlock()
	task.Wake(e.wake)
}

func (e *slotEvents) run() {
	for {
		select {
		case <-e.wake:
		case <-e.stop:
			return
		}
		e.mu.Lock()
		queue := e.queue
		e.queue = nil
		e.mu.Unlock()
		for _, s := range queue {
			s.notify()
		}
	}
}

// notify runs the pending callbacks.
func (s *subscriber) notify() {
	defer s.peer.RecoverPanic()
	if onSlots, changes := s.takeChanges(); len(changes) > 0 {
		onSlots(changes)
	}
	s.mu.Lock()
	onExcess, bitrateCap := s.onExcess, s.exceededCap
	onLayers, layers := s.onLayers, s.layers
	s.exceededCap, s.layers = 0, nil
	s.mu.Unlock()
	for _, l := range layers {
		if onLayers != nil {
			onLayers(l)
		}
	}
	if bitrateCap != 0 && onExcess != nil {
		onExcess(bitrateCap)
	}
}

// takeChanges returns the slots that have changed since the last call.
func (s *subscriber) takeChanges() (onSlots func([]Slot), changes []Slot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.queued = false
	if s.onSlots == nil {
		return nil, nil
	}
	for _, slot := range s.current {
		if !slices.Contains(s.notified, slot) {
			changes = append(changes, slot)
		}
	}
	s.notified = s.current
	return s.onSlots, changes
}

// listen sets the callbacks.
func (s *subscriber) listen(a *Attachment) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.onSlots, s.notified, s.onExcess, s.onLayers = a.OnSlots, s.current, a.OnExcess, a.OnLayers
}
