package push

import (
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"hubbub/internal/quota"
	"hubbub/internal/storage/person"
	"hubbub/service/chat/conversation/postdb"
	"hubbub/service/chat/push/pushdb"
	"hubbub/service/voice/call"
)

// idleNotifier returns a Notifier whose events stay queued.
func idleNotifier(events int) *Notifier {
	return &Notifier{
		Config: Config{
			Counts: prometheus.NewCounterVec(prometheus.CounterOpts{Name: "pushes"}, []string{"result"}),
		},
		events:      make(chan event, events),
		unsolicited: quota.NewNetworkLimiter(time.Second/unsolicitedPerSecond, unsolicitedBurst),
	}
}

// Guests post under changing names, and place calls.
func TestUnsolicitedPushesAreRateLimitedPerNetwork(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := idleNotifier(maxEvents)
		greedy, other := netip.MustParsePrefix("192.0.2.1/32"), netip.MustParsePrefix("192.0.2.2/32")
		guest := postdb.Post{Kind: postdb.KindText, From: person.Person{Guest: true}}
		for range 1000 {
			n.Posted(guest, greedy)
			n.Called(call.Call{State: call.Ringing, Network: greedy})
		}
		require.Len(t, n.events, unsolicitedBurst)
		n.Posted(guest, other)
		n.Posted(postdb.Post{Kind: postdb.KindText}, greedy)        // a known user
		n.Called(call.Call{State: call.Cancelled, Network: greedy}) // the end of a call is never limited
		require.Len(t, n.events, unsolicitedBurst+3)
	})
}

func TestFullEventQueueEvictsOldest(t *testing.T) {
	t.Parallel()
	n := idleNotifier(2)
	for range 5 {
		n.Read("ana", "", 1, 1)
	}
	require.Len(t, n.events, 2)
}

func TestQuietHoursUseTimeZone(t *testing.T) {
	t.Parallel()
	at := func(clock string) time.Time {
		parsed, err := time.Parse(time.RFC3339, "2026-12-24T"+clock+":00Z")
		require.NoError(t, err)
		return parsed
	}
	night := &pushdb.Quiet{From: 22 * 60, To: 7 * 60, Zone: "Asia/Shanghai"} // UTC+8
	for clock, quiet := range map[string]bool{"13:59": false, "14:00": true, "20:00": true, "22:59": true, "23:00": false} {
		require.Equal(t, quiet, isQuiet(night, at(clock)), clock)
	}
	noon := &pushdb.Quiet{From: 12 * 60, To: 13 * 60, Zone: "UTC"}
	require.True(t, isQuiet(noon, at("12:59")))
	require.False(t, isQuiet(noon, at("13:00")))
	require.False(t, isQuiet(nil, at("12:30")))
}

func TestBackoffGrows(t *testing.T) {
	t.Parallel()
	require.InEpsilon(t, minBackoff, backoff(1), 0.2)
	require.InEpsilon(t, 4*minBackoff, backoff(3), 0.2)
	require.InEpsilon(t, maxBackoff, backoff(1000), 0.2)
}
