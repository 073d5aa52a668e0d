package transport

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// probeAfter advances the clock, lets the client act, and probes.
func (p *pathsUnderTest) probeAfter(d time.Duration, client func()) (stalled bool) {
	p.now += d
	client()
	return p.probe(p.now)
}

func TestSilentClientThatRespondsNeverStalls(t *testing.T) {
	p := connected(t)
	for range 100 {
		assert.False(t, p.probeAfter(time.Second, func() {
			if len(p.wire.sent[homeAddress]) == maxUnanswered { // all but the last were lost
				p.respond(homeAddress)
			}
		}))
	}
}

func TestSendingClientIsNotProbed(t *testing.T) {
	p := connected(t)
	for range 10 {
		assert.False(t, p.probeAfter(time.Second, func() { p.media(homeAddress) }))
	}
	assert.Empty(t, p.wire.sent[homeAddress])
}

func TestVanishedClientStallsUntilItsNextPacket(t *testing.T) {
	p := connected(t)
	for second := 1; second <= 100; second++ {
		assert.Equal(t, second >= 5, p.probeAfter(time.Second, func() {}), "after %d s", second)
	}
	assert.Less(t, len(p.wire.sent[homeAddress]), int(consentTimeout.Seconds()), "checks end with the consent")
	assert.False(t, p.probeAfter(time.Second, func() { p.media(homeAddress) }))
}

func TestPauseOfTheServerStallsNobody(t *testing.T) {
	p := connected(t)
	assert.False(t, p.probeAfter(20*time.Second, func() {}))
}
