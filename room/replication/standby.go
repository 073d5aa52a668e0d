package replication

import (
	"cmp"
	"slices"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/ownership"
)

const (
	// inviteTimeout is how long the owner waits for an invited standby before it tries the next node.
	inviteTimeout = time.Second
	// invitationTTL is how long an invited node tries to follow.
	invitationTTL = 3 * time.Second
	// lonelyRounds is how often the owner looks for a candidate in vain before it lets its last standby leave. A node that
	// has just restarted is known by then.
	lonelyRounds = 3
)

// standbySearch is the owner's search for a second replica.
type standbySearch struct {
	next     time.Time // of the next attempt
	invited  node.Process
	lonely   int // attempts in a row without a candidate
	failures map[node.Process]int
}

func (s *standbySearch) fail(p node.Process) {
	if s.failures == nil {
		s.failures = make(map[node.Process]int)
	}
	s.failures[p]++
}

func (s *standbySearch) succeed(p node.Process) {
	delete(s.failures, p)
	s.next, s.invited, s.lonely = time.Time{}, node.Process{}, 0
}

// candidates returns the nodes that could take a replica, in rendezvous order.
func (c *Core) candidates() []node.Member {
	all := slices.DeleteFunc(c.cfg.Cluster.Others(),
		func(n node.Member) bool { return n.Draining })
	slices.SortFunc(all, func(a, b node.Member) int {
		return cmp.Compare(ownership.Score(c.cfg.Room, b.Name), ownership.Score(c.cfg.Room, a.Name))
	})
	return all
}

// advanceStandby keeps one follower that stays, and dismisses the idle ones beyond it.
func (l *leader) advanceStandby() bool {
	if l.cfg.Cluster == nil || l.role == Detached {
		return false
	}
	l.recruit()
	for _, f := range slices.Backward(l.followers) {
		if !f.welcomed || !f.status.Idle || f.status.Bridge != nil {
			continue
		}
		replaces := func(other *follower) bool {
			return other != f && other.isSettled() && other.acked >= f.acked
		}
		hasNoSuccessor := f.status.Leaving && l.standby.lonely >= lonelyRounds && !l.hasStayer()
		if l.find(replaces) != nil || hasNoSuccessor {
			l.send(f.Stream, Frame{Dismissed: true})
			l.followers = slices.DeleteFunc(l.followers, func(other *follower) bool { return other == f })
			l.forgive(func(a absence) bool { return a.node == f.Peer })
			l.absent = append(l.absent, absence{f.Peer, l.now.Add(followerGrace), f.Stream})
			return true
		}
	}
	return false
}

func (l *leader) forgive(match func(absence) bool) { l.absent = slices.DeleteFunc(l.absent, match) }

func (l *leader) hasStayer() bool {
	return l.find(func(f *follower) bool { return !f.status.Leaving }) != nil
}

// NeedsStandby reports whether this node owns the room, and no follower stays.
func (c *Core) NeedsStandby() bool { return c.Owns() && !c.leader.hasStayer() }

// recruit invites a standby if the room needs one.
func (l *leader) recruit() {
	s := &l.standby
	if l.hasStayer() || l.latest.Room().Len() == 0 || !l.due(s.next) {
		return
	}
	if s.invited != (node.Process{}) {
		s.fail(s.invited)
	}
	s.invited, s.next = node.Process{}, l.now.Add(inviteTimeout)
	l.due(s.next)
	candidates := slices.DeleteFunc(l.candidates(), func(n node.Member) bool { return l.followerOf(n.Process) != nil })
	s.lonely++
	if len(candidates) > 0 {
		s.lonely = 0
		s.invited = slices.MinFunc(candidates,
			func(a, b node.Member) int { return cmp.Compare(s.failures[a.Process], s.failures[b.Process]) }).Process
		l.cfg.Emit(Invite{To: s.invited, Claim: l.claim})
	}
}

// expectsFollower reports whether a follower is about to be in step. A node that has failed before is not waited for.
func (l *leader) expectsFollower() bool {
	if l.cfg.Cluster == nil || l.role == Detached {
		return false
	}
	l.recruit()
	s := &l.standby
	return len(l.followers) > 0 || s.invited != (node.Process{}) && s.failures[s.invited] == 0
}

func (c *Core) invited(in Invited) {
	until := c.now.Add(invitationTTL)
	if c.holdUntil.Before(until) {
		c.holdUntil = until
	}
	if in.Wake || in.Bridge != nil {
		c.wakeUntil, c.bridge = until, cmp.Or(in.Bridge, c.bridge)
	}
	c.search.notBefore = c.now
	c.checkClaim()
}
