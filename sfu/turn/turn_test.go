package turn

import (
	"bytes"
	"errors"
	"io"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/pion/logging"
	"github.com/pion/stun/v4"
	"github.com/pion/turn/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/quota"
	"hubbub/test/helpers/goroutines"
	"hubbub/test/helpers/wait"
)

func TestMain(m *testing.M) { goroutines.Main(m) }

// outside is a documentation address (RFC 5737) standing in for a server's public NAT address.
var outside = netip.MustParseAddr("203.0.113.7")

// echo echoes datagrams at a loopback port until the test ends.
func echo(t *testing.T) uint16 {
	t.Helper()
	conn, err := net.ListenUDP("udp4", nil) // wildcard bind, like media sockets behind NAT
	require.NoError(t, err)
	done := make(chan struct{})
	go func() {
		defer close(done)
		b := make([]byte, 1500)
		for {
			n, from, err := conn.ReadFromUDPAddrPort(b)
			if err != nil {
				return
			}
			_, _ = conn.WriteToUDPAddrPort(b[:n], from)
		}
	}()
	t.Cleanup(func() { _ = conn.Close(); <-done })
	return conn.LocalAddr().(*net.UDPAddr).AddrPort().Port()
}

func serve(t *testing.T, keys [][]byte, media ...netip.AddrPort) (*Server, string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	s, err := New(Config{Listeners: []net.Listener{l}, Media: media, Keys: keys})
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, s.Close()) })
	return s, l.Addr().String()
}

func connect(t *testing.T, address, name, password string) *turn.Client {
	t.Helper()
	conn, err := net.Dial("tcp", address)
	require.NoError(t, err)
	silent := logging.NewDefaultLoggerFactory()
	silent.DefaultLogLevel = logging.LogLevelDisabled
	c, err := turn.NewClient(&turn.ClientConfig{
		STUNServerAddr: address, TURNServerAddr: address, Conn: turn.NewSTUNConn(conn),
		Username: name, Password: password, Realm: realm, LoggerFactory: silent,
	})
	require.NoError(t, err)
	require.NoError(t, c.Listen())
	t.Cleanup(func() { c.Close(); _ = conn.Close() })
	return c
}

func allocate(t *testing.T, s *Server, address, user string) net.PacketConn {
	t.Helper()
	found := s.ICEServer(user)
	relay, err := connect(t, address, found.Username, found.Credential).Allocate()
	require.NoError(t, err)
	t.Cleanup(func() { _ = relay.Close() })
	return relay
}

func write(t *testing.T, relay net.PacketConn, text string, to netip.AddrPort) {
	t.Helper()
	_, err := relay.WriteTo([]byte(text), net.UDPAddrFromAddrPort(to))
	require.NoError(t, err)
}

// requireAnswer waits for a response from an address.
func requireAnswer(t *testing.T, relay net.PacketConn, text string, from netip.AddrPort) {
	t.Helper()
	b := make([]byte, 100)
	require.NoError(t, relay.SetReadDeadline(time.Now().Add(wait.Timeout)))
	n, sender, err := relay.ReadFrom(b)
	require.NoError(t, err)
	require.Equal(t, []string{text, from.String()}, []string{string(b[:n]), sender.String()})
}

func TestRelaysOnlyToMediaPorts(t *testing.T) {
	media, other := netip.AddrPortFrom(outside, echo(t)), echo(t)
	s, address := serve(t, nil, media)
	relay := allocate(t, s, address, "mallory: 安娜")
	_, err := relay.WriteTo([]byte("x"), &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: int(other)})
	require.Error(t, err, "may write to another address")
	// Packets to other ports of the media address are dropped, and media keeps working.
	write(t, relay, "lost", netip.AddrPortFrom(outside, other))
	write(t, relay, "hello", media)
	requireAnswer(t, relay, "hello", media)
}

func TestCredentials(t *testing.T) {
	const media = "7880-7881,203.0.113.7,2001:db8::7"
	c := newCredentials(nil)
	name, password := c.issue("ana: 安娜", media, time.Now().Add(time.Minute))
	old, _ := c.issue("ana", media, time.Now().Add(-time.Minute))
	for _, test := range []struct {
		name   string
		method stun.Method
		ok     bool
	}{
		{name, stun.MethodAllocate, true},
		{name, stun.MethodRefresh, true},
		{old, stun.MethodAllocate, false},
		{old, stun.MethodRefresh, true}, // a call goes on
		{"", stun.MethodAllocate, false},
		{"never:YW5h", stun.MethodAllocate, false},
	} {
		id, key, ok := c.check(&turn.RequestAttributes{Username: test.name, Realm: realm, Method: test.method})
		assert.Equal(t, test.ok, ok, "%s with %q", test.method, test.name)
		if test.name != name {
			continue
		}
		got, err := parseUser(id)
		assert.True(
			t,
			err == nil && got == (user{"ana: 安娜", media}) &&
				bytes.Equal(key, turn.GenerateAuthKey(name, realm, password)),
			"%s is parsed as %v, %v",
			name,
			got,
			err,
		)
	}
	assert.NotEqual(t, password, passwordOf(newCredentials(nil)[0], name), "another server has the same passwords")
}

// Credentials work on a node that is one key rotation ahead or behind.
func TestCredentialsSurviveKeyRotation(t *testing.T) {
	before, after := []byte("before"), []byte("after")
	var rounds []credentials
	for _, keys := range [][][]byte{{before}, {before, after}, {after, before}, {after}} {
		rounds = append(rounds, newCredentials(keys))
	}
	for i, issuing := range rounds {
		name, password := issuing.issue("ana", "7880,203.0.113.7", time.Now().Add(time.Minute))
		for j, checking := range rounds {
			_, key, ok := checking.check(
				&turn.RequestAttributes{Username: name, Realm: realm, Method: stun.MethodAllocate},
			)
			good := ok && bytes.Equal(key, turn.GenerateAuthKey(name, realm, password))
			assert.True(t, good || i-j > 1 || j-i > 1, "round %d rejects credentials issued in round %d", j, i)
		}
	}
	_, _, ok := rounds[3].check(
		&turn.RequestAttributes{Username: "9999999999-00000000:YW5h:", Realm: realm, Method: stun.MethodAllocate},
	)
	assert.False(t, ok, "an unknown secret is accepted")
}

// With two nodes behind one name, TURN reaches one while the user is connected to the other.
func TestRelaysToMediaOfAnotherNode(t *testing.T) {
	key := [][]byte{[]byte("common")}
	media := netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), echo(t))
	connected, _ := serve(t, key, media)
	_, address := serve(t, key, netip.AddrPortFrom(outside, 7880))
	relay := allocate(t, connected, address, "ana")
	write(t, relay, "hello", media)
	requireAnswer(t, relay, "hello", media)
	_, err := relay.WriteTo([]byte("x"), &net.UDPAddr{IP: outside.AsSlice(), Port: 7880})
	assert.Error(t, err, "the relay targets media addresses other than those of the user's node")
}

func TestWrongPasswordGetsNoAllocation(t *testing.T) {
	s, address := serve(t, nil, netip.AddrPortFrom(outside, 7880))
	name := s.ICEServer("ana").Username
	_, err := connect(t, address, name, "guessed").Allocate()
	assert.Error(t, err, "a relay was allocated")
}

// This test bypasses New, whose pool is large.
func TestPerNetworkConnectionQuota(t *testing.T) {
	inner, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	var counted counters
	l := &listener{Listener: inner, permits: quota.NewPool(8), counters: &counted}
	var accepted []net.Conn
	taken := make(chan struct{})
	go func() {
		defer close(taken)
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			accepted = append(accepted, conn)
		}
	}()
	dial := func(from string) net.Conn {
		d := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}
		conn, err := d.Dial("tcp", inner.Addr().String())
		require.NoError(t, err)
		t.Cleanup(func() { _ = conn.Close() })
		return conn
	}
	var dialled []net.Conn
	for range 6 {
		dialled = append(dialled, dial("127.0.0.66"))
	}
	// Two of them are closed. Connections are accepted in order, so these are gone before the next.
	for _, conn := range dialled[4:] {
		_, err := conn.Read(make([]byte, 1))
		assert.True(t, errors.Is(err, io.EOF) || err != nil && strings.Contains(err.Error(), "reset"),
			"a connection over the limit got %v", err)
	}
	_, err = dial("127.0.0.1").Write([]byte("a"))
	require.NoError(t, err)
	wait.Until(t, "the connection is accepted", func() bool { return l.permits.Used() == 5 })
	assert.EqualValues(t, 2, counted.refused.Load())
	_ = inner.Close()
	<-taken
	for _, conn := range accepted {
		_ = conn.Close()
	}
	l.closeAll()
	assert.Zero(t, l.permits.Used())
}

// FuzzMessages reads client input as pion does and must terminate.
func FuzzMessages(f *testing.F) {
	f.Add([]byte{0x40, 0, 0xff, 0xfc, 1, 2, 3, 4, 5, 6, 7, 8}) // pion's parser loops forever on this, reading 0 bytes
	f.Add([]byte{0x40, 1, 0, 5, 1, 2, 3, 4, 5, 0, 0, 0})
	f.Add(stun.MustBuild(stun.TransactionID, stun.BindingRequest).Raw)
	f.Add([]byte("GET / HTTP/1.1\r\n\r\n"))
	f.Fuzz(func(t *testing.T, sent []byte) {
		client, server := net.Pipe()
		c := newConnection(server, func() {})
		c.release = func() {}
		go func() {
			_, _ = client.Write(sent)
			_ = client.Close()
		}()
		packets := turn.NewSTUNConn(c)
		b := make([]byte, 1600)
		read := 0
		for {
			n, _, err := packets.ReadFrom(b)
			if err != nil {
				break
			}
			read += n
			require.True(t, n != 0 && read <= len(sent), "%d bytes came out of %d, the last time %d", read, len(sent),
				n)
		}
		_ = c.Close()
	})
}

// Credentials issued before an address change work for the new media addresses.
func TestCredentialsOutliveAddresses(t *testing.T) {
	before := netip.AddrPortFrom(netip.MustParseAddr("127.0.0.1"), echo(t))
	after := netip.AddrPortFrom(outside, echo(t))
	s, address := serve(t, nil, before)
	old := s.ICEServer("ana")
	require.NoError(t, s.SetAddresses([]netip.AddrPort{after}, []string{"turn:new"}))
	now := s.ICEServer("ana")
	assert.True(t, now.URLs[0] == "turn:new" && strings.Contains(now.Username, outside.String()), "new clients get %+v",
		now)
	relay, err := connect(t, address, old.Username, old.Credential).Allocate()
	require.NoError(t, err)
	defer relay.Close() //nolint:errcheck // the test is over
	write(t, relay, "hello", after)
	requireAnswer(t, relay, "hello", after)
	_, err = relay.WriteTo([]byte("x"), net.UDPAddrFromAddrPort(before))
	assert.Error(t, err, "the relay still targets the old addresses")
}

// Browsers refuse user names of 509 bytes and more (RFC 8489, section 14.3).
func TestUserNamesAreShort(t *testing.T) {
	found := ranges{}
	ip := netip.MustParseAddr("2001:db8:1234:5678:9abc:def0:1234:5600")
	for range 40 {
		if a := netip.AddrPortFrom(ip, 7880); found.fits(a) {
			found.add(a)
		}
		ip = ip.Next()
	}
	assert.GreaterOrEqual(t, len(found.ips), 6, "only %d addresses fit", len(found.ips))
	c := newCredentials(nil)
	for _, name := range []string{"ana", strings.Repeat("x", maxUser), strings.Repeat("娜", 64)} {
		username, _ := c.issue(name, found.String(), time.Now().Add(time.Hour))
		assert.LessOrEqual(t, len(username), 508, "the user name of %.10s… has %d bytes", name, len(username))
	}
	a, _ := c.issue(strings.Repeat("娜", 64), "", time.Now())
	assert.True(t, strings.HasSuffix(a, ":") && len(a) >= 40, "a long name becomes %q", a)
}
