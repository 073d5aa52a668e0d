package replication

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/ownership"
	"hubbub/room/replica"
)

const (
	// Backoff between attempts to reach an owner.
	minBackoff = 50 * time.Millisecond
	maxBackoff = time.Second
	// detachTimeout is how long participants wait for an owner. It outlasts a failover and a bridge.
	detachTimeout = 3 * time.Second
	// silenceTimeout is how long a node without a replica waits for one that does not respond.
	silenceTimeout = 2 * time.Second
)

type operation int

const (
	idle operation = iota
	locating
	opening
	surveying
)

// search is the state of a node that looks for the room's owner.
type search struct {
	since     time.Time // when it last had one
	doing     operation
	attempt   int
	tried     ownership.Claim // that the last attempt started from
	lost      ownership.Claim // whose owner could not be reached
	suspected ownership.Claim // like lost, but kept while a standby dials the owner again
	notBefore time.Time
	backoff   time.Duration
	hasFailed bool            // an attempt has, since it last had an owner
	mayOpen   bool            // no node has a replica, and one without the old state is justified
	followed  ownership.Claim // under which it last followed
	released  bool            // by the owner that it followed; the next claim hides that
	bridges   int             // requested so far

	displaced   int // how often it has recently lost the claim
	displacedAt time.Time
}

func (s *search) restart(now time.Time) {
	s.since, s.lost, s.notBefore, s.backoff, s.mayOpen = now, ownership.Claim{}, now, 0, false
	s.hasFailed = false
}

func (s *search) backOff(now time.Time) {
	s.backoff = min(max(minBackoff, 2*s.backoff), maxBackoff)
	s.notBefore, s.hasFailed = now.Add(s.backoff), true
}

// abandonDial lets a standby that is now needed ask for the claim at once, instead of waiting for another link timeout.
// The directory refuses if the owner is alive.
func (s *search) abandonDial(now time.Time) {
	s.lost, s.suspected = s.suspected, ownership.Claim{}
	s.doing, s.notBefore = idle, now
}

func (s *search) displace(now time.Time) {
	if now.Sub(s.displacedAt) > 2*displacedMemory {
		s.displaced = 0
	}
	s.displaced, s.displacedAt = s.displaced+1, now
}

// reclaimAt damps a contest between two nodes that each take the other for dead. Meanwhile the loser is detached.
func (s *search) reclaimAt() time.Time {
	if s.displaced <= 2 {
		return time.Time{}
	}
	return s.displacedAt.Add(min(time.Second<<min(s.displaced-2, 6), displacedMemory))
}

func (c *Core) isAlive(p node.Process) bool {
	return slices.ContainsFunc(c.cfg.Cluster.Others(), func(n node.Member) bool { return n.Process == p })
}

// isPassive reports whether this node follows an owner if there is one, but claims nothing.
func (c *Core) isPassive() bool {
	return !c.isBusy() && (c.replica == nil || c.spare && !c.draining && c.due(c.wakeUntil))
}

// isStale reports whether the replica is of a room that has ended.
func (c *Core) isStale() bool {
	last, _ := c.cfg.Cluster.Claim()
	s := &c.search
	s.released = s.released || last.Released && last.Owner == s.followed.Owner && last.Epoch > s.followed.Epoch
	return c.replica.Room().Len() == 0 || c.spare && s.released
}

// seek starts the next attempt to get an owner.
func (c *Core) seek() bool {
	s := &c.search
	if c.upstream != nil || s.doing == locating {
		return false
	}
	last, valid := c.cfg.Cluster.Claim()
	suspectsOwner := last.Epoch > 0 && last == s.suspected
	if suspectsOwner && !c.isPassive() {
		s.abandonDial(c.now)
	}
	if last == s.tried && (s.doing != idle || !c.due(s.notBefore)) {
		return false
	}
	hasState := c.replica != nil && !c.isStale()
	s.attempt++
	s.doing, s.tried = locating, last
	unreleased := last.Epoch > 0 && !last.Released
	switch {
	case valid && last.Owner == c.cfg.Self:
		c.cfg.Emit(Locate{})
	case valid && last != s.lost:
		s.doing = opening
		c.cfg.Emit(Open{s.attempt, last.Owner})
	case c.isPassive():
		s.suspected = cmp.Or(s.lost, s.suspected)
		fallthrough
	case !c.due(s.reclaimAt()):
		s.doing, s.lost = idle, ownership.Claim{}
		s.backOff(c.now)
	case !unreleased:
		c.cfg.Emit(Locate{})
	case !hasState && !s.mayOpen:
		s.doing = surveying
		c.cfg.Emit(Survey{s.attempt, last.Owner, true})
	default:
		c.cfg.Emit(Locate{Lost: last})
	}
	return true
}

func (c *Core) located(in Located) {
	s := &c.search
	s.doing, s.lost = idle, ownership.Claim{}
	last, valid := c.cfg.Cluster.Claim()
	if !in.Failed && valid && last.Owner == c.cfg.Self {
		var lost node.Process
		ended := s.tried.Released || s.tried.Owner == c.cfg.Self // or it was handed to this node
		if !ended {
			lost = s.tried.Owner
		}
		c.takeOver(last, lost, last.Epoch > 1 && !ended)
	} else {
		s.backOff(c.now)
	}
	waiting := c.waiting
	c.waiting = nil
	for _, in := range waiting {
		c.accept(in)
	}
}

func (c *Core) opened(in Opened) {
	s := &c.search
	if in.Attempt != s.attempt {
		if in.Stream != 0 {
			c.cfg.Emit(Close{in.Stream})
		}
		return
	}
	s.doing = idle
	if in.Stream != 0 {
		s.suspected = ownership.Claim{}
		c.follow(in.Stream, s.tried)
		return
	}
	s.lost, s.hasFailed = s.tried, true
	others := slices.DeleteFunc(c.candidates(), func(n node.Member) bool { return n.Process == s.lost.Owner })
	if len(others) > 0 && !c.isPassive() {
		s.bridges++
		c.cfg.Emit(Invite{To: others[s.bridges%len(others)].Process, Claim: s.lost, Bridge: true})
	}
}

func (c *Core) surveyed(in Surveyed) {
	s := &c.search
	if in.Attempt != s.attempt {
		return
	}
	if c.Owns() {
		if t := &c.leader.takeover; c.role == TakingOver {
			t.surveying, t.awaited, t.until = false, slices.Concat(in.Holders, in.Silent), c.now.Add(takeoverTimeout)
		}
		return
	}
	s.doing = idle
	switch {
	case len(in.Holders) > 0 || in.Busy:
	case len(in.Silent) > 0 && c.now.Sub(s.since) < silenceTimeout:
	case c.mayOpenWithout(s.tried.Owner):
		s.mayOpen = true
		return
	default:
		for _, request := range slices.Sorted(maps.Keys(c.pending)) {
			c.reject(Rejected{Request: request, Err: ErrNoState})
		}
	}
	s.lost = ownership.Claim{}
	s.backOff(c.now)
}

// mayOpenWithout reports whether the room may be recreated although its owner has not released it. Otherwise a newcomer
// could enter a locked room whose node is only paused. The directory forgets a dead owner after about the grace period.
func (c *Core) mayOpenWithout(owner node.Process) bool {
	for _, command := range c.pending {
		if command.Join != nil && len(command.Join.Resumes) > 0 {
			return true
		}
	}
	isRestarted := func(n node.Member) bool { return n.Name == owner.Name && n.Boot != owner.Boot }
	return owner.Name == c.cfg.Self.Name || slices.ContainsFunc(c.cfg.Cluster.Others(), isRestarted) || c.cfg.IsStored()
}

// detach lets this node's participants go on by themselves while the search continues. An overloaded node may take
// long for its first attempt, which is no reason.
func (c *Core) detach() bool {
	isCutOff := c.role == Seeking && c.search.hasFailed
	if !isCutOff || !c.hasOwnParticipants() || !c.due(c.search.since.Add(detachTimeout)) {
		return false
	}
	l := c.lead(c.search.tried.Owner)
	c.become(Detached, OwnerUnreachable, c.search.tried.Owner)
	l.begin()
	return true
}

func (c *Core) hasOwnParticipants() bool {
	return c.replica != nil && !c.spare && c.isBusy() && !c.isStale()
}

// position returns what this node tells an owner that it has.
func (c *Core) position() (at replica.Position) {
	if c.replica != nil {
		at = c.replica.Position()
	}
	if c.corrupt {
		at.Writer = "?" // in no log, so that the owner merges
	}
	return at
}
