package recording

import (
	"slices"

	"hubbub/sfu/opus/oggopus"
)

// All times are in samples.
const (
	// lookahead is how long a packet waits for later ones. They show whether it was delayed by the
	// network, and whether earlier packets are still on their way.
	lookahead = 10 * oggopus.Rate
	// maxQueued bounds the waiting packets of a track. The shortest frames make 4,000 in lookahead.
	maxQueued = 5000
	// maxReordered is by how many sequence numbers a packet may be overtaken.
	maxReordered = 256

	// maxBehind is how far a track may fall behind arrival time before a gap is inserted.
	maxBehind = 60 * samplesPerMs
	// maxAhead is how far a track may run ahead of arrival time before packets are dropped. Silence
	// goes first, from maxAheadSilent on.
	maxAhead       = 70 * samplesPerMs
	maxAheadSilent = 30 * samplesPerMs
	// maxBurstAhead replaces maxAhead for packets that arrive within burstLength before a pause which
	// is long enough to catch up.
	maxBurstAhead = 2 * oggopus.Rate
	burstLength   = 200 * samplesPerMs
	// maxStalled limits how much further a track may run ahead while its sender catches up after stalls.
	maxStalled = 60 * oggopus.Rate

	// gapTolerance is how far beyond a packet's arrival a gap in the timestamps may place it.
	gapTolerance = 20 * samplesPerMs
	// gapHorizon is how soon the packet after a gap must arrive to show that earlier ones were only
	// delayed. With DTX, libopus sends a packet every 400 ms.
	gapHorizon = 600 * samplesPerMs
	// A sender's clock is assumed to be fast by at most 1/driftDivisor. Packets that gain on arrival
	// time faster than that are a backlog.
	driftDivisor = 8
)

// streamID identifies an RTP stream among all nodes.
type streamID struct {
	writer string
	number uint64
}

// packet is a valid Opus packet of a track.
type packet struct {
	timing

	writer   string
	arrival  int64 // since the recording began
	duration int64
	content  []byte
}

func (p *packet) streamID() streamID { return streamID{p.writer, p.stream} }

// gapAfter returns the pause that the timestamps claim between an earlier packet and p. It reports
// false when the two timestamps are unrelated.
func (p *packet) gapAfter(earlier *packet) (gap int64, related bool) {
	gap = int64(int32(p.timestamp-earlier.timestamp)) - earlier.duration
	if p.streamID() != earlier.streamID() || gap < 0 {
		return 0, false
	}
	return gap, true
}

// timeline decides where the packets of one track are heard.
//
// RTP timestamps give the exact spacing of packets, but a sender's clock may stall, drift, jump or
// restart. Arrival times are trustworthy, but include network jitter. So packets follow their
// timestamps for as long as the least delayed of the next packets arrives on that schedule, and are
// moved to arrival time otherwise. Packets never overlap. They are dropped only when a sender
// delivers more audio than time passes. One that has stalled may run ahead by the gaps that were
// inserted for it, since it may catch up too slowly to look like a backlog. Silence takes that back.
type timeline struct {
	emit func(at int64, p *packet) error

	queue    []packet // in the order in which they were spoken
	newest   int64    // the latest arrival
	previous packet   // that has left the queue last
	end      int64    // of the audio that was emitted
	backlog  bool     // the previous packet was delayed by the network
	stalled  int64    // the inserted gaps that dropped silence has not taken back
	surplus  int      // dropped packets that were not silent
}

// add takes the next packet, in any order within lookahead.
func (l *timeline) add(p packet) error {
	i := len(l.queue)
	for ; i > 0; i-- {
		other := &l.queue[i-1]
		if other.streamID() != p.streamID() {
			if other.arrival <= p.arrival {
				break
			}
			continue
		}
		overtaken := int16(other.sequence - p.sequence)
		if overtaken == 0 && other.timestamp == p.timestamp {
			return nil // a duplicate
		}
		if other.arrival <= p.arrival && (overtaken <= 0 || overtaken > maxReordered) {
			break
		}
	}
	l.queue = slices.Insert(l.queue, i, p)
	l.newest = max(l.newest, p.arrival)
	for len(l.queue) > maxQueued || len(l.queue) > 1 && l.newest-l.queue[0].arrival > lookahead {
		if err := l.advance(); err != nil {
			return err
		}
	}
	return nil
}

// flush emits all waiting packets.
func (l *timeline) flush() error {
	for len(l.queue) > 0 {
		if err := l.advance(); err != nil {
			return err
		}
	}
	return nil
}

// advance emits or drops the first waiting packet.
func (l *timeline) advance() error {
	p := l.queue[0]
	at := l.position()
	keep := l.fits(at)
	l.queue, l.previous = l.queue[1:], p
	if !keep {
		if p.silent {
			l.stalled = max(0, l.stalled-p.duration)
		} else {
			l.surplus++
		}
		return nil
	}
	l.end = at + p.duration
	return l.emit(at, &p)
}

// position returns where the first waiting packet belongs.
func (l *timeline) position() int64 {
	first := &l.queue[0]
	gap, trusted := first.gapAfter(&l.previous)
	if gap > 0 {
		switch excess := l.end + gap - l.latest(); {
		case excess > maxAhead:
			gap, trusted = 0, false
		case excess > gapTolerance:
			gap = max(0, gap-excess)
		}
	}
	at := l.end + gap

	// behind is the least lateness of the waiting packets if the first one is heard at that time.
	behind, tolerated := first.arrival-at, int64(maxBehind)
	if first.streamID() != l.previous.streamID() {
		tolerated = 1 // a gap before a new stream interrupts nothing
	}
	scheduled, pauses := at, behind >= tolerated && (l.backlog || !l.isSteady())
	l.backlog = false
	for i := 1; i < len(l.queue) && behind >= tolerated; i++ {
		before, p := &l.queue[i-1], &l.queue[i]
		scheduled += before.duration
		waited := max(0, p.arrival-first.arrival)
		if gap, _ := p.gapAfter(before); pauses && waited <= gapHorizon && scheduled+gap <= p.arrival+maxAhead {
			scheduled += gap
		}
		late := p.arrival - scheduled
		if trusted && late < maxBehind {
			l.backlog = true
			return at
		}
		behind = min(behind, late+waited/driftDivisor)
	}
	if behind < tolerated {
		return at
	}
	if trusted && l.end > 0 {
		l.stalled = min(l.stalled+behind, maxStalled)
	}
	return at + behind
}

// latest returns the last position of the first waiting packet at which no packet would be heard
// after its arrival, apart from drift.
func (l *timeline) latest() int64 {
	first := l.queue[0].arrival
	latest, before := first, int64(0)
	for i := range l.queue {
		p := &l.queue[i]
		latest = min(latest, p.arrival-before+max(0, p.arrival-first)/driftDivisor)
		before += p.duration
	}
	return latest
}

// isSteady reports whether the packets within gapHorizon arrive at the pace of their audio. Then
// there is neither a pause nor a backlog, and a gap in their timestamps is a fault of the clock.
func (l *timeline) isSteady() bool {
	var elapsed int64
	for i := 0; i < len(l.queue) && elapsed <= gapHorizon; i++ {
		p := &l.queue[i]
		if off := p.arrival - l.queue[0].arrival - elapsed; off < -maxBehind || off > maxBehind {
			return false
		}
		elapsed += p.duration
	}
	return true
}

// fits reports whether the first waiting packet may be heard at a time.
func (l *timeline) fits(at int64) bool {
	first := &l.queue[0]
	switch ahead := at - first.arrival; {
	case ahead <= maxAheadSilent, ahead <= maxAhead+l.stalled && !first.silent:
		return true
	case ahead > maxBurstAhead:
		return false
	}
	for i := range l.queue {
		p := &l.queue[i]
		if at-p.arrival <= maxAheadSilent {
			return true
		}
		if p.arrival-first.arrival > burstLength {
			return false
		}
		at += p.duration
	}
	return true
}
