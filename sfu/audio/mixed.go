package audio

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/sfu/metrics"
	"hubbub/sfu/rewrite"
	"hubbub/sfu/speech"
)

const (
	// MixPhases is the number of 20 ms frames in a packet of the mix. Each frame ends a packet for a third of the
	// listeners, which spreads the sending evenly.
	MixPhases = 3
	// MixDuration is the duration of a packet of the mix.
	MixDuration = MixPhases * packetDuration

	// mixTail is how long a listener who leaves the mix still gets it: for one more packet, with the audio that had arrived
	// by then and that the separate streams therefore lack.
	mixTail = MixDuration * 3 / 2
	// mixHoldOff keeps a participant who has just muted on separate streams, since they are probably in a conversation.
	mixHoldOff = 10 * time.Second
	// pauseWait is how long a listener waits for a pause before entering the mix. The mix is behind the separate streams,
	// so entering during speech repeats a syllable.
	pauseWait = 3 * time.Second
)

// Mix is the last 60 ms of a room's mix, for the listeners of one phase. All workers share it.
type Mix struct {
	Phase int
	// Offered is false if all listeners must return to separate streams. Video is set while the room has any, and keeps
	// those who watch it on separate streams, for lip sync.
	Offered, Video bool

	// Packets is empty in silence. It has several only if the frames differ in their Opus configuration.
	Packets []MixPacket
	Stream  uint64
	Marker  bool
	// Speakers has the CSRCs of the voices in it, and Level the loudest one's level.
	Speakers []uint32
	Level    speech.Level
	// Contributors has the IDs of all participants in it, however quiet.
	Contributors []string

	references atomic.Int32
}

// MixPacket is an Opus packet of a Mix. Timestamp and Duration are in RTP units.
type MixPacket struct {
	Timestamp, Duration uint32
	Payload             []byte
}

var mixPool = sync.Pool{New: func() any { return new(Mix) }}

// NewMix returns an empty Mix, to be passed to Fanout.DistributeMix. Its slices keep their capacity.
func NewMix() *Mix {
	m := mixPool.Get().(*Mix)
	m.Packets, m.Speakers, m.Contributors = m.Packets[:0], m.Speakers[:0], m.Contributors[:0]
	m.references.Store(1)
	return m
}

func (m *Mix) release() {
	if m.references.Add(-1) == 0 {
		mixPool.Put(m)
	}
}

// DistributeMix sends a Mix to the listeners who get it, moves others into or out of the mix, and consumes m.
func (a *Fanout) DistributeMix(m *Mix) {
	a.mixing.Store(true)
	a.deliver(delivery{mix: m})
}

// EndMix returns all listeners to separate streams. It must not be called concurrently with DistributeMix.
func (a *Fanout) EndMix() {
	a.mixing.Store(false)
	for _, l := range *a.groups.Load() {
		l.queue.Do(func() {
			for _, s := range l.slots {
				if s.mix.shown {
					s.leaveMix(0)
					s.hideMix()
				}
			}
			a.mixChanges.Add(1)
		})
	}
}

// sendMix serves a group's listeners of the Mix's phase.
func (l *Queue) sendMix(now time.Duration, to *subscriberGroup, m *Mix) {
	if !to.fanout.mixing.Load() {
		return // it was queued before EndMix
	}
	changed := false
	for group := range slices.Chunk(to.listenersOf(m.Phase), prefetchBatch) {
		l.prefetch(group)
		for _, s := range group {
			changed = s.deliverMix(now, m) || changed
		}
	}
	if changed {
		to.fanout.mixChanges.Add(1)
	}
}

// listenersOf returns the subscribers of a phase. Worker only.
func (l *subscriberGroup) listenersOf(phase int) []*Slots {
	if l.phases[phase] == nil {
		l.phases[phase] = make([]*Slots, 0, len(l.slots)/2)
		for _, s := range l.slots {
			if s.mix.phase == phase {
				l.phases[phase] = append(l.phases[phase], s)
			}
		}
	}
	return l.phases[phase]
}

// separate returns the subscribers that get the speakers' own packets, so that those need not visit a whole audience.
// Worker only.
func (l *subscriberGroup) separate() []*Slots {
	changes := l.fanout.mixChanges.Load()
	if changes == 0 {
		return l.slots
	}
	if changes != l.mixChanges {
		l.mixChanges, l.unmixed, l.plainValid = changes, l.unmixed[:0], false
		for _, s := range l.slots {
			if !s.mix.on {
				l.unmixed = append(l.unmixed, s)
			}
		}
	}
	return l.unmixed
}

// mixState is a subscriber's part in the mix. The mix uses the last slot, which speakers take last.
type mixState struct {
	on    bool // the subscriber gets no separate streams
	shown bool // the last slot is announced as the mix
	fits  bool // the last slot's maxptime permits it
	phase int  // immutable

	number    int64         // of the last packet
	tailUntil time.Duration // after leaving
	// enterFrom is when the subscriber may enter during a pause, and 0 until it first wants to.
	enterFrom time.Duration
}

// WantsMix reports whether the client accepts the mix and does not speak. video is as in Mix.
func (c *Client) WantsMix(video bool) bool {
	return c.AcceptsMix.Load() && !c.MaySpeak() && !(video && c.WatchesVideo.Load()) && c.ignored.Load() == nil &&
		c.mutedScreens.Load() == nil && !c.Loss.Heavy()
}

// deliverMix reports whether the subscriber has entered or left the mix.
func (s *Slots) deliverMix(now time.Duration, m *Mix) (changed bool) {
	defer s.client.RecoverPanic()
	was := s.mix.on
	// Nobody gets their own voice or one that they have blocked, not even in the tail.
	barred := s.own != nil && slices.Contains(m.Contributors, s.own.ID) || s.client.ignoresAny(m.Contributors)
	switch {
	case !m.Offered || barred || !s.mix.fits || len(s.slots) == 0 || !s.client.WantsMix(m.Video):
		if s.mix.on {
			s.leaveMix(now + mixTail)
		}
		if s.client.MaySpeak() {
			s.mix.enterFrom = now + mixHoldOff
		} else if s.mix.enterFrom <= now {
			s.mix.enterFrom = 0
		}
	case !s.mix.on:
		s.enterMixIfDue(now, m)
	}
	if s.mix.on || now < s.mix.tailUntil && !barred && len(s.slots) > 0 {
		s.sendMix(now, m)
	} else if s.mix.shown {
		s.hideMix()
	}
	return s.mix.on != was
}

func (s *Slots) enterMixIfDue(now time.Duration, m *Mix) {
	if s.mix.enterFrom == 0 {
		s.mix.enterFrom = now
	}
	hasHeard := slices.ContainsFunc(s.streams, func(stream *slotStream) bool { return stream != nil })
	if now >= s.mix.enterFrom && (len(m.Speakers) == 0 || !hasHeard || now >= s.mix.enterFrom+pauseWait) {
		s.mix.on, s.mix.shown = true, true
		s.publish()
	}
}

// leaveMix starts the separate streams with plain packets, as for a new subscriber.
func (s *Slots) leaveMix(tailUntil time.Duration) {
	s.mix.on, s.mix.tailUntil, s.mix.enterFrom = false, tailUntil, 0
	s.takesMerged = false
	for _, stream := range s.streams {
		if stream != nil {
			stream.warmingUp, stream.warmUpEnd, s.warmingUp = true, s.queue.Now()+warmUpPeriod, true
		}
	}
}

// hideMix ends the tail, and gives the last slot back to its speaker.
func (s *Slots) hideMix() {
	s.mix.shown, s.mix.tailUntil = false, 0
	s.publish()
}

func (s *Slots) sendMix(now time.Duration, m *Mix) {
	if len(m.Packets) == 0 || !s.client.Connected.Load() {
		return
	}
	stream, counters := s.streamOf(now, len(s.slots)-1), &s.queue.Counters
	for i, p := range m.Packets {
		s.mix.number++
		seq, timestamp, ok := stream.rewriter.Next(now,
			rewrite.Packet{Source: m.Stream, Number: s.mix.number, Timestamp: p.Timestamp, Duration: p.Duration})
		if !ok {
			counters.Drop(metrics.Late)
			continue
		}
		header := s.queue.headers.leveledFor(stream, m.Level)
		header.SequenceNumber, header.Timestamp, header.Marker, header.CSRC = seq, timestamp, m.Marker && i == 0,
			m.Speakers
		if s.transmit(now, stream, header, p.Payload, p.Duration) {
			counters.Mixed.Add(1)
		}
	}
}
