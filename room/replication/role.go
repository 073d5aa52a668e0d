package replication

import "hubbub/cluster/node"

// Role is a node's part in the replication of a room. Only [Core.become] changes it.
//
//	Seeking ──► Attaching ──► Following ──► Seeking
//	Seeking ──► TakingOver ──► Leading ◄──► HandingOver ──► Seeking
//	Seeking ◄─► Detached ──► Attaching or TakingOver
type Role int

// Values of Role. Each can be followed by Finished.
const (
	// Seeking has no owner, and looks for one. Commands wait.
	Seeking Role = iota
	// Attaching has a stream to the owner, which has yet to account for this node's replica.
	Attaching
	// Following applies the owner's entries. Without participants, the node is the standby.
	Following
	// TakingOver has the claim, and collects the entries that only others have. Commands wait.
	TakingOver
	// Leading has the claim, and sequences all commands.
	Leading
	// HandingOver is paused until its successor has the log and the claim.
	HandingOver
	// Detached sequences the commands of its own participants without a claim, and keeps looking for the owner.
	Detached
	// Finished takes no more inputs.
	Finished
)

// String returns the role's name, for logs.
func (r Role) String() string {
	return [...]string{
		"seeking", "attaching", "following", "taking over", "leading", "handing over", "detached", "finished",
	}[r]
}

// hasClaim reports whether the role is an owner's.
func (r Role) hasClaim() bool { return r == TakingOver || r == Leading || r == HandingOver }

// sequences reports whether the role accepts commands.
func (r Role) sequences() bool { return r == Leading || r == Detached }

// Cause is why a role has changed.
type Cause string

// Values of Cause.
const (
	OwnerFound       Cause = "the owner was found"
	OwnerLost        Cause = "the owner failed"
	OwnerUnreachable Cause = "the owner is unreachable"
	InStep           Cause = "the replicas are in step"
	ReplicasLost     Cause = "no node that responds has a replica"
	StreamEnded      Cause = "the stream to the owner ended"
	Claimed          Cause = "the room was new or handed over"
	Displaced        Cause = "another node has the claim"
	Draining         Cause = "the node drains"
	Bridged          Cause = "another node reaches more followers"
	HandoverFailed   Cause = "the handover failed"
	Unused           Cause = "nobody needs the room here"
)

// become changes the role. peer is the node that the cause names, or zero.
func (c *Core) become(role Role, cause Cause, peer node.Process) {
	change := RoleChanged{From: c.role, To: role, Cause: cause, Peer: peer}
	c.role = role
	c.cfg.Emit(change)
}
