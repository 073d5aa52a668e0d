package turn

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"sync"

	"github.com/pion/turn/v5"

	"hubbub/internal/quota"
)

var (
	errNoFamily        = errors.New("no media address of this family")
	errAllocationQuota = errors.New("TURN allocation quota exceeded")
	errTCPAllocation   = errors.New("TCP allocations are not supported")
)

// relay is the socket of one allocation, restricted to one node's media ports.
type relay struct {
	*net.UDPConn
	media   func() *media
	release func()
}

// WriteTo sends a client's packet.
func (r *relay) WriteTo(b []byte, to net.Addr) (int, error) {
	inside := r.media().toInternal(to.(*net.UDPAddr).AddrPort())
	if inside == nil {
		return len(b), nil // silently dropped
	}
	return r.UDPConn.WriteTo(b, inside)
}

// ReadFrom returns the next packet from a media port, dropping all others.
func (r *relay) ReadFrom(b []byte) (int, net.Addr, error) {
	for {
		n, from, err := r.ReadFromUDPAddrPort(b)
		if err != nil {
			return n, nil, err
		}
		if outside := r.media().toAdvertised(from); outside != nil {
			return n, outside, nil
		}
	}
}

func (r *relay) Close() error {
	defer r.release()
	return r.UDPConn.Close()
}

// Validate implements turn.RelayAddressGenerator, like the methods below.
func (s *Server) Validate() error { return nil }

// AllocatePacketConn opens the relay socket for a user. The relayed address is the socket's source address toward the
// media ports, which matches the mapped address in their STUN responses.
func (s *Server) AllocatePacketConn(request turn.AllocateListenerConfig) (net.PacketConn, net.Addr, error) {
	who, err := parseUser(request.UserID)
	if err != nil {
		return nil, nil, err
	}
	to, err := s.mediaOf(who)
	if err != nil {
		return nil, nil, err
	}
	from, err := to().source(request.Network == "udp6")
	if err != nil {
		return nil, nil, err
	}
	quotaKey := quota.Key{User: who.name}
	if !s.relays.Acquire(quotaKey, 1) {
		s.counters.refused.Add(1)
		return nil, nil, errAllocationQuota
	}
	release := sync.OnceFunc(func() { s.relays.Release(quotaKey, 1) })
	conn, err := net.ListenUDP(request.Network, net.UDPAddrFromAddrPort(netip.AddrPortFrom(from, 0)))
	if err != nil {
		release()
		return nil, nil, fmt.Errorf("open TURN relay socket: %w", err)
	}
	address := netip.AddrPortFrom(from, conn.LocalAddr().(*net.UDPAddr).AddrPort().Port())
	s.relayed.Store(address, nil)
	return &relay{
		UDPConn: conn,
		media:   to,
		release: func() { s.relayed.Delete(address); release() },
	}, conn.LocalAddr(), nil
}

// Relays returns the addresses of the current allocations, from which the media ports receive their clients' packets.
func (s *Server) Relays() (all []netip.AddrPort) {
	for address := range s.relayed.Range {
		all = append(all, address.(netip.AddrPort))
	}
	return all
}

// AllocateListener rejects TCP allocations (RFC 6062).
func (s *Server) AllocateListener(turn.AllocateListenerConfig) (net.Listener, net.Addr, error) {
	return nil, nil, errTCPAllocation
}

// AllocateConn rejects TCP allocations.
func (s *Server) AllocateConn(turn.AllocateConnConfig) (net.Conn, error) {
	return nil, errTCPAllocation
}
