package replication

import (
	"hubbub/cluster/ownership"
	"hubbub/room/replica"
)

// upstream is a follower's stream to the owner.
type upstream struct {
	stream Stream
	claim  ownership.Claim
	status Status // as last sent
}

func (c *Core) status() Status {
	if c.bridge != nil && c.due(c.wakeUntil) {
		c.bridge = nil
	}
	return Status{Idle: !c.isBusy(), Leaving: c.draining, Bridge: c.bridge}
}

// follow begins a stream to the owner. The replica does not change until the owner has accounted for it.
func (c *Core) follow(stream Stream, claim ownership.Claim) {
	if c.leader != nil {
		c.leader.stop()
	}
	c.upstream = &upstream{stream: stream, claim: claim, status: c.status()}
	c.become(Attaching, OwnerFound, claim.Owner)
	hello := Hello{
		Status: c.upstream.status, Room: c.cfg.Room, Epoch: claim.Epoch, Position: c.position(), Route: uint32(stream),
		Generation: generation,
	}
	if c.replica != nil && (c.spare || c.isStale()) {
		hello.Spare = c.replica.Room().Info().CreatedAt.UnixMilli()
	}
	if hello.Idle {
		c.cfg.Emit(CloseRelay{})
	}
	c.send(stream, Frame{Hello: &hello})
	c.checkClaim()
}

// sendStatus tells the owner of a change, and reports whether there was one.
func (c *Core) sendStatus() bool {
	if c.role != Following {
		return false
	}
	u, now := c.upstream, c.status()
	c.spare = c.spare || now.Idle
	if now == u.status {
		return false
	}
	if now.Idle && !u.status.Idle {
		c.cfg.Emit(CloseRelay{})
	}
	u.status = now
	c.send(u.stream, Frame{Status: &now})
	return true
}

// leaveUpstream closes the stream to the owner, if there is one.
func (c *Core) leaveUpstream() {
	u := c.upstream
	if u == nil {
		return
	}
	c.upstream = nil
	c.cfg.Emit(Close{u.stream})
	if c.role == Following {
		c.holdUntil = c.now.Add(c.cfg.Grace)
		c.search.restart(c.now)
	} else {
		c.search.backOff(c.now)
	}
	c.become(Seeking, StreamEnded, u.claim.Owner)
}

// loseUpstream suspects the owner, unless the room is empty: it closes the streams then, perhaps before Dismissed is read.
func (c *Core) loseUpstream() {
	claim, wasFollowing := c.upstream.claim, c.role == Following
	c.leaveUpstream()
	if wasFollowing && c.replica.Room().Len() > 0 {
		c.search.lost = claim
	}
}

// receive handles a frame from the owner.
func (c *Core) receive(frame *Frame) {
	u := c.upstream
	switch {
	case frame.Refused != "":
		c.leaveUpstream()
	case frame.Moved != nil:
		c.cfg.Emit(Learn{*frame.Moved})
		c.leaveUpstream()
	case frame.Dismissed && c.isBusy():
		c.leaveUpstream()
	case frame.Dismissed:
		c.send(u.stream, Frame{Dismissed: true})
		if c.replica != nil && c.replica.Room().Len() == 0 {
			c.leaveRemnant(false)
		}
		c.end()
	case frame.Want != nil && c.replica != nil:
		want := *frame.Want
		if c.corrupt {
			want = replica.Position{}
		}
		reply := catchUpFrom(c.replica, want)
		if all := c.cfg.Remnants(); reply.Snapshot != nil && len(all) > 0 {
			reply.Remnants = all[len(all)-1:]
		}
		c.send(u.stream, Frame{CatchUp: reply})
	case frame.Welcome != nil:
		c.welcome(frame.Welcome)
	case frame.Entry != nil && c.role == Following:
		c.apply(*frame.Entry, true)
	case frame.Reject != nil:
		c.reject(Rejected{Request: frame.Reject.Request, Encoded: frame.Reject.Error})
	}
}

// apply delivers an entry. If that fails, the replica has diverged, and the next stream merges it.
func (c *Core) apply(e replica.Entry, acknowledge bool) bool {
	outcome, err := c.replica.Apply(e)
	if err != nil {
		c.corrupt = true
		c.leaveUpstream()
		return false
	}
	if acknowledge { // first, because the owner's participants are waiting for the commit
		c.send(c.upstream.stream, Frame{Ack: new(e.Position)})
	}
	c.deliver(&outcome)
	return true
}

func (c *Core) welcome(w *CatchUp) {
	u := c.upstream
	if w.Snapshot != nil {
		c.install(replica.Restore(*w.Snapshot))
	} else if c.replica == nil {
		c.leaveUpstream()
		return
	}
	for _, e := range w.Entries {
		if !c.apply(e, false) {
			return
		}
	}
	c.send(u.stream, Frame{Ack: new(c.replica.Position())})
	c.unsaved = false
	c.search.followed, c.search.released = u.claim, false
	if c.role == Attaching { // a later Welcome brings a merge
		c.become(Following, InStep, u.claim.Owner)
		c.cfg.Emit(Welcomed{u.claim.Owner, u.stream})
		c.cfg.Emit(Synced{})
		c.resubmit()
	}
}
