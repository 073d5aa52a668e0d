// Package replication keeps the replicas of one room in step. Like etcd's raft it has no I/O, goroutines or clock:
// [Core.Step] takes an [Input] and the time, and emits [Output] values. The same inputs give the same outputs.
//
// It is not a consensus protocol, because both sides of a partition keep talking. Safety rests on two rules: a replica
// is given up only for one that contains it, and two that have diverged are joined by [replica.Merge].
//
// A node is always in one [Role].
//
// Owner: the node with the room's claim sequences all commands. It delivers an entry to its own participants once a
// follower has it. After 250 ms it does so anyway, and marks the outcome as unsaved.
//
// Standby: while no other node has participants, one follows without any. If it loses the owner, it holds its replica
// for the grace period, and takes over only when a user asks for the room, or in order to hand it over in a drain.
//
// Failover: a follower that loses the owner asks for the claim, and then collects the entries that only others have. A
// node without a replica never takes a room from one that has it. Pending commands are resubmitted, and are idempotent.
//
// Broken link: a node that cannot reach a live owner asks a third one to take the room over. If none can, it detaches:
// it sequences the commands of its own participants, without a claim, until it reaches the owner again.
package replication

import (
	"iter"
	"maps"
	"slices"
	"time"

	"hubbub/cluster/node"
	"hubbub/cluster/ownership"
	"hubbub/room/replica"
)

// Cluster is what a node knows of the others. Its methods do not block.
type Cluster interface {
	// Others returns the other nodes that are alive, in a fixed order.
	Others() []node.Member
	// Claim returns the room's greatest known claim, or the zero value, and whether it is valid.
	Claim() (last ownership.Claim, valid bool)
}

// Config holds the dependencies of a Core. Its functions do not block, and do not call Step.
type Config struct {
	Room    string
	Self    node.Process
	Cluster Cluster // nil on a standalone node
	Grace   time.Duration
	// Open returns the state of a room that nobody is in.
	Open func(now time.Time) *replica.Replica
	// IsStored reports whether that state has the room's rules, because they are in the database.
	IsStored func() bool
	// Remnants returns the states of this node's Remnant outputs that have not been recovered, oldest first.
	Remnants func() []replica.Snapshot
	// Check may refuse a command before the owner sequences it.
	Check       func(latest *replica.Replica, c *replica.Command) error
	EncodeError func(error) []byte
	Seed        func() [32]byte
	// Emit receives the outputs in order. During each call, Replica is in the state that the output describes.
	Emit func(Output)
}

// Core is one node's part in the replication of one room. It is not safe for concurrent use.
type Core struct {
	cfg      Config
	now      time.Time
	deadline time.Time

	replica *replica.Replica            // as delivered to local participants; nil until the node has one
	pending map[uint64]*replica.Command // local commands without an outcome, by request
	outcome replica.Outcome             // of the Committed being emitted

	role     Role
	leader   *leader   // while TakingOver, Leading, HandingOver or Detached
	upstream *upstream // while Attaching or Following
	search   search
	waiting  []Accepted // followers that arrived before this node has accepted its claim

	inUse, draining bool
	// spare means that the replica has only what it got from an owner, and none of this node's participants.
	spare     bool
	corrupt   bool      // the replica has failed to apply an entry
	unsaved   bool      // it has a durable entry that no other node has confirmed
	holdUntil time.Time // an unused node without an owner keeps the room until then
	wakeUntil time.Time // another node needs the room until then
	bridge    *Bridge   // this node's offer to take the room over, until wakeUntil
}

// New returns a Core. On a standalone node it owns the room at once.
func New(now time.Time, cfg Config) *Core {
	c := &Core{cfg: cfg, now: now, pending: make(map[uint64]*replica.Command)}
	c.search.since = now
	if cfg.Cluster == nil {
		c.replica = cfg.Open(now)
		c.role = Leading
		c.leader = &leader{Core: c, claim: ownership.Claim{Epoch: 1}, latest: c.replica}
	}
	return c
}

// Step handles an input. Afterwards, the caller steps a Tick at Deadline.
func (c *Core) Step(now time.Time, in Input) {
	c.now = now
	if c.role != Finished {
		in.apply(c)
	}
	for again := true; again; {
		c.deadline = time.Time{}
		again = c.role != Finished && c.advance()
	}
}

// advance does the next thing that the state and the time call for, and reports whether there was one. Deciding by
// state rather than by events means that no order of inputs can lose a step.
func (c *Core) advance() bool {
	if c.leader != nil && c.leader.advance() {
		return true
	}
	return !c.Owns() && (c.endIfUnused() || c.sendStatus() || c.detach() || c.seek())
}

// due reports whether a time has come. If not, it asks for a Tick then.
func (c *Core) due(t time.Time) bool {
	if !t.After(c.now) {
		return true
	}
	if c.deadline.IsZero() || t.Before(c.deadline) {
		c.deadline = t
	}
	return false
}

func (c *Core) isBusy() bool { return c.inUse || len(c.pending) > 0 }

func (c *Core) send(to Stream, f Frame) { c.cfg.Emit(Send{[]Stream{to}, f}) }

func (c *Core) submit(command *replica.Command) {
	if c.cfg.Cluster != nil && command.Seed == nil && command.Kind.NeedsSeed() {
		command.Seed = new(c.cfg.Seed())[:]
	}
	c.pending[command.Request] = command
	switch {
	case c.role.sequences():
		c.leader.sequenceOwn(command)
	case c.role == Following:
		c.sendStatus()
		c.send(c.upstream.stream, Frame{Command: command})
	}
}

// resubmit gives the pending commands to a new owner.
func (c *Core) resubmit() {
	for _, request := range slices.Sorted(maps.Keys(c.pending)) {
		if command := c.pending[request]; command != nil {
			c.submit(command)
		}
	}
}

func (c *Core) reject(r Rejected) {
	delete(c.pending, r.Request)
	c.cfg.Emit(r)
}

func (c *Core) deliver(o *replica.Outcome) {
	if command := &o.Entry.Command; command.From == c.cfg.Self {
		delete(c.pending, command.Request)
		c.spare = false
	}
	c.unsaved = c.unsaved || o.Unsaved && o.Entry.Command.Kind.IsDurable()
	c.outcome = *o
	lost := o.Entry.Command.Lost
	c.cfg.Emit(Committed{&c.outcome})
	if lost != nil && *lost == c.cfg.Self {
		c.cfg.Emit(Synced{}) // this node's participants are still connected
	}
}

// install replaces the replica.
func (c *Core) install(next *replica.Replica) {
	before := c.replica
	if before != nil && !before.Room().Info().CreatedAt.Equal(next.Room().Info().CreatedAt) {
		c.leaveRemnant(false)
	}
	c.replica, c.corrupt = next, false
	c.cfg.Emit(Installed{Before: before})
}

// RemnantTTL is how long after losing a node a room's last state is kept for it.
const RemnantTTL = 5 * time.Minute

// leaveRemnant emits the state that this node gives up, if another node may continue the room without it.
func (c *Core) leaveRemnant(cutOff bool) {
	if c.replica != nil && (cutOff || c.isSevered()) {
		c.cfg.Emit(Remnant{State: c.replica.Remnant(), Unsaved: c.unsaved})
	}
}

func (c *Core) isSevered() bool {
	return c.now.Sub(c.replica.SeveredAt()) < RemnantTTL || c.now.Sub(c.search.displacedAt) < RemnantTTL
}

// endIfUnused ends a room that this node does not own, unless the owner keeps it as the standby.
func (c *Core) endIfUnused() bool {
	if c.isBusy() || len(c.waiting) > 0 || !c.due(c.wakeUntil) {
		return false
	}
	switch {
	case c.role == Following:
		return false
	case c.replica == nil:
		if !c.due(c.holdUntil) {
			return false
		}
	case c.role == Attaching:
		return false
	case c.isStale():
		c.leaveRemnant(false)
	case c.due(c.holdUntil):
		c.leaveRemnant(true)
	default:
		return false
	}
	c.end()
	return true
}

func (c *Core) end() {
	c.become(Finished, Unused, node.Process{})
	c.cfg.Emit(Ended{})
}

// repair restores consistency after a panic has interrupted a Step.
func (c *Core) repair() {
	switch {
	case c.leader != nil:
		c.leader.repair()
	case c.replica != nil:
		c.replica, c.corrupt = replica.Restore(c.replica.Snapshot()), true
		c.leaveUpstream()
	}
}

// Deadline returns when the next Tick is due, or the zero time.
func (c *Core) Deadline() time.Time { return c.deadline }

// Replica returns the state that local participants have been told of, or nil. Do not modify it.
func (c *Core) Replica() *replica.Replica { return c.replica }

// Owns reports whether this node sequences under the room's claim.
func (c *Core) Owns() bool { return c.role.hasClaim() }

// OwnedLast is like Owns, but stays true once the room has ended on its owner.
func (c *Core) OwnedLast() bool { return c.Owns() || c.role == Finished && c.leader != nil }

// Latest returns the state with all uncommitted entries. It is nil unless this node accepts commands now.
func (c *Core) Latest() *replica.Replica {
	if !c.role.sequences() {
		return nil
	}
	return c.leader.latest
}

// Owner returns the node that takes this node's commands, if there is one now.
func (c *Core) Owner() (node.Process, bool) {
	if c.role == Following {
		return c.upstream.claim.Owner, true
	}
	return c.cfg.Self, c.role.sequences() || c.role == HandingOver
}

// Peers yields the owner or the followers, once they are in step.
func (c *Core) Peers() iter.Seq2[node.Process, Stream] {
	return func(yield func(node.Process, Stream) bool) {
		if c.role == Following {
			yield(c.upstream.claim.Owner, c.upstream.stream)
		} else if c.leader != nil {
			for _, f := range c.leader.followers {
				if f.welcomed && !yield(f.Peer, f.Stream) {
					return
				}
			}
		}
	}
}

// IsStandby reports whether the node has the room only for the sake of other nodes.
func (c *Core) IsStandby() bool { return !c.isBusy() && c.leader == nil }

// IsHandingOver reports whether the owner is paused for a handover.
func (c *Core) IsHandingOver() bool { return c.role == HandingOver }

// IsOnlyCopy reports whether the replica has a durable entry that no other node has confirmed.
func (c *Core) IsOnlyCopy() bool { return c.unsaved }

// HasUnsaved reports whether another node may continue the room without something that only this one has.
func (c *Core) HasUnsaved() bool { return c.unsaved && c.isSevered() }
