package bandwidth

import (
	"math"
	"time"
)

// An audio packet repeats usualRedundancy earlier ones, which recovers as many consecutive losses. It repeats
// MaxRedundancy above heavyLoss, once a trial has shown that sending less does not reduce the loss.
const (
	usualRedundancy = 2
	MaxRedundancy   = 4
	heavyLoss       = 0.2
)

const (
	// Redundancy starts above redLoss and ends below redLossExit. The loss is averaged over about lossHorizon and at
	// least horizonPackets.
	redLoss        = 0.03
	redLossExit    = 0.02
	redLostPackets = 5
	lossHorizon    = 2 * time.Second
	horizonPackets = 200

	// Audio alone overloads a link that has audioQueue of queuing delay and audioLoss of loss, or deepQueue without loss.
	audioQueue = 80 * time.Millisecond
	audioLoss  = 0.05
	deepQueue  = 400 * time.Millisecond
	// audioMargin is the fraction of the delivered rate that audio may use after that, so that the queue drains.
	audioMargin = 0.9

	// A limit is lifted after minLimit. That doubles, up to maxLimit, if it is needed again within relapse.
	minLimit = 10 * time.Second
	maxLimit = 80 * time.Second
	relapse  = 15 * time.Second
	// Silenced speakers are missed far more than redundancy, so their limit does not grow.
	speakersLimit = 6 * time.Second

	// Redundancy is suspected of causing loss that has risen by worseLoss since it began, or that has been above
	// suspectLoss for firstCheck, and then every nextCheck. Its trial takes away one copy, by a limit of oneCopyLess.
	worseLoss   = 0.12
	suspectLoss = 0.15
	firstCheck  = 8 * time.Second
	nextCheck   = time.Minute
	oneCopyLess = 0.9

	// A limit is judged by trialSpan of feedback, from trialDelay after the first that can show its effect. It has helped
	// if loss or queue have fallen to trialRatio, or if trialGain times as many of the packets arrive.
	trialDelay = 500 * time.Millisecond
	trialSpan  = 2500 * time.Millisecond
	trialRatio = 0.6
	trialGain  = 1.2
)

// sample describes a subscriber's link over a fraction of a second, or over the interval of a receiver report.
type sample struct {
	span, lag     time.Duration // lag is the age of the feedback
	packets, lost int           // lost is negative if packets counted earlier have arrived after all
	queue         time.Duration
	sent, plain   float64 // bits per second of audio, with and without redundancy
	delivered     float64 // bits per second of everything that arrived
	voices        float64 // mean number of audio streams
	video         bool    // enough video was sent to explain congestion
	redundant     bool    // RED was sent
}

func (s *sample) loss() float64 { return min(max(float64(s.lost)/float64(max(s.packets, 1)), 0), 1) }

// audioPolicy decides how much audio a link takes.
//
// Loss alone does not tell whether to send more, as on a wireless link, or less. Loss is congestion if it comes with a
// queue, or if redundancy makes it worse. Cross traffic looks the same, so every limit is on trial: it is lifted unless
// it helps.
type audioPolicy struct {
	random       lossAverage // without the loss of congestion
	redundant    lossAverage // the same, since redundancy began
	wasRedundant bool        // the previous sample
	lossy        bool
	isRandom     bool          // the last trial has not helped, and the link has been lossy since
	plainLoss    float64       // the loss when redundancy was last not in question
	checkAt      time.Duration // when redundancy is next put on trial if loss stays high
	overloads    int           // consecutive samples in which plain audio did not fit

	capacity limit // bits per second within which redundancy must stay
	speakers limit
	trial    trial
	heldOff  time.Duration // no limit before this time, after one has failed its trial
}

// lossAverage is the loss over about lossHorizon.
type lossAverage struct{ packets, losses float64 }

func (a *lossAverage) add(s *sample) {
	left := math.Exp(-min(float64(s.span)/float64(lossHorizon), float64(s.packets)/horizonPackets))
	a.packets, a.losses = a.packets*left+float64(s.packets), max(a.losses*left+float64(s.lost), 0)
}

func (a *lossAverage) loss() float64 { return a.losses / max(a.packets, 1) }

// limit is a temporary restriction.
type limit struct {
	value float64 // 0: none
	until time.Duration
	span  time.Duration
}

func (l *limit) set(now time.Duration, value float64) {
	switch {
	case l.value > 0:
		value = min(value, l.value)
	case l.span > 0 && now-l.until < relapse:
		l.span = min(2*l.span, maxLimit)
	default:
		l.span = minLimit
	}
	l.value, l.until = value, max(l.until, now+l.span)
}

// trial compares the link before and after a new limit.
type trial struct {
	active        bool
	from          time.Duration // when the feedback begins to count
	before        sample
	loss          float64       // before
	longest       time.Duration // the longest queue since
	packets, lost int
}

func (p *audioPolicy) observe(now time.Duration, s sample) {
	for _, l := range []*limit{&p.capacity, &p.speakers} {
		if now >= l.until && !p.trial.active {
			l.value = 0
		}
	}
	// Loss or a queue that returns with the speakers needs no confirmation.
	relapsed := p.speakers.span > 0 && p.speakers.value == 0 && now-p.speakers.until < relapse &&
		(s.loss() >= suspectLoss || s.queue >= audioQueue)
	overloaded := !s.redundant && (s.queue >= audioQueue && s.loss() >= audioLoss || s.queue >= deepQueue || relapsed)
	if p.overloads++; !overloaded || s.video {
		p.overloads = 0
	}
	if p.trial.active {
		p.judge(now, &s)
		return
	}
	if s.queue < longQueue || now < p.heldOff {
		p.count(now, &s)
	}
	switch loss := p.redundant.loss(); {
	case s.video || now < p.heldOff || s.delivered == 0:
	case p.overloads >= 2 || p.overloads > 0 && relapsed:
		p.limitSpeakers(now, &s, s.loss())
	case s.redundant && s.queue >= audioQueue:
		p.capacity.set(now, audioMargin*s.delivered)
		p.try(now, &s, s.loss())
	case p.redundant.packets < horizonPackets/2:
	case loss > p.plainLoss+worseLoss || loss > suspectLoss && now >= p.checkAt:
		s.delivered, p.checkAt = s.sent*(1-loss), now+nextCheck
		p.capacity.set(now, oneCopyLess*s.sent)
		p.try(now, &s, loss)
	}
}

// count adds a sample to the random loss.
func (p *audioPolicy) count(now time.Duration, s *sample) {
	p.random.add(s)
	if s.redundant && p.wasRedundant { // the first such sample is partly plain
		p.redundant.add(s)
	} else {
		p.redundant = lossAverage{}
	}
	p.wasRedundant = s.redundant
	if !p.lossy {
		p.checkAt, p.isRandom = now+firstCheck, false
	}
	loss := p.random.loss()
	p.lossy = loss > redLoss && p.random.losses >= redLostPackets || p.lossy && loss >= redLossExit
	if !s.redundant || s.video {
		p.plainLoss = loss
	}
}

// limitSpeakers limits the speakers to what the link has delivered.
func (p *audioPolicy) limitSpeakers(now time.Duration, s *sample, loss float64) {
	p.overloads = 0
	if s.voices > 1 {
		p.speakers.set(now, max(math.Floor(s.voices*audioMargin*s.delivered/s.plain), 1))
		p.speakers.until = now + speakersLimit + s.lag
		p.capacity.set(now, audioMargin*s.delivered)
		p.capacity.until = p.speakers.until + relapse
		p.try(now, s, loss)
	}
}

func (p *audioPolicy) try(now time.Duration, s *sample, loss float64) {
	p.isRandom = false
	p.trial = trial{active: true, from: now + s.lag + trialDelay, before: *s, loss: loss, longest: s.queue}
}

// judge ends the trial when it is due, and lifts the limits unless they have helped.
func (p *audioPolicy) judge(now time.Duration, s *sample) {
	t := &p.trial
	if t.longest = max(t.longest, s.queue); now < t.from {
		return
	}
	if t.packets, t.lost = t.packets+s.packets, t.lost+s.lost; now < t.from+trialSpan {
		return
	}
	t.active = false
	after := sample{packets: t.packets, lost: t.lost}
	loss := after.loss()
	lessLoss := t.loss >= audioLoss && (loss < trialRatio*t.loss || 1-loss > trialGain*(1-t.loss))
	// A queue of seconds takes longer than the trial to drain.
	lessQueue := t.longest >= audioQueue &&
		s.queue < max(time.Duration(trialRatio*float64(t.longest)), t.longest-2*audioQueue)
	if s.queue < longQueue {
		p.random = lossAverage{}
		p.count(now, &after)
	}
	switch before := t.before; {
	case before.redundant && (lessLoss || lessQueue || s.queue >= audioQueue):
		p.capacity.set(now, audioMargin*before.delivered)
		if before.redundant = false; before.delivered < audioMargin*before.plain && loss >= audioLoss {
			p.limitSpeakers(now, &before, 1-before.delivered/before.plain)
		}
	case !lessLoss && !lessQueue:
		p.capacity, p.speakers, p.heldOff = limit{}, limit{}, now+minLimit
		p.isRandom = true
	}
}

// troubled reports whether the link needs watching.
func (p *audioPolicy) troubled() bool {
	return p.lossy || p.overloads > 0 || p.capacity.value > 0 || p.speakers.value > 0
}

// plan returns the fields of an AudioPlan, given the rates of plain audio and of one copy of its payload.
func (p *audioPolicy) plan(plain, repeat float64) (redundancy, speakers uint8) {
	speakers = uint8(min(p.speakers.value, math.MaxUint8))
	if !p.lossy || speakers > 0 {
		return 0, speakers
	}
	redundancy = usualRedundancy
	if p.isRandom && p.random.loss() > heavyLoss {
		redundancy = MaxRedundancy
	}
	for redundancy > 0 && p.capacity.value > 0 && plain+float64(redundancy)*repeat > p.capacity.value {
		redundancy--
	}
	return redundancy, 0
}
