package trunk

import (
	"net"
	"net/netip"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emiago/sipgo/sip"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/service/media/phone/telephony"
	"hubbub/test/helpers/wait"
)

const (
	udp, tcp = telephony.UDP, telephony.TCP
	anyPort  = "127.0.0.1:0"
)

func TestCallFailsOver(t *testing.T) {
	for name, tc := range map[string]struct {
		transport string
		first     func(message)
		demotion  time.Duration
	}{
		"503":               {udp, always("503 Service Unavailable"), errorDemotion},
		"Retry-After":       {udp, always("503 Busy", "Retry-After: 120 (maintenance);duration=9"), 2 * time.Minute},
		"silence":           {udp, nil, deadDemotion},
		"silent connection": {tcp, nil, deadDemotion},
		"closed connection": {tcp, func(m message) { m.hangUp() }, deadDemotion},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			first, second := listen(t, tc.transport, anyPort, tc.first), listen(t, tc.transport, anyPort, accept(t))
			cfg, _ := bySRV(t, tc.transport, first.address, second.address)
			a := start(t, cfg, impatient)
			a.mustDial()
			first.await(1, "INVITE")
			a.advance(tc.demotion / 2)
			a.mustDial()
			assert.Len(t, first.got("INVITE"), 1, "the failed server delayed the next call")
			assert.Len(t, second.got("INVITE"), 2)
			assert.Len(t, a.log.Lines("SIP server unavailable"), 1)

			first.follow(accept(t))
			a.advance(tc.demotion / 2)
			a.mustDial()
			first.await(2, "INVITE")
		})
	}
}

func TestCallIsRepeatedAfterItsConnectionDiedSilently(t *testing.T) {
	t.Parallel()
	s := listen(t, tcp, anyPort, accept(t))
	a := start(t, direct(tcp, s), func(timeouts *timing) { timeouts.response = time.Second })
	a.mustDial()
	var dropped atomic.Bool
	answer := accept(t)
	s.follow(func(m message) {
		if !m.Is("INVITE") || dropped.Swap(true) {
			answer(m)
		}
	})
	a.mustDial()
	assert.Len(t, s.got("INVITE"), 3)
}

func TestByeFailsOver(t *testing.T) {
	t.Parallel()
	first, second := listen(t, udp, anyPort, accept(t)), listen(t, udp, anyPort, always("481 Unknown"))
	cfg, _ := bySRV(t, udp, first.address, second.address)
	call := start(t, cfg, impatient).mustDial()
	first.follow(func(message) {})
	call.HangUp()
	second.await(1, "BYE")
	first.await(1, "BYE", "CSeq: 4 BYE") // only its own server knows the call
}

func TestCallFailsOverAmongAddresses(t *testing.T) {
	t.Parallel()
	working := listen(t, tcp, "127.0.0.3:0", accept(t))
	refusing := listen(t, udp, "127.0.0.2:"+strconv.Itoa(int(working.address.Port())), nil) // nothing listens for TCP
	cfg := direct(tcp, working)
	cfg.Trunk.Host = "trunk.test"
	z := newZone(t, "trunk.test. 60 A "+refusing.address.Addr().String(), "trunk.test. 60 A 127.0.0.3")
	cfg.Nameserver = z.address
	a := start(t, cfg)
	a.mustDial()
	assert.Len(t, a.log.Lines("connection refused"), 1)
}

func TestPhonesResponseIsFinal(t *testing.T) {
	t.Parallel()
	first, second := listen(t, udp, anyPort, nil), listen(t, udp, anyPort, accept(t))
	cfg, _ := bySRV(t, udp, first.address, second.address)
	a := start(t, cfg)
	for _, status := range []string{"486 Busy Here", "408 Request Timeout", "500 Error", "603 Decline"} {
		first.follow(always(status))
		_, err := a.dial()
		require.ErrorContains(t, err, status)
	}
	assert.Empty(t, second.got("INVITE"))
}

func TestCallsObeyRetryAfter(t *testing.T) {
	t.Parallel()
	s := listen(t, udp, anyPort, always("503 No route to +1 555 010 1234", "Retry-After: 86400"))
	a := start(t, direct(udp, s))
	_, err := a.dial()
	require.EqualError(t, err, "the trunk responded 503 No route to …")
	s.follow(accept(t))
	_, err = a.dial()
	require.ErrorContains(t, err, "Retry-After")
	a.register()
	wait.Until(t, "the registration", a.Registered)
	a.advance(maxCallRetryAfter)
	a.mustDial()
}

func TestAbandonedServerRingsNobody(t *testing.T) {
	t.Parallel()
	slow, second := listen(t, udp, anyPort, nil), listen(t, udp, anyPort, accept(t))
	cfg, _ := bySRV(t, udp, slow.address, second.address)
	a := start(t, cfg, impatient)
	c := a.mustDial()
	invite := slow.await(1, "INVITE")
	invite.respond("180 Ringing")
	slow.await(1, "CANCEL").respond("200 OK")
	accept(t)(invite) // it was picked up in the meantime
	slow.await(1, "ACK")
	slow.await(1, "BYE")
	require.NoError(t, c.Context().Err())
}

func TestAddressesFollowTheirTTL(t *testing.T) {
	t.Parallel()
	old := listen(t, udp, "127.0.0.2:0", accept(t))
	moved := listen(t, udp, net.JoinHostPort("127.0.0.3", strconv.Itoa(int(old.address.Port()))), accept(t))
	z, cfg := newZone(t, "trunk.test. 30 A 127.0.0.2"), direct(udp, old)
	cfg.Trunk.Host, cfg.Nameserver = "trunk.test", z.address
	a := start(t, cfg)
	after := func(d time.Duration) time.Duration {
		a.advance(d)
		ttl, err := a.refreshServers(t.Context())
		require.NoError(t, err)
		return ttl
	}
	assert.Equal(t, 30*time.Second, after(0))
	running := a.mustDial()

	z.set(t, "trunk.test. 0 A 127.0.0.3")
	assert.Equal(t, minTTL, after(30*time.Second))
	a.mustDial()
	assert.Len(t, old.got("INVITE"), 1)
	assert.Len(t, moved.got("INVITE"), 1)

	z.set(t, "trunk.test. 86400 A 127.0.0.3")
	assert.Equal(t, maxTTL, after(time.Hour))
	assert.True(t, a.isAllowed(old.address.Addr()), "a call still uses it")
	running.HangUp()
	old.await(1, "BYE")
	after(2 * addressGrace)
	assert.False(t, a.isAllowed(old.address.Addr()))
	assert.True(t, a.isAllowed(moved.address.Addr()))
}

func TestDNSOutageKeepsTheServers(t *testing.T) {
	t.Parallel()
	s := listen(t, udp, anyPort, accept(t))
	cfg, z := bySRV(t, udp, s.address)
	a := start(t, cfg)
	a.mustDial().HangUp()
	z.records.Store(nil)
	a.advance(24 * time.Hour)
	_, _ = a.refreshServers(t.Context())
	candidates, err := a.servers.candidates(t.Context(), sip.INVITE)
	require.NoError(t, err)
	assert.Equal(t, []netip.AddrPort{s.address}, candidates)
	a.mustDial()
}
