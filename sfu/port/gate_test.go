package port

import (
	"bytes"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/pion/stun/v4"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/metrics"
	"hubbub/test/helpers/media"
)

func TestGate(t *testing.T) {
	var counters metrics.Worker
	g := NewGate(&counters)
	home, other := netip.MustParseAddrPort("192.0.2.1:5000"), netip.MustParseAddrPort("192.0.2.2:5000")
	rtp := []byte{0x80, 111, 0, 1, 0, 0, 0, 0, 0, 0, 0, 1, 'x'}
	rtcp := []byte{0x80, 200, 0, 1, 0, 0, 0, 1}
	dtls := []byte{22, 254, 253, 0}
	expect := func(what string, packet []byte, from netip.AddrPort, want bool) {
		t.Helper()
		assert.Equal(t, want, g.Filter(packet, from) != nil, "%s passes", what)
	}
	const password = "a password of 22 letters"
	request := func(ufrag string) []byte { return media.Check(t, ufrag+":theirs", password) }
	forged := func(ufrag string) []byte { return media.Check(t, ufrag+":theirs", "some other password, too") }
	admit := func(c *Client, ufrag string) { g.Register(c, ufrag, signedWith(password)) }
	anna, boris := &Client{}, &Client{}
	admit(anna, "anna")
	admit(boris, "boris")
	expect("RTP of nobody", rtp, home, false)
	expect("a request for nobody", request("clara"), home, false)
	expect("a forged request", forged("anna"), home, false)
	expect("RTP of who sent it", rtp, home, false)
	expect("a request", request("anna"), home, true)
	expect("RTP of who sent one", rtp, home, true)
	expect("RTP from elsewhere", rtp, other, false)
	expect("a request from elsewhere", request("anna"), other, true)

	anna.unwanted.Store(true)
	for range sampleFirst {
		expect("the first RTP of who is muted", rtp, home, true)
	}
	expect("RTP of who is muted", rtp, home, false)
	expect("RTCP of who is muted", rtcp, home, true)
	expect("DTLS of who is muted", dtls, home, true)
	expect("a request of who is muted", request("anna"), home, true)
	passed := 0
	for i := range 4 * sampleEvery {
		if i%maxRate == 0 {
			g.second.Add(1)
		}
		if g.Filter(rtp, home) != nil {
			passed++
		}
	}
	assert.Equal(t, 4, passed, "a muted client's packets passed")
	anna.unwanted.Store(false)
	for range maxRate {
		g.Filter(dtls, home)
	}
	expect("a datagram beyond the rate", dtls, home, false)
	g.second.Add(1)
	expect("a datagram a second later", dtls, home, true)

	expect("a request of another client that claims the same address", request("boris"), home, false)
	assert.Same(t, anna, g.Filter(rtp, home), "another client's request took over the address")
	admit(anna, "anna2")
	expect("media during an ICE restart", rtp, other, true)
	expect("a request of before an ICE restart", request("anna"), other, true)
	expect("a request after an ICE restart", request("anna2"), other, true)
	admit(anna, "anna3")
	expect("a request of before two ICE restarts", request("anna"), other, false)
	g.Unregister(anna)
	expect("media of who is gone", rtp, other, false)
	expect("a request from another client's former address", request("boris"), home, true)
	g.Unregister(boris)
	assert.Zero(t, len(g.ufrags)+len(g.addresses), "left: %v %v", g.ufrags, g.addresses)
}

// signedWith authenticates checks signed with a password.
type signedWith string

func (password signedWith) Authenticate(packet []byte) bool {
	m := &stun.Message{Raw: bytes.Clone(packet)}
	return m.Decode() == nil && stun.NewShortTermIntegrity(string(password)).Check(m) == nil
}

// noReceiver is a stub transport.
type noReceiver struct{}

func (noReceiver) Receive([]byte, Path)        {}
func (noReceiver) Adopt(*TCPLink, []byte) bool { return false }
func (noReceiver) Disown(*TCPLink)             {}

// Connectivity checks from unknown addresses reach the lean transport for authentication and change no state by
// themselves.
func TestGateLetsChecksThrough(t *testing.T) {
	var counters metrics.Worker
	g := NewGate(&counters)
	home, other := netip.MustParseAddrPort("192.0.2.1:5000"), netip.MustParseAddrPort("192.0.2.2:5000")
	anna, boris := &Client{Receiver: noReceiver{}}, &Client{Receiver: noReceiver{}}
	g.Register(anna, "anna", nil)
	g.Register(boris, "boris", nil)
	request := media.Check(t, "boris:theirs", "whatever")
	g.Claim(anna, home)
	for _, from := range []netip.AddrPort{home, other} {
		assert.Same(t, boris, g.Filter(request, from), "a request does not reach its client")
	}
	assert.False(t, g.Claim(boris, home) || g.addresses[home] != anna || g.addresses[other] != nil,
		"a request took over an address")
	passed := 0
	for range 2 * maxCheckRate {
		if g.Filter(request, other) != nil {
			passed++
		}
	}
	assert.Less(t, passed, maxCheckRate, "%d requests of a flood passed", passed)
	assert.Same(t, anna, g.Filter([]byte{0x80, 111}, home), "a request flood disrupts another client's media")

	answer := append([]byte{1, 1, 0, 0}, append(bytes.Clone(stunMagicCookie), "transaction!"...)...)
	assert.Nil(t, g.Filter(answer, home), "an unsolicited response passes")
	g.Expect(TransactionID([]byte("transaction!")), boris)
	assert.Same(t, boris, g.Filter(answer, home), "a response does not reach the requester")
	g.Reassign(boris, home)
	assert.True(t, g.addresses[home] == boris && len(anna.addresses) == 0,
		"a client does not get the address that it verified")
}

// FuzzSTUNUfrag compares stunUfrag with pion's decoder: it must find the username in every binding
// request in which pion finds one.
func FuzzSTUNUfrag(f *testing.F) {
	m, err := stun.Build(stun.TransactionID, stun.BindingRequest, stun.NewSoftware("x"),
		stun.NewUsername("ours:theirs"), stun.Fingerprint)
	require.NoError(f, err)
	f.Add(m.Raw)
	f.Add([]byte{0, 1, 0, 0, 0x21, 0x12, 0xa4, 0x42})
	f.Add(append([]byte{0x40}, m.Raw[1:]...))
	f.Fuzz(func(t *testing.T, b []byte) {
		ufrag, ok := stunUfrag(b)
		if len(b) > 0 && b[0]&0xc0 != 0 {
			// The two top bits of a STUN message are zero (RFC 8489, section 5). Pion's decoder
			// ignores them.
			require.False(t, ok, "found %q in a datagram that is not STUN", ufrag)
			return
		}
		message := &stun.Message{Raw: append([]byte(nil), b...)}
		if message.Decode() != nil || message.Type != stun.BindingRequest {
			return
		}
		username, err := message.Get(stun.AttrUsername)
		if err != nil {
			return
		}
		require.True(t, ok && len(ufrag) <= len(username) && bytes.Equal(username[:len(ufrag)], ufrag), "%q, %v of %q",
			ufrag, ok, username)
	})
}

// idle is for readers whose datagrams have no effect.
type idle struct{}

func (idle) Enter() time.Duration { return 0 }
func (idle) Leave(time.Duration)  {}

// A datagram that panics the gate is dropped. No connection is closed, since the sender is unauthenticated.
func TestGateRecoversFromPanic(t *testing.T) {
	var log bytes.Buffer
	var counters metrics.Worker
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	defer conn.Close() //nolint:errcheck // nothing is sent
	broken, err := newUDPReader(conn, nil,
		Config{Counters: &counters, Sender: idle{}, Logger: slog.New(slog.NewTextHandler(&log, nil))})
	require.NoError(t, err)
	for range 2 {
		_, err := conn.WriteTo([]byte("hello"), conn.LocalAddr())
		require.NoError(t, err)
		n, err := broken.Wait()
		require.NoError(t, err)
		broken.handle(n)
	}
	assert.EqualValues(t, 2, counters.Panics.Load(), "panics are counted")
	text := log.String()
	assert.True(t, strings.Count(text, panicMessage) == 1 && strings.Contains(text, "port.(*Reader)."),
		"the log has %q", text)
}
