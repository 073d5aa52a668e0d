package audio

import (
	"slices"
	"sync/atomic"
	"time"

	"hubbub/sfu/track"
)

// Fanout holds the subscribers of a room's audio, grouped by worker: client slots and relays to other nodes. The list
// is copy-on-write, so forwarding takes no lock.
type Fanout struct {
	groups     atomic.Pointer[[]*subscriberGroup]
	merging    atomic.Bool   // because of the room's size
	overloaded *atomic.Int32 // see MergeUnderOverload; may be nil
	bitrateCap atomic.Int32  // kbit/s per source; 0: unlimited
	merger     merger
	taps       [tapKinds]atomic.Pointer[Tap] // nil unless recording or transcribing
	filled     []*track.Track                // tracks of the last fill; accessed only by Update and Remove
	mixing     atomic.Bool                   // between DistributeMix and EndMix
	mixChanges atomic.Uint64                 // increases when subscribers have entered or left the mix
}

// subscriberGroup holds the subscribers on one worker.
type subscriberGroup struct {
	fanout *Fanout
	queue  *Queue
	slots  []*Slots
	relays []Sink

	// Caches of listenersOf and separate. Worker only.
	phases     [MixPhases][]*Slots
	unmixed    []*Slots
	mixChanges uint64

	// Cache of the slots that get unmerged packets. Worker only.
	plain      []*Slots
	plainValid bool

	// See countListeners.
	listeners atomic.Int32
	countAt   time.Duration // worker only
}

// Sink passes a room's audio to another node or to a Feed's consumer. All methods are called on its worker.
type Sink interface {
	// WriteAudio is called for every packet in the room, including those the sink itself received.
	WriteAudio(now time.Duration, p *Packet)
	// FillAudio is called with the available tracks, and RemoveAudio with a track that has ended.
	FillAudio(tracks []*track.Track)
	RemoveAudio(t *track.Track)
}

// NewFanout returns a Fanout without subscribers.
func NewFanout() *Fanout {
	a := &Fanout{}
	a.merger.fanout = a
	a.groups.Store(new([]*subscriberGroup))
	return a
}

// SetMerging sets whether listen-only subscribers may get merged packets.
func (a *Fanout) SetMerging(merging bool) { a.merging.Store(merging) }

// MergeUnderOverload also allows merged packets while a count of overloaded workers is positive. Call it before use.
func (a *Fanout) MergeUnderOverload(overloaded *atomic.Int32) { a.overloaded = overloaded }

const (
	// minListeners is the number of subscribers with merged packets from which merging saves more than it costs. A 1:1
	// call never has as many.
	minListeners  = 3
	countInterval = 500 * time.Millisecond
)

func (a *Fanout) isOverloaded() bool { return a.overloaded != nil && a.overloaded.Load() > 0 }

func (a *Fanout) isMerging() bool {
	if a.merging.Load() || !a.isOverloaded() {
		return a.merging.Load()
	}
	listeners := int32(0)
	for _, l := range *a.groups.Load() {
		listeners += l.listeners.Load()
	}
	return listeners >= minListeners
}

// countListeners counts, during an overload, the subscribers that could take merged packets.
func (l *subscriberGroup) countListeners(now time.Duration) {
	if !l.fanout.isOverloaded() || now < l.countAt {
		return
	}
	listeners := int32(0)
	for _, s := range l.slots {
		if s.mayTakeMerged() {
			listeners++
		}
	}
	l.listeners.Store(listeners)
	l.countAt = now + countInterval
}

// SetBitrateCap sets the maximum bitrate per source in kbit/s; 0 means unlimited. Excess packets are dropped, so a
// flooding publisher degrades only its own audio.
func (a *Fanout) SetBitrateCap(kbit int) { a.bitrateCap.Store(int32(kbit)) }

// BitrateCap returns what SetBitrateCap has set.
func (a *Fanout) BitrateCap() int { return int(a.bitrateCap.Load()) }

// Update replaces the subscribers and, if there are enough slots, preassigns one to each microphone. Screen audio gets
// a slot only once packets arrive, since clients negotiate its m-line long before they share. Update and Remove must
// not be called concurrently.
//
// A join to a large room does not wait for busy workers: either the newcomer only listens and no other slots change, or
// there are already more publishers than slots.
func (a *Fanout) Update(slots []*Slots, relays map[Sink]*Queue, tracks []*track.Track) {
	var lanes []*subscriberGroup
	on := func(l *Queue) *subscriberGroup {
		i := slices.IndexFunc(lanes, func(other *subscriberGroup) bool { return other.queue == l })
		if i < 0 {
			i = len(lanes)
			lanes = append(lanes, a.newGroup(l))
		}
		return lanes[i]
	}
	for _, s := range slots {
		l := on(s.queue)
		l.slots = append(l.slots, s)
	}
	for r, lane := range relays {
		l := on(lane)
		l.relays = append(l.relays, r)
	}
	microphones := make([]*track.Track, 0, len(tracks))
	for _, t := range tracks {
		if t.Source == track.Microphone {
			microphones = append(microphones, t)
		}
	}
	same := slices.Equal(microphones, a.filled)
	a.filled = microphones
	for _, l := range lanes {
		waiting := make([]*Slots, 0, len(l.slots))
		for _, s := range l.slots {
			switch {
			case !s.registered:
				s.fill(microphones) // safe: the worker cannot see these slots yet
			case (!same || !s.filled) && s.mayFill(microphones):
				waiting = append(waiting, s)
			}
			s.registered, s.filled = true, true
		}
		if len(waiting) == 0 && len(l.relays) == 0 {
			continue
		}
		l.queue.Do(func() {
			for _, s := range waiting {
				s.fill(microphones)
			}
			for _, r := range l.relays {
				r.FillAudio(microphones)
			}
		})
	}
	a.groups.Store(&lanes)
}

// newGroup keeps the count of the group that it replaces, so that a join does not interrupt merging.
func (a *Fanout) newGroup(queue *Queue) *subscriberGroup {
	group := &subscriberGroup{fanout: a, queue: queue}
	for _, old := range *a.groups.Load() {
		if old.queue == queue {
			group.listeners.Store(old.listeners.Load())
		}
	}
	return group
}

// Remove removes an unpublished track from all slots.
func (a *Fanout) Remove(t *track.Track) {
	a.filled = nil // the freed slot may go to another track
	for _, l := range *a.groups.Load() {
		l.queue.Do(func() {
			for _, s := range l.slots {
				s.remove(t)
			}
			for _, r := range l.relays {
				r.RemoveAudio(t)
			}
		})
	}
}

// updateTrack records the packet's stream position and the time of the last voice activity.
func (p *Packet) updateTrack() {
	p.Track.Positions[0].Advance(p.Arrival, p.Position.Timestamp, track.AudioOverlap, p.Hops)
	if p.VAD.Voice {
		p.Track.VoicedAt.Store(int64(p.Arrival))
	}
	if p.VAD.Established && p.Track.Source == track.Microphone {
		p.Track.Participant.SpokeAt.Store(int64(p.Arrival))
	}
}

// deliver enqueues packets on all workers. It consumes the caller's references.
func (a *Fanout) deliver(d delivery) {
	for _, l := range *a.groups.Load() {
		d.group = l
		d.retain()
		l.queue.deliver(d)
	}
	d.release()
}

// plainSubscribers returns the subscribers that get unmerged packets. The result is cached so that a large room, where
// most get merged packets, is not scanned for each packet.
func (l *subscriberGroup) plainSubscribers() []*Slots {
	if separate := l.separate(); !l.plainValid {
		l.plain, l.plainValid = l.plain[:0], true
		for _, s := range separate {
			if s.wantsPlain() {
				l.plain = append(l.plain, s)
			}
		}
	}
	return l.plain
}
