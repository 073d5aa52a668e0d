package signaling

import (
	"fmt"
	"net/http"
	"net/netip"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/api/online"
	"hubbub/room/live"
	"hubbub/test/helpers/tasks"
)

// breaker creates sessions that disconnect immediately.
type breaker struct {
	t        *testing.T
	registry *registry
	made     int
}

func newBreaker(t *testing.T) *breaker {
	t.Helper()
	ctx, all := tasks.Group(t)
	return &breaker{t: t, registry: newRegistry(online.NewHub(ctx, online.Config{Tasks: all}))}
}

// waits reports whether a new session from a network is held for resumption.
func (b *breaker) waits(network netip.Prefix, seated bool) bool {
	b.t.Helper()
	b.made++
	who := identity.Identity{User: identity.User{ID: fmt.Sprint("user-", b.made)}}
	s := (&Sessions{}).newSession(who, live.Origin{}, netip.Prefix{}, nil)
	s.network = network
	require.NoError(b.t, b.registry.add(s), "session %d is refused", b.made)
	if seated {
		s.seat = live.NewSeat(s.id, s, live.Origin{Sessions: []string{"of another node"}})
	}
	resumable := s.disconnect(time.Now())
	return b.registry.disconnected(s, resumable)
}

func TestDroppedSessionsDoNotExhaustCapacity(t *testing.T) {
	b := newBreaker(t)
	abuser, other := netip.MustParsePrefix("192.0.2.1/32"), netip.MustParsePrefix("192.0.2.2/32")
	waiting := 0
	for range 2 * maxConnections {
		if b.waits(abuser, false) {
			waiting++
		}
	}
	assert.Equal(t, maxUnseated/2, waiting, "the abuser's suspended sessions")
	assert.True(t, b.waits(other, false), "a session of another address is not suspended")
	assert.True(t, b.waits(abuser, true), "a participant at the abuser's address cannot resume")
	assert.Equal(t, maxUnseated/2+2, b.registry.size(), "retained sessions")
	gone, _ := b.registry.expired(time.Now())
	assert.Len(t, gone, maxUnseated/2+2)
	assert.Zero(t, b.registry.unseated.Used()+b.registry.seated.Used(), "permits still held")
}

func TestNetworkOutageKeepsSeats(t *testing.T) {
	b := newBreaker(t)
	for i := range maxConnections / 2 {
		require.True(t, b.waits(netip.MustParsePrefix("192.0.2.1/32"), true), "session %d cannot resume", i)
	}
}

func TestOneAddressCannotExhaustPermits(t *testing.T) {
	a := newConnLimiter()
	now := time.Unix(0, 0)
	take := func(network netip.Prefix) (takenAndStatus [2]int) {
		for taken := 0; ; taken++ {
			now = now.Add(time.Second / connsPerSecond)
			if full := a.admit(now, network); full != nil {
				return [2]int{taken, full.status}
			}
		}
	}
	greedy := netip.MustParsePrefix("192.0.2.1/32")
	assert.Equal(t, [2]int{maxConnections / 2, http.StatusTooManyRequests}, take(greedy))
	assert.Equal(t, [2]int{maxConnections / 4, http.StatusTooManyRequests}, take(netip.MustParsePrefix("192.0.2.2/32")))
	// Clients behind an untrusted proxy are indistinguishable, so they are rejected only when the node is full.
	assert.Equal(t, [2]int{maxConnections / 4, http.StatusServiceUnavailable}, take(netip.Prefix{}))
	a.leave(greedy)
	assert.Nil(t, a.admit(now, netip.Prefix{}), "after one has left")
}
