package bandwidth

import "time"

const (
	probeSpan = 50 * time.Millisecond // probe duration; at twice the capacity it builds a queue this long
	// On a link with jitter, a probe lasts this many times as long as that, up to maxProbeSpan.
	probeJitters = 6
	maxProbeSpan = 400 * time.Millisecond
	// A probe that tests loss needs enough packets to tell its loss apart from that before.
	testSpan    = 300 * time.Millisecond
	testPackets = 40
	// Minimum packets per probe, so that enough survive random loss.
	probePackets = 5
	// This fraction of a probe's packets must be reported, and this fraction of those received.
	minProbeRatio = 0.6

	probeGain          = 1.05 // minimum worthwhile gain
	initialProbeFactor = 3.0  // probe rate relative to the estimate, until a probe saturates the link
	probeFactor        = 2.0
	gentleProbeFactor  = 1.5 // after probes have failed repeatedly, since each delays audio

	// Fraction of a saturated link's receive rate that is used.
	probeMargin    = 0.9
	probePause     = 250 * time.Millisecond // after a successful probe, except at the start
	probeRetry     = time.Second            // after a probe with too little feedback
	probeTimeout   = 500 * time.Millisecond // feedback timeout, in addition to two RTTs
	probeWait      = 2 * time.Second        // backoff after a failed probe, doubled each time
	maxProbeWait   = 5 * time.Second
	congestionWait = 1500 * time.Millisecond // after a decrease
	// Backoff after a large decrease so soon after a probe that it must have overestimated. Doubled each time.
	overshootWait    = 4 * time.Second
	maxOvershootWait = 16 * time.Second
	overshootRatio   = 0.75 // such a decrease goes below this fraction of the probe result
)

// Probe is a short burst that tests a higher rate. Pacer.Start sends at Rate until both Bytes and Packets are reached.
type Probe struct {
	ID      uint32 // never 0
	Rate    int    // bits per second
	Bytes   int
	Packets int
}

// cluster tracks the sent and received packets of an active probe.
type cluster struct {
	probe          Probe
	testsLoss      bool
	dueAt          time.Duration // when it has been sent at the latest
	packets, bytes int           // sent
	reported       int           // packets covered by feedback
	reportedAt     time.Duration // when all were

	arrivedPackets, arrivedBytes      int
	firstArrived, lastArrived         time.Duration
	firstArrivedSent, lastArrivedSent time.Duration
	// The first packet received and the last one sent are excluded from the respective rates.
	firstArrivedBytes, lastSentBytes int
}

// prober schedules probes and evaluates their results.
type prober struct {
	current   cluster
	active    bool
	nextID    uint32
	notBefore time.Duration // no probe before this time
	wait      time.Duration // backoff after the next failed probe
	saturated bool          // the link has been saturated
	settled   bool          // the first series of probes is over

	raised           time.Duration // time of the last successful probe
	lastResult       float64       // its result; 0 if it was an overestimate
	overshootBackoff time.Duration // backoff if it proves to be an overestimate
}

func newProber() prober { return prober{wait: probeWait, overshootBackoff: overshootWait} }

// next returns a probe if one is due.
func (p *prober) next(now time.Duration, estimate, wanted, maxRate float64, jitter time.Duration) (Probe, bool) {
	p.settled = p.settled || !p.active && p.nextID > 0 && (wanted <= estimate || now < p.notBefore)
	if p.active || now < p.notBefore || wanted <= estimate {
		return Probe{}, false
	}
	step := initialProbeFactor
	if p.wait == maxProbeWait {
		step = gentleProbeFactor
	} else if p.saturated {
		step = probeFactor
	}
	span := min(max(probeSpan, probeJitters*jitter), maxProbeSpan)
	spread := 1 + 2*float64(jitter)/float64(span) // jitter may make the result that much lower
	rate := min(step*estimate, spread*max(wanted/probeMargin, 1.2*estimate), maxRate)
	if rate < probeGain*estimate {
		return Probe{}, false
	}
	return p.start(now, rate, span, probePackets), true
}

// testLoss returns a probe at twice the rate at which packets are being lost, unless another is active.
func (p *prober) testLoss(now time.Duration, rate float64) (Probe, bool) {
	if p.active {
		return Probe{}, false
	}
	probe := p.start(now, probeFactor*max(rate, defaultMin), testSpan, testPackets)
	p.current.testsLoss = true
	return probe, true
}

func (p *prober) start(now time.Duration, rate float64, span time.Duration, packets int) Probe {
	p.nextID++
	p.nextID = max(p.nextID, 1)
	probe := Probe{ID: p.nextID, Rate: int(rate), Bytes: int(rate / 8 * span.Seconds()), Packets: packets}
	p.current, p.active = cluster{probe: probe, dueAt: now + 2*span}, true
	return probe
}

// sent counts a packet of the probe with the given ID.
func (p *prober) sent(id uint32, bytes int) {
	c := &p.current
	if !p.active || id != c.probe.ID {
		return
	}
	c.packets++
	c.bytes += bytes
}

// report records the feedback for a probe packet.
func (p *prober) report(r report) {
	c := &p.current
	if !p.active || r.packet.probe != c.probe.ID {
		return
	}
	if r.packet.state == inFlight {
		c.reported++
	}
	if !r.arrived {
		return
	}
	bytes := int(r.packet.bytes)
	if c.arrivedPackets == 0 || r.arrival < c.firstArrived {
		c.firstArrived, c.firstArrivedBytes = r.arrival, bytes
	}
	if c.arrivedPackets == 0 || r.packet.at < c.firstArrivedSent {
		c.firstArrivedSent = r.packet.at
	}
	if c.arrivedPackets == 0 || r.packet.at >= c.lastArrivedSent {
		c.lastArrivedSent, c.lastSentBytes = r.packet.at, bytes
	}
	c.lastArrived = max(c.lastArrived, r.arrival)
	c.arrivedPackets++
	c.arrivedBytes += bytes
}

// finish ends and returns the active probe once its feedback is complete or has timed out. Missing packets are awaited
// for as long as the jitter.
func (p *prober) finish(now, rtt, jitter time.Duration) (*cluster, bool) {
	c := &p.current
	complete := c.packets >= c.probe.Packets && c.bytes >= c.probe.Bytes && c.reported == c.packets
	if complete && c.reportedAt == 0 {
		c.reportedAt = now
	}
	complete = complete && (c.arrivedPackets == c.packets || now-c.reportedAt >= jitter)
	if !p.active || !complete && now-c.dueAt < probeTimeout+2*rtt {
		return nil, false
	}
	p.active = false
	return c, true
}

// evaluate returns the rate that the finished probe has measured, given the link's random loss. ok is false if it
// does not exceed the estimate.
func (p *prober) evaluate(now time.Duration, estimate, loss float64) (rate float64, ok bool) {
	c := &p.current
	if float64(c.reported) < minProbeRatio*float64(c.packets) {
		p.notBefore = now + probeRetry
		return 0, false
	}
	rate, limited := c.rate(loss)
	p.saturated = p.saturated || limited
	if rate > probeGain*estimate {
		if p.lastResult > 0 && now-p.raised > overshootWait {
			p.overshootBackoff = overshootWait // the last result held
		}
		p.notBefore, p.wait, p.raised, p.lastResult = now+probePause, probeWait, now, rate
		if !p.settled && !limited {
			p.notBefore = now
		}
		return rate, true
	}
	p.notBefore = now + p.wait
	p.wait = min(2*p.wait, maxProbeWait)
	return 0, false
}

// congested delays the next probe after a decrease. Some links pass short bursts above their sustained capacity; if
// that appears to be so, probing backs off.
func (p *prober) congested(now time.Duration, estimate float64) {
	p.notBefore, p.saturated = max(p.notBefore, now+congestionWait), true
	if now-p.raised < overshootWait && estimate < overshootRatio*p.lastResult {
		p.notBefore = max(p.notBefore, now+p.overshootBackoff)
		p.overshootBackoff = min(2*p.overshootBackoff, maxOvershootWait)
		p.lastResult = 0
	}
}

// restart forgets earlier results after an outage, since the path may have changed.
func (p *prober) restart(now time.Duration) {
	p.notBefore, p.wait, p.saturated, p.overshootBackoff = now, probeWait, false, overshootWait
}

// rate returns the measured rate in bits per second, or 0. limited reports that the probe saturated the link.
func (c *cluster) rate(loss float64) (rate float64, limited bool) {
	if c.arrivedPackets < 3 || float64(c.arrivedPackets) < minProbeRatio*float64(c.reported)*(1-loss) {
		return 0, true
	}
	sending, arriving := c.lastArrivedSent-c.firstArrivedSent, c.lastArrived-c.firstArrived
	if sending <= 0 || arriving <= 0 || sending > time.Second || arriving > time.Second {
		return 0, false
	}
	// Packets lost at random would have fit as well.
	fitted := 1 / max(1-loss, float64(c.arrivedPackets)/float64(max(c.reported, 1)))
	sent := fitted * float64(c.arrivedBytes-c.lastSentBytes) * 8 / sending.Seconds()
	arrived := fitted * float64(c.arrivedBytes-c.firstArrivedBytes) * 8 / arriving.Seconds()
	if arrived < probeMargin*sent {
		return probeMargin * arrived, true
	}
	return min(sent, arrived), false
}
