package quota

import (
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestLimiterLimitsEachNetworkSeparately(t *testing.T) {
	r := NewNetworkLimiter(time.Second/10, 5)
	now := time.Unix(0, 0)
	one, other := netip.MustParsePrefix("203.0.113.7/32"), netip.MustParsePrefix("2001:db8::/64")
	admitted := func(network netip.Prefix, attempts int) (n int) {
		for range attempts {
			if r.Admit(now, network) == 0 {
				n++
			}
		}
		return n
	}
	assert.Equal(t, 5, admitted(one, 100), "admitted in a burst")
	assert.Equal(t, 3, admitted(other, 3), "another network: admitted of 3")
	assert.Equal(t, 100, admitted(netip.Prefix{}, 100), "unknown network: admitted of 100")
	wait := r.Admit(now, one)
	assert.Equal(t, 100*time.Millisecond, wait, "the wait")
	now = now.Add(wait)
	assert.Equal(t, 1, admitted(one, 100), "admitted after the wait")
	now = now.Add(time.Hour)
	assert.Equal(t, 5, admitted(one, 100), "admitted in a burst after an hour")
}

func TestLimiterPrunesIdleKeys(t *testing.T) {
	r := NewNetworkLimiter(time.Second/10, 5)
	now := time.Unix(0, 0)
	for i := range 100_000 {
		now = now.Add(time.Millisecond)
		r.Admit(now, netip.PrefixFrom(netip.AddrFrom4([4]byte{10, byte(i >> 16), byte(i >> 8), byte(i)}), 32))
	}
	assert.LessOrEqual(t, len(r.due), 2*minPruned,
		"%d networks are tracked, of which 100 are not back at the steady rate", len(r.due))
}
