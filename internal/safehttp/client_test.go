package safehttp

import (
	"compress/gzip"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/miekg/dns"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// The cases are the first and last address of each range, and their neighbors.
func TestIsPublic(t *testing.T) {
	for _, addresses := range []struct {
		what   string
		inside []string
		beside []string
	}{
		{"this network", []string{"0.0.0.0", "0.255.255.255"}, []string{"1.0.0.0"}},
		{"private A", []string{"10.0.0.0", "10.255.255.255"}, []string{"9.255.255.255", "11.0.0.0"}},
		{"carrier-grade NAT", []string{"100.64.0.0", "100.100.100.200", "100.127.255.255"}, []string{"100.63.255.255", "100.128.0.0"}},
		{"loopback", []string{"127.0.0.0", "127.0.0.1", "127.255.255.255"}, []string{"126.255.255.255", "128.0.0.0"}},
		{"link-local", []string{"169.254.0.0", "169.254.169.254", "169.254.255.255"}, []string{"169.253.255.255", "169.255.0.0"}},
		{"private B", []string{"172.16.0.0", "172.31.255.255"}, []string{"172.15.255.255", "172.32.0.0"}},
		{"protocol assignments", []string{"192.0.0.0", "192.0.0.192", "192.0.0.255"}, []string{"191.255.255.255", "192.0.1.0"}},
		{"documentation 1", []string{"192.0.2.0", "192.0.2.255"}, []string{"192.0.1.255", "192.0.3.0"}},
		{"6to4 relays", []string{"192.88.99.0", "192.88.99.255"}, []string{"192.88.98.255", "192.88.100.0"}},
		{"private C", []string{"192.168.0.0", "192.168.255.255"}, []string{"192.167.255.255", "192.169.0.0"}},
		{"benchmarks", []string{"198.18.0.0", "198.19.255.255"}, []string{"198.17.255.255", "198.20.0.0"}},
		{"documentation 2", []string{"198.51.100.0", "198.51.100.255"}, []string{"198.51.99.255", "198.51.101.0"}},
		{"documentation 3", []string{"203.0.113.0", "203.0.113.255"}, []string{"203.0.112.255", "203.0.114.0"}},
		{"multicast and reserved", []string{"224.0.0.0", "239.255.255.255", "240.0.0.0", "255.255.255.255"}, []string{"223.255.255.255"}},
		{"Azure's host", []string{"168.63.129.16"}, []string{"168.63.129.15", "168.63.129.17"}},

		{"non-global IPv6", []string{
			"::", "::1", "::127.0.0.1", "::ffff:0:127.0.0.1", "100::1", "64:ff9b:1::1", "1fff:ffff::1", "4000::",
			"5f00::1",
			"fc00::1", "fd00:ec2::254", "fe80::1", "fe80::1%lo", "fec0::1", "ff02::1",
		}, []string{"2000::", "2606:4700::1111", "3ffe::"}},
		{"IPv6 protocol assignments", []string{"2001::", "2001:0:7f00:1::", "2001:1ff:ffff::"}, []string{"2001:200::"}},
		{"IPv6 documentation", []string{"2001:db8::", "2001:db8:ffff::", "3fff::", "3fff:fff::"}, []string{"2001:db7::", "2001:db9::", "3fff:1000::"}},
		{"6to4", []string{"2002:7f00:1::", "2002:ffff::"}, []string{"2001:ffff::", "2003::"}},

		{"IPv4 within IPv6", []string{"::ffff:127.0.0.1", "::ffff:10.1.2.3", "::ffff:169.254.169.254"}, []string{"::ffff:1.1.1.1"}},
		{"NAT64", []string{"64:ff9b::127.0.0.1", "64:ff9b::192.168.1.1", "64:ff9b::a9fe:a9fe"}, []string{"64:ff9b::1.1.1.1"}},
	} {
		for _, a := range addresses.inside {
			assert.False(t, isPublic(canonical(netip.MustParseAddr(a))), "%s: %s is public", addresses.what, a)
		}
		for _, a := range addresses.beside {
			assert.True(t, isPublic(canonical(netip.MustParseAddr(a))), "next to %s: %s is not public", addresses.what,
				a)
		}
	}
	assert.False(t, isPublic(netip.Addr{}), "an invalid address is public")
}

// It compares isPublic with net/netip.
func TestPrivateAddressesAreNotPublic(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		bytes := rapid.SliceOfN(rapid.Byte(), 4, 4).Draw(t, "bytes")
		if rapid.Bool().Draw(t, "IPv6") {
			bytes = append(bytes, rapid.SliceOfN(rapid.Byte(), 12, 12).Draw(t, "more")...)
		}
		a, _ := netip.AddrFromSlice(bytes)
		assert.False(t, isPublic(canonical(a)) && (!a.IsGlobalUnicast() || a.IsPrivate()), "%s is public", a)
	})
}

func TestCheckURL(t *testing.T) {
	o := Options{OnlyTLS: true, Allowed: Hosts{"push.lan", "127.0.0.1:8443", "::1"}}
	for address, allowed := range map[string]bool{
		"https://example.org/a":      true,
		"https://example.org:443/a":  true,
		"https://1.1.1.1":            true,
		"https://push.lan:9000":      true,
		"http://PUSH.lan/":           true,
		"https://127.0.0.1:8443/x":   true,
		"https://[::1]:9/":           true,
		"http://example.org/":        false,
		"https://example.org:25/":    false,
		"https://ana:b@example.org/": false,
		"https://127.0.0.1/":         false,
		"https://127.0.0.1:8444/":    false,
		"https://[::ffff:10.0.0.1]/": false,
		"https://not-push.lan:9000/": false,
		"https:///a":                 false,
		"file:///etc/passwd":         false,
		"gopher://example.org/":      false,
		"":                           false,
	} {
		u, err := url.Parse(address)
		require.NoError(t, err)
		err = o.Check(u)
		assert.True(t, allowed && err == nil || !allowed && errors.Is(err, ErrRefused), "%q: %v", address, err)
	}
}

// fakeResolver serves DNS from a map. Each query for a name gets the next address of its list.
func fakeResolver(t *testing.T, addresses map[string][]string) *net.Resolver {
	t.Helper()
	conn, err := new(net.ListenConfig).ListenPacket(t.Context(), "udp", "127.0.0.1:0")
	require.NoError(t, err)
	started := make(chan struct{})
	var mu sync.Mutex // for addresses
	server := &dns.Server{PacketConn: conn, NotifyStartedFunc: func() { close(started) }, Handler: dns.HandlerFunc(
		func(w dns.ResponseWriter, question *dns.Msg) {
			mu.Lock()
			defer mu.Unlock()
			q, answer := question.Question[0], new(dns.Msg).SetReply(question)
			list := addresses[strings.TrimSuffix(q.Name, ".")]
			if len(list) > 0 {
				a := netip.MustParseAddr(list[0])
				header := dns.RR_Header{Name: q.Name, Rrtype: q.Qtype, Class: dns.ClassINET}
				if q.Qtype == dns.TypeA && a.Is4() {
					answer.Answer = []dns.RR{&dns.A{Hdr: header, A: a.AsSlice()}}
				} else if q.Qtype == dns.TypeAAAA && a.Is6() {
					answer.Answer = []dns.RR{&dns.AAAA{Hdr: header, AAAA: a.AsSlice()}}
				}
				if len(list) > 1 && len(answer.Answer) > 0 {
					addresses[strings.TrimSuffix(q.Name, ".")] = list[1:]
				}
			}
			_ = w.WriteMsg(answer)
		})}
	done := make(chan error, 1)
	go func() { done <- server.ActivateAndServe() }()
	<-started
	t.Cleanup(func() { assert.NoError(t, errors.Join(server.Shutdown(), <-done)) })
	return &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "udp", conn.LocalAddr().String())
	}}
}

func get(t *testing.T, c *http.Client, address string) (string, error) {
	t.Helper()
	defer c.CloseIdleConnections()
	response, err := c.Get(address)
	if err != nil {
		return "", err
	}
	defer response.Body.Close() //nolint:errcheck // the text has arrived
	text, err := io.ReadAll(response.Body)
	return string(text), err
}

func TestNamesOfPrivateAddressesAreRefused(t *testing.T) {
	inside := map[string][]string{
		"machine.example":  {"127.0.0.1"},
		"any.example":      {"0.0.0.0"},
		"metadata.example": {"169.254.169.254"},
		"home.example":     {"192.168.0.1"},
		"machine6.example": {"::1"},
		"mapped.example":   {"::ffff:127.0.0.1"},
		"nat64.example":    {"64:ff9b::7f00:1"},
		"local6.example":   {"fd00::1"},
	}
	o := Options{Timeout: time.Minute, MaxBytes: 1 << 10, resolver: fakeResolver(t, inside), offline: true}
	client := NewClient(o)
	for name := range inside {
		_, err := get(t, client, "http://"+name+"/")
		require.ErrorIs(t, err, ErrRefused, name)
	}
}

// The cases are the examples of RFC 6052, section 2.4, under another prefix. Only the fake resolver is contacted.
func TestNAT64PrefixesAreUnwrapped(t *testing.T) {
	for dns64, addresses := range map[string]map[string]string{
		"2a00:db8:122:344::192.0.0.170": {"2a00:db8:122:344::192.0.2.33": "192.0.2.33", "2a00:db8:122:345::1": "2a00:db8:122:345::1"},
		"2a00:db8:122:344:c0:0:aa00::":  {"2a00:db8:122:344:c0:2:2100::": "192.0.2.33"},
		"2a00:db8:122:3c0:0:aa::":       {"2a00:db8:122:3c0:0:221::": "192.0.2.33"},
		"2a00:db8:122:c000:0:ab00::":    {"2a00:db8:122:c000:2:2100::": "192.0.2.33"},
		"2a00:db8:1c0:0:ab::":           {"2a00:db8:1c0:2:21::": "192.0.2.33"},
		"2a00:db8:c000:ab::":            {"2a00:db8:c000:221::": "192.0.2.33", "1.1.1.1": "1.1.1.1"},
		"192.0.0.170":                   {"2a00:db8::192.0.2.33": "2a00:db8::192.0.2.33"}, // without a translator
	} {
		network := translator{resolver: fakeResolver(t, map[string][]string{"ipv4only.arpa": {dns64}})}
		for a, want := range addresses {
			got, err := network.canonical(t.Context(), netip.MustParseAddr(a))
			require.NoError(t, err)
			assert.Equal(t, netip.MustParseAddr(want), got, "%s behind %s", a, dns64)
		}
	}
}

// The name resolves to a public address first and to loopback afterwards.
func TestDNSRebindingIsRefused(t *testing.T) {
	resolver := fakeResolver(t, map[string][]string{"rebinding.example": {"1.1.1.1", "127.0.0.1"}})
	first, err := resolver.LookupNetIP(t.Context(), "ip4", "rebinding.example")
	require.NoError(t, err)
	require.True(t, slices.ContainsFunc(first, isPublic), "the first response is %v", first)
	client := NewClient(Options{Timeout: time.Minute, MaxBytes: 1 << 10, resolver: resolver, offline: true})
	_, err = get(t, client, "http://rebinding.example/")
	require.ErrorIs(t, err, ErrRefused)
}

// The redirects start at an allowed server.
func TestRedirectsToPrivateAddressesAreRefused(t *testing.T) {
	var reached atomic.Int32
	inside := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { reached.Add(1) }))
	defer inside.Close()
	var to atomic.Value
	outside := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/end" {
			_, _ = io.WriteString(w, "here")
			return
		}
		http.Redirect(w, r, to.Load().(string), http.StatusFound)
	}))
	defer outside.Close()
	o := Options{
		Timeout: time.Minute, MaxBytes: 1 << 10, MaxRedirects: 3, Allowed: Hosts{outside.Listener.Addr().String()},
		resolver: fakeResolver(t, map[string][]string{"machine.example": {"127.0.0.1"}}), offline: true,
	}
	for _, target := range []string{inside.URL, "http://machine.example/", "http://[::1]/", "file:///etc/passwd", outside.URL + "/again"} {
		to.Store(target)
		_, err := get(t, NewClient(o), outside.URL)
		require.ErrorIs(t, err, ErrRefused, "redirected to %s", target)
	}
	assert.Zero(t, reached.Load(), "requests that reached the internal server")

	to.Store("/end")
	text, err := get(t, NewClient(o), outside.URL)
	require.NoError(t, err, "a harmless redirect")
	assert.Equal(t, "here", text)
	o.MaxRedirects = 0
	response, err := NewClient(o).Get(outside.URL)
	require.NoError(t, err)
	defer response.Body.Close() //nolint:errcheck // the text has arrived
	assert.Equal(t, http.StatusFound, response.StatusCode,
		"with redirects disabled, the response is the redirect itself")
}

func TestResponseSizeAndTimeLimits(t *testing.T) {
	const size = 1 << 20
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/never" {
			<-r.Context().Done()
			return
		}
		w.Header().Set("Content-Encoding", "gzip")
		packed := gzip.NewWriter(w)
		_, _ = packed.Write(make([]byte, size))
		_ = packed.Close()
	}))
	defer server.Close()
	o := Options{Timeout: time.Minute, MaxBytes: size, Allowed: Hosts{"127.0.0.1"}}
	text, err := get(t, NewClient(o), server.URL)
	assert.True(t, len(text) == size && err == nil, "%d bytes and %v, want all of it", len(text), err)
	o.MaxBytes--
	text, err = get(t, NewClient(o), server.URL)
	assert.True(t, len(text) == size-1 && errors.Is(err, ErrTooLarge), "%d bytes and %v, want ErrTooLarge", len(text),
		err)
	o.Timeout = time.Millisecond
	_, err = get(t, NewClient(o), server.URL+"/never")
	require.Error(t, err, "no timeout for an unresponsive server")
}

// It only runs the checks and opens no connection.
func TestConnectionRateLimitPerDestination(t *testing.T) {
	d := newDialer(Options{})
	for i := range connectionBurst {
		require.NoError(t, d.control(t.Context(), "tcp4", "1.1.1.1:443", nil), "connection %d", i+1)
	}
	require.ErrorIs(t, d.control(t.Context(), "tcp4", "1.1.1.1:80", nil), ErrTooMany, "one more connection")
	assert.NoError(t, d.control(t.Context(), "tcp4", "1.0.0.1:443", nil), "a connection to another address")
}

// Interface addresses must be refused even if they are public.
func TestOwnAddressesAreRefused(t *testing.T) {
	own, err := net.InterfaceAddrs()
	require.NoError(t, err)
	for _, o := range own {
		a, _ := netip.AddrFromSlice(o.(*net.IPNet).IP)
		found, err := isOwn(a.Unmap())
		assert.True(t, found, "%s: %v", a, err)
	}
	found, err := isOwn(netip.MustParseAddr("1.1.1.1"))
	assert.False(t, found || err != nil, "a foreign address: %v", err)
}
