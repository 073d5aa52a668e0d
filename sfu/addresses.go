package sfu

import (
	"net/netip"
	"slices"

	"hubbub/sfu/port"
)

// Addresses returns the UDP and TCP media addresses that the workers advertise in SDP answers.
func (s *SFU) Addresses() []netip.AddrPort {
	var all []netip.AddrPort
	for _, l := range s.workers {
		all = append(all, l.Port.Addresses()...)
	}
	return all
}

// RefreshAddresses re-reads the local interfaces and updates the candidates for later answers. wanted is as in
// Config.MediaIPs, and may differ from the initial addresses if Config.DynamicAddresses is set. It returns the
// advertised addresses that have disappeared since the last call.
//
// It must not be called concurrently. Connected clients carry on or restart ICE.
func (s *SFU) RefreshAddresses(wanted []netip.Addr) (gone []netip.Addr, err error) {
	before := s.local
	plan, err := s.findAddresses(wanted)
	if err != nil {
		return nil, err
	}
	for _, l := range s.workers {
		l.Port.Advertise(plan)
	}
	for _, a := range plan.Advertise {
		if slices.Contains(before, a) && !slices.Contains(s.local, a) {
			gone = append(gone, a)
		}
	}
	return gone, nil
}

func (s *SFU) findAddresses(wanted []netip.Addr) (port.Addresses, error) {
	local, err := port.LocalAddresses()
	if err != nil {
		return port.Addresses{}, err
	}
	if len(wanted) == 0 {
		local = port.Bindable(local)
	}
	plan, err := port.PlanAddresses(wanted, local)
	if err == nil {
		s.local = local
	}
	return plan, err
}

// withoutInternal drops the addresses in the internal networks for a client on the internet, where they could only
// trigger the Local Network Access prompt (https://github.com/WICG/local-network-access/pull/8). A client with one of
// the server's own addresses is behind the same NAT. The first address of a family is kept, since TURN needs one.
func withoutInternal(addresses []netip.AddrPort, internal []netip.Prefix, client netip.Addr) []netip.AddrPort {
	isClient := func(a netip.AddrPort) bool { return a.Addr() == client }
	if !port.IsPublic(client) || slices.ContainsFunc(addresses, isClient) {
		return addresses
	}
	var kept []netip.AddrPort
	for _, a := range addresses {
		if !slices.ContainsFunc(internal, func(p netip.Prefix) bool { return p.Contains(a.Addr()) }) ||
			!slices.ContainsFunc(kept, func(b netip.AddrPort) bool { return b.Addr().Is4() == a.Addr().Is4() }) {
			kept = append(kept, a)
		}
	}
	return kept
}

// candidates filters the addresses to advertise. Remote clients get no loopback candidates (RFC 8445, section 5.1.1.1),
// which could trigger the browser's Local Network Access prompt. If there are only loopback addresses they are kept,
// since ports may be forwarded.
func candidates(addresses []netip.AddrPort, remote bool) []netip.AddrPort {
	isLoopback := func(a netip.AddrPort) bool { return a.Addr().IsLoopback() }
	if !remote || !slices.ContainsFunc(addresses, func(a netip.AddrPort) bool { return !isLoopback(a) }) {
		return addresses
	}
	return slices.DeleteFunc(slices.Clone(addresses), isLoopback)
}
