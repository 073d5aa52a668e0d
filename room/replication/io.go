package replication

import (
	"errors"

	"hubbub/cluster/node"
	"hubbub/cluster/ownership"
	"hubbub/room/replica"
)

// Stream identifies a stream to another node. It is unique on its node, not 0, and also the follower's media route.
type Stream uint32

// ErrNoState rejects a join while the room may still exist on a node that cannot be reached.
var ErrNoState = errors.New("the room's nodes are unavailable")

// Input is an event for [Core.Step].
type Input interface{ apply(c *Core) }

// Inputs from this node.
type (
	// Submit asks for a Committed or a Rejected of a command, whose Request is unique.
	Submit struct{ Command *replica.Command }
	// Cancel stops resubmitting a command.
	Cancel struct{ Request uint64 }
	// Use reports whether this node has participants or media in the room.
	Use struct{ InUse bool }
	// Tick reports that the deadline has come, or that the claim may have changed.
	Tick struct{}
	// Drain makes this node give up its roles. An owner tries one handover for each Drain.
	Drain struct{}
	// Repair follows a Step that has panicked.
	Repair struct{}
)

// Inputs from other nodes.
type (
	// Accepted is a follower's stream.
	Accepted struct {
		Stream Stream
		Peer   node.Process
		Hello  Hello
	}
	// Received is a frame on a stream.
	Received struct {
		Stream Stream
		Frame  Frame
	}
	// Closed is the end of a stream.
	Closed struct{ Stream Stream }
	// Invited is the arrival of an Invite, or of a Survey that wakes.
	Invited struct {
		Wake   bool
		Bridge *Bridge
	}
	// Recovered is a Remnant. The owner merges it if this room continues it, and sets Merged if the room goes on.
	Recovered struct {
		State  replica.Snapshot
		Merged *bool
	}
)

// Inputs that complete an output.
type (
	// Located completes Locate. The Cluster has the resulting claim.
	Located struct{ Failed bool }
	// Opened completes Open. Stream is 0 if it has failed.
	Opened struct {
		Attempt int
		Stream  Stream
	}
	// Surveyed completes Survey, with the nodes that have participants in their replica and those that did not respond.
	Surveyed struct {
		Attempt         int
		Holders, Silent []node.Process
		Busy            bool // a silent node is only slow, and will respond to a later survey
	}
	// Offered completes Offer. The Cluster has the resulting claim.
	Offered struct{}
)

func (in Submit) apply(c *Core)   { c.submit(in.Command) }
func (in Cancel) apply(c *Core)   { delete(c.pending, in.Request) }
func (in Use) apply(c *Core)      { c.inUse = in.InUse }
func (Tick) apply(c *Core)        { c.checkClaim() }
func (Repair) apply(c *Core)      { c.repair() }
func (in Accepted) apply(c *Core) { c.accept(in) }
func (in Invited) apply(c *Core)  { c.invited(in) }
func (in Located) apply(c *Core)  { c.located(in) }
func (in Opened) apply(c *Core)   { c.opened(in) }
func (in Surveyed) apply(c *Core) { c.surveyed(in) }

func (Drain) apply(c *Core) {
	c.draining = true
	if c.role == Leading {
		c.leader.handOver(c.leader.successor(), Draining)
	}
}

func (in Received) apply(c *Core) {
	if u := c.upstream; u != nil && u.stream == in.Stream {
		c.receive(&in.Frame)
	} else if f := c.leader.followerOn(in.Stream); f != nil {
		c.leader.receive(f, &in.Frame)
	} else if l := c.leader; l != nil && c.role != TakingOver && in.Frame.Dismissed {
		l.forgive(func(a absence) bool { return a.dismissed == in.Stream })
		l.noteAbsent()
	}
}

func (in Closed) apply(c *Core) {
	if u := c.upstream; u != nil && u.stream == in.Stream {
		c.loseUpstream()
	} else if f := c.leader.followerOn(in.Stream); f != nil {
		c.leader.lose(f)
	}
	c.forgetWaiting(in.Stream)
}

func (in Recovered) apply(c *Core) {
	if c.role == Leading && c.leader.latest.Continues(in.State.Lineage()) {
		c.leader.merge(node.Process{}, in.State)
		*in.Merged = c.leader.latest.Room().Len() > 0
	}
}

func (Offered) apply(c *Core) {
	c.checkClaim()
	if c.role == HandingOver && c.leader.handover.offered {
		c.leader.resume(HandoverFailed)
	}
}

// Output is one of the types below.
type Output any

// Outputs for other nodes and the directory.
type (
	// Send writes a frame to streams.
	Send struct {
		Streams []Stream
		Frame   Frame
	}
	// Close closes a stream after the frames that were sent.
	Close struct{ Stream Stream }
	// Locate asks the directory for an owner. Lost, unless zero, is the claim of one that cannot be reached.
	Locate struct{ Lost ownership.Claim }
	// Learn gives the directory a claim.
	Learn struct{ Claim ownership.Claim }
	// Open opens a stream to the owner.
	Open struct {
		Attempt int
		Owner   node.Process
	}
	// Survey asks all nodes but Lost whether they have the room. With Wake, those that do are Invited to take over.
	Survey struct {
		Attempt int
		Lost    node.Process
		Wake    bool
	}
	// Invite asks a node to follow. With Bridge, it also offers to take over if it reaches the owner.
	Invite struct {
		To     node.Process
		Claim  ownership.Claim
		Bridge bool
	}
	// Offer transfers the claim.
	Offer struct{ To node.Process }
	// OpenRelay starts exchanging media with a follower, and sends it the owner's route.
	OpenRelay struct {
		Peer   node.Process
		Stream Stream
		Route  uint32
	}
	// CloseRelay stops exchanging media with a node, or with all if Peer is zero.
	CloseRelay struct{ Peer node.Process }
)

// Outputs for the log.
type (
	// RoleChanged reports a new role. Peer is the node that Cause names, or zero.
	RoleChanged struct {
		From, To Role
		Cause    Cause
		Peer     node.Process
	}
	// Merged reports that the owner has joined a follower's state with the room's, or a Remnant if Peer is zero.
	Merged struct{ Peer node.Process }
)

// Outputs for this node's participants.
type (
	// Committed is the outcome of an entry. It is valid during Emit.
	Committed struct{ Outcome *replica.Outcome }
	// Rejected fails a command, with a local error or one that the owner has encoded.
	Rejected struct {
		Request uint64
		Err     error
		Encoded []byte
	}
	// Installed reports that the replica was replaced. The new one accounts for all of Before, which may be nil.
	Installed struct{ Before *replica.Replica }
	// Synced reports that commands are accepted again, by a new owner or after a pause. The node corrects what the room
	// says about its participants.
	Synced struct{}
	// Welcomed reports that the owner and a follower are in step on a new stream. Both emit it.
	Welcomed struct {
		Peer   node.Process
		Stream Stream
	}
	// Remnant is the last state of a room that may continue behind a partition. For RemnantTTL, it is to be Recovered by
	// the room's owner.
	Remnant struct {
		State   replica.Snapshot
		Unsaved bool // see Core.HasUnsaved
	}
	// Ended is the last output. The node closes the room's streams, and releases the claim if it has it.
	Ended struct{}
)
