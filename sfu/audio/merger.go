package audio

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/sfu/opus"
	"hubbub/sfu/track"
	"hubbub/sfu/wire"
)

// In a large room, per-datagram kernel work dominates the forwarding cost. See the package comment for how merging
// halves it.

const (
	// MergedDuration is the maximum duration of a merged packet, and the longest a packet is held.
	MergedDuration = 40 * time.Millisecond
	// packetDuration is the duration of a mergeable packet.
	packetDuration = MergedDuration / 2
	// mergeWait is how long a packet is held for its successor: 20 ms plus jitter.
	mergeWait = 25 * time.Millisecond
	// maxSpeakers is the number of sources per room merged concurrently. Others are forwarded unmerged.
	maxSpeakers = 32
	// speakerIdleTimeout is how long a speaker must be silent before its entry may be reused.
	speakerIdleTimeout = time.Second
)

// Owner is the client that publishes a source. Fail is called on a panic while handling the source's packets, and
// closes the connection.
type Owner interface{ Fail(v any) }

// merger merges the packets of a room's speakers.
type merger struct {
	fanout  *Fanout
	waiting atomic.Int32 // number of speakers with a pending packet

	mu       sync.Mutex // held for a few microseconds per packet
	speakers []*speaker // current and recent speakers
	phase    phaseAligner
	timer    *time.Timer
}

// speaker is a source whose packets are merged.
type speaker struct {
	owner        Owner
	track        *track.Track
	source       uint64    // of the last packet
	next         int64     // highest packet number plus one
	lastPacketAt time.Time // arrival of the last packet

	pending *Packet     // held packet, or nil
	since   time.Time   // arrival of pending's first part
	frames  opus.Packet // frames of pending, valid until merged
	merged  bool        // pending already holds two packets
}

// Distribute sends a packet to all subscribers and consumes the caller's only reference. It is safe for concurrent use.
// A source's packets are sent in call order.
func (a *Fanout) Distribute(p *Packet, owner Owner) {
	p.updateTrack()
	m := &a.merger
	if !a.isMerging() && m.waiting.Load() == 0 {
		a.deliver(delivery{packet: p})
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	defer m.recoverPanic(owner)
	m.push(p, owner, time.Now())
}

// recoverPanic must be deferred. After a panic it discards all pending packets, since some may have been sent already.
func (m *merger) recoverPanic(owner Owner) {
	if v := recover(); v != nil {
		m.speakers, m.phase = nil, phaseAligner{}
		m.waiting.Store(0)
		owner.Fail(v)
	}
}

func (m *merger) push(p *Packet, owner Owner, now time.Time) {
	if !m.fanout.isMerging() {
		m.flushAll(nil)
		m.fanout.deliver(delivery{packet: p})
		return
	}
	v := m.speaker(p, owner, now)
	if v == nil || v.isLate(p) {
		m.fanout.deliver(delivery{packet: p})
		return
	}
	frames, mayWait := p.mayWait()
	v.lastPacketAt = now
	if v.pending != nil {
		if mayWait && v.add(p, &frames) {
			m.flushOrSchedule(p, now)
			return
		}
		m.flush(v)
	}
	if mayWait && (m.waiting.Load() > 0 || m.phase.startsBatch(m.speakers, v, now)) {
		p.Retain()
		v.pending, v.since, v.frames, v.merged = p, now, frames, false
		m.waiting.Add(1)
		m.flushOrSchedule(p, now)
		return
	}
	m.fanout.deliver(delivery{packet: p})
	m.flushOrSchedule(nil, now)
}

// speaker returns the entry for p's track, or nil if the table is full.
func (m *merger) speaker(p *Packet, owner Owner, now time.Time) *speaker {
	var free *speaker
	for _, v := range m.speakers {
		if v.track == p.Track {
			v.owner = owner
			return v
		}
		if v.pending == nil && now.Sub(v.lastPacketAt) >= speakerIdleTimeout {
			free = v
		}
	}
	if free == nil {
		if len(m.speakers) == maxSpeakers {
			return nil
		}
		free = &speaker{}
		m.speakers = append(m.speakers, free)
	}
	*free = speaker{owner: owner, track: p.Track}
	m.phase.changed()
	return free
}

// isLate reports whether p is out of order, and advances the highest packet number.
func (v *speaker) isLate(p *Packet) bool {
	if v.source != p.Position.Source {
		v.source, v.next = p.Position.Source, p.Position.Number
	}
	late := p.Position.Number < v.next
	v.next = max(v.next, p.Position.Number+1)
	return late
}

// mayWait returns p's frames and reports whether p may be held for merging. The first packet of a talkspurt is urgent,
// and a DTX packet has no prompt successor.
func (p *Packet) mayWait() (frames opus.Packet, ok bool) {
	if p.Marker || p.Length <= dtxPayload {
		return frames, false
	}
	frames, ok = opus.Parse(p.Payload())
	return frames, ok && 2*frames.Duration() <= uint32(MergedDuration*wire.OpusClock/time.Second)
}

// add merges p into the pending packet. It returns false if they are not consecutive or cannot be merged.
func (v *speaker) add(p *Packet, frames *opus.Packet) bool {
	first := v.pending
	span := v.frames.Duration()
	if v.merged || p.Position.Source != first.Position.Source ||
		p.Position.Number != first.Position.Number+1 || p.Position.Timestamp != first.Position.Timestamp+span {
		return false
	}
	merged := NewPacket(nil)
	payload, ok := opus.AppendMerged(merged.Space(), &v.frames, frames)
	if !ok {
		merged.release()
		return false
	}
	merged.Length = len(payload)
	merged.Arrival, merged.Track, merged.Sender = p.Arrival, p.Track, p.Sender
	merged.Position, merged.onset = first.Position, first.onset
	merged.Position.Duration, merged.Position.Merged, merged.Position.Span = p.Position.Duration, 1, span
	merged.VAD = first.VAD.Or(p.VAD)
	merged.Level = first.Level.Or(p.Level)
	first.release()
	v.pending, v.merged = merged, true
	return true
}

// flushOrSchedule sends all pending packets if none is worth waiting for, and otherwise arms the timer. added is the
// packet that was just held, or nil.
func (m *merger) flushOrSchedule(added *Packet, now time.Time) {
	due := m.due(now)
	if !due.After(now) {
		m.flushAll(added)
		return
	}
	if added != nil {
		m.fanout.deliver(delivery{packet: added, plainOnly: true})
	}
	if m.timer == nil {
		m.timer = time.AfterFunc(due.Sub(now), m.expire)
	} else {
		m.timer.Reset(due.Sub(now))
	}
}

// due returns when to send the pending packets if nothing else arrives: the time at which every packet that could still
// be merged is overdue.
func (m *merger) due(now time.Time) time.Time {
	deadline := now.Add(MergedDuration)
	for _, v := range m.speakers {
		if latest := v.since.Add(MergedDuration); v.pending != nil && latest.Before(deadline) {
			deadline = latest
		}
	}
	due := now
	for _, v := range m.speakers {
		if v.pending == nil || v.merged || v.lastPacketAt.Add(packetDuration).After(deadline) {
			continue
		}
		if overdue := v.lastPacketAt.Add(mergeWait); overdue.After(due) {
			due = overdue
		}
	}
	if due.After(deadline) {
		return deadline
	}
	return due
}

// flushAll sends all pending packets to subscribers of merged packets. The other subscribers already have every part
// except added.
func (m *merger) flushAll(added *Packet) {
	if m.waiting.Load() == 0 {
		return
	}
	m.timer.Stop()
	var space [maxSpeakers]*speaker
	all := space[:0]
	for _, v := range m.speakers {
		if v.pending != nil {
			all = append(all, v)
		}
	}
	alignSizes(all)
	var first *Packet
	for _, v := range slices.Backward(all) {
		v.pending.next = first
		first, v.pending = v.pending, nil
	}
	m.fanout.deliver(delivery{packet: added, merged: first, drained: true})
	m.waiting.Store(0)
}

// flush sends one speaker's pending packet.
func (m *merger) flush(v *speaker) {
	first := v.pending
	v.pending = nil
	m.fanout.deliver(delivery{merged: first, drained: m.waiting.Load() == 1})
	m.waiting.Add(-1)
}

// expire is the timer callback. It may fire late, with other packets pending, so the deadline is re-evaluated.
func (m *merger) expire() {
	m.mu.Lock()
	defer m.mu.Unlock()
	i := slices.IndexFunc(m.speakers, func(v *speaker) bool { return v.pending != nil })
	if i < 0 {
		return
	}
	defer m.recoverPanic(m.speakers[i].owner)
	m.flushOrSchedule(nil, time.Now())
}
