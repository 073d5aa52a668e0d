package link

import (
	"cmp"
	"slices"
	"time"

	"hubbub/cluster/node"
)

// Status is the state of one connection. Two nodes may briefly have two.
type Status struct {
	Peer    node.Process
	Since   time.Time     // when it was established
	Dialled bool          // by this node
	RTT     time.Duration // smoothed (RFC 9002, section 5.3)
	// Loss is the fraction of QUIC packets to the peer lost in the last minute.
	Loss float64

	Streams  int // open, by either end
	Requests int // outgoing, in flight

	DatagramsIn      uint64
	DatagramsOut     uint64
	DatagramsDropped uint64 // here, before they were sent
	DatagramsLost    uint64 // sent by the peer but not received
	BytesIn          uint64 // UDP payload, including QUIC overhead
	BytesOut         uint64
}

// Status returns the state of all connections, by the peer's name.
func (m *Mesh) Status() []Status {
	m.mu.Lock()
	var connections []*connection
	for _, r := range m.remotes {
		connections = append(connections, r.connections...)
	}
	m.mu.Unlock()
	status := make([]Status, len(connections))
	for i, c := range connections {
		status[i] = c.status()
	}
	slices.SortFunc(status, func(a, b Status) int {
		return cmp.Or(cmp.Compare(a.Peer.Name, b.Peer.Name), a.Since.Compare(b.Since))
	})
	return status
}

// IsConnected reports whether there is a connection to a peer. It does not dial.
func (m *Mesh) IsConnected(peer node.Process) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := m.remotes[peer]
	return r != nil && len(r.connections) > 0
}

func (c *connection) status() Status {
	stats := c.quic.ConnectionStats()
	c.mu.Lock()
	streams := len(c.streams)
	c.mu.Unlock()
	return Status{
		Peer: c.peer, Since: c.since, Dialled: c.dialled,
		RTT:     stats.SmoothedRTT,
		Loss:    c.loss.fraction(packetCounts{stats.PacketsSent, stats.PacketsLost}),
		Streams: streams, Requests: len(c.requests),
		DatagramsIn: c.arrived.received.Load(), DatagramsOut: c.datagramsOut.Load(),
		DatagramsDropped: c.datagramsDropped.Load(), DatagramsLost: c.arrived.lost(),
		BytesIn: stats.BytesReceived, BytesOut: stats.BytesSent,
	}
}
