package trunk

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/miekg/dns"

	"hubbub/service/media/phone/telephony"
)

const (
	// lookUpTimeout limits each query.
	lookUpTimeout = 5 * time.Second
	// The host is looked up again when its shortest TTL has passed, within these limits.
	minTTL, maxTTL = 2 * time.Second, time.Minute
	maxSRVTargets  = 16
)

// target is one address of the trunk.
type target struct {
	address  netip.AddrPort
	priority uint16 // of its SRV record; the lowest is preferred
}

// resolver locates the trunk's servers. It is not safe for concurrent use.
type resolver struct {
	uri        telephony.URI
	nameserver netip.AddrPort // zero: the system's

	// The last answers, which stand in for queries that fail.
	records   []*net.SRV
	addresses map[string][]netip.Addr
}

// lookUp follows RFC 3263, section 4.2: SRV records unless a port is given, then address records. The targets are in
// the order of RFC 2782. The TTL is valid also after an error.
func (r *resolver) lookUp(ctx context.Context) (all []target, ttl time.Duration, err error) {
	shortest := &shortestTTL{ttl: maxTTL}
	client := r.client(shortest)
	addresses := make(map[string][]netip.Addr)
	for _, record := range r.lookUpSRV(ctx, client) {
		found, failed := r.lookUpHost(ctx, client, record.Target)
		addresses[record.Target], err = found, errors.Join(err, failed)
		for _, address := range found {
			t := target{netip.AddrPortFrom(address.Unmap(), record.Port), record.Priority}
			known := slices.ContainsFunc(all, func(o target) bool { return o.address == t.address })
			if !known && len(all) < maxServers {
				all = append(all, t)
			}
		}
	}
	if r.addresses = addresses; len(all) == 0 {
		return nil, shortest.get(), fmt.Errorf("look up the trunk: %w", err)
	}
	return all, shortest.get(), nil
}

// lookUpSRV returns at least one record: the host itself if it has none.
func (r *resolver) lookUpSRV(ctx context.Context, client *net.Resolver) []*net.SRV {
	if r.uri.Port != 0 {
		return []*net.SRV{{Target: r.uri.Host, Port: r.uri.Port}}
	}
	if _, notIP := netip.ParseAddr(r.uri.Host); notIP != nil {
		ctx, cancel := context.WithTimeout(ctx, lookUpTimeout)
		defer cancel()
		service := map[string][2]string{
			telephony.UDP: {"sip", "udp"}, telephony.TCP: {"sip", "tcp"}, telephony.TLS: {"sips", "tcp"},
		}[r.uri.Transport]
		_, records, err := client.LookupSRV(ctx, service[0], service[1], r.uri.Host)
		if len(records) > 0 || !isOutage(err) {
			records = slices.DeleteFunc(records, func(s *net.SRV) bool { return s.Target == "." || s.Port == 0 })
			r.records = records[:min(len(records), maxSRVTargets)]
		}
	}
	if len(r.records) == 0 {
		return []*net.SRV{{Target: r.uri.Host, Port: defaultPort(r.uri.Transport)}}
	}
	return r.records
}

func (r *resolver) lookUpHost(ctx context.Context, client *net.Resolver, host string) ([]netip.Addr, error) {
	ctx, cancel := context.WithTimeout(ctx, lookUpTimeout)
	defer cancel()
	found, err := client.LookupNetIP(ctx, "ip", host)
	if isOutage(err) {
		found = r.addresses[host]
	}
	return found, err
}

// isOutage reports whether a query has failed without saying that the name does not exist.
func isOutage(err error) bool {
	failure, is := errors.AsType[*net.DNSError](err)
	return err != nil && (!is || !failure.IsNotFound)
}

// client returns Go's resolver, which follows /etc/hosts and resolv.conf but does not report TTLs. So they are read
// from its datagrams.
func (r *resolver) client(shortest *shortestTTL) *net.Resolver {
	return &net.Resolver{
		PreferGo: r.nameserver.IsValid(),
		Dial: func(ctx context.Context, network, address string) (net.Conn, error) {
			if r.nameserver.IsValid() {
				address = r.nameserver.String()
			}
			conn, err := new(net.Dialer).DialContext(ctx, network, address)
			if datagrams, is := conn.(*net.UDPConn); is {
				return ttlReader{datagrams, shortest}, nil
			}
			return conn, err
		},
	}
}

// shortestTTL is safe for concurrent use.
type shortestTTL struct {
	mu  sync.Mutex
	ttl time.Duration
}

func (s *shortestTTL) get() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return max(s.ttl, minTTL)
}

// ttlReader notes the TTLs of the DNS responses that are read from it.
type ttlReader struct {
	*net.UDPConn
	shortest *shortestTTL
}

// Read implements net.Conn.
func (r ttlReader) Read(buffer []byte) (int, error) {
	n, err := r.UDPConn.Read(buffer)
	if response := new(dns.Msg); err == nil && response.Unpack(buffer[:n]) == nil {
		r.shortest.mu.Lock()
		defer r.shortest.mu.Unlock()
		for _, record := range response.Answer {
			r.shortest.ttl = min(r.shortest.ttl, time.Duration(record.Header().Ttl)*time.Second)
		}
	}
	return n, err
}

func defaultPort(transport string) uint16 {
	if transport == telephony.TLS {
		return 5061
	}
	return 5060
}
