package line

import (
	"fmt"
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/wait"
)

func TestReportsDescribeBothDirections(t *testing.T) {
	r := newRig(t, plainCall)
	for n := range 100 {
		if n%10 == 5 {
			r.pass(20 * time.Millisecond)
			continue
		}
		r.pass(time.Duration(n%2) * 8 * time.Millisecond)
		r.frame(n)
		r.pass(time.Duration(n%2) * -8 * time.Millisecond)
	}
	r.send(rtp.Header{SequenceNumber: 99, SSRC: 7}, 1) // a duplicate
	r.sent = 200
	compound, err := r.report(r.now)
	require.NoError(t, err)
	packets, err := rtcp.Unmarshal(compound)
	require.NoError(t, err)
	require.IsType(t, new(rtcp.SourceDescription), packets[1])
	ours := packets[0].(*rtcp.SenderReport)
	block := ours.Reports[0]
	assert.Equal(t, [4]uint32{7, 25, 10, 99},
		[4]uint32{block.SSRC, uint32(block.FractionLost), block.TotalLost, block.LastSequenceNumber})
	assert.InDelta(t, 58, block.Jitter, 8)

	theirs, err := (&rtcp.ReceiverReport{SSRC: 7, Reports: []rtcp.ReceptionReport{{
		SSRC: ours.SSRC, FractionLost: 64, TotalLost: 50, Jitter: 80,
		LastSenderReport: uint32(ours.NTPTime >> 16), Delay: 1 << 16,
	}}}).Marshal()
	require.NoError(t, err)
	r.pass(1100 * time.Millisecond)
	r.read(r.now, netip.MustParseAddrPort("203.0.113.1:4001"), theirs)
	assert.Zero(t, r.Stats().Down, "a stranger's report counted")
	r.read(r.now, announced, theirs)
	stats := r.Stats()
	assert.Equal(t, Flow{Packets: 200, Lost: 50, RecentLoss: 0.25, Jitter: 10 * time.Millisecond}, stats.Down)
	assert.Equal(t, [2]int{100, 10}, [2]int{stats.Up.Packets, stats.Up.Lost})
	assert.InDelta(t, 0.1, stats.RoundTrip.Seconds(), 0.001)
}

func TestWhereReportsGo(t *testing.T) {
	for attributes, want := range map[string]string{
		"":                             "192.0.2.2:4001",
		"a=rtcp:5005":                  "192.0.2.2:5005",
		"a=rtcp:5005 IN IP4 192.0.2.9": "192.0.2.9:5005",
		"a=rtcp:5005 IN IP4 127.0.0.1": "192.0.2.2:5005",
		"b=RS:0\nb=RR:0":               "invalid AddrPort",
	} {
		assert.Equal(t, want, answered(t, plainCall+attributes).reportTo.String(), attributes)
	}
}

func TestLinesExchangeReports(t *testing.T) {
	loopback := netip.MustParseAddr("127.0.0.1")
	for _, tc := range []struct{ secure, muxed bool }{{false, false}, {false, true}, {true, false}, {true, true}} {
		var ends [2]*Line
		for i := range ends {
			l, err := Open(Config{
				Bind: loopback, Advertise: loopback, Peer: loopback, RequireSRTP: tc.secure,
				Allowed: func(netip.Addr) bool { return false },
			})
			require.NoError(t, err)
			done := make(chan struct{})
			go func() {
				defer close(done)
				l.Receive(func(Packet) {}, func(byte) {})
			}()
			t.Cleanup(func() { _ = l.Close(); <-done })
			ends[i] = l
		}
		ends[0].Offer()
		ends[0].describesMux = tc.muxed
		answer, err := ends[1].Answer(ends[0].Offer())
		require.NoError(t, err)
		require.NoError(t, ends[0].Accept(answer))
		require.Equal(t, tc.muxed, ends[0].muxed)
		wait.Until(t, fmt.Sprintf("reports with %+v", tc), func() bool {
			for range 50 {
				ends[0].Send(Opus, []byte{1})
				ends[1].Send(Opus, []byte{1})
			}
			return ends[0].Stats().RoundTrip > 0 && ends[1].Stats().Down.Packets > 0
		})
	}
}

func TestControlPortStaysInTheRange(t *testing.T) {
	media, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	t.Cleanup(func() { _ = media.Close() })
	assert.Same(t, media, bindControl(Config{Ports: Ports{1, portOf(media)}}, media))
}
