package clientip

import (
	"net/http"
	"net/netip"
	"testing"

	"github.com/stretchr/testify/assert"
)

var someProxies = Trusted{netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("2001:db8:1::/48")}

func requestFrom(sender string, forwarded ...string) *http.Request {
	return &http.Request{RemoteAddr: sender, Header: http.Header{forwardedFor: forwarded}}
}

func TestClientAddress(t *testing.T) {
	for _, c := range []struct {
		name      string
		sender    string
		forwarded []string
		want      string
	}{
		{"directly", "192.0.2.1:1000", nil, "192.0.2.1"},
		{"direct, spoofed", "192.0.2.1:1000", []string{"198.51.100.1"}, "192.0.2.1"},
		{"one proxy", "10.0.0.1:1000", []string{"192.0.2.1"}, "192.0.2.1"},
		{"two proxies", "10.0.0.1:1000", []string{"192.0.2.1, 10.2.0.1"}, "192.0.2.1"},
		{"two proxies, a header each", "10.0.0.1:1000", []string{"192.0.2.1", "10.2.0.1"}, "192.0.2.1"},
		{"spoofed behind a proxy", "10.0.0.1:1000", []string{"198.51.100.1, 192.0.2.1"}, "192.0.2.1"},
		{"spoofed proxy address", "10.0.0.1:1000", []string{"198.51.100.1, 10.0.0.9, 192.0.2.1, 10.0.0.2"}, "192.0.2.1"},
		{"a proxy that sends no header", "10.0.0.1:1000", nil, "10.0.0.1"},
		{"an empty header", "10.0.0.1:1000", []string{""}, "10.0.0.1"},
		{"a proxy that hides the address", "10.0.0.1:1000", []string{"192.0.2.1, unknown"}, "10.0.0.1"},
		{"a client that is a proxy", "10.0.0.1:1000", []string{"10.0.0.3"}, "10.0.0.3"},
		{"with a port", "10.0.0.1:1000", []string{"192.0.2.1:999"}, "192.0.2.1"},
		{"IPv6", "[2001:db8:1::1]:1000", []string{"2001:db8:2::1"}, "2001:db8:2::1"},
		{"IPv6 in brackets", "[2001:db8:1::1]:1000", []string{"[2001:db8:2::1]"}, "2001:db8:2::1"},
		{"IPv6 with a port", "[2001:db8:1::1]:1000", []string{"[2001:db8:2::1]:9"}, "2001:db8:2::1"},
		{"IPv4 in IPv6", "[::ffff:10.0.0.1]:1000", []string{"::ffff:192.0.2.1"}, "192.0.2.1"},
		{"no address", "@", []string{"192.0.2.1"}, "invalid IP"},
	} {
		assert.Equal(t, c.want, someProxies.ClientOf(requestFrom(c.sender, c.forwarded...)).String(), c.name)
	}
}

// The hop appended by the trusted proxy wins, whatever the client puts into the header.
func FuzzClientAddress(f *testing.F) {
	f.Add("198.51.100.1, 10.0.0.1")
	f.Add("[::1]:x,,")
	f.Fuzz(func(t *testing.T, spoofed string) {
		assert.Equal(t, "192.0.2.1", someProxies.ClientOf(requestFrom("10.0.0.1:1", spoofed, "192.0.2.1")).String(),
			spoofed)
		assert.Equal(t, "192.0.2.1", someProxies.ClientOf(requestFrom("192.0.2.1:1", spoofed)).String(), "%q directly",
			spoofed)
	})
}

func TestNetworkOf(t *testing.T) {
	for _, c := range []struct {
		name      string
		proxies   Trusted
		sender    string
		forwarded []string
		want      string // "" for none
	}{
		{"directly", nil, "192.0.2.1:1000", nil, "192.0.2.1/32"},
		{"directly from this machine", nil, "127.0.0.1:1000", nil, "127.0.0.1/32"},
		{"directly from the private network", nil, "10.1.0.1:1000", nil, "10.1.0.1/32"},
		{"untrusted local proxy", nil, "127.0.0.1:1000", []string{"192.0.2.1"}, ""},
		{"untrusted private proxy", nil, "10.1.0.1:1000", []string{"192.0.2.1"}, ""},
		{"public sender claiming to be a proxy", nil, "192.0.2.1:1000", []string{"198.51.100.1"}, "192.0.2.1/32"},
		{"trusted proxy", someProxies, "10.0.0.1:1000", []string{"192.0.2.1"}, "192.0.2.1/32"},
		{"trusted proxy without the header", someProxies, "10.0.0.1:1000", nil, ""},
		{"trusted proxy that hides the address", someProxies, "10.0.0.1:1000", []string{"unknown"}, ""},
		{"client in the trusted range", someProxies, "10.0.0.1:1000", []string{"10.0.0.3"}, "10.0.0.3/32"},
		{"trusted proxy, private client", someProxies, "10.0.0.1:1000", []string{"192.168.0.7"}, "192.168.0.7/32"},
		{"trusted proxy, spoofed", someProxies, "10.0.0.1:1000", []string{"198.51.100.1, 192.168.0.7"}, "192.168.0.7/32"},
		{"spoofed, bypassing the trusted proxy", someProxies, "192.168.0.7:1000", []string{"198.51.100.1"}, "192.168.0.7/32"},
		{"IPv6", nil, "[2001:db8:2::1]:1000", nil, "2001:db8:2::/64"},
	} {
		got := ""
		if network := c.proxies.NetworkOf(requestFrom(c.sender, c.forwarded...)); network.IsValid() {
			got = network.String()
		}
		assert.Equal(t, c.want, got, c.name)
	}
}

func TestLocalClientIsNotTakenForAProxy(t *testing.T) {
	local := Trusted{netip.MustParsePrefix("127.0.0.0/8")}
	for _, c := range []struct {
		host, header string
		proxy        bool
	}{
		{"127.0.0.1:8080", "Accept", false},
		{"localhost", "Accept", false},
		{"[::1]:8080", "Accept", false},
		{"voice.example.org", "Accept", true},
		{"127.0.0.1:8080", "X-Real-Ip", true},
	} {
		r := &http.Request{RemoteAddr: "127.0.0.1:1000", Host: c.host, Header: http.Header{c.header: {"x"}}}
		assert.Equal(t, c.proxy, local.NamesNoClient(r), c)
		assert.Equal(t, c.proxy, !local.NetworkOf(r).IsValid(), c)
	}
}

func TestAddingAProxyKeepsTheTrustedOnes(t *testing.T) {
	t.Parallel()
	trusted := Trusted{netip.MustParsePrefix("127.0.0.0/8")}
	assert.Equal(t, "127.0.0.0/8,10.8.0.1", trusted.With(netip.MustParseAddr("10.8.0.1")))
}
