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
	takeover    takeover // while TakingOver
	handover    handover // while HandingOver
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

// takeOver makes this node the owner. lost is the previous one, unless that has given the room up.
func (c *Core) takeOver(claim ownership.Claim, lost node.Process, blind bool) {
	l := c.lead(lost)
	l.claim, l.blind, l.takeover = claim, blind, takeover{until: c.now.Add(takeoverTimeout)}
	if lost.Name == "" {
		c.become(TakingOver, Claimed, lost)
	} else {
		c.become(TakingOver, OwnerLost, lost)
	}
	switch {
	case l.latest != nil:
		l.takeover.awaited = slices.DeleteFunc(l.seatedNodes(),
			func(p node.Process) bool { return p == lost || !c.isAlive(p) })
	case claim.Epoch > 1:
		c.search.attempt++
		l.takeover.surveying = true
		c.cfg.Emit(Survey{Attempt: c.search.attempt, Lost: lost})
	}
}

// lead starts a leader with this node's replica, unless that is stale.
func (c *Core) lead(lost node.Process) *leader {
	if c.leader != nil {
		c.leader.stop()
	}
	seed := c.cfg.Seed()
	l := &leader{Core: c, writer: c.cfg.Self.Boot + "." + hex.EncodeToString(seed[:4]), since: c.now}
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
	return l
}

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
	case l.role == HandingOver:
		return l.advanceFollowers() || l.advanceHandover()
	case l.advanceFollowers():
		return true
	case l.role == TakingOver:
		return l.advanceTakeover()
	case !l.expireAt.IsZero() && l.due(l.expireAt):
		_ = l.sequence(replica.Command{Kind: replica.Expire, From: l.cfg.Self}) // cannot fail
		l.planExpiry()
		return true
	case len(l.absent) > 0 && l.due(l.absent[0].until):
		p := l.absent[0].node
		l.absent = l.absent[1:]
		if l.followerOf(p) == nil {
			_ = l.sequence(replica.Command{Kind: replica.DisconnectNode, From: l.cfg.Self, Lost: &p}) // cannot fail
		}
		return true
	}
	return l.endIfEmpty() || l.advanceStandby() || l.handOver(l.bridgeTo(), Bridged)
}

func (l *leader) advanceTakeover() bool {
	t := l.takeover
	isBehind := func(p node.Process) bool { return l.followerOf(p) == nil }
	isAhead := func(f *follower) bool { return !f.contained }
	mayLackEntries := t.surveying || slices.ContainsFunc(t.awaited, isBehind) ||
		slices.ContainsFunc(l.followers, isAhead)
	if mayLackEntries && !l.due(t.until) {
		return false
	}
	cause := InStep
	if l.latest == nil && l.blind {
		cause = ReplicasLost
	}
	if l.latest == nil {
		l.latest = l.cfg.Open(l.now)
		l.install(l.latest)
	}
	l.become(Leading, cause, node.Process{})
	l.begin()
	return true
}

// begin welcomes the followers, disconnects the participants of dead nodes, and sequences what has waited.
func (l *leader) begin() {
	l.advanceFollowers()
	l.noteAbsent()
	l.forgive(func(a absence) bool { return l.followerOf(a.node) != nil }) // the failure detector may lag behind
	for len(l.absent) > 0 && !l.isAlive(l.absent[0].node) {                // before their users resume
		_ = l.sequence(replica.Command{Kind: replica.DisconnectNode, From: l.cfg.Self, Lost: &l.absent[0].node})
		l.absent = l.absent[1:]
	}
	l.sequenceWaiting()
}

// resume ends a handover that has not succeeded.
func (l *leader) resume(cause Cause) {
	l.become(Leading, cause, l.handover.to.Peer)
	l.sequenceWaiting()
}

func (l *leader) sequenceWaiting() {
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
	l.uncommitted = append(l.uncommitted, e)
	if len(l.uncommitted) == 1 {
		l.commitAt = l.now.Add(commitTimeout)
	}
	l.sendAll(Frame{Entry: &e})
}

// sendAll sends a frame to the followers that are in step.
func (l *leader) sendAll(frame Frame) {
	var streams []Stream
	for _, f := range l.followers {
		if f.welcomed {
			streams = append(streams, f.Stream)
		}
	}
	l.cfg.Emit(Send{streams, frame})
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
func (l *leader) merge(from node.Process, other replica.Snapshot, remnants ...replica.Snapshot) {
	l.commitAll()
	hasOwn := l.latest != nil
	if hasOwn {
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
	l.install(l.latest)
	if hasOwn {
		l.cfg.Emit(Merged{from})
	}
	l.sendAll(Frame{Welcome: &CatchUp{Snapshot: &other, Generation: generation}})
	if l.role != TakingOver {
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
	case l.role == Detached:
		l.stop()
		l.become(Seeking, Unused, node.Process{})
		return true
	case l.latest.Room().Len() > 0 || len(l.uncommitted) > 0 || l.isNeededByFollower() || l.awaitsRecorded():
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

func (l *leader) isNeededByFollower() bool {
	return l.find(func(f *follower) bool { return !f.status.Idle || !f.welcomed }) != nil
}

// awaitsRecorded reports whether an empty room waits for those who were recorded in it.
func (l *leader) awaitsRecorded() bool {
	return l.latest.Room().Recording().ID != "" && !l.draining && !l.due(l.emptyAt.Add(recordingGrace))
}

// stop ends sequencing; the caller chooses the next role. The replica stays until another one contains it.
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
