// Package node identifies cluster nodes by [Process]. It has no Hubbub dependencies, so any package may import it.
package node

import (
	"cmp"
	"net/netip"
	"slices"
)

// Process identifies one incarnation of a node; the boot ID changes on restart. It is sent between nodes as JSON.
type Process struct {
	Name string `json:"name"` // the node's name, unique in the cluster
	Boot string `json:"boot"` // random, generated at startup
}

// String returns the name and the boot id, for logs.
func (p Process) String() string { return p.Name + "/" + p.Boot }

// Compare orders processes by name, then by boot id.
func (p Process) Compare(other Process) int {
	return cmp.Or(cmp.Compare(p.Name, other.Name), cmp.Compare(p.Boot, other.Boot))
}

// Capability numbers what nodes can do together. A node uses a feature with another one only if that has its number. A
// rolling upgrade spans one release, so code for a number below that of the previous release can go.
type Capability int

// The history of capabilities. Nodes up to v0.1.0 announce none, which reads as 0.
const (
	// Oldest is the capability of the previous release (v0.2.0). Older nodes are refused.
	Oldest Capability = iota + 1
	// GroupCalls nodes know rings, keep the room of a call that has grown, and accept key rotations in it. They also
	// compare clocks, and apply a new quality limit to open rooms (v0.3.0).
	GroupCalls

	// Current is the capability of this release.
	Current = GroupCalls
)

// AllHave reports whether all members have a capability.
func AllHave(members []Member, c Capability) bool {
	return !slices.ContainsFunc(members, func(m Member) bool { return m.Capability < c })
}

// Member is a cluster member: a process and its gossiped metadata.
type Member struct {
	Process
	Addr netip.AddrPort // for gossip, UDP and TCP
	Link netip.AddrPort // for links, UDP: the port after that of gossip
	HTTP string         // where its clients connect, as configured
	// Version is the release of the software.
	Version    string
	Capability Capability
	// Draining means that the node is shutting down and gets no new rooms.
	Draining bool
	Load     int // participants; a few seconds stale
}
