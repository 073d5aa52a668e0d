package port

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
)

// Addresses holds the addresses a port binds and those it advertises in SDP answers.
type Addresses struct {
	bind      []netip.Addr // one socket each
	Advertise []netip.Addr
	local     []netip.Addr // all local addresses
}

// PlanAddresses chooses the bind and advertised addresses from the configured (wanted) and local ones.
//
// Wanted local addresses are bound individually, so that nodes with different addresses can share a port number. If a
// wanted address is not local it may be a NAT's public address, and the wildcard address of its family is bound.
// Without wanted addresses both wildcards are bound, since interfaces come and go.
func PlanAddresses(wanted, local []netip.Addr) (Addresses, error) {
	plan := Addresses{local: local}
	if len(wanted) == 0 {
		plan.Advertise = usableAddresses(local)
		return plan.WithWildcardBind(), nil
	}
	for _, a := range wanted {
		if !a.IsValid() || a.IsUnspecified() || a.IsMulticast() {
			return plan, fmt.Errorf("media address %s is not a unicast address", a)
		}
	}
	for _, wildcard := range families {
		family := ofFamily(wanted, wildcard)
		plan.Advertise = append(plan.Advertise, family...)
		if slices.ContainsFunc(family, func(a netip.Addr) bool { return !isLocal(a, local) }) {
			family = []netip.Addr{wildcard}
		}
		plan.bind = append(plan.bind, family...)
	}
	return plan, nil
}

// WithWildcardBind returns a copy that binds the wildcard address of both families, for addresses that may change.
func (a Addresses) WithWildcardBind() Addresses {
	a.bind = families
	return a
}

var families = []netip.Addr{netip.IPv4Unspecified(), netip.IPv6Unspecified()}

// ofFamily returns the distinct addresses of the same family as the given one.
func ofFamily(addresses []netip.Addr, as netip.Addr) (family []netip.Addr) {
	for _, a := range addresses {
		if a = a.Unmap(); a.Is6() == as.Is6() && !slices.Contains(family, a) {
			family = append(family, a)
		}
	}
	return family
}

// isLocal reports whether a can be bound. That holds for all of 127.0.0.0/8, although the interface lists only one
// address.
func isLocal(a netip.Addr, local []netip.Addr) bool {
	return slices.Contains(local, a) || a.Is4() && a.IsLoopback()
}

// usableAddresses returns the public and private unicast addresses, plus 127.0.0.1 for local clients (Chromium connects
// to it, Firefox does not).
func usableAddresses(local []netip.Addr) []netip.Addr {
	var usable []netip.Addr
	for _, a := range local {
		if a.IsGlobalUnicast() && a.Zone() == "" {
			usable = append(usable, a)
		}
	}
	loopback := netip.AddrFrom4([4]byte{127, 0, 0, 1})
	if slices.Contains(local, loopback) {
		usable = append(usable, loopback)
	}
	return usable
}

// cgnatRange is the carrier-grade NAT range (RFC 6598), also used by VPNs.
var cgnatRange = netip.MustParsePrefix("100.64.0.0/10")

// IsPublic reports whether an address is one of the internet.
func IsPublic(a netip.Addr) bool {
	return a.IsGlobalUnicast() && !a.IsPrivate() && !cgnatRange.Contains(a)
}

// Bindable filters out addresses that cannot be bound: those in IPv6 duplicate address detection or just removed.
func Bindable(local []netip.Addr) []netip.Addr {
	return slices.DeleteFunc(slices.Clone(local), func(a netip.Addr) bool {
		conn, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(netip.AddrPortFrom(a, 0)))
		return err != nil || conn.Close() != nil
	})
}

// LocalAddresses lists the addresses of the interfaces that are up.
func LocalAddresses() ([]netip.Addr, error) {
	interfaces, err := net.Interfaces()
	if err != nil {
		return nil, fmt.Errorf("list network interfaces: %w", err)
	}
	var local []netip.Addr
	for _, i := range interfaces {
		if i.Flags&net.FlagUp == 0 {
			continue
		}
		addresses, err := i.Addrs()
		if err != nil {
			return nil, fmt.Errorf("list addresses of %s: %w", i.Name, err)
		}
		for _, a := range addresses {
			if prefix, err := netip.ParsePrefix(a.String()); err == nil {
				local = append(local, prefix.Addr().Unmap())
			}
		}
	}
	return local, nil
}
