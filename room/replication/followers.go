package replication

import (
	"slices"

	"hubbub/cluster/node"
	"hubbub/room/replica"
)

// maxHeld limits the commands buffered per follower during a handover. On overflow the stream is closed; the follower
// reconnects and resubmits them.
const maxHeld = 4096

// follower is the owner's view of another node.
type follower struct {
	Accepted

	status    Status
	asked     bool               // a Want is outstanding
	wantsAll  bool               // its entries did not fit
	offered   *replica.Snapshot  // its state, to be merged
	remnants  []replica.Snapshot // that came with it
	contained bool               // the owner's state has all of its replica
	welcomed  bool               // it receives new entries
	relayed   bool
	acked     uint64            // index of the last acknowledged entry
	held      []replica.Command // buffered during a handover
}

func (l *leader) followerOf(p node.Process) *follower {
	return l.find(func(f *follower) bool { return f.Peer == p })
}

func (l *leader) followerOn(s Stream) *follower {
	return l.find(func(f *follower) bool { return f.Stream == s })
}

// find returns the first follower that matches, or nil. l may be nil.
func (l *leader) find(match func(*follower) bool) *follower {
	if l != nil {
		if i := slices.IndexFunc(l.followers, match); i >= 0 {
			return l.followers[i]
		}
	}
	return nil
}

// accept adds a follower, unless the claim is another node's.
func (c *Core) accept(in Accepted) {
	c.checkClaim()
	if l := c.leader; c.Owns() {
		if before := l.followerOf(in.Peer); before != nil {
			l.remove(before)
			if in.Hello.Idle {
				c.cfg.Emit(CloseRelay{in.Peer})
			}
		}
		l.followers = append(l.followers, &follower{Accepted: in, status: in.Hello.Status})
	} else if last, valid := c.cfg.Cluster.Claim(); valid && last.Owner == c.cfg.Self {
		c.waiting = append(c.waiting, in)
	} else {
		c.send(in.Stream, Frame{Refused: "this node does not own the room"})
		c.cfg.Emit(Close{in.Stream})
	}
}

func (c *Core) forgetWaiting(s Stream) {
	c.waiting = slices.DeleteFunc(c.waiting, func(in Accepted) bool { return in.Stream == s })
}

func (l *leader) remove(f *follower) {
	l.followers = slices.DeleteFunc(l.followers, func(other *follower) bool { return other == f })
	l.cfg.Emit(Close{f.Stream})
}

// lose removes a follower whose stream has ended.
func (l *leader) lose(f *follower) {
	l.remove(f)
	l.cfg.Emit(CloseRelay{f.Peer})
	l.standby.fail(f.Peer)
	if t := &l.takeover; l.role == TakingOver {
		t.awaited = slices.DeleteFunc(t.awaited, func(p node.Process) bool { return p == f.Peer })
	} else {
		l.noteAbsent()
	}
	if f.welcomed || f.Hello.Position.Index > 0 { // others just close
		l.miss(f.Peer)
	}
}

func (l *leader) receive(f *follower, frame *Frame) {
	switch {
	case frame.CatchUp != nil && f.asked:
		f.asked, f.offered, f.remnants = false, frame.CatchUp.Snapshot, frame.CatchUp.Remnants
		f.wantsAll = !l.fastForward(frame.CatchUp.Entries)
	case frame.Status != nil:
		f.status = *frame.Status
	case !f.welcomed:
	case frame.Ack != nil:
		f.acked = max(f.acked, frame.Ack.Index)
		l.commitUntil(f.acked, true)
		l.unsaved = l.unsaved && f.acked < l.replica.Position().Index
	case frame.Command != nil:
		command := *frame.Command
		command.From = f.Peer // trust the authenticated stream, not the frame
		l.sequenceFor(f, command)
	}
}

// fastForward applies the entries of the previous owner that only a follower had, if they still continue the log.
func (l *leader) fastForward(entries []replica.Entry) bool {
	if l.role != TakingOver || len(entries) == 0 || entries[0].Index != l.latest.Position().Index+1 {
		return false
	}
	for _, e := range entries {
		outcome, err := l.replica.Apply(e)
		if err != nil {
			return false
		}
		l.deliver(&outcome)
	}
	return true
}

// sequenceFor sequences a follower's command. During a handover it is buffered, since the next owner might never get the
// entry; the follower resubmits it there.
func (l *leader) sequenceFor(f *follower, command replica.Command) {
	switch {
	case l.role != HandingOver:
		if err := l.sequence(command); err != nil {
			l.send(f.Stream, Frame{Reject: &Reject{Request: command.Request, Error: l.cfg.EncodeError(err)}})
		}
	case len(f.held) < maxHeld:
		f.held = append(f.held, command)
	default:
		l.lose(f)
	}
}

// advanceFollowers brings the followers in step, and reports whether anything changed.
func (l *leader) advanceFollowers() (changed bool) {
	for _, f := range l.followers {
		if !f.contained && l.absorb(f) {
			changed = true
		}
		if f.contained && !f.welcomed && l.role != TakingOver {
			f.welcomed, changed = true, true
			l.standby.succeed(f.Peer)
			l.send(f.Stream, Frame{Welcome: catchUpFrom(l.latest, f.Hello.Position)})
			l.cfg.Emit(Welcomed{f.Peer, f.Stream})
		}
		// A diverged side may have participants who must not hear this one, so media waits for the merge.
		relayed := !f.status.Idle && (f.welcomed || f.contained && f.offered == nil)
		if relayed && !f.relayed {
			l.cfg.Emit(OpenRelay{f.Peer, f.Stream, f.Hello.Route})
		} else if !relayed && f.relayed {
			l.cfg.Emit(CloseRelay{f.Peer})
		}
		f.relayed = relayed
	}
	return changed
}

// absorb takes the next step towards having everything that a follower's replica has.
func (l *leader) absorb(f *follower) (changed bool) {
	at := f.Hello.Position
	// A standby that has missed the end of its room must not bring it back.
	obsolete := f.Hello.Spare != 0 && !l.blind &&
		(l.latest == nil || l.latest.Room().Info().CreatedAt.UnixMilli() != f.Hello.Spare)
	inLog := false
	if l.latest != nil {
		_, inLog = l.latest.Since(at)
	}
	switch {
	case at.Index == 0 || inLog || obsolete:
		f.contained, f.offered = true, nil
	case f.asked || l.role == HandingOver:
		return false
	case f.offered != nil:
		l.merge(f.Peer, *f.offered, f.remnants...)
		f.contained, f.remnants = true, nil
	case l.role == TakingOver && l.latest != nil && !f.wantsAll:
		f.asked = true
		l.send(f.Stream, Frame{Want: new(l.latest.Position())})
	default:
		f.asked = true
		l.send(f.Stream, Frame{Want: &replica.Position{}})
	}
	return true
}
