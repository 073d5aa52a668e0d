// Package node identifies cluster nodes by [Process]. It has no Hubbub dependencies, so any package may import it.
package node

import (
	"cmp"
	"net/netip"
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

// Member is a cluster member: a process and its gossiped metadata.
type Member struct {
	Process
	Addr netip.AddrPort // for gossip, UDP and TCP
	Link netip.AddrPort // for links, UDP: the port after that of gossip
	HTTP string         // where its clients connect, as configured
	// Version is the release of the software.
	Version string
	// Draining means that the node is shutting down and gets no new rooms.
	Draining bool
	Load     int // participants; a few seconds stale
}
