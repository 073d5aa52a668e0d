package bandwidth

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/pion/rtcp"
)

const (
	// Audio is measured for this many packets after the last sign of trouble, and after the last video.
	measuredAfterTrouble = 1000
	measuredAfterVideo   = 100
	// minMeasured spans several receiver reports, however many voices there are.
	minMeasured = 15 * time.Second
	// A receiver report is a sign of trouble from this much loss, or from an RTT this far above the lowest.
	troubleLoss    = 0.02
	troublePackets = 3
	troubleDelay   = 300 * time.Millisecond

	// A sample for the audio policy covers at least this much.
	sampleSpan    = 400 * time.Millisecond
	samplePackets = 15
	// sampleTimeout is how long TWCC may yield no sample before receiver reports are used.
	sampleTimeout = 2500 * time.Millisecond
	// feedbackWait is how long the newest packet of a TWCC report may have waited for it.
	feedbackWait = 40 * time.Millisecond
	// videoShare is the fraction of the bytes below which video is not the cause of congestion.
	videoShare = 0.15

	// ipOverhead is the size of the IPv4 and UDP headers. It is counted for audio only, where it is a fifth of a packet.
	ipOverhead = 28
	// redHeader is the size of a redundant block's header (RFC 2198, section 3).
	redHeader = 4
)

// Downlink is the bandwidth budget of one subscriber, shared by its audio and video. Audio takes what it needs, and
// video gets the rest. If the link is congested even without video, the AudioPlan gives up redundancy, and then
// speakers.
//
// Audio is measured only beside video, or after a receiver report has shown trouble, because feedback costs more than
// forwarding. The zero value is ready to use. It is safe for concurrent use, and its lock is a leaf lock.
type Downlink struct {
	plan atomic.Uint32 // a packed AudioPlan

	mu     sync.Mutex
	minRTT time.Duration
	m      *measurement // nil until needed
}

// AudioPlan says how to send a subscriber's audio.
type AudioPlan struct {
	// Measured is set if each packet must be passed to Downlink.SentAudio. If not, the other fields are 0.
	Measured bool
	// Redundancy is the number of earlier packets that each one repeats, up to MaxRedundancy.
	Redundancy uint8
	// Speakers limits the voices sent at a time; 0 means all.
	Speakers uint8
}

// AudioPacket describes an audio packet for Downlink.SentAudio. Sizes are in bytes.
type AudioPacket struct {
	Size       int // as UDP payload
	Payload    int // the Opus packet alone
	Redundancy int // what RED has added to Size
	Duration   time.Duration
	Numbered   bool // it has a transport-wide sequence number
}

// Report is what an RTCP receiver report says about audio.
type Report struct {
	Packets, Lost int           // since the previous report
	RTT           time.Duration // 0: unknown
	// Numbered is set if the client has negotiated TWCC for audio.
	Numbered bool
}

// VideoBudget is the part of a Downlink that audio leaves.
type VideoBudget struct {
	Rate  int     // bits per second, including retransmissions and padding
	Burst int     // for Pacer.SetBurst
	Loss  float64 // the fraction of packets lost at random, which have to be sent again
	// StoppedUntil is the time before which no video may be sent, so that the link's queue drains. See Pacer.StopUntil.
	StoppedUntil time.Duration
	// Starting is set while the first probes are still raising the estimate.
	Starting bool
}

// measurement is the state of a Downlink that has needed measuring.
type measurement struct {
	estimator *Estimator
	number    uint16        // the last transport-wide sequence number
	remaining int           // audio packets that are still to be measured
	since     time.Duration // when that began
	until     time.Duration // the earliest end of that

	plain, repeat peakMeter // audio without redundancy, and one copy of its payload
	policy        audioPolicy

	// The open sample, and whether video was sent during the one before.
	began             time.Duration
	reported, lost    int // the estimator's counts at its start
	audio, red, video int // bytes
	voiced            time.Duration
	lag               time.Duration // the shortest time to feedback
	hadVideo          bool
}

// Audio returns the current AudioPlan. It takes no lock.
func (d *Downlink) Audio() AudioPlan {
	packed := d.plan.Load()
	return AudioPlan{Measured: packed != 0, Redundancy: uint8(packed >> 8), Speakers: uint8(packed >> 16)}
}

// measure has at least that many of the next audio packets measured. The caller holds d.mu.
func (d *Downlink) measure(now time.Duration, packets int) *measurement {
	if d.m == nil {
		d.m = &measurement{estimator: NewEstimator(Config{})}
	}
	if d.m.remaining == 0 && packets > 0 {
		d.m.beginSample(now)
		d.m.since = now
		d.plan.Store(1)
	}
	d.m.remaining = max(d.m.remaining, packets)
	if packets == measuredAfterTrouble {
		d.m.until = now + minMeasured
	}
	return d.m
}

// SentAudio records an audio packet and returns its transport-wide sequence number, if it is Numbered.
func (d *Downlink) SentAudio(now time.Duration, p AudioPacket) (number uint16) {
	d.mu.Lock()
	defer d.mu.Unlock()
	m := d.measure(now, 0)
	size := p.Size + ipOverhead
	m.plain.add(now, size-p.Redundancy)
	m.repeat.add(now, p.Payload+redHeader)
	m.audio, m.red, m.voiced = m.audio+size, m.red+p.Redundancy, m.voiced+p.Duration
	if m.remaining > 1 {
		m.remaining--
	} else if now >= m.until {
		m.remaining = 0
		m.policy = audioPolicy{}
		d.plan.Store(0)
	}
	if p.Numbered {
		m.number++
		m.estimator.SentAudio(now, m.number, size)
	}
	return m.number
}

// SentVideo records a video packet and returns its transport-wide sequence number. See Estimator.Sent.
func (d *Downlink) SentVideo(now time.Duration, bytes int, probe uint32) (number uint16) {
	d.mu.Lock()
	defer d.mu.Unlock()
	m := d.measure(now, 0)
	m.number++
	m.video += bytes
	m.estimator.Sent(now, m.number, bytes, probe)
	return m.number
}

// Feedback processes a TWCC report. See Estimator.Feedback.
func (d *Downlink) Feedback(now time.Duration, f *rtcp.TransportLayerCC) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.m == nil {
		return nil
	}
	m, e := d.m, d.m.estimator
	if err := e.Feedback(now, f); err != nil {
		return err
	}
	if m.lag == 0 || e.lag < m.lag {
		m.lag = e.lag
	}
	if packets := e.reported - m.reported; e.audioAcked && packets >= samplePackets && now-m.began >= sampleSpan {
		lag, queue := m.lag, e.standing
		if e.stoppedUntil > m.began {
			queue = max(queue, longQueue) // it may have drained, but the loss is still that of congestion
		}
		s := m.endSample(now, packets, e.lost-m.lost, queue)
		s.lag = e.lag
		if now-m.since < 2*baseWindow && d.minRTT > 0 && s.loss() >= audioLoss {
			// A queue that was full before the measurement began is part of the estimator's baseline.
			s.queue = max(s.queue, lag-d.minRTT-e.jitter.value()-feedbackWait)
		}
		if acked := e.acked.peak(); acked > 0 {
			s.delivered = acked
		}
		d.observe(now, s)
	}
	return nil
}

// Report processes a receiver report. It starts the measurement, and stands in for TWCC where audio has none.
func (d *Downlink) Report(now time.Duration, r Report) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if r.RTT > 0 && (d.minRTT == 0 || r.RTT < d.minRTT) {
		d.minRTT = r.RTT
	}
	if r.Packets == 0 {
		return
	}
	queue := max(r.RTT-d.minRTT, 0)
	if r.Lost >= troublePackets && float64(r.Lost) >= troubleLoss*float64(r.Packets) || queue >= troubleDelay {
		d.measure(now, measuredAfterTrouble)
	}
	if d.Audio().Measured && (!r.Numbered || now-d.m.began >= sampleTimeout) {
		s := d.m.endSample(now, r.Packets, r.Lost, queue)
		s.lag = r.RTT
		d.observe(now, s)
	}
}

// observe passes a sample to the audio policy and applies the result. The caller holds d.mu.
func (d *Downlink) observe(now time.Duration, s sample) {
	m := d.m
	if m.remaining == 0 {
		return
	}
	m.policy.observe(now, s)
	if m.policy.troubled() {
		d.measure(now, measuredAfterTrouble)
	}
	redundancy, speakers := m.policy.plan(m.plain.rate(now), m.repeat.rate(now))
	d.plan.Store(1 | uint32(redundancy)<<8 | uint32(speakers)<<16)
}

func (m *measurement) beginSample(now time.Duration) {
	m.began, m.reported, m.lost = now, m.estimator.reported, m.estimator.lost
	m.audio, m.red, m.video, m.voiced, m.lag = 0, 0, 0, 0, 0
}

// endSample returns the open sample and begins the next.
func (m *measurement) endSample(now time.Duration, packets, lost int, queue time.Duration) sample {
	video := float64(m.video) > videoShare*float64(m.video+m.audio)
	s := sample{
		span: now - m.began, packets: packets, lost: lost, queue: queue,
		video: video || m.hadVideo, redundant: m.red > 0,
	}
	if seconds := s.span.Seconds(); seconds > 0 {
		s.sent, s.plain = float64(m.audio)*8/seconds, float64(m.audio-m.red)*8/seconds
		s.voices = m.voiced.Seconds() / seconds
		s.delivered = s.sent * (1 - s.loss())
	}
	m.hadVideo = video
	m.beginSample(now)
	return s
}

// audioRate returns what audio has recently needed under the current plan, in bits per second. The caller holds d.mu.
func (d *Downlink) audioRate(now time.Duration) int {
	return int(d.m.plain.rate(now) + float64(d.Audio().Redundancy)*d.m.repeat.rate(now))
}

// Video returns the budget for video. Call it at least every 100 ms while video is requested: that has audio measured.
func (d *Downlink) Video(now time.Duration) VideoBudget {
	d.mu.Lock()
	defer d.mu.Unlock()
	e := d.measure(now, measuredAfterVideo).estimator
	return VideoBudget{
		Rate: max(e.Rate(now)-d.audioRate(now), 0), Burst: e.Burst(now),
		Loss: e.loss.random, StoppedUntil: e.stoppedUntil, Starting: !e.probes.settled,
	}
}

// Probe returns the probe to send now, if any. wanted is the rate that video could use. See Estimator.Probe.
func (d *Downlink) Probe(now time.Duration, wanted int) (p Probe, ok bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	m := d.measure(now, 0)
	if m.policy.overloads > 0 || m.policy.speakers.value > 0 {
		return Probe{}, false
	}
	audio := d.audioRate(now)
	return m.estimator.Probe(now, wanted+audio, audio)
}

// Received reports whether feedback has confirmed the arrival of a packet.
func (d *Downlink) Received(number uint16) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.m != nil && d.m.estimator.Received(number)
}

// RTT returns the round trip time without the client's feedback interval, or a default.
func (d *Downlink) RTT() time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.m == nil {
		return defaultRTT
	}
	return d.m.estimator.RTT()
}
