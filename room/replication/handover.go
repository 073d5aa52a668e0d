package replication

import (
	"slices"
	"time"

	"hubbub/cluster/node"
	"hubbub/room"
	"hubbub/room/replica"
)

const (
	// handoverTimeout limits replicating the log to the next owner.
	handoverTimeout = time.Second
	// minTenure is how long an owner keeps the room before it accepts a bridge. The node that the last one was for
	// follows by then, so the next one must reach it too.
	minTenure = 3 * time.Second
	// displacedMemory is how long losing the claim to another node counts towards delaying the next claim.
	displacedMemory = time.Minute
)

// handover is an owner's pause while it transfers the claim.
type handover struct {
	to      *follower
	until   time.Time
	marked  bool // the log says that a node may be cut off
	offered bool
}

// handOver starts a handover, unless to is nil or the owner is paused.
func (l *leader) handOver(to *follower, cause Cause) bool {
	if to == nil || l.role != Leading {
		return false
	}
	l.handover, l.since = handover{to: to, until: l.now.Add(handoverTimeout)}, l.now
	l.become(HandingOver, cause, to.Peer)
	return true
}

// advanceHandover offers the claim once the successor has the whole log. It might reuse the numbers of entries that it
// lacks.
func (l *leader) advanceHandover() bool {
	switch h := &l.handover; {
	case h.offered:
		return false
	case l.followerOf(h.to.Peer) != h.to || l.due(h.until):
		l.resume(HandoverFailed)
	case h.to.acked < l.latest.Position().Index:
		return false
	case !h.marked && (len(l.absent) > 0 || len(l.followers) > 1):
		// The next owner does not miss a node that has a replica but no participant.
		h.marked = true
		_ = l.sequence(replica.Command{Kind: replica.DisconnectNode, From: l.cfg.Self}) // cannot fail
	default:
		h.offered = true
		l.cfg.Emit(Offer{h.to.Peer})
	}
	return true
}

// isSettled reports whether a follower is in step, and intends to stay.
func (f *follower) isSettled() bool { return f.welcomed && !f.status.Leaving }

// successor returns the follower that stays and has the most participants, or nil. The standby gets the room only once
// this node's participants have left, since they may yet move to another node.
func (l *leader) successor() (next *follower) {
	if len(l.followers) == 0 {
		return nil
	}
	participants := make(map[node.Process]int)
	for _, seat := range l.latest.Seats() {
		participants[seat.Process]++
	}
	others := l.cfg.Cluster.Others()
	for _, f := range l.followers {
		stays := slices.ContainsFunc(others, func(n node.Member) bool { return n.Process == f.Peer && !n.Draining })
		isTooEarly := f.status.Idle && l.hasConnected()
		isBest := next == nil || participants[f.Peer] > participants[next.Peer]
		if stays && f.isSettled() && !isTooEarly && isBest {
			next = f
		}
	}
	return next
}

func (l *leader) hasConnected() bool {
	return slices.ContainsFunc(l.latest.Room().Participants(), func(p room.Participant) bool {
		seat, _ := l.latest.Seat(p.ID)
		return seat.Process == l.cfg.Self && p.State == room.Active
	})
}

// bridgeTo returns a follower that reaches all others and also a node that cannot reach this one, or nil. Each such
// handover serves more nodes than before, so ownership settles.
func (l *leader) bridgeTo() *follower {
	return l.find(func(f *follower) bool {
		b := f.status.Bridge
		isBeyond := func(other *follower) bool {
			return other != f && !other.status.Idle && !slices.Contains(b.Reaches, other.Peer)
		}
		servesMore := b != nil && l.followerOf(b.For) == nil && l.find(isBeyond) == nil
		return servesMore && f.isSettled() && l.due(l.since.Add(minTenure))
	})
}

// checkClaim makes an owner step down unless it has the valid claim, and a follower leave an owner that was replaced. A
// greater claim may be void because its owner has released it or died.
func (c *Core) checkClaim() {
	if c.cfg.Cluster == nil {
		return
	}
	switch last, valid := c.cfg.Cluster.Claim(); {
	case c.upstream != nil && valid && last.Owner != c.upstream.claim.Owner:
		c.leaveUpstream()
	case !c.Owns():
	case valid && last.Owner == c.cfg.Self:
		c.leader.claim = last
	default:
		l := c.leader
		l.commitAll()
		for _, f := range l.followers {
			if valid {
				c.send(f.Stream, Frame{Moved: &last})
			}
		}
		l.stop()
		c.search.restart(c.now)
		if c.role != HandingOver {
			c.search.displace(c.now)
		}
		c.become(Seeking, Displaced, last.Owner)
	}
}
