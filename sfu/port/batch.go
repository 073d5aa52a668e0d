package port

import (
	"io"
	"net"
	"net/netip"
	"sync"
	"syscall"
)

const (
	// incomingSize is the maximum number of datagrams per read.
	incomingSize = 64
	// incomingBuffer is the buffer size per datagram. It exceeds the Ethernet MTU so that the gate can attribute an
	// oversized datagram before dropping it. Longer ones are truncated.
	incomingBuffer = 2048

	// outgoingSize is the maximum number of datagrams per write, the limit of sendmmsg(2). Each system call evicts the
	// server's code and data from the CPU cache, so large rooms benefit from few batches.
	outgoingSize = 1024
	// outgoingSpace is the buffer size for a batch. A voice datagram takes 100 to 250 bytes.
	outgoingSpace = 256 << 10
)

// Conn is a UDP socket that batches writes between begin and flush, which only its worker calls. Writes from other
// goroutines in between, such as STUN responses, are delayed only until the end of the worker's burst.
type Conn struct {
	*net.UDPConn
	socket interface { // UDPConn, or what replaces it in Port.Serve
		io.Closer
		syscall.Conn
	}

	mu       sync.Mutex
	batching bool
	batch    *outgoingBatch
}

func newBatchingConn(conn *net.UDPConn) (*Conn, error) {
	batch, err := newOutgoingBatch(conn)
	if err != nil {
		return nil, err
	}
	return &Conn{UDPConn: conn, socket: conn, batch: batch}, nil
}

// Close closes the socket.
func (c *Conn) Close() error { return c.socket.Close() }

// SyscallConn implements syscall.Conn.
func (c *Conn) SyscallConn() (syscall.RawConn, error) { return c.socket.SyscallConn() }

func (c *Conn) begin() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.batching = true
}

func (c *Conn) flush() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.batching = false
	c.batch.send()
}

// WriteToAddrPort sends a datagram, immediately or with the current batch. Kernel drops are not errors, as UDP is lossy
// anyway. Even a single datagram goes through the batch path, which does not wake the runtime's sysmon thread (see
// multiMessage).
func (c *Conn) WriteToAddrPort(b []byte, to netip.AddrPort) (int, error) { return c.write(b, nil, to) }

// write sends a datagram from the source address in the control message. If that is nil, the kernel chooses.
func (c *Conn) write(b, control []byte, to netip.AddrPort) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	oversized := len(b) > MaxDatagram
	if oversized {
		c.batch.send()
	}
	if full := c.batch.add(b, control, to); full || oversized || !c.batching {
		c.batch.send()
	}
	return len(b), nil
}
