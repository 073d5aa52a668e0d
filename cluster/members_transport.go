package cluster

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/hashicorp/memberlist"
)

// Network opens a node's listening sockets.
type Network interface {
	// ListenGossip returns the memberlist transport and the address to advertise. The transport's outgoing connections
	// end with ctx.
	ListenGossip(ctx context.Context, name, address string) (memberlist.NodeAwareTransport, netip.AddrPort, error)
	// ListenLinks returns the socket for links.
	ListenLinks(name string, at netip.AddrPort) (net.PacketConn, error)
}

// sockets are the system's Network.
type sockets struct{ log *slog.Logger }

// ListenLinks implements Network.
func (sockets) ListenLinks(_ string, at netip.AddrPort) (net.PacketConn, error) {
	socket, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(at))
	if err != nil {
		return nil, err
	}
	return socket, nil
}

// gossipTransport is memberlist's transport, except that outgoing connections end when the node stops.
type gossipTransport struct {
	*memberlist.NetTransport
	ctx context.Context
}

// ListenGossip implements Network.
func (s sockets) ListenGossip(
	ctx context.Context, _, address string,
) (memberlist.NodeAwareTransport, netip.AddrPort, error) {
	listen, err := net.ResolveTCPAddr("tcp", address)
	if err != nil {
		return nil, netip.AddrPort{}, fmt.Errorf("cluster address %q: %w", address, err)
	}
	bind := listen.AddrPort()
	if !bind.Addr().IsValid() { // no host
		bind = netip.AddrPortFrom(netip.IPv4Unspecified(), bind.Port())
	}
	ip := bind.Addr().Unmap()
	if ip.IsUnspecified() {
		if ip, err = interfaceAddress(ip.Is4()); err != nil {
			return nil, netip.AddrPort{}, err
		}
	}
	opened, err := openGossip(bind, s.log)
	if err != nil {
		return nil, netip.AddrPort{}, fmt.Errorf("listen for gossip: %w", err)
	}
	port := uint16(opened.GetAutoBindPort())
	return &gossipTransport{NetTransport: opened, ctx: ctx}, netip.AddrPortFrom(ip, port), nil
}

// portAttempts limits the search for a free port, when the system chooses it.
const portAttempts = 100

// openGossip opens a socket for TCP and one for UDP at the same port. With port 0 it may need
// several attempts: the system chooses a port that is free for TCP, but may be taken for UDP.
func openGossip(bind netip.AddrPort, logger *slog.Logger) (opened *memberlist.NetTransport, err error) {
	for range portAttempts {
		opened, err = memberlist.NewNetTransport(&memberlist.NetTransportConfig{
			BindAddrs: []string{bind.Addr().Unmap().String()},
			BindPort:  int(bind.Port()),
			Logger:    log.New(gossipLog{logger}, "", 0),
		})
		if err == nil || bind.Port() != 0 {
			break
		}
	}
	return opened, err
}

// discard closes a transport that memberlist has never used. It drains the channels, since the
// goroutines of the transport would block otherwise.
func discard(t memberlist.Transport) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = t.Shutdown()
	}()
	for {
		select {
		case <-t.PacketCh():
		case conn := <-t.StreamCh():
			_ = conn.Close()
		case <-done:
			return
		}
	}
}

// DialAddressTimeout implements memberlist.NodeAwareTransport.
func (t *gossipTransport) DialAddressTimeout(a memberlist.Address, timeout time.Duration) (net.Conn, error) {
	conn, err := (&net.Dialer{Timeout: timeout}).DialContext(t.ctx, "tcp", a.Addr)
	if err != nil {
		return nil, err
	}
	return bindConn(t.ctx, conn), nil
}

// boundConn is a connection that is closed when the node stops, so that nothing waits for a silent
// peer.
type boundConn struct {
	net.Conn
	detach func() bool
}

func bindConn(ctx context.Context, conn net.Conn) *boundConn {
	return &boundConn{conn, context.AfterFunc(ctx, func() { _ = conn.Close() })}
}

// Close implements net.Conn.
func (c *boundConn) Close() error {
	c.detach()
	return c.Conn.Close()
}

// interfaceAddress chooses the address of a node that listens on all addresses: a private one if
// there is one, else a public one, else loopback. If only4 is set, it chooses among IPv4 addresses.
func interfaceAddress(only4 bool) (netip.Addr, error) {
	addresses, err := net.InterfaceAddrs()
	if err != nil {
		return netip.Addr{}, fmt.Errorf("list network addresses: %w", err)
	}
	var usable []netip.Addr
	for _, a := range addresses {
		prefix, err := netip.ParsePrefix(a.String())
		if err != nil {
			continue
		}
		ip := prefix.Addr().Unmap()
		if (ip.IsGlobalUnicast() || ip.IsLoopback()) && (ip.Is4() || !only4) {
			usable = append(usable, ip)
		}
	}
	if len(usable) == 0 {
		return netip.Addr{}, errors.New("no usable interface address to advertise: specify a host to listen on")
	}
	rank := func(ip netip.Addr) int {
		switch {
		case ip.IsLoopback():
			return 4
		case !ip.Is4():
			return 3
		case !ip.IsPrivate():
			return 2
		}
		return 1
	}
	slices.SortStableFunc(usable, func(a, b netip.Addr) int { return rank(a) - rank(b) })
	return usable[0], nil
}
