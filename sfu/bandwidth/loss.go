package bandwidth

import (
	"math"
	"time"
)

const (
	lossSpan    = 250 * time.Millisecond // minimum duration of an observation
	lossPackets = 10                     // minimum packets per observation, unless it lasts longSpan
	longSpan    = time.Second
	lossWindow  = 20 // observations
	lossNewest  = 4  // recent observations evaluated on their own first, in case the link has changed

	minCongestionLoss = 0.02 // lower loss never counts as congestion
	minLostPackets    = 4    // fewer lost packets are insignificant
	maxInherent       = 0.12 // higher loss is suspected of being congestion
	maxRandom         = 0.4  // higher loss is congestion, and needs no test if it is of many packets
	randomMargin      = 0.06 // how far loss may exceed the tested random loss

	// After a queue or a test has shown congestion, loss counts as such without another for this long.
	verdictLasts = 10 * time.Second
	// randomWeight is the weight of an observation in the average of the random loss.
	randomWeight = 0.1

	// Threshold of the likelihood ratio test (twice the log-likelihood difference), for p of about 0.001.
	significance = 10.0
	// The lowest capacity within this log-likelihood of the best is chosen. Loss at that rate then reveals the inherent
	// loss.
	likelihoodTolerance = 1.0

	rateTolerance = 0.03 // rates within this fraction are treated as equal

	lossMemory = 6 * time.Second // older observations are ignored

	memoryHalfLife = 20 * time.Second // half-life of the per-rate loss memory
	memoryRates    = 24               // half-octave buckets starting at memoryLowest bits per second
	memoryLowest   = 16_000.0
	memoryPackets  = 100  // maximum weight of a bucket, in packets
	memoryBelow    = 0.95 // fraction of the candidate capacity; loss at higher rates may have other causes

	lossMargin = 0.92 // fraction of the capacity that is used
	lossGrowth = 1.02 // per observation without congestion
	lossFloor  = 0.6  // one decrease keeps at least this fraction of the rate
)

// observation counts sent and lost packets over about 250 ms.
type observation struct {
	packets, losses float64
	rate            float64 // send rate in bits per second
	at              time.Duration
}

// lossController is the loss-based bandwidth estimator.
//
// In its model a packet is lost either with an inherent probability p, as on wireless links, or with probability 1-B/r
// when the rate r exceeds the capacity B. The bound is the B that best explains the last five seconds of loss, if it
// does so significantly better than p alone (a likelihood ratio test). The joint fit of inherent loss and capacity
// follows libwebrtc's loss_based_bwe_v2.cc, but uses a grid search, run only when there is loss.
//
// At a constant rate, random loss that sets in looks like a policer. Unless a queue confirms congestion, a new bound is
// therefore only a suspicion until a probe at twice the rate has tested it: a policer drops what the probe adds.
type lossController struct {
	window    [lossWindow]observation
	next      int
	memory    [memoryRates]observation // observations that left the window, by rate
	decayedAt time.Duration            // when memory was last decayed

	pending int // observations since the last update

	began, latest   time.Duration // send times of the current observation's first and last packet
	open            bool
	packets, losses int
	bytes           int

	evidence [lossWindow + memoryRates]observation // scratch space for fit

	bound float64 // 0: none

	suspected   float64       // the bound that awaits a test; 0: none
	suspectLoss float64       // the loss that caused it
	suspectRate float64       // the highest send rate at that time
	congestedAt time.Duration // when congestion was last shown; 0: never
	random      float64       // the fraction that is lost at any rate
	tested      float64       // the highest that a test has found it to be, for as long as it lasts
}

// report records a packet as received or lost, starting a new observation if the current one is long enough.
func (l *lossController) report(sent time.Duration, bytes int, missing bool) {
	if span := sent - l.began; l.open && (span >= longSpan || span >= lossSpan && l.packets >= lossPackets) {
		l.observe(span)
	}
	if !l.open {
		l.open, l.began = true, sent
	}
	l.latest = max(l.latest, sent)
	l.packets++
	l.bytes += bytes
	if missing {
		l.losses++
	}
}

// carry adds bytes to the send rate whose loss does not count.
func (l *lossController) carry(bytes int) {
	if l.open {
		l.bytes += bytes
	}
}

// undoLoss retracts the loss of a packet that was sent at that time and has arrived late.
func (l *lossController) undoLoss(sent time.Duration) {
	if l.open && sent >= l.began {
		l.losses = max(l.losses-1, 0)
		return
	}
	o := l.newest(0)
	for i := 1; i < lossWindow && l.newest(i).at >= sent; i++ {
		o = l.newest(i)
	}
	o.losses = max(o.losses-1, 0)
}

// observe closes the current observation.
func (l *lossController) observe(span time.Duration) {
	l.remember(l.window[l.next])
	rate := float64(l.bytes) * 8 / span.Seconds()
	l.window[l.next] = observation{float64(l.packets), float64(l.losses), rate, l.latest}
	l.next = (l.next + 1) % lossWindow
	l.open, l.packets, l.losses, l.bytes = false, 0, 0, 0
	l.pending++
}

// update adjusts the bound if there are new observations. rate is the estimate at which packets were sent. queued is set
// if the link has a standing queue. An observation counts once the packets that jitter may have delayed are in.
func (l *lossController) update(rate float64, queued bool, jitter time.Duration) {
	if l.pending == 0 || l.latest-l.newest(0).at < jitter {
		return
	}
	observations := l.pending
	l.pending = 0
	sending := l.newest(0).rate
	capacity, loss, congested := l.fit(lossNewest)
	if !congested {
		capacity, loss, congested = l.fit(lossWindow)
	}
	if congested {
		bound := max(lossMargin*capacity, lossFloor*min(rate, sending))
		switch {
		case l.bound > 0 && capacity >= l.bound:
		case queued || loss > maxRandom && l.newest(0).packets >= 4*lossPackets:
			l.bound, l.suspected, l.congestedAt = bound, 0, l.latest
		case l.congestedAt > 0 && l.latest-l.congestedAt < verdictLasts:
			l.bound, l.suspected = bound, 0
		default:
			l.suspected, l.suspectLoss = bound, min(loss, maxRandom)
			l.suspectRate = min(l.fastest(lossWindow), rate)
		}
		return
	}
	if !queued {
		l.random += randomWeight * (min(loss, maxRandom) - l.random)
		l.tested = min(l.tested, 2*l.random)
	}
	if l.bound > 0 {
		if l.congestedAt > 0 && loss < maxInherent/2 {
			l.congestedAt = l.latest // the bound has helped
		}
		l.bound *= math.Pow(lossGrowth, float64(observations))
		if l.bound > 2*max(rate, sending) {
			l.bound = 0
		}
	}
}

// forget discards the recent observations, whose loss an overflowing queue has explained. Once that has drained, the loss
// would pass for random.
func (l *lossController) forget() {
	clear(l.window[:])
	l.open, l.packets, l.losses, l.bytes, l.pending, l.suspected = false, 0, 0, 0, 0, 0
}

// suspicion returns the send rate at which loss awaits a test, if any does.
func (l *lossController) suspicion() (rate float64, ok bool) { return l.suspectRate, l.suspected > 0 }

// fastest returns the highest send rate of the newest observations.
func (l *lossController) fastest(observations int) (rate float64) {
	for i := range observations {
		rate = max(rate, l.newest(i).rate)
	}
	return rate
}

// conclude applies the result of a test at twice the rate, which lost that many of its packets.
func (l *lossController) conclude(packets, lost int) {
	if l.suspected == 0 {
		return
	}
	// A full link delivers half as much of the probe. The threshold lies between that and no change.
	const delivered = 0.8
	if packets >= lossPackets && float64(packets-lost) > delivered*float64(packets)*(1-l.suspectLoss) {
		l.random, l.tested, l.bound = l.suspectLoss, l.suspectLoss, 0
		clear(l.window[:])
		clear(l.memory[:])
	} else {
		l.bound, l.congestedAt = l.suspected, l.latest
	}
	l.suspected = 0
}

// raise lifts the bound to a probe result and clears the window.
func (l *lossController) raise(rate float64) {
	if l.bound > 0 && rate > l.bound {
		l.bound = rate
		clear(l.window[:])
	}
}

// remember adds an observation to its rate's bucket. If lower rates were loss-free, current loss is congestion.
func (l *lossController) remember(o observation) {
	if o.packets == 0 || o.rate <= 0 {
		return
	}
	left := math.Exp2(-float64(l.latest-l.decayedAt) / float64(memoryHalfLife))
	l.decayedAt = l.latest
	for i := range l.memory {
		l.memory[i].packets *= left
		l.memory[i].losses *= left
	}
	m := &l.memory[min(max(int(2*math.Log2(o.rate/memoryLowest)), 0), memoryRates-1)]
	m.packets += o.packets
	m.losses += o.losses
	m.rate = o.rate
	if m.packets > memoryPackets {
		m.packets, m.losses = memoryPackets, m.losses*memoryPackets/m.packets
	}
}

// newest returns the observation that lies the given number of steps before the latest.
func (l *lossController) newest(before int) *observation {
	return &l.window[(l.next+2*lossWindow-1-before)%lossWindow]
}

// fit returns the capacity that best explains the newest observations, and their loss. congested is false if inherent
// loss explains them.
func (l *lossController) fit(observations int) (capacity, loss float64, congested bool) {
	var packets, losses, fastest float64
	evidence := l.evidence[:0]
	for i := range observations {
		o := l.newest(i)
		if l.latest-o.at > lossMemory {
			break
		}
		packets += o.packets
		losses += o.losses
		fastest = max(fastest, o.rate)
		evidence = merge(evidence, o)
	}
	loss = losses / max(packets, 1)
	if losses < minLostPackets || loss < minCongestionLoss {
		return 0, loss, false
	}
	most := max(maxInherent, l.tested+randomMargin)
	for i := range l.memory {
		if m := &l.memory[i]; m.packets >= lossPackets && m.rate < memoryBelow*fastest*(1-loss) {
			evidence = merge(evidence, m)
		}
	}
	inherent := likelihood(math.Inf(1), most, evidence)
	best := math.Inf(-1)
	for b := 0.98 * fastest; b > 0.2*fastest; b *= 0.95 {
		likely := likelihood(b, most, evidence)
		if likely > best-likelihoodTolerance {
			capacity = b
		}
		best = max(best, likely)
	}
	return capacity, loss, 2*(best-inherent) > significance
}

// merge combines observations of nearly equal rate to keep the fit cheap.
func merge(evidence []observation, o *observation) []observation {
	for i := range evidence {
		if e := &evidence[i]; math.Abs(e.rate-o.rate) < rateTolerance*e.rate {
			e.rate = (e.rate*e.packets + o.rate*o.packets) / (e.packets + o.packets)
			e.packets += o.packets
			e.losses += o.losses
			return evidence
		}
	}
	return append(evidence, *o)
}

// likelihood returns the log-likelihood of the evidence for capacity b, maximized over the inherent loss up to most.
func likelihood(b, most float64, evidence []observation) float64 {
	best := math.Inf(-1)
	for p := 0.0; p < most+0.01; p += 0.03 {
		sum := 0.0
		for i := range evidence {
			o := &evidence[i]
			q := p
			if o.rate > b {
				q = p + (1-p)*(1-b/o.rate)
			}
			q = max(q, 0.005)
			sum += o.losses*math.Log(q) + (o.packets-o.losses)*math.Log1p(-q)
		}
		best = max(best, sum)
	}
	return best
}
