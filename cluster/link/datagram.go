package link

import (
	"context"
	"encoding/binary"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/quic-go/quic-go"

	"hubbub/cluster/node"
	"hubbub/cluster/rpc"
	"hubbub/internal/task"
)

const (
	// MaxDatagram is the maximum datagram size in bytes. With its header it fits into a QUIC packet of
	// initialPacketSize.
	MaxDatagram = 1324
	// packetSize limits a packet: one or more datagrams coalesced into one QUIC datagram (wire.go).
	packetSize = sequenceSize + lengthSize + MaxDatagram
	// datagramQueue limits the datagrams queued while QUIC is blocked. At 800 per second for a busy room, it holds over
	// a second of audio; older audio is useless.
	datagramQueue = 1024
	// bulkQueue limits the datagrams queued by SendBulk: 100 ms at 20 Mbit/s.
	bulkQueue = 256
)

// SendDatagram sends b, of at most MaxDatagram bytes, on an existing connection. It never blocks and does not retain b.
// With 1,024 datagrams queued, the oldest is dropped. Datagrams may be lost or reordered.
//
// It fails with ErrNotConnected or rpc.ErrTooLarge. Both are counted, so callers may ignore them.
func (m *Mesh) SendDatagram(to node.Process, b []byte) error {
	return m.sendDatagram(to, b, func(c *connection) *datagramRing { return &c.outgoing })
}

// SendBulk is like SendDatagram, but with lower priority and a queue of 256.
func (m *Mesh) SendBulk(to node.Process, b []byte) error {
	return m.sendDatagram(to, b, func(c *connection) *datagramRing { return &c.bulk })
}

func (m *Mesh) sendDatagram(to node.Process, b []byte, queue func(*connection) *datagramRing) error {
	if len(b) > MaxDatagram {
		m.metrics.dropped(dropTooLarge, 1)
		return rpc.ErrTooLarge
	}
	c := m.connected(to)
	if c == nil {
		m.metrics.dropped(dropNotConnected, 1)
		return ErrNotConnected
	}
	if queue(c).push(b) {
		c.datagramsDropped.Add(1)
		m.metrics.dropped(dropQueueFull, 1)
	}
	return nil
}

// connected returns the preferred connection to a peer, or nil.
func (m *Mesh) connected(to node.Process) *connection {
	m.mu.Lock()
	defer m.mu.Unlock()
	if r := m.remotes[to]; r != nil && len(r.connections) > 0 {
		return r.connections[0]
	}
	return nil
}

// pack fills a packet with queued datagrams and returns their count. Bulk gets the remaining space.
func (c *connection) pack(packet []byte) ([]byte, int) {
	packet, n := c.outgoing.pack(packet)
	packet, more := c.bulk.pack(packet)
	return packet, n + more
}

// sendDatagrams feeds QUIC, whose own queue is short and blocks when full. Datagrams already queued are coalesced into
// one packet, which under load saves CPU at both ends and space in QUIC's per-packet queues. It never delays a datagram
// to coalesce.
func (c *connection) sendDatagrams() {
	var sequence uint32
	buffer := make([]byte, 0, packetSize)
	for {
		packet, n := c.pack(binary.BigEndian.AppendUint32(buffer, sequence))
		if n == 0 {
			select {
			case <-c.outgoing.wake:
				continue
			case <-c.bulk.wake:
				continue
			case <-c.quic.Context().Done():
				return
			}
		}
		err := c.quic.SendDatagram(packet)
		switch {
		case err == nil:
			sequence += uint32(n)
			c.datagramsOut.Add(uint64(n))
			c.mesh.metrics.datagramsOut.Add(uint64(n))
			c.mesh.metrics.datagramBytesOut.Add(uint64(len(packet) - sequenceSize - n*lengthSize))
		case c.quic.Context().Err() != nil:
			return
		default:
			cause := dropFailed
			if _, ok := errors.AsType[*quic.DatagramTooLargeError](err); ok {
				cause = dropTooLarge // the path MTU is too small
			}
			c.datagramsDropped.Add(uint64(n))
			c.mesh.metrics.dropped(cause, n)
		}
	}
}

func (c *connection) receiveDatagrams() {
	for {
		b, err := c.quic.ReceiveDatagram(context.Background())
		if err != nil {
			return // the connection has ended
		}
		if !readPacket(b, c.handleDatagram) {
			c.mesh.metrics.dropped(dropMalformed, 1)
		}
	}
}

func (c *connection) handleDatagram(sequence uint32, b []byte) {
	c.arrived.record(sequence)
	c.mesh.metrics.datagramsIn.Add(1)
	c.mesh.metrics.datagramBytesIn.Add(uint64(len(b)))
	c.mesh.cfg.Handler.ReceiveDatagram(c.peer, b)
}

// arrivals counts received datagrams and derives loss from their sequence numbers, as expected minus received (RFC
// 3550, appendix A.3).
type arrivals struct {
	received atomic.Uint64
	expected atomic.Uint64 // one more than the highest sequence number, extended to 64 bits
}

// record must be called from one goroutine only.
func (a *arrivals) record(sequence uint32) {
	a.received.Add(1)
	expected := a.expected.Load()
	if ahead := int32(sequence - uint32(expected)); ahead >= 0 {
		a.expected.Store(expected + uint64(ahead) + 1)
	}
}

// lost returns how many datagrams were sent and have not arrived, whether the network, the kernel
// or a queue at this end lost them.
func (a *arrivals) lost() uint64 {
	received := a.received.Load()
	return max(a.expected.Load(), received) - received
}

// datagramRing is a drop-oldest queue of copied datagrams. Its buffers grow on demand and are reused.
type datagramRing struct {
	wake chan struct{} // capacity 1: a datagram has been pushed

	mu    sync.Mutex
	limit int
	slots [][]byte // a power of two, up to limit
	head  int
	count int
}

// init sets the capacity, which must be a power of two.
func (r *datagramRing) init(limit int) {
	r.wake, r.limit = make(chan struct{}, 1), limit
}

// push adds a copy of b, and reports whether the oldest entry was dropped for it.
func (r *datagramRing) push(b []byte) (dropped bool) {
	r.mu.Lock()
	if r.count == len(r.slots) {
		if r.count < r.limit {
			r.grow()
		} else {
			r.head = (r.head + 1) % len(r.slots)
			r.count--
			dropped = true
		}
	}
	tail := (r.head + r.count) % len(r.slots)
	r.slots[tail] = append(r.slots[tail][:0], b...)
	r.count++
	first := r.count == 1
	r.mu.Unlock()
	if first {
		task.Wake(r.wake)
	}
	return dropped
}

// pack moves the oldest entries into a packet, as many as fit into its capacity, and returns their
// number.
func (r *datagramRing) pack(packet []byte) (_ []byte, n int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for r.count > 0 && len(packet)+lengthSize+len(r.slots[r.head]) <= cap(packet) {
		packet = appendDatagram(packet, r.slots[r.head])
		r.head = (r.head + 1) % len(r.slots)
		r.count--
		n++
	}
	return packet, n
}

func (r *datagramRing) grow() {
	slots := make([][]byte, max(16, 2*len(r.slots)))
	for i := range r.count {
		slots[i] = r.slots[(r.head+i)%len(r.slots)]
	}
	r.slots, r.head = slots, 0
}
