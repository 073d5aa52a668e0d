// Package ownership defines how nodes agree on the owner of each room. See [Claim] and [Table]. It has no I/O,
// goroutines or clock.
//
// Claims are gossiped, so they may be reordered, duplicated, delayed or lost. A node keeps the greatest claim per room,
// by Compare. That is a total order, so merging is commutative, associative and idempotent (a join semilattice; Shapiro
// et al., "Conflict-free Replicated Data Types", 2011), and nodes that have seen the same claims agree.
//
// There is no central registry, so rooms open, close and move while Redis is unavailable. A claim is valid while its
// process is alive. cluster.Directory applies the following rules.
//
// New room: the room's home node ([Home]) grants it to the first requester. If the home node does not respond, the next
// in rank decides. A draining node becomes the owner only if all nodes are draining.
//
// Takeover: a node that cannot reach the owner asks the home node among the remaining members, which probes the owner
// once for all concurrent requesters, directly and through other nodes. If no probe succeeds, the first requester becomes
// the owner, with an epoch above any that either has seen.
//
// Handover: the new owner accepts before any other node learns of it.
//
// Release: a tombstone remains for two push/pull intervals, so that a delayed older claim is not taken as new.
// Tombstones carry a TTL that only decreases, so nodes cannot keep one alive by exchanging it.
//
// Conflict: with different membership views, two home nodes may grant the same room. All nodes converge on one claim,
// and the loser is notified.
//
// Refutation: a node that receives an unexpected claim naming itself replaces it with a tombstone. Such a claim is a
// replayed packet or a late response, or comes from a partitioned node.
package ownership

import (
	"cmp"
	"encoding/json"
	"strings"

	"hubbub/cluster/node"
)

// Limits of a claim's fields, so that any claim fits into a packet.
const (
	MaxRoom  = 256 // bytes of a room's name: 64 characters of any script
	MaxOwner = 128 // bytes of a node's name
	MaxBoot  = 32  // bytes of a boot id

	// MaxClaimSize is the most that a claim adds to a Frame, in bytes.
	MaxClaimSize = MaxRoom + MaxOwner + MaxBoot + 32

	// MaxEpoch is far above what a room reaches, and far below an overflow.
	MaxEpoch = 1 << 56
)

// Claim states that a process owns a room or has released it.
type Claim struct {
	Room string
	// Owner is a process: the claims of a node are void after its restart.
	Owner node.Process
	// Epoch increases with each change of owner.
	Epoch uint64
	// Released makes the claim a tombstone: the owner has closed the room.
	Released bool
}

// claimJSON is a claim as nodes send it to each other in JSON.
type claimJSON struct {
	Room, Owner, Boot string
	Epoch             uint64
	Released          bool
}

// MarshalJSON implements json.Marshaler.
func (c Claim) MarshalJSON() ([]byte, error) {
	return json.Marshal(claimJSON{c.Room, c.Owner.Name, c.Owner.Boot, c.Epoch, c.Released})
}

// UnmarshalJSON implements json.Unmarshaler.
func (c *Claim) UnmarshalJSON(b []byte) error {
	var v claimJSON
	if err := json.Unmarshal(b, &v); err != nil {
		return err
	}
	*c = Claim{Room: v.Room, Owner: node.Process{Name: v.Owner, Boot: v.Boot}, Epoch: v.Epoch, Released: v.Released}
	return nil
}

// Valid reports whether all fields are within their limits.
func (c Claim) Valid() bool {
	return c.Room != "" && len(c.Room) <= MaxRoom &&
		c.Owner.Name != "" && len(c.Owner.Name) <= MaxOwner &&
		c.Owner.Boot != "" && len(c.Owner.Boot) <= MaxBoot &&
		c.Epoch > 0 && c.Epoch <= MaxEpoch
}

// Compare orders claims for one room. It is negative when b replaces a. The higher epoch wins. Two
// claims have the same epoch when two home nodes grant concurrently, or when a room is taken over while
// it is closed. Then a claim that is not released wins, then the higher Score, then the greater
// name and boot id. Only equal claims compare equal.
func Compare(a, b Claim) int {
	return cmp.Or(
		cmp.Compare(a.Epoch, b.Epoch),
		compareBool(b.Released, a.Released),
		compareScores(a, b),
		strings.Compare(a.Owner.Boot, b.Owner.Boot),
	)
}

func compareScores(a, b Claim) int {
	x, y := a.Owner.Name, b.Owner.Name
	if x == y {
		return 0
	}
	return cmp.Or(cmp.Compare(Score(a.Room, x), Score(b.Room, y)), strings.Compare(x, y))
}

func compareBool(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}
