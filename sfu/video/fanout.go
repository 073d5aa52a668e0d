package video

import (
	"cmp"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/sfu/track"
)

const (
	// trackIdleTimeout is how long a track may send nothing before it counts as ended and loses its slots.
	trackIdleTimeout = 3 * time.Second
	// reviewInterval is how often a room's tracks are checked for that, and reordered.
	reviewInterval = 100 * time.Millisecond
	// speakerHold is how long a camera keeps its place after its participant's last word.
	speakerHold = 2 * time.Second
)

// Fanout holds a room's live video tracks and their sinks on this node. Its lock is taken after a router's or relay's,
// never before.
type Fanout struct {
	// sinks is copy-on-write, so forwarding takes no lock.
	sinks atomic.Pointer[[]Sink]

	reviewedAt atomic.Int64 // see Tick

	public   atomic.Bool
	openings atomic.Uint64 // how often the room has become public

	mu   sync.Mutex
	live []*track.Track // screens, oldest first; then cameras, those of the most recent speakers first
}

// NewFanout returns an empty Fanout.
func NewFanout() *Fanout {
	a := &Fanout{}
	a.sinks.Store(new([]Sink))
	return a
}

// SetPublic says whether the room has a working listen link. Video from before it had one is not replayed afterwards.
func (a *Fanout) SetPublic(public bool) {
	if was := a.public.Swap(public); public && !was {
		a.openings.Add(1)
	}
}

// Distribute delivers a packet to all sinks and consumes the caller's only reference. The packet's track must be in the
// room and have accepted its input.
func (a *Fanout) Distribute(now time.Duration, p *Packet) {
	c := p.Track
	c.Positions[p.Layer].Advance(now, p.Timestamp, track.VideoOverlap, p.Hops)
	c.ReceivedAt.Store(int64(now))
	changed := c.Codec.Load() != uint32(p.Codec)
	if changed {
		c.Codec.Store(uint32(p.Codec))
	}
	if changed || !c.Live.Load() {
		a.Begin(now, c)
	}
	for _, sink := range *a.sinks.Load() {
		sink.WriteVideo(now, p)
	}
	p.Release()
}

// Join adds a sink and gives it the live tracks.
func (a *Fanout) Join(now time.Duration, sink Sink) {
	a.mu.Lock()
	defer a.mu.Unlock()
	sinks := slices.Clone(*a.sinks.Load())
	if !slices.Contains(sinks, sink) {
		sinks = append(sinks, sink)
		a.sinks.Store(&sinks)
	}
	sink.AssignVideo(now, a.live)
}

// Refresh gives a sink the live tracks again, if it has joined.
func (a *Fanout) Refresh(now time.Duration, sink Sink) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if slices.Contains(*a.sinks.Load(), sink) {
		sink.AssignVideo(now, a.live)
	}
}

// Leave removes a sink. It may still get packets in flight.
func (a *Fanout) Leave(sink Sink) {
	a.mu.Lock()
	defer a.mu.Unlock()
	sinks := slices.Clone(*a.sinks.Load())
	sinks = slices.DeleteFunc(sinks, func(other Sink) bool { return other == sink })
	a.sinks.Store(&sinks)
}

// Begin marks a track as live, or reports a codec change, and updates the sinks.
func (a *Fanout) Begin(now time.Duration, c *track.Track) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if c.IsGone() {
		return
	}
	if !c.Live.Load() {
		c.Live.Store(true)
		a.live = append(a.live, c)
		a.reorder(now)
	}
	a.assign(now)
}

// End frees the slots of a track that has stopped. Its next packet restarts it, unless it has left the room.
func (a *Fanout) End(now time.Duration, c *track.Track) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !c.Live.Load() {
		return
	}
	c.Live.Store(false)
	a.live = slices.DeleteFunc(a.live, func(other *track.Track) bool { return other == c })
	a.assign(now)
}

// reorder moves screens to the front, then the cameras of those who speak, and reports whether any has moved. The sort
// is stable, so speakers do not overtake each other, and the others stay in the order in which they last spoke.
func (a *Fanout) reorder(now time.Duration) bool {
	const screen, speaking, silent = 0, 1, 2
	sorted := true
	for i, c := range a.live {
		c.Class = silent
		if c.Source == track.Screen {
			c.Class = screen
		} else if at := time.Duration(c.Participant.SpokeAt.Load()); at > 0 && now-at < speakerHold {
			c.Class = speaking
		}
		sorted = sorted && (i == 0 || a.live[i-1].Class <= c.Class)
	}
	if !sorted {
		slices.SortStableFunc(a.live, func(x, y *track.Track) int { return cmp.Compare(x.Class, y.Class) })
	}
	return !sorted
}

// Tick calls Review at most every 100 ms, however many subscribers call it.
func (a *Fanout) Tick(now time.Duration) {
	if last := a.reviewedAt.Load(); now-time.Duration(last) >= reviewInterval &&
		a.reviewedAt.CompareAndSwap(last, int64(now)) {
		a.Review(now)
	}
}

// Review ends the tracks that have been idle for trackIdleTimeout, and has the order follow the speakers.
func (a *Fanout) Review(now time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	before := len(a.live)
	a.live = slices.DeleteFunc(a.live, func(c *track.Track) bool {
		idle := now-time.Duration(c.ReceivedAt.Load()) >= trackIdleTimeout &&
			now >= time.Duration(c.StalledUntil.Load())
		if idle {
			c.Live.Store(false)
		}
		return idle
	})
	if a.reorder(now) || len(a.live) != before {
		a.assign(now)
	}
}

func (a *Fanout) assign(now time.Duration) {
	for _, sink := range *a.sinks.Load() {
		sink.AssignVideo(now, a.live)
	}
}
