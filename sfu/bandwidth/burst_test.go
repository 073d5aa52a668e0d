package bandwidth

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// Frames skip pacing only where that cannot delay audio or overrun a policer.
func TestOnlyFastLinksGetWholeFrames(t *testing.T) {
	const frame = 1_500_000 / 8 / 30 // bytes
	for _, test := range []struct {
		name  string
		link  *link
		whole bool
	}{
		{"100 Mbit/s", newLink(100_000_000, 0), true},
		{"20 Mbit/s", newLink(20_000_000, 0), true},
		{"3 Mbit/s", newLink(3_000_000, 0), false},
		{"1 Mbit/s", newLink(1_000_000, 0), false},
		{"100 Mbit/s with loss", newLink(100_000_000, 0.02), false},
	} {
		t.Run(test.name, func(t *testing.T) {
			d := newDownlink(t, 1, test.link, newSimulcast(1, 1))
			d.run(15 * time.Second)
			d.forget()
			held := 0 // ticks
			for range 5000 {
				d.run(tick)
				held += min(d.pacer.Len(), 1)
			}
			assert.Equal(t, test.whole, d.budget.m.estimator.Burst(d.now) >= frame, "bursts of %d bytes",
				d.budget.m.estimator.Burst(d.now))
			assert.Equal(t, test.whole, held < 100, "packets waited for %d ms", held)
			if test.whole {
				assert.LessOrEqual(t, d.wait(), burstQueue, "p95 audio queuing delay")
			}
		})
	}
}

func TestBurstsEndWhenTheLinkSlowsDown(t *testing.T) {
	l := newLink(100_000_000, 0)
	d := newDownlink(t, 1, l, newSimulcast(1, 1))
	d.run(15 * time.Second)
	l.rate = 3_000_000 // still enough for the video, so there is neither loss nor a standing queue
	d.run(500 * time.Millisecond)
	assert.Less(t, d.budget.m.estimator.Burst(d.now), 2500)
}

func TestPacerLimitsBursts(t *testing.T) {
	for burst, want := range map[int]int{0: 2, 4500: 5, 1 << 20: 7} { // 1.5 packets take 10 ms
		p := NewPacer[int](1_000_000)
		p.SetBurst(burst)
		for i := range 50 {
			p.Push(Live, i, 1000)
		}
		sent := 0
		for _, _, ok := p.Pop(time.Hour); ok; _, _, ok = p.Pop(time.Hour) {
			sent++
		}
		assert.InDelta(t, want, sent, 1, "packets at once with a burst of %d bytes", burst)
	}
}
