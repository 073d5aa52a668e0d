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

func TestReorderedPacketsAreDeliveredInSequence(t *testing.T) {
	r := newRig(t, plainCall)
	const first = 65500 // the sequence wraps
	for n := range 200 {
		r.frame(first + n + map[int]int{5: 1, 6: -1}[n%10])
	}
	require.Len(t, r.audio, 200)
	for n, p := range r.audio {
		assert.Equal(t, [2]int{160 * (first + n), 0}, [2]int{int(p.Timestamp), p.Lost})
	}
	assert.Zero(t, r.Stats().Up.Lost)
}

func TestWaitGrowsWithTheReordering(t *testing.T) {
	r := newRig(t, plainCall)
	for n := range 100 {
		r.frame(n + map[int]int{1: 1, 2: 1, 3: 1, 4: 1, 5: -4}[n%10])
	}
	assert.Len(t, r.audio, 98)
}

func TestKeysWithOddTimestamps(t *testing.T) {
	const pin = "1122334545#"
	for name, tc := range map[string]struct {
		perPress, perPacket uint32
		marked              int // packets of a press
	}{
		"as specified":           {1600, 0, 1},
		"advancing":              {1600, 160, 1},
		"advancing, no marker":   {1600, 160, 0},
		"advancing, all markers": {1600, 160, 7},
		"shared":                 {0, 0, 1},
		"shared, no marker":      {0, 0, 0},
		"shared, all markers":    {0, 0, 7},
	} {
		for _, interval := range []time.Duration{0, 20 * time.Millisecond} {
			r, sequence := newRig(t, plainCall), uint16(0)
			for press, key := range pin {
				for i := range 7 {
					sequence++
					h := rtp.Header{PayloadType: 101, SequenceNumber: sequence, Marker: i < tc.marked}
					h.Timestamp = uint32(press)*tc.perPress + uint32(i)*tc.perPacket
					duration, flags := 160*min(i+1, 5), map[bool]byte{true: endFlag}[i >= 4]
					r.send(h, byte(strings.IndexRune(Keys, key)), flags, byte(duration>>8), byte(duration))
					r.pass(interval)
				}
			}
			assert.Equal(t, pin, r.keys, "%s, every %s", name, interval)
		}
	}
}

func (r *rig) wantDestinations(want ...netip.AddrPort) {
	r.t.Helper()
	first, second := r.destinations()
	got := []netip.AddrPort{first, second}
	assert.Equal(r.t, append(want, netip.AddrPort{})[:2], got)
}

func TestMediaFollowsAnOfferWhileTheOldSourceLingers(t *testing.T) {
	r, moved := newRig(t, plainCall), netip.MustParseAddrPort("192.0.2.2:5000")
	r.frame(0)
	_, err := r.Answer([]byte(strings.Replace(plainCall, "4000", "5000", 1)))
	require.NoError(t, err)
	for n := range 200 {
		require.True(t, r.frame(1+n), "it may still be the source")
	}
	r.wantDestinations(moved)
	r.from = moved
	require.True(t, r.frame(9000))
	r.pass(time.Minute)
	r.from = announced
	assert.False(t, r.frame(201))
	r.wantDestinations(moved)
}

func TestPeerThatSendsFromAnotherPortIsServedOnBoth(t *testing.T) {
	r := newRig(t, plainCall)
	r.from = netip.MustParseAddrPort("192.0.2.2:6000")
	r.frame(0)
	r.wantDestinations(r.from, announced)
}

func TestPeerBehindNATIsServedOnlyAtItsSource(t *testing.T) {
	private := strings.Replace(plainCall, "192.0.2.2", "10.0.0.5", 1)
	r := newRig(t, private)
	r.from = netip.AddrPortFrom(trunkAddress, 6000)
	r.frame(0)
	r.wantDestinations(r.from)
	for _, offer := range []string{strings.Replace(plainCall, "192.0.2.2", "0.0.0.0", 1), private} {
		_, err := r.Answer([]byte(offer))
		require.NoError(t, err)
		r.wantDestinations(r.from)
	}
	_, err := r.Answer([]byte(strings.Replace(private, "4000", "5000", 1)))
	require.NoError(t, err)
	r.frame(1)
	r.from = netip.AddrPortFrom(trunkAddress, 6002)
	assert.True(t, r.frame(2))
	r.wantDestinations(r.from)
}

func TestReofferHasAllCodecsAndKeepsPayloadTypes(t *testing.T) {
	r := newRig(t, head+"m=audio 4000 RTP/AVP 8 111 110\na=rtpmap:111 AMR/8000\na=rtpmap:110 telephone-event/8000\n")
	assert.Contains(t, string(r.Offer()), "RTP/AVP 8 110\r\n", "a refresh changes nothing")
	offer := string(r.Reoffer())
	for _, part := range []string{"RTP/AVP 8 110 96 9 0 97\r\n", "96 opus/48000", "97 telephone-event/48000"} {
		assert.Contains(t, offer, part)
	}
	require.NoError(t, r.Accept([]byte(head+"m=audio 4000 RTP/AVP 9\n")))
	assert.Equal(t, G722, r.Status().Codec)
}

func TestHoldIsNeitherHeardNorLoss(t *testing.T) {
	r := newRig(t, plainCall+"a=sendonly")
	r.frame(0)
	_, err := r.Answer([]byte(plainCall))
	require.NoError(t, err)
	r.frame(500)
	assert.Len(t, r.audio, 1)
	assert.Zero(t, r.Stats().Up.Lost)
}
