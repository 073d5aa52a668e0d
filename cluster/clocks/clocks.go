// Package clocks compares this node's clock with those of the others. The cluster's time is the median of all clocks,
// so one wrong clock among three or more changes nothing for the rest.
package clocks

import (
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// Tolerance is the difference up to which clocks count as equal.
	Tolerance = time.Second
	// maxRoundTrip limits a reading, whose error is at most half of its round trip (RFC 5905, section 8).
	maxRoundTrip = Tolerance / 2
	// evidenceTime is how soon after each other the signs of one pause appear. All peers are read within it.
	evidenceTime = 30 * time.Second
)

// Config holds the dependencies of Offsets.
type Config struct {
	// Paused is called when a link was lost, and all other clocks have gained on this one. The machine was then
	// suspended together with its clock, as KVM guests are (KVM_SET_CLOCK in Linux's Documentation/virt/kvm/api.rst).
	// It must not block.
	Paused func(length time.Duration)
	// IsMember reports whether a node is in the cluster. It must not block.
	IsMember func(name string) bool
	Log      *slog.Logger
}

// Offsets knows how far the other nodes' clocks are ahead of this one's. It is safe for concurrent use, and never blocks.
type Offsets struct {
	cfg  Config
	skew atomic.Int64

	mu         sync.Mutex
	peers      map[string]*peer // by name
	linkLostAt time.Time
}

type peer struct {
	ahead    time.Duration
	gain     time.Duration // of its last jump forward
	gainedAt time.Time
	warned   bool
}

// New returns Offsets without peers.
func New(cfg Config) *Offsets { return &Offsets{cfg: cfg, peers: make(map[string]*peer)} }

// Skew returns how far this node's clock is ahead of the cluster's time, or 0 within Tolerance.
func (o *Offsets) Skew() time.Duration { return time.Duration(o.skew.Load()) }

// Observe records the time that a node has put into a response, which has just arrived.
func (o *Offsets) Observe(name string, theirs time.Time, roundTrip time.Duration) {
	if roundTrip > maxRoundTrip {
		return
	}
	ahead := time.Until(theirs) + roundTrip/2
	o.mu.Lock()
	defer o.mu.Unlock()
	// A node's last response can arrive after it has left. All nodes must take the median of the same clocks.
	maps.DeleteFunc(o.peers, func(name string, _ *peer) bool { return !o.cfg.IsMember(name) })
	if !o.cfg.IsMember(name) {
		return
	}
	p, known := o.peers[name]
	if !known {
		p = new(peer)
		o.peers[name] = p
	}
	if known && ahead-p.ahead > Tolerance {
		p.gain, p.gainedAt = ahead-p.ahead, time.Now()
	}
	p.ahead = ahead
	o.logChange(name, p)
	o.updateSkew()
	o.checkForPause()
}

// Forget drops a node that has left.
func (o *Offsets) Forget(name string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	delete(o.peers, name)
	o.updateSkew()
}

// LinkLost reports that the link to some node has ended.
func (o *Offsets) LinkLost() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.linkLostAt = time.Now()
	o.checkForPause()
}

// updateSkew takes the earlier of two middle clocks, so that all nodes choose the same one. It ignores the jitter of
// readings, or a time would come back changed from the cluster's clock.
func (o *Offsets) updateSkew() {
	all := []time.Duration{0}
	for _, p := range o.peers {
		all = append(all, p.ahead)
	}
	slices.Sort(all)
	switch skew := -all[(len(all)-1)/2]; {
	case skew.Abs() <= Tolerance:
		o.skew.Store(0)
	case (skew - o.Skew()).Abs() > maxRoundTrip/2:
		o.skew.Store(int64(skew.Round(time.Millisecond)))
	}
}

func (o *Offsets) checkForPause() {
	if len(o.peers) == 0 || time.Since(o.linkLostAt) > evidenceTime {
		return
	}
	var gains []time.Duration
	for _, p := range o.peers {
		if time.Since(p.gainedAt) > evidenceTime {
			return
		}
		gains = append(gains, p.gain)
	}
	for _, p := range o.peers {
		p.gainedAt = time.Time{}
	}
	o.cfg.Paused(slices.Min(gains))
}

// logChange has two limits, or readings near one would fill the log.
func (o *Offsets) logChange(name string, p *peer) {
	switch {
	case !p.warned && p.ahead.Abs() > Tolerance:
		o.cfg.Log.Warn("another node's clock differs: synchronize the clocks, for example with NTP",
			"peer", name, "ahead_by", p.ahead.Round(100*time.Millisecond).String())
		p.warned = true
	case p.warned && p.ahead.Abs() < Tolerance/2:
		o.cfg.Log.Info("another node's clock agrees again", "peer", name)
		p.warned = false
	}
}
