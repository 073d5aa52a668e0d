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

func TestStrayStreamDoesNotReplaceASilentCaller(t *testing.T) {
	stray := netip.AddrPortFrom(trunkAddress, 7000)
	for name, tc := range map[string]struct {
		caller netip.AddrPort
		talks  time.Duration
		ssrc   uint32 // of the other stream; the caller's is 1
		want   bool
	}{
		"announced address":   {netip.MustParseAddrPort("192.0.2.2:4000"), 0, 1, false},
		"behind NAT":          {netip.AddrPortFrom(trunkAddress, 5000), maxLinger, 2, false},
		"new NAT binding":     {netip.AddrPortFrom(trunkAddress, 5000), maxLinger, 1, true},
		"rest of early media": {netip.AddrPortFrom(trunkAddress, 5000), time.Second, 2, true},
	} {
		l, now := answered(t, plainCall), time.Now()
		for i, at := range []time.Time{now, now.Add(tc.talks)} {
			_, ok := l.read(at, tc.caller, packet(t, rtp.Header{SequenceNumber: uint16(i), SSRC: 1}, 1))
			require.True(t, ok, name)
		}
		_, ok := l.read(now.Add(time.Minute), stray, packet(t, rtp.Header{SequenceNumber: 2, SSRC: tc.ssrc}, 1))
		assert.Equal(t, tc.want, ok, name)
		assert.Equal(t, tc.want, l.Status().Remote == stray, name)
	}
}

func TestNewStreamBehindNATIsAcceptedOnlyAfterHold(t *testing.T) {
	call := strings.Replace(plainCall, "192.0.2.2", "10.0.0.5", 1)
	before, after := netip.AddrPortFrom(trunkAddress, 5000), netip.AddrPortFrom(trunkAddress, 5002)
	for direction, want := range map[string]bool{"inactive": true, "sendonly": true, "sendrecv": false} {
		l, now := answered(t, call), time.Now()
		for i, at := range []time.Time{now.Add(-time.Minute), now.Add(-relatchAfter)} {
			_, ok := l.read(at, before, packet(t, rtp.Header{SequenceNumber: uint16(i), SSRC: 1}, 1))
			require.True(t, ok, direction)
		}
		for _, offer := range []string{call + "a=" + direction + "\r\n", call} {
			_, err := l.Answer([]byte(offer))
			require.NoError(t, err, direction)
		}
		_, ok := l.read(now, after, packet(t, rtp.Header{SSRC: 2}, 1))
		assert.Equal(t, want, ok, direction)
		assert.Equal(t, want, l.Status().Remote == after, direction)
	}
}

func TestLosingForkIsNeverTheSource(t *testing.T) {
	l := answered(t, plainCall)
	l.Exclude([]byte(strings.Replace(plainCall, "4000", "7000", 1)))
	l.Exclude([]byte(plainCall)) // as from a back-to-back user agent that has changed its tag
	_, ok := l.read(time.Now(), netip.MustParseAddrPort("192.0.2.2:7000"), packet(t, rtp.Header{}, 1))
	assert.False(t, ok)
	_, ok = l.read(time.Now(), netip.MustParseAddrPort("192.0.2.2:4000"), packet(t, rtp.Header{}, 1))
	assert.True(t, ok)
}

func TestNewKeyWorksWithEitherRolloverCounter(t *testing.T) {
	for _, counter := range []uint32{0, 3} {
		old, err := cipher{}.withKey(newKey("1", defaultSuite))
		require.NoError(t, err)
		old.context.SetROC(7, 3)
		k := newKey("1", defaultSuite)
		in, err := old.withKey(k)
		require.NoError(t, err)
		in.inherit(old, 7)
		sender, err := cipher{}.withKey(k)
		require.NoError(t, err)
		sender.context.SetROC(7, counter)
		for sequence := range uint16(3) {
			plain := packet(t, rtp.Header{SequenceNumber: 50_000 + sequence, SSRC: 7}, 1, 2, 3)
			sealed, err := sender.context.EncryptRTP(nil, plain, nil)
			require.NoError(t, err)
			got, err := in.decrypt(sealed, 7)
			require.NoError(t, err, counter)
			assert.Equal(t, plain, got)
		}
	}
}
