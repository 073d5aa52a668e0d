package bandwidth

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func newElastic(seed uint64, most float64) *elastic {
	return &elastic{rnd: rand.New(rand.NewPCG(seed, 8)), most: most}
}

// newLink returns a link with 20 ms one-way delay and a 300 ms queue.
func newLink(rate, loss float64) *link {
	return &link{rate: rate, queue: 300 * time.Millisecond, propagation: 20 * time.Millisecond, loss: loss}
}

// Measures link utilization after a minute, convergence time and the effect on audio.
func TestEstimateOfLinks(t *testing.T) {
	for i, rate := range []float64{300_000, 1_000_000, 3_000_000} {
		for j, loss := range []float64{0, 0.02, 0.10} {
			t.Run(fmt.Sprintf("%.0f kbit/s, %.0f %%", rate/1000, 100*loss), func(t *testing.T) {
				left := rate - voiceRate
				seed := uint64(i+j) % 3
				d := newDownlink(t, seed, newLink(rate, loss), newElastic(seed, 6_000_000))
				d.feedbackLoss = loss
				took := d.until(20*time.Second, func(e float64) bool { return e >= 0.7*left })
				d.run(20 * time.Second)
				d.forget()
				d.run(40 * time.Second)
				share := d.estimate() / left
				least := 0.7
				if loss > 0.05 {
					least = 0.5
				}
				assert.True(t, share >= least && share <= 1.02,
					"the estimate is %.0f %% of the capacity left by audio, want %.0f to 102 %%", 100*share,
					100*least)
				assert.LessOrEqual(t, took, 10*time.Second, "70 %")
				assert.LessOrEqual(t, d.wait(), 150*time.Millisecond, "p95 audio queuing delay")
			})
		}
	}
}

func TestCapacityDropsAndRises(t *testing.T) {
	for i, loss := range []float64{0, 0.02, 0.10} {
		t.Run(fmt.Sprintf("%.0f %%", 100*loss), func(t *testing.T) {
			seed := uint64(i)
			l := newLink(3_000_000, loss)
			d := newDownlink(t, seed, l, newElastic(seed, 6_000_000))
			d.feedbackLoss = loss
			d.run(30 * time.Second)
			l.rate = 800_000
			fell := d.until(10*time.Second, func(e float64) bool { return e <= l.rate-voiceRate })
			d.run(time.Second)
			d.forget()
			d.run(10 * time.Second)
			low := d.estimate()
			l.rate = 2_500_000
			rose := d.until(30*time.Second, func(e float64) bool { return e >= 0.7*(l.rate-voiceRate) })
			assert.LessOrEqual(t, fell, 2*time.Second, "time to follow the drop")
			assert.GreaterOrEqual(t, low, 0.5*(800_000-voiceRate), "the estimate after the drop")
			assert.LessOrEqual(t, rose, 12*time.Second, "time to detect the rise")
		})
	}
}

func TestLinksThatLookCongested(t *testing.T) {
	for _, c := range []struct {
		name   string
		rate   float64
		link   func(*link)
		begins func(*downlink) // after a while
		least  float64         // minimum share of the capacity left by audio
	}{
		{"congestion loss without queuing delay", 1_000_000,
			func(l *link) { l.policed, l.queue = true, 100*time.Millisecond }, func(*downlink) {}, 0.6},
		{"the same on top of random loss", 1_000_000,
			func(l *link) { l.policed, l.queue, l.loss = true, 100*time.Millisecond, 0.05 }, func(*downlink) {}, 0.6},
		{"sudden loss, as when leaving the access point", 1_000_000,
			func(*link) {}, func(d *downlink) { d.link.loss, d.feedbackLoss = 0.10, 0.10 }, 0.5},
		{"jitter", 3_000_000,
			func(l *link) { l.loss, l.jitter = 0.02, 5*time.Millisecond }, func(*downlink) {}, 0.6},
	} {
		t.Run(c.name, func(t *testing.T) {
			for seed := range uint64(3) {
				l := newLink(c.rate, 0)
				c.link(l)
				d := newDownlink(t, seed, l, newElastic(seed, 6_000_000))
				d.run(30 * time.Second)
				c.begins(d)
				d.forget()
				d.run(40 * time.Second)
				share, dropped := d.estimate()/(c.rate-voiceRate), float64(d.voiceFull)/float64(d.voiceSent)
				assert.True(t, share >= c.least && share <= 1.1,
					"the estimate is %.0f %% of the capacity left by audio", 100*share)
				assert.LessOrEqual(t, dropped, 0.08, "the fraction of audio dropped")
			}
		})
	}
}

// Video must not be starved by a download that keeps the queue full.
func TestCompetingDownload(t *testing.T) {
	for seed := range uint64(3) {
		d := newDownlink(t, seed, newLink(3_000_000, 0), newElastic(seed, 2_000_000))
		d.run(20 * time.Second)
		d.download = &download{window: 10, threshold: 1000}
		d.run(10 * time.Second)
		d.forget()
		d.run(60 * time.Second)
		beside := d.estimate()
		d.download = nil
		took := d.until(20*time.Second, func(e float64) bool { return e > 1_400_000 })
		assert.GreaterOrEqual(t, beside, 150_000.0, "the estimate")
		assert.Less(t, took, 20*time.Second, "the estimate recovers")
	}
}

// While application-limited, the estimate must neither grow unbounded nor decay.
func TestApplicationLimited(t *testing.T) {
	d := newDownlink(t, 1, newLink(20_000_000, 0), newElastic(1, 500_000))
	d.run(60 * time.Second)
	assert.InDelta(t, 1_000_000, d.rate(), 500_000, "the estimate with 500 kbit/s wanted")
}

func TestNoFeedback(t *testing.T) {
	d := newDownlink(t, 1, newLink(3_000_000, 0), newElastic(1, 6_000_000))
	d.run(20 * time.Second)
	before := d.rate()
	d.feedbackLoss = 1
	d.run(1600*time.Millisecond + d.link.propagation)
	assert.LessOrEqual(t, d.rate(), before*6/10, "the estimate after 1.6 s without feedback")
	d.run(10 * time.Second)
	assert.LessOrEqual(t, d.rate(), 50_000, "the estimate")
	d.feedbackLoss = 0
	assert.LessOrEqual(t, d.until(20*time.Second, func(e float64) bool { return e > 0.7*(3_000_000-voiceRate) }),
		8*time.Second)
}

// Measures the selected simulcast layers, switch frequency and effect on audio per link.
func TestVideoOverSimulatedLinks(t *testing.T) {
	for _, rate := range []float64{300_000, 1_000_000, 3_000_000} {
		for _, loss := range []float64{0, 0.02, 0.10} {
			t.Run(fmt.Sprintf("%.0f kbit/s, %.0f %%", rate/1000, 100*loss), func(t *testing.T) {
				for _, cameras := range []int{1, 3} {
					s := newSimulcast(1, cameras)
					d := newDownlink(t, 1, newLink(rate, loss), s)
					d.feedbackLoss = loss
					d.run(20 * time.Second)
					s.changes = 0
					d.forget()
					d.run(60 * time.Second)
					assert.LessOrEqual(t, d.wait(), 120*time.Millisecond, "p95 audio queuing delay")
					least := 0.35 * min(rate-voiceRate, float64(cameras)*1_500_000)
					assert.GreaterOrEqual(t, float64(d.arrived)*8/60, least, "video bits per second")
					assert.LessOrEqual(t, s.changes, 20*cameras)
				}
			})
		}
	}
}

// On a link too slow for video, audio continues, and video resumes when capacity returns.
func TestVideoPausesForAudio(t *testing.T) {
	l := newLink(1_000_000, 0)
	s := newSimulcast(1, 1)
	d := newDownlink(t, 1, l, s)
	d.run(20 * time.Second)
	l.rate = 80_000
	d.run(5 * time.Second)
	d.forget()
	d.run(30 * time.Second)
	assert.Equal(t, -1, s.shown[0])
	assert.LessOrEqual(t, d.wait(), 100*time.Millisecond, "p95 audio queuing delay")
	l.rate = 1_000_000
	start := d.now
	for s.shown[0] < 2 && d.now-start < time.Minute {
		d.run(100 * time.Millisecond)
	}
	assert.True(t, s.shown[0] >= 2 && d.now-start <= 15*time.Second, "layer %d after %v", s.shown[0], d.now-start)
}

// A browser's jitter buffer ignores a delay that lasts about a second, and remembers a longer one for half a minute
// (libwebrtc's delay_manager.h: the 95th percentile of 500 ms intervals).
func TestQueueOfANarrowedLinkDrainsAtOnce(t *testing.T) {
	for _, c := range []struct {
		from, to      float64
		longest, late time.Duration
	}{
		{6_000_000, 1_500_000, 650 * time.Millisecond, 1000 * time.Millisecond},
		{2_500_000, 1_500_000, 250 * time.Millisecond, 500 * time.Millisecond},
		{1_700_000, 300_000, 1200 * time.Millisecond, 3500 * time.Millisecond}, // voices take almost half of the link
	} {
		t.Run(fmt.Sprintf("%.0f to %.0f kbit/s", c.from/1000, c.to/1000), func(t *testing.T) {
			for seed := range uint64(seeds) {
				l := newLink(50_000_000, 0)
				l.queue = 2 * time.Second
				d := newDownlink(t, seed, l, newElastic(seed, c.from))
				d.voices, d.feedbackEvery = 3, 50*time.Millisecond
				d.run(time.Duration(15_000+13*seed) * tick)
				l.rate = c.to
				d.forget()
				d.run(10 * time.Second)
				late := slices.DeleteFunc(
					slices.Clone(d.voiceWaits),
					func(w time.Duration) bool { return w < 150*time.Millisecond },
				)
				assert.Equal(
					t,
					d.voices*int(10*time.Second/voiceEvery),
					d.voiceSent,
					"seed %d: speakers are limited",
					seed,
				)
				assert.LessOrEqual(t, slices.Max(d.voiceWaits), c.longest, "seed %d: the longest queue", seed)
				assert.LessOrEqual(
					t,
					time.Duration(len(late)/d.voices)*voiceEvery,
					c.late,
					"seed %d: audio is late",
					seed,
				)
				assert.Greater(
					t,
					float64(d.arrived)*8/10,
					0.6*(c.to-3*voiceRate),
					"seed %d: video bits per second",
					seed,
				)
			}
		})
	}
}

// fittedCamera sends 180 kbit/s at 15 frames a second, with a keyframe every 20 s.
type fittedCamera struct{ rnd *rand.Rand }

func (fittedCamera) wanted() int { return 2_000_000 }

func (c fittedCamera) frames(now time.Duration, _ int) []int {
	const every = 2 * frameEvery
	if now%every != 0 {
		return nil
	}
	size := 180_000 / 8 * every.Seconds() * (0.7 + 0.6*c.rnd.Float64())
	if now%(20*time.Second) < every {
		return packets(int(5 * size))
	}
	return packets(int(size * [...]float64{1.6, 0.8, 0.8, 0.8}[now/every%4])) // by temporal layer
}

// A camera that is fitted to a lower estimate changes its size, which takes another keyframe.
func TestKeyframeLeavesTheEstimateNearTheCapacity(t *testing.T) {
	for seed := range uint64(seeds) {
		d := newDownlink(t, seed, newLink(300_000, 0), fittedCamera{rand.New(rand.NewPCG(seed, 1))})
		d.run(5 * time.Second)
		d.forget()
		d.run(time.Minute)
		assert.Greater(t, slices.Min(d.estimates), 0.95*(backoff*300_000-voiceRate), "seed %d", seed)
	}
}
