package replication

import (
	"encoding/hex"
	"slices"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/ownership"
	"hubbub/room"
	"hubbub/room/replica"
)

const (
	// commitTimeout limits the wait for a follower's acknowledgement, normally one round trip.
	commitTimeout = 250 * time.Millisecond
	// takeoverTimeout is how long a new owner waits for the room's other nodes to follow it. They detect the old owner's
	// failure independently, by link timeout.
	takeoverTimeout = 800 * time.Millisecond
	// followerGrace is how long a follower has to reopen its stream before its participants are marked as disconnected.
	followerGrace = 500 * time.Millisecond
	// recordingGrace is how long an empty room stays open while it is recorded, so that an encoder can restart.
	recordingGrace = 15 * time.Second
)

// leader is this node while it sequences the room's commands, as the owner or detached.
//
// It keeps two replicas: latest has all entries, Core.replica the committed ones. While nothing waits for a follower
// they are the same object.
type leader struct {
	*Core

	claim       ownership.Claim // zero if detached
	writer      string          // see replica.Position; unique to this leader
	since       time.Time
	latest      *replica.Replica // nil during a takeover, until it has a state
	uncommitted []replica.Entry
	commitAt    time.Time            // of the oldest uncommitted entry
	expireAt    time.Time            // end of the next grace period, or zero
	emptyAt     time.Time            // when the last participant left, or zero
	leavers     map[string]time.Time // when users have left a recorded room, within recordingGrace
	followers   []*follower
	absent      []absence
	standby     standbySearch
	takeover    *takeover
	handover    *handover
	// blind means that the previous owner has not ended the room, so a standby may have its state.
	blind bool
}

// takeover is the state of a new owner while it collects missing entries. The failed owner may have sent one to only
// one node, which may have delivered it already.
type takeover struct {
	awaited   []node.Process
	until     time.Time
	surveying bool
}

// absence is a node that has participants or a replica, but does not follow.
type absence struct {
	node  node.Process
	until time.Time
	// dismissed, unless 0, is the stream on which the node is to confirm that it has dropped its replica.
	dismissed Stream
}

// lead makes this node the owner, or detaches it if the claim is zero.
func (c *Core) lead(claim ownership.Claim, lost node.Process, blind bool) {
	if c.leader != nil {
		c.leader.stop()
	}
	seed := c.cfg.Seed()
	l := &leader{
		Core: c, claim: claim, writer: c.cfg.Self.Boot + "." + hex.EncodeToString(seed[:4]), since: c.now, blind: blind,
		takeover: &takeover{until: c.now.Add(takeoverTimeout)},
	}
	if c.replica != nil && !c.isStale() {
		l.latest = c.replica
	}
	c.leader, c.spare, c.corrupt = l, false, false
	switch previous := c.search.followed.Owner; {
	case lost.Name != "":
		l.miss(lost)
	case l.latest == nil:
	case c.search.tried.Released: // it has ended elsewhere, and any node may continue it
		l.miss(node.Process{})
	case previous.Name != "":
		l.miss(previous)
	}
	switch {
	case l.isDetached():
	case l.latest != nil:
		l.takeover.awaited = slices.DeleteFunc(l.seatedNodes(),
			func(p node.Process) bool { return p == lost || !c.isAlive(p) })
	case claim.Epoch > 1:
		c.search.attempt++
		l.takeover.surveying = true
		c.cfg.Emit(Survey{Attempt: c.search.attempt, Lost: lost})
	}
}

func (l *leader) isDetached() bool { return l.claim.Epoch == 0 }

func (l *leader) isSequencing() bool { return l.takeover == nil && l.handover == nil }

func (l *leader) epoch() uint64 { return max(l.claim.Epoch, l.latest.Position().Epoch) }

// seatedNodes returns the other nodes that have connected participants.
func (l *leader) seatedNodes() (nodes []node.Process) {
	for _, p := range l.latest.Room().Participants() {
		seat, _ := l.latest.Seat(p.ID)
		if p.State == room.Active && seat.Process != l.cfg.Self && !slices.Contains(nodes, seat.Process) {
			nodes = append(nodes, seat.Process)
		}
	}
	return nodes
}

func (l *leader) advance() bool {
	switch {
	case len(l.uncommitted) > 0 && l.due(l.commitAt):
		l.commitAll()
		return true
	case l.handover != nil:
		return l.advanceFollowers() || l.advanceHandover()
	case l.advanceFollowers():
		return true
	case l.takeover != nil:
		return l.advanceTakeover()
	case !l.expireAt.IsZero() && l.due(l.expireAt):
		_ = l.sequence(replica.Command{Kind: replica.Expire, From: l.cfg.Self}) // cannot fail
		l.planExpiry()
		return true
	case len(l.absent) > 0 && l.due(l.absent[0].until):
		p := l.absent[0].node
		if l.absent = l.absent[1:]; l.followerOf(p) == nil {
			_ = l.sequence(replica.Command{Kind: replica.DisconnectNode, From: l.cfg.Self, Lost: &p}) // cannot fail
		}
		return true
	}
	return l.endIfEmpty() || l.advanceStandby() || l.handOver(l.bridgeTo())
}

func (l *leader) advanceTakeover() bool {
	t := l.takeover
	isBehind := func(p node.Process) bool { return l.followerOf(p) == nil }
	isAhead := func(f *follower) bool { return !f.contained }
	if (t.surveying || slices.ContainsFunc(t.awaited, isBehind) || slices.ContainsFunc(l.followers, isAhead)) &&
		!l.due(t.until) {
		return false
	}
	if l.takeover = nil; l.latest == nil {
		l.latest = l.cfg.Open(l.now)
		l.install(l.latest, true)
	}
	l.advanceFollowers()
	l.noteAbsent()
	l.forgive(func(a absence) bool { return l.followerOf(a.node) != nil }) // the failure detector may lag behind
	for len(l.absent) > 0 && !l.isAlive(l.absent[0].node) {                // before their users resume
		_ = l.sequence(replica.Command{Kind: replica.DisconnectNode, From: l.cfg.Self, Lost: &l.absent[0].node})
		l.absent = l.absent[1:]
	}
	l.resume()
	return true
}

// resume starts sequencing, with the commands that have waited.
func (l *leader) resume() {
	l.handover = nil
	l.planExpiry()
	l.cfg.Emit(Synced{})
	l.resubmit()
	for _, f := range slices.Clone(l.followers) {
		held := f.held
		f.held = nil
		for _, command := range held {
			l.sequenceFor(f, command)
		}
	}
}

// noteAbsent gives each node with participants followerGrace to follow.
func (l *leader) noteAbsent() {
	for _, p := range l.seatedNodes() {
		l.miss(p)
	}
}

func (l *leader) miss(p node.Process) {
	if l.followerOf(p) == nil && !slices.ContainsFunc(l.absent, func(a absence) bool { return a.node == p }) {
		l.absent = append(l.absent, absence{node: p, until: l.now.Add(followerGrace)})
	}
}

func (l *leader) planExpiry() {
	l.expireAt = time.Time{}
	if next, waiting := l.latest.NextExpiry(); waiting {
		l.expireAt = next.Add(time.Millisecond) // entries have whole milliseconds
	}
}

func (l *leader) sequenceOwn(command *replica.Command) {
	completed := false
	defer func() {
		if !completed {
			delete(l.pending, command.Request) // so that the next owner does not panic as well
		}
	}()
	if err := l.sequence(*command); err != nil {
		l.reject(Rejected{Request: command.Request, Err: err})
	}
	completed = true
}

// sequence appends a command to the log.
func (l *leader) sequence(command replica.Command) error {
	if err := l.cfg.Check(l.latest, &command); err != nil {
		return err
	}
	if l.endsRecording(command) {
		ended := l.latest.Room().Recording()
		if err := l.sequence(replica.Command{Kind: replica.StopRecording, Recording: &ended}); err != nil {
			return err
		}
	}
	waits := len(l.uncommitted) > 0 || slices.ContainsFunc(l.followers, func(f *follower) bool { return f.welcomed }) ||
		command.Kind.IsDurable() && l.expectsFollower()
	if !waits {
		l.latest = l.replica
	} else if l.latest == l.replica {
		l.latest = l.replica.Clone()
	}
	outcome, err := l.latest.Sequence(l.epoch(), l.writer, l.now, l.cfg.Seed(), command)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(
		outcome.Events,
		func(e room.Event) bool { return e.Participant.State == room.Reconnecting },
	) {
		l.planExpiry()
	}
	l.noteRecordedLeavers(outcome.Events)
	if waits {
		l.replicate(outcome.Entry)
	} else {
		outcome.Unsaved = l.cfg.Cluster != nil
		l.deliver(&outcome)
	}
	return nil
}

// replicate sends an entry to the followers. It commits once one of them acknowledges it.
func (l *leader) replicate(e replica.Entry) {
	if l.uncommitted = append(l.uncommitted, e); len(l.uncommitted) == 1 {
		l.commitAt = l.now.Add(commitTimeout)
	}
	var streams []Stream
	for _, f := range l.followers {
		switch {
		case !f.welcomed:
		case e.Generation() > f.Hello.Generation:
			// The follower would reject the entry and close the stream, which interrupts audio.
			l.send(f.Stream, Frame{Welcome: catchUpFrom(l.latest, replica.Position{}, 0)})
		default:
			streams = append(streams, f.Stream)
		}
	}
	l.cfg.Emit(Send{streams, Frame{Entry: &e}})
}

func (l *leader) commitAll() { l.commitUntil(^uint64(0), false) }

// commitUntil delivers the entries up to index. saved means that a follower has them.
func (l *leader) commitUntil(index uint64, saved bool) {
	for len(l.uncommitted) > 0 && l.uncommitted[0].Index <= index {
		e := l.uncommitted[0]
		l.uncommitted, l.commitAt = l.uncommitted[1:], l.now.Add(commitTimeout)
		outcome, err := l.replica.Apply(e)
		if err != nil {
			panic(err) // the model is not deterministic; Repair continues with latest
		}
		outcome.Unsaved = !saved
		l.deliver(&outcome)
	}
}

// merge joins another node's state with the room's, and sends the result to all followers.
func (l *leader) merge(other replica.Snapshot, remnants ...replica.Snapshot) {
	l.commitAll()
	if l.latest != nil {
		own := l.latest.Snapshot()
		join := func(a, b replica.Snapshot) replica.Snapshot {
			return replica.Merge(a, b, max(l.epoch(), b.Position.Epoch), l.writer, l.presence)
		}
		// A room that one side has closed must not pass its chat on to the next one of its name.
		for _, r := range slices.Concat(l.cfg.Remnants(), remnants) {
			switch created := r.Model.CreatedAt; {
			case own.Model.CreatedAt.Equal(other.Model.CreatedAt):
			case created.Equal(own.Model.CreatedAt):
				own = join(own, r)
			case created.Equal(other.Model.CreatedAt) && len(other.Seats) > 0:
				other = join(other, r)
			}
		}
		other = join(own, other)
	}
	l.latest = replica.Restore(other)
	l.install(l.latest, true)
	var streams []Stream
	for _, f := range l.followers {
		if f.welcomed {
			streams = append(streams, f.Stream)
		}
	}
	l.cfg.Emit(Send{streams, Frame{Welcome: &CatchUp{Snapshot: &other, Generation: replica.Generation}}})
	if l.takeover == nil {
		l.noteAbsent()
		l.planExpiry()
	}
}

func (l *leader) presence(p node.Process) replica.Presence {
	switch f := l.followerOf(p); {
	case p == l.cfg.Self || f != nil && f.contained:
		return replica.Contained
	case f != nil:
		return replica.Arriving
	}
	return replica.Absent
}

// endIfEmpty ends a room that no node needs. A detached node only stops sequencing.
func (l *leader) endIfEmpty() bool {
	if l.latest.Room().Len() > 0 {
		l.emptyAt = time.Time{}
	} else if l.emptyAt.IsZero() {
		l.emptyAt = l.now
	}
	switch {
	case l.isBusy():
		return false
	case len(l.absent) > 0 && l.latest.Room().Len() == 0: // so that the followers leave a remnant too
		l.absent[0].until = l.now
		return true
	case l.isDetached():
		l.stop()
		return true
	case l.latest.Room().Len() > 0 || len(l.uncommitted) > 0 ||
		l.find(func(f *follower) bool { return !f.status.Idle || !f.welcomed }) != nil:
		return false
	case l.latest.Room().Recording().ID != "" && !l.draining && !l.due(l.emptyAt.Add(recordingGrace)):
		return false
	}
	cutOff := false
	for _, f := range l.followers {
		l.send(f.Stream, Frame{Dismissed: true})
		cutOff = cutOff || f.acked < l.latest.Position().Index
	}
	l.leaveRemnant(cutOff)
	l.end()
	return true
}

// stop ends sequencing. The replica stays until another one contains it.
func (l *leader) stop() {
	l.commitAll()
	for _, f := range l.followers {
		l.cfg.Emit(Close{f.Stream})
	}
	l.leader, l.holdUntil = nil, l.now.Add(l.cfg.Grace)
}

// repair continues with the replica that a panic has not corrupted. An only one is kept as it is.
func (l *leader) repair() {
	switch {
	case l.latest == nil:
	case l.latest == l.replica:
		l.replica = replica.Restore(l.replica.Snapshot())
		l.latest = l.replica
	case l.replica.Position().Index+uint64(len(l.uncommitted)) != l.latest.Position().Index:
		l.replica, l.uncommitted = l.latest.Clone(), nil
	default:
		latest := l.replica.Clone()
		for _, e := range l.uncommitted {
			if _, err := latest.Apply(e); err != nil {
				return
			}
		}
		l.latest = latest
	}
}
