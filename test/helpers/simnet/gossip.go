package simnet

import (
	"bytes"
	"context"
	"errors"
	"net"
	"net/netip"
	"os"
	"time"

	"github.com/hashicorp/memberlist"
)

// ListenGossip creates a node's gossip transport. Port 0 picks a free port.
func (n *Network) ListenGossip(
	ctx context.Context, name, address string,
) (memberlist.NodeAwareTransport, netip.AddrPort, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	at, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, at, err
	}
	if at.Port() == 0 {
		n.last += 2 // the next one is for links
		at = netip.AddrPortFrom(at.Addr(), n.last)
	}
	if n.gossip[at.Port()] != nil {
		return nil, at, errors.New("the port is in use")
	}
	t := &transport{
		network: n, ctx: ctx, name: name, at: at,
		packets: make(chan *memberlist.Packet, 1000), streams: make(chan net.Conn), closed: make(chan struct{}),
	}
	n.gossip[at.Port()] = t
	return t, at, nil
}

// transport carries a node's gossip. It implements [memberlist.NodeAwareTransport].
type transport struct {
	network *Network
	ctx     context.Context // of the node
	name    string
	at      netip.AddrPort
	packets chan *memberlist.Packet
	streams chan net.Conn
	closed  chan struct{}
}

// reach returns the node at an address, or nil if there is none.
func (t *transport) reach(address string) *transport {
	to, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil
	}
	t.network.mu.Lock()
	defer t.network.mu.Unlock()
	return t.network.gossip[to.Port()]
}

func (t *transport) FinalAdvertiseAddr(string, int) (net.IP, int, error) {
	return t.at.Addr().AsSlice(), int(t.at.Port()), nil
}

func (t *transport) WriteTo(b []byte, address string) (time.Time, error) {
	return t.WriteToAddress(b, memberlist.Address{Addr: address})
}

func (t *transport) WriteToAddress(b []byte, a memberlist.Address) (time.Time, error) {
	now := time.Now()
	if to := t.reach(a.Addr); to != nil {
		packet := &memberlist.Packet{Buf: bytes.Clone(b), From: net.UDPAddrFromAddrPort(t.at)}
		t.network.carry(t.name, to.name, func() {
			packet.Timestamp = time.Now()
			select {
			case to.packets <- packet:
			default: // lost
			}
		})
	}
	return now, nil
}

func (t *transport) DialTimeout(address string, timeout time.Duration) (net.Conn, error) {
	return t.DialAddressTimeout(memberlist.Address{Addr: address}, timeout)
}

func (t *transport) DialAddressTimeout(a memberlist.Address, timeout time.Duration) (net.Conn, error) {
	to := t.reach(a.Addr)
	if to == nil {
		return nil, errors.New("no way there")
	}
	if !t.await(to, timeout) {
		return nil, os.ErrDeadlineExceeded
	}
	near, far := net.Pipe()
	select {
	case to.streams <- stream{far, to, t}:
		context.AfterFunc(t.ctx, func() { _ = near.Close() })
		return stream{near, t, to}, nil
	case <-to.closed:
	case <-t.ctx.Done():
	case <-time.After(timeout):
	}
	return nil, errors.New("nobody answers")
}

// retransmitInterval is how often a held TCP connection tries again.
const retransmitInterval = 250 * time.Millisecond

// await waits until TCP gets through to another node, and reports whether it did in time.
func (t *transport) await(to *transport, timeout time.Duration) bool {
	for deadline := time.Now().Add(timeout); t.network.isHeld(t.name, to.name); time.Sleep(retransmitInterval) {
		if time.Now().After(deadline) || t.ctx.Err() != nil {
			return false
		}
	}
	return true
}

// stream is a TCP connection, which a partition holds up.
type stream struct {
	net.Conn

	from, to *transport
}

func (s stream) Write(b []byte) (int, error) {
	if !s.from.await(s.to, lingering/2) {
		return 0, os.ErrDeadlineExceeded
	}
	return s.Conn.Write(b)
}

func (t *transport) PacketCh() <-chan *memberlist.Packet { return t.packets }
func (t *transport) StreamCh() <-chan net.Conn           { return t.streams }

func (t *transport) Shutdown() error {
	t.network.mu.Lock()
	defer t.network.mu.Unlock()
	if t.network.gossip[t.at.Port()] == t {
		delete(t.network.gossip, t.at.Port())
		close(t.closed)
	}
	return nil
}
