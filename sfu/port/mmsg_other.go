//go:build !linux

package port

import (
	"net"
	"net/netip"
)

// incomingBatch reads one datagram at a time, on systems without recvmmsg.
type incomingBatch struct {
	conn   *net.UDPConn
	buffer [incomingBuffer]byte
	length int
	from   netip.AddrPort
}

func newIncomingBatch(conn *net.UDPConn) (*incomingBatch, error) {
	return &incomingBatch{conn: conn}, nil
}

// receive blocks until a datagram arrives and returns 1.
func (b *incomingBatch) receive() (n int, err error) {
	b.length, b.from, err = b.conn.ReadFromUDPAddrPort(b.buffer[:])
	if err != nil {
		return 0, err
	}
	return 1, nil
}

// datagram returns the datagram and its source address, valid until the next receive.
func (b *incomingBatch) datagram(int) ([]byte, netip.AddrPort) {
	return b.buffer[:b.length], netip.AddrPortFrom(b.from.Addr().Unmap(), b.from.Port())
}

// localAddr returns the zero Addr: the destination is unknown, so the kernel picks the source address of replies.
func (b *incomingBatch) localAddr(int) netip.Addr { return netip.Addr{} }

func enablePktinfo(*net.UDPConn, bool) error { return nil }

func sourceControl(netip.Addr) []byte { return nil }

// outgoingBatch sends each datagram immediately.
type outgoingBatch struct{ conn *net.UDPConn }

func newOutgoingBatch(conn *net.UDPConn) (*outgoingBatch, error) { return &outgoingBatch{conn}, nil }

func (b *outgoingBatch) add(datagram, _ []byte, to netip.AddrPort) (full bool) {
	_, _ = b.conn.WriteToUDPAddrPort(datagram, to)
	return false
}

func (b *outgoingBatch) send() {}

// detach returns the function that reads the socket until it is closed.
func (r *Reader) detach() (run func()) { return r.run }
