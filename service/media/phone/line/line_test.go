package line

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var (
	trunkAddress = netip.MustParseAddr("192.0.2.1")
	announced    = netip.MustParseAddrPort("192.0.2.2:4000")
)

const (
	head      = "v=0\r\nc=IN IP4 192.0.2.2\r\n"
	plainCall = head + "m=audio 4000 RTP/AVP 0 101\r\na=rtpmap:101 telephone-event/8000\r\n"
	crypto    = "a=crypto:2 AES_CM_128_HMAC_SHA1_80 inline:PS1uQCVeeCFCanVmcjkpPywjNWhcYD0mXXtxaVBR"
)

// open returns a Line that is never read or written, so the documentation addresses of these tests get no packets.
func open(t testing.TB, requireSRTP bool) *Line {
	t.Helper()
	l, err := Open(Config{
		Bind: netip.MustParseAddr("127.0.0.1"), Advertise: netip.MustParseAddr("198.51.100.1"), Peer: trunkAddress,
		Allowed: func(netip.Addr) bool { return false }, RequireSRTP: requireSRTP,
	})
	require.NoError(t, err)
	t.Cleanup(func() { _ = l.Close() })
	return l
}

func answered(t testing.TB, offer string) *Line {
	t.Helper()
	l := open(t, false)
	_, err := l.Answer([]byte(offer))
	require.NoError(t, err)
	return l
}

func TestAnswer(t *testing.T) {
	for name, tc := range map[string]struct {
		offer       string
		requireSRTP bool
		want        []string
		err         error
	}{
		"first supported codec":  {offer: head + "m=audio 4000 RTP/AVP 18 8 0\n", want: []string{"RTP/AVP 8\r\n", "c=IN IP4 198.51.100.1"}},
		"G.722 at its true rate": {offer: head + "m=audio 4000 RTP/AVP 9\na=rtpmap:9 g722/16000\n", want: []string{"9 G722/8000"}},
		"events at the codec's rate": {
			offer: head + "m=audio 4000 RTP/AVP 96 97 98\na=rtpmap:96 OPUS/48000/2\na=rtpmap:97 telephone-event/8000\na=rtpmap:98 telephone-event/48000\n",
			want:  []string{"RTP/AVP 96 98\r\n"},
		},
		"other media are declined": {offer: head + "m=video 4002 RTP/AVP 99\nm=audio 4000 RTP/AVP 0\n", want: []string{"m=video 0 RTP/AVP 99\r\nm=audio"}},
		"session-level direction":  {offer: head + "a=sendonly\nm=audio 4000 RTP/AVP 0\n", want: []string{"a=recvonly"}},
		"optional SRTP":            {offer: plainCall + crypto + "|2^31|1:4", want: []string{"RTP/AVP", "a=crypto:2 AES_CM_128_HMAC_SHA1_80 inline:"}},
		"secure alternative":       {offer: plainCall + "m=audio 4002 RTP/SAVP 0\n" + crypto, requireSRTP: true, want: []string{"m=audio 0 RTP/AVP", "RTP/SAVP 0"}},
		"plain RTP over TLS":       {offer: plainCall, requireSRTP: true, err: errNoKey},
		"SRTP without encryption":  {offer: plainCall + crypto + " UNENCRYPTED_SRTP", requireSRTP: true, err: errNoKey},
		"unmapped payload type":    {offer: head + "m=audio 4000 RTP/AVP 111\n", err: errNoCodec},
		"WebRTC":                   {offer: head + "m=audio 9 UDP/TLS/RTP/SAVPF 0\n", err: errNoAudio},
	} {
		answer, err := open(t, tc.requireSRTP).Answer([]byte(tc.offer))
		require.ErrorIs(t, err, tc.err, name)
		for _, part := range tc.want {
			assert.Contains(t, string(answer), part, name)
		}
	}
}

func TestAnswerCannotDropSRTP(t *testing.T) {
	l := open(t, true)
	require.Contains(t, string(l.Offer()), "RTP/SAVP")
	require.ErrorIs(t, l.Accept([]byte(plainCall)), errNoKey)
}

func TestMediaAddress(t *testing.T) {
	for given, want := range map[string]string{"192.0.2.2": "192.0.2.2", "10.0.0.5": "192.0.2.1", "127.0.0.1": "192.0.2.1", "169.254.1.1": "192.0.2.1", "pbx.test": "192.0.2.1"} {
		assert.Equal(t, want+":4000",
			answered(t, strings.Replace(plainCall, "192.0.2.2", given, 1)).Status().Remote.String(), given)
	}
	assert.True(t, answered(t, strings.Replace(plainCall, "192.0.2.2", "0.0.0.0", 1)).Status().Held)
}

func packet(t testing.TB, h rtp.Header, payload ...byte) []byte {
	t.Helper()
	h.Version = 2
	raw, err := (&rtp.Packet{Header: h, Payload: payload}).Marshal()
	require.NoError(t, err)
	return raw
}

func TestOnlyTheTrunkCanRedirectMedia(t *testing.T) {
	l, now := answered(t, plainCall), time.Now()
	stranger, translated := netip.MustParseAddrPort("203.0.113.1:4000"), netip.AddrPortFrom(trunkAddress, 5000)
	var sequence uint16
	heard := func(from netip.AddrPort) bool {
		sequence++
		_, ok := l.read(now, from, packet(t, rtp.Header{SequenceNumber: sequence}, 1))
		return ok
	}
	assert.False(t, heard(stranger))
	assert.Equal(t, stranger, l.Status().Ignored)
	assert.True(t, heard(translated))
	assert.Equal(t, translated, l.Status().Remote)
	rebound := netip.AddrPortFrom(trunkAddress, 5002)
	assert.False(t, heard(rebound), "the stream was taken over while it flowed")
	now = now.Add(relatchAfter)
	assert.False(t, heard(stranger))
	assert.True(t, heard(rebound))
}

func TestLossLatePacketsAndRestarts(t *testing.T) {
	r := newRig(t, plainCall)
	type outcome struct{ stream, lost int }
	for _, tc := range []struct {
		sequence uint16
		ssrc     uint32
		want     outcome
	}{{65535, 1, outcome{1, 0}}, {2, 1, outcome{1, 2}}, {1, 1, outcome{}}, {2, 1, outcome{}}, {60000, 1, outcome{2, 0}}, {7, 2, outcome{3, 0}}} {
		r.audio = nil
		r.send(rtp.Header{SequenceNumber: tc.sequence, SSRC: tc.ssrc}, 1)
		r.pass(maxReorderWait)
		p := append(r.audio, Packet{})[0]
		assert.Equal(t, tc.want, outcome{p.Stream, p.Lost}, "packet %d", tc.sequence)
	}
}

func TestEachPressIsOneKey(t *testing.T) {
	type event struct {
		timestamp    uint32
		code         byte
		marker, ends bool
	}
	for name, tc := range map[string]struct {
		events []event
		want   string
	}{
		"retransmitted end":         {[]event{{1, 5, true, false}, {1, 5, false, true}, {1, 5, false, true}}, "5"},
		"no marker, repeated digit": {[]event{{1, 5, false, false}, {1, 5, false, true}, {2, 5, false, false}}, "55"},
		"only the ends arrive":      {[]event{{1, 10, false, true}, {2, 11, false, true}}, "*#"},
		"lost ends":                 {[]event{{1, 5, true, false}, {2, 5, true, false}, {3, 6, false, false}}, "556"},
		"late end":                  {[]event{{1, 1, true, false}, {2, 2, true, false}, {1, 1, false, true}}, "12"},
		"long press":                {[]event{{1, 5, true, false}, {65536, 5, false, false}, {65536, 5, false, true}}, "5"},
		"hook flash":                {[]event{{1, 16, true, true}}, ""},
	} {
		r := newRig(t, plainCall)
		for i, e := range tc.events {
			flags := map[bool]byte{true: endFlag}[e.ends]
			h := rtp.Header{PayloadType: 101, SequenceNumber: uint16(i), Timestamp: e.timestamp, Marker: e.marker}
			r.send(h, e.code, flags, 0, 160)
		}
		assert.Equal(t, tc.want, r.keys, name)
	}
}

func TestPortsRunOut(t *testing.T) {
	taken := open(t, false).port &^ 1
	cfg := Config{Bind: netip.MustParseAddr("127.0.0.1"), Ports: Ports{taken, taken + 1}}
	if l, err := Open(cfg); err == nil {
		defer l.Close() //nolint:errcheck // a test's socket
		assert.Equal(t, taken, l.port)
	}
	_, err := Open(cfg)
	require.ErrorContains(t, err, "no free RTP port")
}

func FuzzLine(f *testing.F) {
	f.Add(plainCall+"a=rtcp:1 IN IP4 192.0.2.2", []byte{0x80, 201, 0, 1, 0, 0, 0, 1})
	f.Add(plainCall, packet(f, rtp.Header{PayloadType: 101}, 1, 0, 0, 160))
	f.Add(plainCall+crypto+"|2^20|1:4\nm=image 1/2 udptl t38",
		packet(f, rtp.Header{Extension: true, ExtensionProfile: 0xBEDE}, make([]byte, 40)...))
	f.Fuzz(func(t *testing.T, description string, datagram []byte) {
		l := &Line{
			port: 2,
			cfg:  Config{Advertise: trunkAddress, Peer: trunkAddress, Allowed: func(netip.Addr) bool { return true }},
		}
		if answer, err := l.Answer([]byte(description)); err == nil {
			_, _, err = choose(answer, false)
			require.NoError(t, err, "%q", answer)
		}
		if a, ok := l.read(time.Time{}, announced, datagram); ok {
			newReorderer(func(Packet) {}, func(byte) {}).push(a)
		}
		l.Reoffer()
		_ = l.Accept([]byte(description))
	})
}
