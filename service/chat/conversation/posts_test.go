package conversation

import (
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/api/caller"
	"hubbub/internal/quota"
)

func TestPostRateLimitIsPerNetwork(t *testing.T) {
	t.Parallel()
	now := time.Now()
	from := func(address string) caller.Caller {
		return caller.Caller{Received: now, QuotaKey: quota.Key{Network: quota.Network(netip.MustParseAddr(address))}}
	}
	for name, text := range map[string]string{"many": "x", "long": strings.Repeat("x", 1<<20)} {
		s := &core{
			postLimit: quota.NewNetworkLimiter(time.Second/postsPerSecond, postBurst),
			byteLimit: quota.NewNetworkLimiter(time.Second/(bytesPerDay/secondsPerDay), bytesPerDay),
		}
		taken := 0
		for s.admit(from("192.0.2.1"), text) == nil {
			taken++
			require.LessOrEqual(t, taken, postBurst, name)
		}
		require.Positive(t, taken, name)
		require.NoError(t, s.admit(from("192.0.2.2"), text), name)
	}
}
