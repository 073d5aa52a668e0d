package trunk

import (
	"cmp"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/emiago/sipgo/sip"

	"hubbub/service/media/phone/telephony"
)

// hop is where requests go. In-dialog requests go there too, whatever Contact and Route say, which works behind NAT and
// keeps the other side from directing us to arbitrary hosts.
type hop struct {
	transport string
	address   netip.AddrPort
}

func sourceOf(m sip.Message) hop {
	address, _ := netip.ParseAddrPort(m.Source()) // set by the transport
	return hop{m.Transport(), unmapped(address)}
}

// observe learns our public address from the Via header of a trunk's response (RFC 3581).
func (a *Agent) observe(res *sip.Response) {
	from, via := sourceOf(res), res.Via()
	if from.transport != a.cfg.Trunk.Transport || !a.servers.has(from.address.Addr()) {
		return
	}
	address, err := netip.ParseAddr(strings.Trim(via.Params.GetOr("received", via.Host), "[]"))
	port, _ := strconv.ParseUint(via.Params.GetOr("rport", ""), 10, 16) // 0 without support for rport
	if !via.Params.Has("received") && port == 0 || err != nil || isPublic(from.address.Addr()) && !isPublic(address) {
		return // a private address is that of the provider's load balancer
	}
	a.servers.observe(from.address, netip.AddrPortFrom(address.Unmap(), cmp.Or(uint16(port), uint16(via.Port))))
}

func isPublic(address netip.Addr) bool { return address.IsGlobalUnicast() && !address.IsPrivate() }

// localFor returns the address at which a peer can reach us.
func (a *Agent) localFor(to hop) netip.AddrPort {
	if observed := a.servers.observedBy(to.address); observed.IsValid() && to.transport == a.cfg.Trunk.Transport &&
		a.servers.has(to.address.Addr()) {
		return observed
	}
	source := a.bound.Addr()
	if source.IsUnspecified() {
		source = routeTo(to.address)
	}
	port := a.bound.Port()
	if to.transport == telephony.TLS && a.secure != nil {
		port = a.secure.Addr().(*net.TCPAddr).AddrPort().Port()
	}
	return netip.AddrPortFrom(chooseAddress(to.address.Addr(), source, a.cfg.Addresses()), port)
}

// routeTo returns the source address of packets to a peer. It sends nothing.
func routeTo(peer netip.AddrPort) netip.Addr {
	conn, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(peer))
	if err != nil {
		return netip.IPv4Unspecified()
	}
	defer conn.Close() //nolint:errcheck // nothing was written
	return conn.LocalAddr().(*net.UDPAddr).AddrPort().Addr().Unmap()
}

// chooseAddress prefers our source address toward a peer, unless the advertised media addresses show that it is behind
// NAT.
func chooseAddress(peer, source netip.Addr, advertised []netip.Addr) netip.Addr {
	usable := slices.DeleteFunc(slices.Clone(advertised),
		func(a netip.Addr) bool { return a.Is4() != peer.Is4() || a.IsLoopback() })
	switch public := slices.IndexFunc(usable, isPublic); {
	case peer.IsLoopback() || len(usable) == 0 || isPublic(source):
		return source
	case isPublic(peer) && public >= 0:
		return usable[public]
	case slices.Contains(usable, source) || public >= 0: // a PBX on our private network
		return source
	}
	return usable[0] // a container's host
}

// contactFor returns our Contact header for a peer.
func (a *Agent) contactFor(to hop) *sip.ContactHeader {
	local := a.localFor(to)
	uri := sip.Uri{
		Scheme: "sip",
		User:   escapeUser(cmp.Or(a.cfg.Trunk.User, "hubbub")),
		Host:   hostOf(local.Addr()),
		Port:   int(local.Port()),
	}
	if to.transport != telephony.UDP {
		uri.UriParams.Add("transport", strings.ToLower(to.transport))
	}
	return &sip.ContactHeader{Address: uri}
}

func hostOf(address netip.Addr) string { return address.WithZone("").String() }

// addressOf returns the URI of a user or number in the trunk's domain.
func (a *Agent) addressOf(user string) sip.Uri {
	return sip.Uri{Scheme: "sip", User: escapeUser(user), Host: cmp.Or(a.cfg.Domain, a.cfg.Trunk.Host)}
}

// escapeUser percent-encodes the characters that would end the user part of a URI.
func escapeUser(user string) string {
	return strings.NewReplacer("%", "%25", "@", "%40", ":", "%3A", "<", "%3C", ">", "%3E", `"`, "%22").Replace(user)
}
