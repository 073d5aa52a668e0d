package live

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/internal/quota"
)

func TestHistoryIsTrimmedWhenQuotaIsExhausted(t *testing.T) {
	rooms := newTestRooms(t)
	abuser, other := netip.MustParsePrefix("192.0.2.1/32"), netip.MustParsePrefix("192.0.2.2/32")
	// Simulate an abuser who already has many rooms.
	require.True(t, rooms.memory.Acquire(quota.Key{Network: abuser}, roomsMemory/2-100_000),
		"an address may not use half of the memory")
	text := strings.Repeat("x", 4000)
	for _, c := range []struct {
		room    string
		opener  netip.Prefix
		network netip.Prefix // of who writes
		atLeast int          // retained messages
		atMost  int
	}{
		{"abused", abuser, abuser, 4, 30},
		{"quiet", other, other, 100, 100},
		{"opened-by-the-abuser", abuser, other, 100, 100},
	} {
		opener := enterTest(t, rooms, c.room, "opener-of-"+c.room, from(c.opener))
		who := enterTest(t, rooms, c.room, c.room, from(c.network))
		for seq := 1; seq <= 100; seq++ {
			require.Equal(t, seq, who.say(t, text), c.room)
		}
		kept, err := who.History(0, 0, 0)
		require.NoError(t, err)
		assert.True(t, len(kept) >= c.atLeast && len(kept) <= c.atMost && kept[len(kept)-1].Seq == 100,
			"%s: %d messages are retained, want %d to %d", c.room, len(kept), c.atLeast, c.atMost)
		who.Leave(t.Context(), "")
		opener.Leave(t.Context(), "")
	}
	assert.Equal(t, roomsMemory/2-100_000, rooms.memory.Used(), "the rooms have ended")
}
