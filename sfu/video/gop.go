package video

import (
	"sync"
	"time"
)

const (
	// maxGOPPackets limits a cached group of pictures: 6 MB, or 6 s at 6 Mbit/s.
	maxGOPPackets = 4096
	// replayAhead is the number of replayed packets in a subscriber's pacer at a time.
	replayAhead = 16
	// replayInterval is the minimum time between two replays of one group to a slot.
	replayInterval = 2 * time.Second
)

// gop caches a layer's current group of pictures, the packets from its last keyframe on. Broadcast encoders ignore
// keyframe requests, so a new subscriber is sent these packets, faster than real time, until it has caught up. Its lock
// is a leaf lock.
type gop struct {
	mu      sync.Mutex
	number  uint64 // changes whenever packets is emptied
	packets []*Packet
	opening uint64 // [Fanout.openings] when they arrived
}

// add caches a packet and marks it with its group.
func (g *gop) add(p *Packet, in *Fanout) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if opening := in.openings.Load(); opening != g.opening {
		g.opening = opening
		g.empty()
	}
	switch starts := p.Info.Keyframe && !p.Late; {
	case starts && (len(g.packets) == 0 || g.packets[0].Timestamp != p.Timestamp || g.packets[0].Source != p.Source):
		g.empty()
	case len(g.packets) == maxGOPPackets:
		g.empty()
		return
	case len(g.packets) == 0:
		return
	}
	p.Retain()
	p.gop, p.gopNumber = g, g.number
	g.packets = append(g.packets, p)
}

// reset drops the cached packets. g may be nil.
func (g *gop) reset() {
	if g != nil {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.empty()
	}
}

func (g *gop) empty() {
	for _, p := range g.packets {
		p.Release()
	}
	clear(g.packets)
	g.packets = g.packets[:0]
	g.number++
}

// at returns a packet of a group with a new reference, or nil past the end. current is false if the group is gone.
func (g *gop) at(number uint64, i int) (p *Packet, current bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.number != number || i >= len(g.packets) {
		return nil, g.number == number
	}
	g.packets[i].Retain()
	return g.packets[i], true
}

// replay is a slot's position in a cached group of pictures.
type replay struct {
	gop    *gop
	number uint64
	next   int
	active bool
	began  time.Duration
}

// defersTo reports whether a live packet reaches the slot through a replay instead, and starts one if the slot awaits a
// keyframe.
func (t *slot) defersTo(now time.Duration, p *Packet) bool {
	t.cached = p.gop != nil
	r := &t.replay
	same := r.gop == p.gop && r.number == p.gopNumber
	if r.active {
		if same || p.Source != t.wanted.Stream {
			return true
		}
		r.active = false // a newer keyframe is the faster way to catch up
		t.stream.Break()
	}
	if _, live := t.stream.Current(); live || p.gop == nil || p.Info.Keyframe || t.keyframe.behind != 0 ||
		same && now-r.began < replayInterval {
		return false
	}
	if wanted, needed := t.stream.NeedsKeyframe(); needed && wanted == p.Source {
		*r = replay{gop: p.gop, number: p.gopNumber, active: true, began: now}
	}
	return r.active
}

// replayAgain answers a client's keyframe request from the cache. Without it, a client that lost part of the keyframe
// would have no picture until the encoder's next one.
func (t *slot) replayAgain(now time.Duration) {
	if t.cached && (t.replay.gop == nil || now-t.replay.began >= replayInterval) {
		t.replay.active = false
		t.stream.Break()
	}
}

// continueReplay moves cached packets into the pacer as it drains.
func (s *Subscriber) continueReplay(now time.Duration, t *slot) {
	for r := &t.replay; r.active && s.pacer.Len() < replayAhead; r.next++ {
		p, current := r.gop.at(r.number, r.next)
		if p == nil {
			if r.active = false; !current {
				t.stream.Break()
			}
			return
		}
		s.enqueue(now, t, p)
		p.Release()
	}
}
