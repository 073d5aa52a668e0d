package trunk

import (
	"fmt"
	"math/rand/v2"
	"net"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/wait"
)

const pin = "8675309142"

func TestBurstOfKeys(t *testing.T) {
	for _, transport := range []string{udp, tcp} {
		t.Run(transport, func(t *testing.T) {
			t.Parallel()
			a := start(t, fromLoopback())
			caller := newClient(t, transport, a.Address())
			c := caller.call(a, "sendrecv")
			for round := range 20 {
				var burst []string
				for i := range len(pin) {
					burst = append(burst, caller.key(101+round*len(pin)+i, pin[i]))
				}
				if round > 0 { // with a retransmission, and a copy that took another path
					burst = append(burst, burst[3], caller.key(101+round*len(pin), pin[0]))
					rand.Shuffle(len(burst), func(i, j int) { burst[i], burst[j] = burst[j], burst[i] })
				}
				caller.send(burst...)
				require.Equal(t, pin, keysOf(t, c, len(pin)))
			}
			assert.Equal(t, 500, caller.exchange(caller.key(99, '1')).Status())
			assert.Equal(t, 200, caller.exchange(caller.request("UPDATE", 302, "")).Status())
			assert.Equal(t, 500, caller.exchange(caller.request("UPDATE", 301, "")).Status())
			assert.Empty(t, c.Keys())
		})
	}
}

func TestSequencer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		keys := make(chan byte, 2*maxSequenced)
		pressedAfter := func(d time.Duration) (text string) {
			time.Sleep(d)
			for synctest.Wait(); len(keys) > 0; {
				text += string(<-keys)
			}
			return text
		}
		s := &sequencer{press: func(key byte) { keys <- key }}
		defer s.stop()
		s.add(12, '2')
		s.add(11, '1')
		assert.Equal(t, "12", pressedAfter(firstWait), "an outgoing call starts at any number")

		s.add(15, '4')
		s.add(14, 0)
		assert.Empty(t, pressedAfter(1500*time.Millisecond))
		s.add(13, '3')
		assert.Equal(t, "34", pressedAfter(0), "a request that was lost twice")

		s.add(20, '5')
		assert.Equal(t, "5", pressedAfter(gapWait), "skipped numbers")
		s.add(30, '6')
		assert.Equal(t, "6", pressedAfter(skipWait))
		assert.True(t, s.add(20, '5'), "a duplicate")
		assert.False(t, s.add(25, '0'), "too late")
		assert.Empty(t, pressedAfter(gapWait))

		for i := range uint32(2 * maxSequenced) {
			s.add(100+2*i, '7')
			s.mu.Lock()
			waiting := len(s.waiting)
			s.mu.Unlock()
			require.LessOrEqual(t, waiting, maxSequenced)
		}
		assert.Len(t, pressedAfter(skipWait), 2*maxSequenced)
	})
}

func TestForkedCall(t *testing.T) {
	for _, transport := range []string{udp, tcp} {
		t.Run(transport, func(t *testing.T) {
			t.Parallel()
			desk, deskAudio := sdp(t, "sendrecv")
			mobile, _ := sdp(t, "sendrecv")
			s := listen(t, transport, anyPort, func(m message) {
				if !m.Is("INVITE") {
					m.respond("200 OK")
					return
				}
				m.respondAs("desk", "183 Session Progress", desk)
				m.respondAs("mobile", "183 Session Progress", mobile)
				m.respondAs("desk", "200 OK", "", "Contact: <sip:desk@trunk.test>")
			})
			c := start(t, direct(transport, s)).mustDial()
			assert.Equal(t, deskAudio, c.Line.Status().Remote, "the answer of another early dialog")

			invite := s.await(1, "INVITE")
			for n := 1; n <= 2; n++ {
				invite.respondAs("mobile", "200 OK", mobile, "Contact: <sip:mobile@trunk.test>",
					"Record-Route: <sip:p.test;lr>")
				s.await(n, "ACK sip:mobile@", "tag=mobile", "Route: <sip:p.test;lr>", "CSeq: 1 ACK")
			}
			s.await(1, "BYE sip:mobile@", "tag=mobile", "Route: <sip:p.test;lr>", "CSeq: 2 BYE")
			assert.Len(t, s.got("ACK sip:desk@"), 1)
			invite.respondAs("desk", "200 OK", "")
			s.await(2, "ACK sip:desk@", "tag=desk")

			bye := func(tag string) int {
				invite.send(fmt.Sprintf("BYE sip:ada@h SIP/2.0\r\nVia: SIP/2.0/%s h;rport;branch=z9hG4bK%s\r\n"+
					"From: <sip:1@h>;tag=%[2]s\r\nTo: %s\r\nCall-ID: %s\r\nCSeq: 1 BYE\r\n%s",
					transport, tag, invite.Header("From"), invite.Header("Call-ID"), tail("")))
				return s.await(1, "SIP/2.0", "z9hG4bK"+tag).Status()
			}
			assert.Equal(t, 481, bye("mobile"))
			require.NoError(t, c.Context().Err())
			assert.Equal(t, 200, bye("desk"))
			wait.Receive(t, "the end of the call", c.Context().Done())
			assert.Len(t, s.got("BYE"), 1)
		})
	}
}

func TestOptionsWhileDraining(t *testing.T) {
	t.Parallel()
	a := start(t, fromLoopback())
	caller, prober := newClient(t, udp, a.Address()), newClient(t, udp, a.Address())
	caller.call(a, "sendrecv")
	assert.Equal(t, 200, prober.exchange(prober.request("OPTIONS", 1, "")).Status())
	a.Drain()
	assert.Equal(t, 503, prober.exchange(prober.request("OPTIONS", 2, "")).Status())
	assert.Equal(t, 200, caller.exchange(caller.request("OPTIONS", 101, "")).Status(), "a running call")
}

func TestSpaceAfterThePortOfViaIsAccepted(t *testing.T) {
	t.Parallel()
	c := newClient(t, udp, start(t, fromLoopback()).Address())
	assert.Equal(t, 200, c.exchange(strings.Replace(c.request("OPTIONS", 1, ""), ";rport", " ;rport", 1)).Status())
}

func TestProbesOfASilentCall(t *testing.T) {
	onlyInfo := func(m message) {
		if m.Is("INFO") {
			m.respond("200 OK")
		}
	}
	for name, tc := range map[string]struct {
		held      bool
		script    func(message)
		responded bool
		want      error
	}{
		"held, probes ignored":    {held: true},
		"held, 408 from a proxy":  {held: true, script: always("408 Request Timeout")},
		"held, trunk has died":    {held: true, responded: true, want: ErrNoResponse},
		"muted, OPTIONS ignored":  {script: onlyInfo},
		"silent, trunk has died":  {want: ErrNoResponse},
		"held, trunk has no call": {held: true, script: always("481 Gone"), want: errLost},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := start(t, fromLoopback(), impatient)
			caller := newClient(t, udp, a.Address())
			c := caller.call(a, "sendonly")
			if tc.responded {
				caller.follow(always("200 OK"))
				require.NoError(t, c.askIfAlive(tc.held))
			}
			caller.follow(tc.script)
			var err error
			for i := 0; i <= maxMissedProbes && err == nil; i++ {
				err = c.askIfAlive(tc.held)
			}
			require.ErrorIs(t, err, tc.want)
		})
	}
}

func TestMalformedRequestsEndNoCall(t *testing.T) {
	for _, transport := range []string{udp, tcp} {
		t.Run(transport, func(t *testing.T) {
			t.Parallel()
			cfg := fromLoopback()
			cfg.Trace = true
			a := start(t, cfg)
			caller := newClient(t, transport, a.Address())
			c := caller.call(a, "sendrecv")
			for _, tc := range []struct{ old, changed, status string }{
				{"CSeq: 101", "CSeq: x", badSyntax},
				{"CSeq: 101", "CSeq: 99999999999", badSyntax},
				{"101 BYE", "101 INVITE", badMethod},
				{"101 BYE", "101", badSyntax},
				{"Call-ID:", "X-ID:", "400 Missing Call-ID"},
				{"From:", "X-From:", "400 Missing From"},
				{"From: <", "From: \"<", badSyntax},
				{"Max-Forwards: 70", "Max-Forwards 70", badSyntax},
				{"Max-Forwards: 70", "Subject: a\nb: c", badSyntax},
				{"Max-Forwards: 70", "Contact: <sip:[", badSyntax},
				{"Content-Length: 0", "Content-Length: -1", badSyntax},
				{"Content-Length: 0", "Content-Length: 99999999", badLength},
				{"BYE sip:", "BYE  <sip:", badSyntax},
				{"SIP/2.0\r\n", "SIP/7.0\r\n", badVersion},
			} {
				response := caller.exchange(strings.Replace(caller.request("BYE", 101, ""), tc.old, tc.changed, 1))
				assert.Equal(t, "SIP/2.0 "+tc.status, splitText([]byte(response.Message)).start, tc.changed)
			}
			responses := len(caller.got("SIP/2.0"))
			caller.send("\x00\xff\r\n", "BYE sip:a SIP/2.0\r\n\r\n", "SIP/2.0 200 OK\r\nVia: x\r\n\r\n",
				strings.Replace(caller.request("ACK", 100, ""), "CSeq: 100", "CSeq: x", 1))
			spaced := strings.Replace(caller.key(101, '5'), "101 INFO", "101 \t INFO", 1)
			assert.Equal(t, 200, caller.exchange(spaced).Status())
			assert.Len(t, caller.got("SIP/2.0"), responses+1, "garbage got a response")
			assert.Equal(t, "5", keysOf(t, c, 1))

			other := newClient(t, transport, a.Address())
			offer, _ := sdp(t, "sendrecv")
			response := other.exchange(strings.Replace(other.request("INVITE", 1, offer), "1 INVITE", "1  INVITE", 1))
			assert.Equal(t, 200, response.Status())
			require.NoError(t, c.Context().Err())
		})
	}
}

// FuzzMessage does not reach the library's goroutines, where a panic ends the process.
func TestDamagedMessagesEndNoCall(t *testing.T) {
	t.Parallel()
	cfg := fromLoopback()
	cfg.Allow, cfg.Trace = append(cfg.Allow, netip.MustParsePrefix("127.0.0.2/32")), true
	a := start(t, cfg)
	caller := newClient(t, udp, a.Address())
	c := caller.call(a, "sendrecv")
	source, err := net.DialUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 2)}, net.UDPAddrFromAddrPort(a.Address()))
	require.NoError(t, err)
	defer func() { _ = source.Close() }()

	random := rand.New(rand.NewPCG(1, 2))
	insertions := append(strings.Split(" \r\n\x00\xff:;,<>\"[@=%", ""), "", "\r\n")
	for i := range messageBurst / 2 {
		method := []string{"INVITE", "ACK", "CANCEL", "INFO", "OPTIONS", "UPDATE"}[i%6]
		text := caller.request(method, 101+i, "", "Contact: <sip:a@[::1]:5;lr>", "Record-Route: <sip:p;lr>, <sip:q>")
		text = strings.ReplaceAll(text, caller.callID, "other")
		if i%5 == 0 {
			_, headers, _ := strings.Cut(text, "\r\n")
			text = "SIP/2.0 200 OK\r\n" + headers
		}
		for range 1 + random.IntN(3) {
			at := random.IntN(len(text))
			text = text[:at] + insertions[random.IntN(len(insertions))] + text[min(at+random.IntN(9), len(text)):]
		}
		_, err := source.Write([]byte(text))
		require.NoError(t, err)
		if i%50 == 49 { // also keeps the socket's buffer from overflowing
			require.Equal(t, 200, caller.exchange(caller.key(101+i/50, '5')).Status())
			require.Equal(t, "5", keysOf(t, c, 1))
		}
	}
	require.NoError(t, c.Context().Err())
}
