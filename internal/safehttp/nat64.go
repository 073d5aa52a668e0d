package safehttp

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"
)

// embedded maps a NAT64 prefix length to the byte positions of the IPv4 address (RFC 6052, section 2.2).
var embedded = map[int][4]int{
	32: {4, 5, 6, 7}, 40: {5, 6, 7, 9}, 48: {6, 7, 9, 10}, 56: {7, 9, 10, 11}, 64: {9, 10, 11, 12},
	96: {12, 13, 14, 15},
}

// extractIPv4 returns the IPv4 address embedded after a prefix of the given length.
func extractIPv4(a netip.Addr, bits int) netip.Addr {
	bytes := a.As16()
	at := embedded[bits]
	return netip.AddrFrom4([4]byte{bytes[at[0]], bytes[at[1]], bytes[at[2]], bytes[at[3]]})
}

// onlyIPv4 has only A records, so any AAAA record is synthesized by DNS64 and reveals the NAT64 prefix (RFC 7050).
const onlyIPv4 = "ipv4only.arpa."

var addressesOfOnlyIPv4 = []netip.Addr{netip.MustParseAddr("192.0.0.170"), netip.MustParseAddr("192.0.0.171")}

// prefixTTL is how long discovered prefixes are cached.
const prefixTTL = time.Hour

// translator discovers the local NAT64 prefixes, through which IPv6 addresses can reach private IPv4 ones. It is safe
// for concurrent use.
type translator struct {
	resolver *net.Resolver

	mu           sync.Mutex
	discoveredAt time.Time
	prefixes     []netip.Prefix
}

// canonical also unwraps addresses under the local NAT64 prefixes. It makes no DNS query for an address that is IPv4 or
// not public.
func (t *translator) canonical(ctx context.Context, a netip.Addr) (netip.Addr, error) {
	if a = canonical(a); a.Is4() || !isPublic(a) {
		return a, nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if time.Since(t.discoveredAt) > prefixTTL {
		found, err := t.resolver.LookupNetIP(ctx, "ip6", onlyIPv4)
		// Without NAT64 there is no record, which DNS servers report in several ways.
		if e, isDNSErr := errors.AsType[*net.DNSError](err); err != nil && (!isDNSErr || e.IsTimeout || e.IsTemporary) {
			return a, fmt.Errorf("discover NAT64 prefix: %w", err)
		}
		t.discoveredAt, t.prefixes = time.Now(), nil
		for _, f := range found {
			for bits := range embedded {
				if slices.Contains(addressesOfOnlyIPv4, extractIPv4(f, bits)) {
					t.prefixes = append(t.prefixes, netip.PrefixFrom(f, bits).Masked())
				}
			}
		}
	}
	for _, p := range t.prefixes {
		if p.Contains(a) {
			return extractIPv4(a, p.Bits()), nil
		}
	}
	return a, nil
}
