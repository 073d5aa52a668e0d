package bandwidth

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// result returns what the active probe has measured, if it is over.
func result(p *prober, now time.Duration, estimate float64) (rate float64, ok bool) {
	if _, over := p.finish(now, 0, 0); !over {
		return 0, false
	}
	return p.evaluate(now, estimate, 0)
}

// Checks the result of a ten-packet probe for various probe rates, link rates and losses.
func TestProbe(t *testing.T) {
	for _, c := range []struct {
		name        string
		link        float64
		reported    int // packets of ten
		lost        int // of these, from the third on
		least, most float64
		ok          bool
	}{
		{"fits", 2_000_000, 10, 0, 790_000, 801_000, true},
		{"meets the limit", 500_000, 10, 0, 440_000, 451_000, true},
		{"no gain", 300_000, 10, 0, 0, 0, false},
		{"with losses", 2_000_000, 10, 2, 600_000, 801_000, true},
		{"with too many losses", 2_000_000, 10, 5, 0, 0, false},
		{"half acknowledged", 2_000_000, 5, 0, 0, 0, false},
		{"mostly acknowledged", 2_000_000, 8, 0, 790_000, 801_000, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := newProber()
			p.settled = true
			now := time.Hour
			probe, ok := p.next(now, 400_000, 720_000, 1e9, 0)
			require.True(t, ok && probe.Rate == 800_000 && probe.ID != 0, "probe %+v, %v", probe, ok)
			_, again := p.next(now, 400_000, 720_000, 1e9, 0)
			assert.False(t, again, "a concurrent second probe")
			arrived := time.Duration(0)
			for i := range 10 {
				packet := &sentPacket{at: now, probe: probe.ID, bytes: 1000, state: inFlight}
				p.sent(probe.ID, 1000)
				arrived = max(arrived, now) + time.Duration(8000/c.link*float64(time.Second))
				if i < c.reported {
					p.report(report{packet, arrived, i < 2 || i >= 2+c.lost})
				}
				now += 10 * time.Millisecond
			}
			rate, ok := result(&p, now, 400_000)
			if c.reported < 10 {
				assert.True(t, !ok && p.active, "ended too early")
				now += probeTimeout
				rate, ok = result(&p, now, 400_000)
			}
			assert.True(t, ok == c.ok && rate >= c.least && rate <= c.most && !p.active,
				"proves %.0f, %v, want %.0f to %.0f, %v", rate, ok, c.least, c.most, c.ok)
			_, early := p.next(now+100*time.Millisecond, 400_000, 2_000_000, 1e9, 0)
			assert.False(t, early, "the next probe starts immediately")
			_, late := p.next(now+10*time.Second, 400_000, 2_000_000, 1e9, 0)
			assert.True(t, late, "the next probe does not start")
		})
	}
}

// Probes that are followed by a sharp drop in the estimate become less and less frequent.
func TestOverestimatingProbesBackOff(t *testing.T) {
	p := newProber()
	now := time.Hour
	var last, pause time.Duration
	for round := range 4 {
		for {
			if probe, ok := p.next(now, 500_000, 5_000_000, 1e9, 0); ok {
				for i := range 10 {
					p.sent(probe.ID, 1000)
					at := now + time.Duration(i)*5*time.Millisecond
					p.report(report{&sentPacket{at: at, probe: probe.ID, bytes: 1000, state: inFlight}, at, true})
				}
				break
			}
			now += 50 * time.Millisecond
		}
		assert.True(t, round <= 1 || now-last >= pause, "probe %d starts after %v, the previous one after %v", round,
			now-last, pause)
		pause, last = now-last, now
		now += 100 * time.Millisecond
		_, ok := result(&p, now, 500_000)
		require.True(t, ok, "proves nothing")
		p.congested(now+500*time.Millisecond, 500_000)
	}
	assert.GreaterOrEqual(t, pause, maxOvershootWait, "start of the last probe")
}
