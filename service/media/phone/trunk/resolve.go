package trunk

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"hubbub/service/media/phone/telephony"
)

const (
	resolveInterval = time.Minute
	resolveTimeout  = 5 * time.Second
	// addressRetention is how long an address stays permitted after DNS has stopped returning it. Providers rotate their
	// answers, and calls continue on earlier servers.
	addressRetention = 6 * time.Hour
	maxServers       = 256
)

// servers tracks the addresses of the trunk's host. It is safe for concurrent use.
type servers struct {
	uri telephony.URI

	mu      sync.Mutex
	all     []netip.AddrPort // by priority
	current netip.AddrPort
	seenAt  map[netip.Addr]time.Time
}

// refresh looks the host up. After an error the earlier addresses stay.
func (s *servers) refresh(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, resolveTimeout)
	defer cancel()
	all, err := lookUp(ctx, s.uri)
	if err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, server := range all {
		if _, known := s.seenAt[server.Addr()]; known || len(s.seenAt) < maxServers {
			s.seenAt[server.Addr()] = time.Now()
		}
	}
	maps.DeleteFunc(s.seenAt, func(_ netip.Addr, at time.Time) bool { return time.Since(at) > addressRetention })
	s.all = all
	if _, known := s.seenAt[s.current.Addr()]; !known {
		s.current = all[0]
	}
	return nil
}

// lookUp follows RFC 3263, section 4.2: SRV records unless a port is given, then address records.
func lookUp(ctx context.Context, u telephony.URI) (all []netip.AddrPort, err error) {
	var targets []*net.SRV
	if _, notIP := netip.ParseAddr(u.Host); notIP != nil && u.Port == 0 {
		service := map[string][2]string{telephony.UDP: {"sip", "udp"}, telephony.TCP: {"sip", "tcp"}, telephony.TLS: {"sips", "tcp"}}[u.Transport]
		_, targets, _ = net.DefaultResolver.LookupSRV(ctx, service[0], service[1], u.Host) // most hosts have none
	}
	if len(targets) == 0 {
		targets = []*net.SRV{{Target: u.Host, Port: u.Port}}
	}
	for _, target := range targets {
		if target.Port == 0 {
			target.Port = defaultPort(u.Transport)
		}
		addresses, failed := net.DefaultResolver.LookupNetIP(ctx, "ip", target.Target)
		err = errors.Join(err, failed)
		for _, address := range addresses {
			all = append(all, netip.AddrPortFrom(address.Unmap(), target.Port))
		}
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("look up the trunk: %w", err)
	}
	return all, nil
}

// has reports whether an address is one of the trunk's.
func (s *servers) has(address netip.Addr) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, known := s.seenAt[address]
	return known
}

// pick returns the server for new requests.
func (s *servers) pick(ctx context.Context) (netip.AddrPort, error) {
	s.mu.Lock()
	current := s.current
	s.mu.Unlock()
	if current.IsValid() {
		return current, nil
	}
	if err := s.refresh(ctx); err != nil {
		return current, err
	}
	return s.pick(ctx)
}

// failOver moves on from a server that does not respond.
func (s *servers) failOver(from netip.AddrPort) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.current == from {
		s.current = s.all[(slices.Index(s.all, from)+1)%len(s.all)]
	}
}

func defaultPort(transport string) uint16 {
	if transport == telephony.TLS {
		return 5061
	}
	return 5060
}
