package bandwidth

import (
	"math"
	"time"
)

const (
	backoff       = 0.85 // times the acked rate, on overuse
	growth        = 1.08 // per second, when far from the link capacity
	maxAckedRatio = 1.2  // times the acked rate; caps the increase
	maxBusyRatio  = 1.25 // times the acked rate; a link that delivers in bunches seems faster than it is
	ackedMargin   = 10_000
	capacityAlpha = 0.05 // EWMA weight of a new capacity sample
	packetBits    = 1200 * 8

	// While less than idleRatio of the rate is sent, overuse reduces the rate by idleBackoff at most, once per
	// idlePause. A receiver whose CPU stalls reports overuse many times in a row.
	idlePause   = time.Second
	idleRatio   = 0.6
	idleBackoff = 0.75

	// Overuse with less queuing delay is jitter or a keyframe burst.
	minOveruseQueue = 25 * time.Millisecond
	// Above this queuing delay the rate does not increase, whatever the trend.
	longQueue = 60 * time.Millisecond
	// A queue this long is drained even if it has stopped growing, since the buffer may be full.
	fullQueue = 100 * time.Millisecond
	// If the sender has left room for the longest queue, the present one and drainMargin, and the queue is still there, cross traffic or a
	// new route causes it. Backing off further would only cede the link, so that much delay is ignored.
	drainMargin = 100 * time.Millisecond
	foreignFade = 48 // reports over which it follows a shorter queue, which may be only noise
)

// aimd is the rate controller of draft-ietf-rmcat-gcc-02, section 5.5.
type aimd struct {
	rate        float64 // bits per second
	changed     time.Duration
	reduced     time.Duration // time of the last decrease
	idleReduced time.Duration // the same, while mostly idle
	holding     bool

	bottleneck float64       // the acked rate at the last decrease; 0 once the queue is gone
	drained    time.Duration // by how much sending less than that should have shortened the queue
	longest    time.Duration // the longest own queue in that time
	updated    time.Duration
	foreign    time.Duration // the part of the queuing delay that stays regardless

	busyRate float64 // the last sample of the overloadMeter
	busyAt   time.Duration

	// Link capacity estimate, from the acked rate at overuse: mean (0 if unknown) and normalized variance.
	capacity, variance float64
}

// update adjusts the rate after feedback, given the overuse detector's state, the queuing delay and the measured rates.
func (a *aimd) update(now time.Duration, state usage, queue, rtt time.Duration, acked, sent *ackedRate) {
	a.trackDraining(now, queue, sent)
	queue = a.own(queue)
	pause := min(max(rtt, 10*time.Millisecond), 200*time.Millisecond)
	switch {
	case state == overuse && queue >= minOveruseQueue:
		if now-a.reduced >= pause {
			a.decrease(now, acked, sent)
		}
	case state == underuse || state == overuse:
		a.holding = true
	case queue >= fullQueue:
		if now-a.reduced >= pause+200*time.Millisecond {
			a.decrease(now, acked, sent)
		}
	case a.holding:
		a.holding = false
		a.changed = now
	case queue < longQueue:
		a.increase(now, rtt, acked)
	default:
		a.changed = now
	}
}

// trackDraining attributes a queue to other causes if sending less does not shorten it.
func (a *aimd) trackDraining(now, queue time.Duration, sent *ackedRate) {
	elapsed := min(now-a.updated, time.Second)
	if a.updated = now; queue < a.foreign {
		a.foreign -= (a.foreign - queue) / foreignFade
	}
	if a.bottleneck == 0 || a.own(queue) < minOveruseQueue {
		a.bottleneck, a.drained, a.longest = 0, 0, 0
		return
	}
	sentBps, _ := sent.rate()
	a.drained = max(a.drained+time.Duration(float64(elapsed)*(1-sentBps/a.bottleneck)), 0)
	if a.longest = max(a.longest, a.own(queue)); a.drained > a.longest+a.own(queue)+drainMargin {
		a.foreign = queue
	}
}

// own returns the part of a queuing delay that our traffic may have caused.
func (a *aimd) own(queue time.Duration) time.Duration { return max(queue-a.foreign, 0) }

func (a *aimd) decrease(now time.Duration, acked, sent *ackedRate) {
	a.changed, a.reduced, a.holding = now, now, true
	ackedBps := acked.peak()
	a.bottleneck = ackedBps
	if ackedBps == 0 {
		a.rate *= backoff
		return
	}
	if sentBps, _ := sent.rate(); sentBps < idleRatio*a.rate && ackedBps >= backoff*sentBps {
		// The acked rate is that of a mostly idle sender, such as a screen at the turn of a page, and not the link's.
		if now-a.idleReduced >= idlePause {
			a.rate, a.idleReduced = max(idleBackoff*a.rate, min(a.rate, backoff*ackedBps)), now
		}
		return
	}
	if now-a.busyAt < ackedWindow*ackedBucket {
		// The acked rate includes the idle time before a keyframe.
		ackedBps = min(max(ackedBps, a.busyRate), maxBusyRatio*ackedBps)
	}
	a.limit(now, ackedBps)
}

// limit lowers the rate below what a saturated link has delivered.
func (a *aimd) limit(now time.Duration, ackedBps float64) {
	a.changed, a.reduced, a.holding, a.bottleneck = now, now, true, ackedBps
	if ackedBps < a.capacity-a.deviation() {
		a.capacity = 0
	}
	a.updateCapacity(ackedBps)
	a.rate = min(a.rate, backoff*ackedBps)
}

func (a *aimd) increase(now, rtt time.Duration, acked *ackedRate) {
	ackedBps, known := acked.rate()
	if !known {
		a.changed = now
		return
	}
	if ackedBps > a.capacity+a.deviation() {
		a.capacity = 0
	}
	elapsed := min(max(now-a.changed, 0), time.Second).Seconds()
	a.changed = now
	limit := maxAckedRatio*ackedBps + ackedMargin
	if a.rate >= limit {
		return
	}
	added := a.rate * (math.Pow(growth, elapsed) - 1)
	if a.capacity > 0 {
		frame := a.rate / 30
		packet := frame / math.Ceil(frame/packetBits)
		added = max(packet/(2*(rtt+100*time.Millisecond)).Seconds(), 4000) * elapsed
	}
	a.rate = min(a.rate+added, limit)
}

// updateCapacity adds an acked rate measured at overuse to the capacity estimate.
func (a *aimd) updateCapacity(ackedBps float64) {
	if a.capacity == 0 {
		a.capacity, a.variance = ackedBps, 0.4*1000
		return
	}
	a.capacity += capacityAlpha * (ackedBps - a.capacity)
	apart := a.capacity - ackedBps
	a.variance = min(max((1-capacityAlpha)*a.variance+capacityAlpha*apart*apart/max(a.capacity, 1), 0.4*1000), 2.5*1000)
}

// deviation returns three standard deviations of the capacity.
func (a *aimd) deviation() float64 { return 3 * math.Sqrt(a.variance*a.capacity) }

// raise increases the rate to a probe result.
func (a *aimd) raise(now time.Duration, rate float64) {
	if rate > a.rate {
		a.rate, a.changed = rate, now
		if rate > a.capacity+a.deviation() {
			a.capacity = 0
		}
	}
}
