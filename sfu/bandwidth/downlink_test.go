package bandwidth

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

const seeds = 4

// newCall returns a downlink with voices and no video.
func newCall(t *testing.T, seed uint64, l *link, voices int) *downlink {
	t.Helper()
	d := newDownlink(t, seed, l, nil)
	d.voices = voices
	d.run(time.Duration(10_000+1300*seed) * tick) // the seeds differ in their phase of the receiver reports
	return d
}

func (d *downlink) voiceLoss() float64 { return float64(d.voiceLost) / float64(d.voiceSent) }

// share runs the link and returns for what fraction of the time the plan satisfies a condition.
func (d *downlink) share(span time.Duration, condition func(AudioPlan) bool) float64 {
	const step = 100 * time.Millisecond
	met := 0
	for range span / step {
		if d.run(step); condition(d.budget.Audio()) {
			met++
		}
	}
	return float64(met) / float64(span/step)
}

func redundant(p AudioPlan) bool { return p.Redundancy > 0 }
func limited(p AudioPlan) bool   { return p.Speakers > 0 }

func TestAudioOnACleanLinkIsNotMeasured(t *testing.T) {
	d := newCall(t, 0, newLink(1_000_000, 0.005), 3)
	assert.Zero(t, d.share(time.Minute, func(p AudioPlan) bool { return p.Measured }))
}

func TestRedundancyEndsWithItsCause(t *testing.T) {
	for _, c := range []struct {
		name                 string
		policed, withoutTWCC bool
		within               time.Duration
	}{
		{"queue", false, false, 5 * time.Second},
		{"policer", true, false, 15 * time.Second},
		{"receiver reports only", false, true, 10 * time.Second},
	} {
		t.Run(c.name, func(t *testing.T) {
			for seed := range uint64(seeds) {
				l := newLink(3*voiceRate*1.3, 0)
				l.policed = c.policed
				d := newCall(t, seed, l, 3)
				d.withoutTWCC, l.loss = c.withoutTWCC, 0.2
				d.run(3 * time.Second)
				l.loss = 0
				d.run(c.within)
				d.forget()
				assert.Zero(t, d.share(40*time.Second, limited), "seed %d: speakers are limited", seed)
				assert.LessOrEqual(t, d.voiceLoss(), 0.01, "seed %d", seed)
				assert.Equal(t, AudioPlan{}, d.budget.Audio(), "seed %d", seed)
			}
		})
	}
}

func TestRandomLossGetsRedundancy(t *testing.T) {
	for _, loss := range []float64{0.06, 0.15, 0.3} {
		for _, client := range []string{"TWCC", "without TWCC", "unreported"} {
			t.Run(fmt.Sprint(loss, " ", client), func(t *testing.T) {
				for seed := range uint64(seeds) {
					l := newLink(5_000_000, 0)
					d := newCall(t, seed, l, 1+int(seed%3))
					d.withoutTWCC, d.unreported = client == "without TWCC", client == "unreported"
					l.loss, d.feedbackLoss = loss, loss
					d.run(15 * time.Second)
					assert.GreaterOrEqual(t, d.share(time.Minute, redundant), 0.9, "seed %d", seed)
				}
			})
		}
	}
}

func TestOnlyHeavyRandomLossGetsMostRedundancy(t *testing.T) {
	most := func(p AudioPlan) bool { return p.Redundancy == MaxRedundancy }
	for seed := range uint64(seeds) {
		heavy := newCall(t, seed, newLink(5_000_000, 0.35), 1)
		heavy.run(20 * time.Second)
		assert.GreaterOrEqual(t, heavy.share(time.Minute, most), 0.8, "seed %d", seed)

		light := newCall(t, seed, newLink(5_000_000, 0.1), 1)
		assert.Zero(t, light.share(time.Minute, most), "seed %d", seed)

		// Two copies fit, and four do not.
		for _, isPoliced := range []bool{false, true} {
			l := newLink(2.1*voiceRate, 0.25)
			l.policed = isPoliced
			narrow := newCall(t, seed, l, 1)
			narrow.run(30 * time.Second)
			narrow.forget()
			narrow.run(2 * time.Minute)
			assert.LessOrEqual(t, narrow.voiceLoss(), 0.3, "seed %d, policed: %v", seed, isPoliced)
		}
	}
}

func TestRedundancyIsUsedAsFarAsItFits(t *testing.T) {
	for seed := range uint64(seeds) {
		// One copy makes 131 kbit/s of two voices, and two make 174.
		d := newCall(t, seed, newLink(165_000, 0.06), 2)
		d.run(30 * time.Second)
		d.forget()
		assert.GreaterOrEqual(t, d.share(time.Minute, func(p AudioPlan) bool { return p.Redundancy == 1 }), 0.7,
			"seed %d", seed)
		assert.LessOrEqual(t, d.voiceLoss(), 0.08, "seed %d", seed)
	}
}

func TestSpeakersAreLimitedToWhatFits(t *testing.T) {
	for _, queue := range []time.Duration{0, 300 * time.Millisecond, 5 * time.Second} {
		t.Run(fmt.Sprint("queue of ", queue), func(t *testing.T) {
			for seed := range uint64(seeds) {
				l := newLink(1_000_000, 0)
				if l.queue = queue; queue == 0 {
					l.policed, l.queue = true, 100*time.Millisecond
				}
				d := newCall(t, seed, l, 4)
				l.rate = 2.6 * voiceRate
				d.run(40 * time.Second)
				d.forget()
				assert.GreaterOrEqual(t, d.share(time.Minute, limited), 0.85, "seed %d", seed)
				assert.LessOrEqual(t, d.voiceLoss(), 0.08, "seed %d: unlimited, a third is lost", seed)
				l.rate = 1_000_000
				d.run(speakersLimit + 2*time.Second + queue)
				assert.Zero(t, d.budget.Audio().Speakers, "seed %d: after the link has recovered", seed)
			}
		})
	}
}

func TestFullLinkGetsNoRedundancy(t *testing.T) {
	for seed := range uint64(seeds) {
		l := newLink(1_000_000, 0)
		d := newCall(t, seed, l, 3)
		l.rate = 2.2 * voiceRate
		assert.Zero(t, d.share(reportEvery+2500*time.Millisecond, redundant), "seed %d", seed)
		d.forget()
		assert.Zero(t, d.share(time.Minute, redundant), "seed %d", seed)
		assert.LessOrEqual(t, d.voiceLoss(), 0.01, "seed %d", seed)
	}
}

func TestADownloadDoesNotSilenceSpeakers(t *testing.T) {
	for seed := range uint64(seeds) {
		d := newCall(t, seed, newLink(3_000_000, 0), 3)
		d.link.queue = time.Second
		d.download = &download{window: 10, threshold: 1000}
		assert.LessOrEqual(t, d.share(2*time.Minute, limited), 0.1, "seed %d", seed)
	}
}

func TestVideoYieldsBeforeAudio(t *testing.T) {
	for seed := range uint64(seeds) {
		l, s := newLink(2_000_000, 0), newSimulcast(seed, 2)
		d := newDownlink(t, seed, l, s)
		d.voices = 3
		d.run(20 * time.Second)
		l.rate = 3*voiceRate + 60_000
		assert.Zero(t, d.share(10*time.Second, limited), "seed %d", seed)
		d.forget()
		assert.Zero(t, d.share(30*time.Second, func(p AudioPlan) bool { return limited(p) || redundant(p) }))
		assert.Equal(t, []int{-1, -1}, s.shown, "seed %d", seed)
		assert.Zero(t, d.voiceLost, "seed %d", seed)
	}
}

func TestRandomLossAndJitterAreNotCongestion(t *testing.T) {
	jitter := func(reorders bool) func(*downlink) {
		return func(d *downlink) {
			d.link.propagation, d.link.spread, d.link.reorders = 150*time.Millisecond, 50*time.Millisecond, reorders
		}
	}
	loss := func(loss float64) func(*downlink) {
		return func(d *downlink) { d.link.loss, d.feedbackLoss = loss, loss }
	}
	for name, impair := range map[string]func(*downlink){
		"5 %": loss(0.05), "15 %": loss(0.15), "25 %": loss(0.25),
		"jitter": jitter(false), "jitter with reordering": jitter(true),
		"audio that the client does not report": func(d *downlink) { d.unreported = true },
	} {
		for _, after := range []time.Duration{0, 20 * time.Second} {
			t.Run(fmt.Sprint(name, " after ", after), func(t *testing.T) {
				for seed := range uint64(4) {
					s := newSimulcast(seed, 1)
					if seed >= 2 { // a small camera at 10 frames a second
						s.every = 100 * time.Millisecond
						for i := range s.demands[0].Layers {
							s.demands[0].Layers[i].Rate /= 3
						}
					}
					d := newDownlink(t, seed, newLink(50_000_000, 0), s)
					d.feedbackEvery /= time.Duration(1 + seed%2) // browsers use 50 ms at high rates
					d.run(after)
					impair(d)
					d.run(12*time.Second + after/2) // a longer route looks like a queue at first
					best := d.share(25*time.Second, func(AudioPlan) bool { return s.shown[0] == 5 })
					assert.GreaterOrEqual(t, best, 0.9, "seed %d: the share of the time at the best layer", seed)
				}
			})
		}
	}
}

func TestCongestionIsFoundBeneathJitter(t *testing.T) {
	for seed := range uint64(seeds) {
		l := newLink(1_000_000, 0)
		l.propagation, l.spread, l.reorders, l.queue = 80*time.Millisecond, 50*time.Millisecond, seed%2 == 0, 2*time.Second
		d := newDownlink(t, seed, l, newSimulcast(seed, 3))
		d.run(15 * time.Second)
		d.forget()
		d.run(40 * time.Second)
		assert.LessOrEqual(t, d.wait(), 250*time.Millisecond, "seed %d: p95 audio queuing delay", seed)
		assert.Greater(t, d.arrived*8/40, 400_000, "seed %d: video bits per second", seed)
	}
}

// Random loss lowers the video's budget and adds redundancy to the audio, both for many seconds.
func TestOverflowOfANarrowedLinkIsNotRandomLoss(t *testing.T) {
	for seed := range uint64(2 * seeds) {
		l := newLink(50_000_000, 0)
		d := newDownlink(t, seed, l, newSimulcast(seed, 1))
		d.feedbackEvery /= time.Duration(1 + seed%2)
		d.run(time.Duration(15_000+130*seed) * tick)
		l.rate = 300_000
		loss := 0.0
		withRED := d.share(10*time.Second, func(p AudioPlan) bool {
			loss = max(loss, d.budget.Video(d.now).Loss)
			return redundant(p)
		})
		assert.Zero(t, withRED, "seed %d", seed)
		assert.Less(t, loss, 0.02, "seed %d", seed)
		assert.Greater(t, d.rate(), 190_000, "seed %d", seed)
	}
}
