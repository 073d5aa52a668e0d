package transport

import (
	"bytes"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/pion/transport/v4/packetio"

	"hubbub/sfu/port"
)

// handshakeQueue bounds the DTLS datagrams that wait to be read. A flight has a handful of them. If
// there are more, it is a flood, and they are dropped.
const handshakeQueue = 32

// dtlsPipe is the packet connection by which pion's DTLS reads and sends datagrams. Incoming
// datagrams wait in a bounded buffer. It remembers the present flight of messages: the datagrams
// that were last sent without a read between them. It also remembers the last one that was read.
type dtlsPipe struct {
	*packetio.Buffer
	send   func(datagram []byte) error
	remote net.Addr // pion only wants to know it; ICE decides where packets are sent

	mu    sync.Mutex
	muted bool
	sent  [][]byte
	over  bool // a datagram was read since: the next one that is sent begins a new flight
	last  []byte

	// How many datagrams have come, were read, and were understood. The reader has understood a
	// datagram when it reads the next one.
	came, read, understood int
}

func newDTLSPipe(remote net.Addr, send func([]byte) error) *dtlsPipe {
	b := packetio.NewBuffer()
	b.SetLimitCount(handshakeQueue)
	return &dtlsPipe{Buffer: b, send: send, remote: remote}
}

// Write adds a datagram of the client.
func (p *dtlsPipe) Write(b []byte) (int, error) {
	n, err := p.Buffer.Write(b)
	if err == nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.came++
	}
	return n, err
}

// isUnderstood tells whether the reader has understood all datagrams that have come.
func (p *dtlsPipe) isUnderstood() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.understood >= p.came
}

// ReadFrom implements net.PacketConn.
func (p *dtlsPipe) ReadFrom(b []byte) (int, net.Addr, error) {
	p.mu.Lock()
	p.understood = p.read
	p.mu.Unlock()
	n, err := p.Read(b)
	p.mu.Lock()
	defer p.mu.Unlock()
	if err == nil {
		p.read++
		p.last = append(p.last[:0], b[:n]...)
		p.over = true
	}
	return n, p.remote, err
}

// WriteTo implements net.PacketConn.
func (p *dtlsPipe) WriteTo(b []byte, _ net.Addr) (int, error) {
	p.mu.Lock()
	muted := p.muted
	if !muted && p.over {
		p.sent, p.over = nil, false
	}
	if !muted && len(p.sent) < handshakeQueue {
		p.sent = append(p.sent, bytes.Clone(b))
	}
	p.mu.Unlock()
	if muted {
		return len(b), nil
	}
	if err := p.send(b); err != nil {
		return 0, err
	}
	return len(b), nil
}

// mute drops all datagrams that are sent from now on, and returns the present flight.
func (p *dtlsPipe) mute() [][]byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.muted = true
	return slices.Clone(p.sent)
}

// unheard returns the datagrams that are left in a closed pipe. If the last one that was read is an
// alert, it is among them, since it is not known whether it was understood.
func (p *dtlsPipe) unheard() (datagrams [][]byte) {
	p.mu.Lock()
	if len(p.last) > 0 && p.last[0] == dtlsAlert {
		datagrams = append(datagrams, p.last)
	}
	p.mu.Unlock()
	var b [port.MaxDatagram]byte
	for {
		n, err := p.Read(b[:])
		if err != nil {
			return datagrams
		}
		datagrams = append(datagrams, bytes.Clone(b[:n]))
	}
}

// LocalAddr implements net.PacketConn.
func (p *dtlsPipe) LocalAddr() net.Addr { return p.remote }

// SetDeadline implements net.PacketConn.
func (p *dtlsPipe) SetDeadline(t time.Time) error { return p.SetReadDeadline(t) }

// SetWriteDeadline implements net.PacketConn. Sending does not block.
func (*dtlsPipe) SetWriteDeadline(time.Time) error { return nil }
