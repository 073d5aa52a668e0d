package bandwidth

import (
	"cmp"
	"errors"
	"math"
	"time"

	"github.com/pion/rtcp"
)

// Config configures an Estimator. Rates are in bits per second. Zero values select the defaults.
type Config struct {
	Initial int // the estimate before the first feedback; default 300,000
	Min     int // the lowest estimate; default 30,000
	Max     int // the highest estimate; default 20,000,000
}

// ErrMalformed is returned for inconsistent or impossible feedback.
var ErrMalformed = errors.New("malformed transport-wide feedback")

const (
	defaultInitial = 300_000
	defaultMin     = 30_000
	defaultMax     = 20_000_000
	defaultRTT     = 100 * time.Millisecond

	// The rate is halved when sent packets get no feedback for this long.
	feedbackTimeout       = 1500 * time.Millisecond
	feedbackTimeoutRepeat = time.Second // and again at this interval
)

// Estimator estimates the bandwidth to one subscriber from TWCC feedback
// (draft-holmer-rmcat-transport-wide-cc-extensions-01). It is not safe for concurrent use.
//
// All times are on the caller's monotonic clock. Rates count the bytes passed to Sent.
type Estimator struct {
	cfg      Config
	history  history
	feedback feedbackReader

	trend        trendline
	acked, sent  ackedRate
	queue        queueDelay
	jitter       jitterMeter
	carried      float64 // bits per second that the link is known to carry
	bursts       burstMeter
	overload     overloadMeter
	overloadedAt time.Duration // packets sent before this time met an overloaded link
	stoppedUntil time.Duration // no video before this time
	rtt          time.Duration // to the feedback, which includes part of its interval
	lag          time.Duration // its latest sample
	pathRTT      time.Duration // follows the lowest samples of rtt
	standing     time.Duration // queuing delay at the last feedback
	feedbackAt   time.Duration // time of the last feedback
	waiting      bool          // packets were sent since then
	waitingSince time.Duration // send time of the first of them
	aimd         aimd
	loss         lossController
	probes       prober

	// audioAcked is set once feedback has covered audio. A pion client reports only the tracks that it reads, so until
	// then missing audio is not loss, and it never counts against video.
	audioAcked     bool
	reported, lost int // packets so far, without probes
}

// NewEstimator returns an Estimator for a new connection.
func NewEstimator(cfg Config) *Estimator {
	cfg.Min = cmp.Or(cfg.Min, defaultMin)
	cfg.Max = cmp.Or(cfg.Max, defaultMax)
	cfg.Initial = min(max(cmp.Or(cfg.Initial, defaultInitial), cfg.Min), cfg.Max)
	return &Estimator{
		cfg:     cfg,
		history: newHistory(),
		trend:   newTrendline(),
		probes:  newProber(),
		rtt:     defaultRTT,
		pathRTT: defaultRTT,
		carried: float64(cfg.Initial),
		aimd:    aimd{rate: float64(cfg.Initial)},
	}
}

// Sent records a sent packet. Sequence numbers must be consecutive modulo 2^16. bytes is the UDP payload size. probe is
// the probe ID from the Pacer, or 0.
func (e *Estimator) Sent(now time.Duration, number uint16, bytes int, probe uint32) {
	if probe != 0 {
		e.probes.sent(probe, bytes)
	}
	e.record(sentPacket{at: now, probe: probe, number: number}, bytes)
}

// SentAudio is Sent for an audio packet.
func (e *Estimator) SentAudio(now time.Duration, number uint16, bytes int) {
	e.record(sentPacket{at: now, number: number, audio: true}, bytes)
}

func (e *Estimator) record(p sentPacket, bytes int) {
	p.bytes, p.state = int32(min(max(bytes, 0), 1<<16)), inFlight
	e.history.add(p)
	if p.audio && !e.audioAcked {
		return
	}
	e.sent.add(p.at, bytes)
	if !e.waiting {
		e.waiting, e.waitingSince = true, p.at
	}
}

// Feedback processes a TWCC report. It ignores packets that were never sent or are older than the last 8,192. A
// malformed report returns ErrMalformed and changes nothing. False feedback affects only the subscriber's own rate.
func (e *Estimator) Feedback(now time.Duration, f *rtcp.TransportLayerCC) error {
	restarted, err := e.feedback.read(f, &e.history)
	if err != nil {
		return err
	}
	if restarted {
		e.trend.reset()
		e.acked.reset()
		e.queue.reset()
		e.jitter, e.overload = jitterMeter{}, overloadMeter{}
	}
	if len(e.feedback.reports) == 0 {
		return nil
	}
	if left := e.timeoutFactor(now); left < 1 {
		e.aimd.rate *= left // probing restores it if the link is unchanged
		e.probes.restart(now)
	}
	e.waiting, e.feedbackAt = false, now

	var newest *sentPacket
	for _, r := range e.feedback.reports {
		e.audioAcked = e.audioAcked || r.packet.audio && r.arrived
		if r.packet.audio && !e.audioAcked {
			continue
		}
		if !r.arrived && !r.packet.audio {
			e.bursts.congested(now)
		}
		if e.applyReport(r) && (newest == nil || r.packet.at > newest.at) {
			newest = r.packet
		}
	}
	if newest != nil {
		sample := max(now-newest.at, 0)
		e.rtt, e.lag = e.rtt+(sample-e.rtt)/8, sample
		e.pathRTT = min(sample, e.pathRTT+(sample-e.pathRTT)/16)
	}
	e.adjust(now, newest)
	return nil
}

// applyReport records a packet as received or lost, and reports whether it is newly received.
func (e *Estimator) applyReport(r report) bool {
	p := r.packet
	if p.state == received || p.state == lost && !r.arrived {
		return false
	}
	switch {
	case p.probe != 0:
		e.probes.report(r)
	case p.state == lost:
		e.lost--
		if !p.audio && p.at >= e.overloadedAt {
			e.loss.undoLoss(p.at)
		}
	default:
		e.reported++
		if !r.arrived {
			e.lost++
		}
		if p.audio {
			e.loss.carry(int(p.bytes))
		} else if p.at >= e.overloadedAt {
			e.loss.report(p.at, int(p.bytes), !r.arrived)
		}
	}
	if !r.arrived {
		p.state = lost
		return false
	}
	p.state = received
	e.acked.add(r.arrival, int(p.bytes))
	queue := e.aimd.own(e.queue.add(p.at, r.arrival) - e.jitter.value())
	e.overload.add(p.at, r.arrival, int(p.bytes), queue >= minOveruseQueue && p.probe == 0)
	e.jitter.add(p.at, r.arrival, int(p.bytes), e.carried)
	e.bursts.add(p.at, r.arrival, int(p.bytes))
	if p.probe != 0 {
		e.trend.reset() // probes build a queue on purpose
	} else {
		e.trend.add(p.at, r.arrival)
	}
	return true
}

// adjust updates the estimate from the recorded reports, of which newest is the last to be received, if any.
func (e *Estimator) adjust(now time.Duration, newest *sentPacket) {
	before := e.estimate()
	e.carried = max(before, e.acked.peak())
	// Jitter lifts the minimum delay of a few packets above that of many.
	e.standing = max(e.queue.standing()-e.jitter.value(), 0)
	if e.standing >= minOveruseQueue {
		e.bursts.congested(now)
	}
	rate, overloaded := e.overload.sample()
	if rate > 0 {
		e.aimd.busyRate, e.aimd.busyAt = rate, now
	}
	e.aimd.update(now, e.trend.state, e.standing, e.rtt, &e.acked, &e.sent)
	if newest != nil && rate > 0 {
		e.drain(now, newest, rate, overloaded)
	}
	e.loss.update(before, e.aimd.own(e.standing) >= minOveruseQueue, e.jitter.value())
	e.aimd.rate = min(max(e.aimd.rate, float64(e.cfg.Min)), float64(e.cfg.Max))
	if after := e.estimate(); after < before {
		e.probes.congested(now, after)
	}
	e.applyProbeResult(now)
}

// drain stops video while an overloaded link of that rate needs long to deliver what was sent after newest. That is the
// queue as it is now, whereas the reported delay is that of packets sent before most of it built up.
func (e *Estimator) drain(now time.Duration, newest *sentPacket, rate float64, overloaded bool) {
	stopped := now < e.stoppedUntil
	if !overloaded && !stopped {
		return
	}
	inFlight := time.Duration(float64(e.history.bytesAfter(newest.number)) * 8 / rate * float64(time.Second))
	queue := e.aimd.own(inFlight - e.pathRTT - e.jitter.value())
	if queue < stopQueue && !stopped {
		return
	}
	e.stoppedUntil = now + min(queue, maxStop)
	if overloaded {
		e.aimd.limit(now, rate)
		e.loss.forget()
		e.overloadedAt = now
	}
}

// applyProbeResult raises the estimate if a finished probe measured a higher rate.
func (e *Estimator) applyProbeResult(now time.Duration) {
	c, ok := e.probes.finish(now, e.rtt, e.jitter.value())
	if !ok {
		return
	}
	if c.testsLoss {
		before := e.estimate()
		if e.loss.conclude(c.reported, c.reported-c.arrivedPackets); e.estimate() < before {
			e.probes.congested(now, e.estimate())
			return
		}
	}
	if rate, ok := e.probes.evaluate(now, e.estimate(), e.loss.random); ok {
		e.aimd.raise(now, min(rate, float64(e.cfg.Max)))
		e.loss.raise(rate)
	}
}

// estimate returns the minimum of the delay-based and loss-based rates.
func (e *Estimator) estimate() float64 {
	rate := e.aimd.rate
	if e.loss.bound > 0 {
		rate = min(rate, e.loss.bound)
	}
	return min(max(rate, float64(e.cfg.Min)), float64(e.cfg.Max))
}

// timeoutFactor returns the rate reduction for missing feedback, or 1.
func (e *Estimator) timeoutFactor(now time.Duration) float64 {
	if !e.waiting || now-e.waitingSince < feedbackTimeout {
		return 1
	}
	return math.Exp2(-1 - float64((now-e.waitingSince-feedbackTimeout)/feedbackTimeoutRepeat))
}

// Rate returns the estimate in bits per second, for all packets passed to Sent and SentAudio. If sent packets get no
// feedback, it is halved after 1.5 s and then every second.
func (e *Estimator) Rate(now time.Duration) int {
	return int(max(e.estimate()*e.timeoutFactor(now), float64(e.cfg.Min)))
}

// Burst returns how many bytes the link takes at once without delaying audio, for Pacer.SetBurst. It is 0 until that is
// measured, and for a few seconds after loss or queuing.
func (e *Estimator) Burst(now time.Duration) int { return e.bursts.allowance(now) }

// Received reports whether feedback has confirmed the arrival of a packet.
func (e *Estimator) Received(number uint16) bool {
	p := e.history.find(number)
	return p != nil && p.state == received
}

// RTT returns the shortest recent time from sending a packet to its feedback. The initial value is 100 ms.
func (e *Estimator) RTT() time.Duration { return e.pathRTT }

// Probe returns the probe to send now, if any. wanted is the rate that could be used, and floor the rate that is sent
// whatever the estimate. There is no probe if the estimate already covers wanted, during another probe, or soon after a
// probe or congestion, except to tell random loss from congestion. Call it at least every 100 ms while video is
// requested, even if all is paused: only probes can then detect recovery.
func (e *Estimator) Probe(now time.Duration, wanted, floor int) (p Probe, ok bool) {
	e.applyProbeResult(now)
	if now < e.stoppedUntil {
		return Probe{}, false
	}
	if rate, suspect := e.loss.suspicion(); suspect {
		return e.probes.testLoss(now, rate)
	}
	if e.aimd.own(e.standing) >= longQueue && now-e.feedbackAt < time.Second {
		return Probe{}, false
	}
	return e.probes.next(now, float64(max(e.Rate(now), floor)), float64(wanted), float64(e.cfg.Max), e.jitter.value())
}
