// Package clientip determines a request's client address behind reverse proxies, and the network to which its quota is
// charged.
package clientip

import (
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"hubbub/internal/quota"
)

// forwardedFor is the header to which each proxy appends its client's address.
const forwardedFor = "X-Forwarded-For"

// Trusted lists the proxies whose X-Forwarded-For is believed.
type Trusted []netip.Prefix

// ClientOf returns the client's address: the rightmost hop, starting at the remote address, that is not a trusted
// proxy. Hops further left can be spoofed and are ignored. The result is invalid if the remote address is unknown.
func (t Trusted) ClientOf(r *http.Request) netip.Addr {
	from, _ := t.trace(r)
	return from
}

// trace is ClientOf, and reports whether that address is a proxy itself: by its own claim, or as a trusted one that
// names no client.
func (t Trusted) trace(r *http.Request) (from netip.Addr, proxy bool) {
	sender, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil {
		return netip.Addr{}, false
	}
	from = plainAddress(sender.Addr())
	hops := strings.Split(strings.Join(r.Header.Values(forwardedFor), ","), ",")
	for _, text := range slices.Backward(hops) {
		text = strings.TrimSpace(text)
		if !t.includes(from) {
			return from, text != ""
		}
		hop, readable := parseHop(text)
		if !readable {
			return from, true
		}
		from = hop
	}
	return from, false
}

// UntrustedProxy returns the address of an untrusted local or private proxy that forwarded the request. All clients
// behind it appear to have its address.
func (t Trusted) UntrustedProxy(r *http.Request) (netip.Addr, bool) {
	from, proxy := t.trace(r)
	return from, proxy && !t.includes(from) && (from.IsLoopback() || from.IsPrivate() || from.IsLinkLocalUnicast())
}

// With returns the value of --trusted-proxies that adds a proxy to the list.
func (t Trusted) With(proxy netip.Addr) string {
	var all []string
	for _, network := range t {
		all = append(all, network.String())
	}
	return strings.Join(append(all, proxy.String()), ",")
}

// NamesNoClient reports whether a request comes from a trusted proxy that does not say for whom.
func (t Trusted) NamesNoClient(r *http.Request) bool {
	from, proxy := t.trace(r)
	return proxy && t.includes(from) && (!from.IsLoopback() || !isDirect(r))
}

// isDirect tells a client on this machine from a proxy on it, which passes on the public host name or adds a header.
func isDirect(r *http.Request) bool {
	host := (&url.URL{Host: r.Host}).Hostname()
	address, _ := netip.ParseAddr(host)
	return (host == "localhost" || address.IsLoopback()) &&
		!slices.ContainsFunc([]string{forwardedFor, "Forwarded", "X-Real-Ip", "X-Forwarded-Proto"},
			func(name string) bool { return r.Header.Get(name) != "" })
}

// NetworkOf returns the network to which a request is charged. It is the zero Prefix, which has no quota of its own,
// behind a trusted proxy that names no client, and behind an untrusted proxy if no trusted one is configured. Otherwise
// the header of an untrusted sender is treated as spoofed.
func (t Trusted) NetworkOf(r *http.Request) netip.Prefix {
	if _, untrusted := t.UntrustedProxy(r); untrusted && len(t) == 0 || t.NamesNoClient(r) {
		return netip.Prefix{}
	}
	return quota.Network(t.ClientOf(r))
}

func (t Trusted) includes(a netip.Addr) bool {
	return slices.ContainsFunc(t, func(p netip.Prefix) bool { return p.Contains(a) })
}

// parseHop reads an address as proxies write it. Some add the port, and put IPv6 in brackets.
func parseHop(text string) (netip.Addr, bool) {
	if a, err := netip.ParseAddr(strings.Trim(text, "[]")); err == nil {
		return plainAddress(a), true
	}
	withPort, err := netip.ParseAddrPort(text)
	return plainAddress(withPort.Addr()), err == nil
}

// plainAddress canonicalizes an address.
func plainAddress(a netip.Addr) netip.Addr { return a.Unmap().WithZone("") }

// IsForwarded reports whether a request came through a proxy, trusted or not.
func IsForwarded(r *http.Request) bool { return r.Header.Get(forwardedFor) != "" }
