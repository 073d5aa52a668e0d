package bandwidth

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/pion/interceptor/pkg/twcc"
	"github.com/pion/rtcp"
	"github.com/stretchr/testify/require"
)

// link simulates the path to a subscriber, with a bottleneck queue shared by audio and video.
type link struct {
	rnd         *rand.Rand
	rate        float64       // bits per second
	queue       time.Duration // queue limit; excess is dropped
	propagation time.Duration
	policed     bool    // a token bucket of that size instead of a queue
	loss        float64 // random, after the bottleneck
	jitter      time.Duration
	spread      time.Duration // the delay varies uniformly by this much either way
	reorders    bool

	busy    time.Duration // when the queue is empty
	arrived time.Duration // of the previous packet
}

// send returns when a packet arrives, and how long it waited; ok is false when it is lost.
func (l *link) send(now time.Duration, bytes int) (arrival, waited time.Duration, ok bool) {
	waited = max(l.busy-now, 0)
	if waited > l.queue {
		return 0, waited, false
	}
	l.busy = max(l.busy, now) + time.Duration(float64(bytes)*8/l.rate*float64(time.Second))
	if l.policed {
		return now + l.propagation, 0, l.rnd.Float64() >= l.loss
	}
	if l.rnd.Float64() < l.loss {
		return 0, waited, false
	}
	arrival = l.busy + l.propagation
	if l.jitter > 0 {
		arrival += time.Duration(l.rnd.ExpFloat64() * float64(l.jitter))
	}
	arrival += time.Duration((2*l.rnd.Float64() - 1) * float64(l.spread))
	if l.reorders {
		return arrival, waited, true
	}
	l.arrived = max(l.arrived, arrival)
	return l.arrived, waited, true
}

const (
	tick = time.Millisecond

	voiceBytes   = 110 // 44 kbit/s, with all headers
	voicePayload = 50
	voiceEvery   = 20 * time.Millisecond
	voiceRate    = 44_000.0

	reportEvery = 5 * time.Second // as Chromium does for audio
)

// downlink simulates a server sending audio and video over a link and a browser returning feedback, on a fake clock.
type downlink struct {
	t   *testing.T
	rnd *rand.Rand
	now time.Duration

	link          *link
	feedbackLoss  float64
	feedbackEvery time.Duration
	download      *download // competing traffic, if any
	pictures      pictures

	voices      int
	withoutTWCC bool // for audio, which then has only receiver reports
	unreported  bool // audio is numbered, but the client leaves it out of its feedback

	budget *Downlink
	pacer  *Pacer[int]
	report Report // since the last receiver report

	inbox    []arrival         // in order
	recorder *twcc.Recorder    // the browser's
	reports  []scheduledReport // on their way back
	epoch    time.Duration     // of the browser's clock

	voiceWaits []time.Duration // of each packet in the bottleneck's queue
	voiceSent  int
	voiceLost  int
	voiceFull  int       // audio packets dropped by the full queue
	arrived    int       // bytes of video
	estimates  []float64 // each 100 ms
}

type arrival struct {
	at     time.Duration
	number uint16
	bytes  int
}

type scheduledReport struct {
	at  time.Duration
	raw []byte
}

// rate returns the video budget.
func (d *downlink) rate() int { return d.budget.Video(d.now).Rate }

// pictures is a video source. It yields the sizes of the packets that are ready and the wanted rate for probing.
type pictures interface {
	frames(now time.Duration, estimate int) (packets []int)
	wanted() int
}

func newDownlink(t *testing.T, seed uint64, l *link, p pictures) *downlink {
	t.Helper()
	rnd := rand.New(rand.NewPCG(seed, 5))
	l.rnd = rand.New(rand.NewPCG(seed, 6))
	d := &downlink{
		t:             t,
		rnd:           rnd,
		now:           3 * time.Hour,
		link:          l,
		pictures:      p,
		voices:        1,
		feedbackEvery: 100 * time.Millisecond,
		budget:        &Downlink{},
		recorder:      twcc.NewRecorder(1),
		epoch:         time.Duration(rnd.Int64N(int64(time.Hour))),
	}
	d.budget.measure(d.now, 0).number = uint16(rnd.Uint32())
	d.pacer = NewPacer[int](0)
	return d
}

// run lets time pass.
func (d *downlink) run(span time.Duration) {
	d.t.Helper()
	for end := d.now + span; d.now < end; d.now += tick {
		d.voice()
		if d.download != nil {
			d.download.step(d.now, d.link)
		}
		d.arrive()
		d.answer()
		d.control()
		d.send()
	}
}

func (d *downlink) voice() {
	plan := d.budget.Audio()
	voices := d.voices
	if plan.Speakers > 0 {
		voices = min(voices, int(plan.Speakers))
	}
	for i := range voices {
		if (d.now+time.Duration(i)*5*tick)%voiceEvery == 0 {
			d.speak(plan)
		}
	}
	if d.now%reportEvery == 0 {
		d.report.RTT, d.report.Numbered = 2*d.link.propagation, !d.withoutTWCC
		if !d.link.policed {
			d.report.RTT += max(d.link.busy-d.now, 0)
		}
		d.budget.Report(d.now, d.report)
		d.report = Report{}
	}
}

func (d *downlink) speak(plan AudioPlan) {
	redundancy := int(plan.Redundancy) * (voicePayload + redHeader)
	var number uint16
	if plan.Measured {
		number = d.budget.SentAudio(d.now, AudioPacket{
			Size: voiceBytes - ipOverhead + redundancy, Payload: voicePayload, Redundancy: redundancy,
			Duration: voiceEvery, Numbered: !d.withoutTWCC,
		})
	}
	at, waited, ok := d.link.send(d.now, voiceBytes+redundancy)
	d.voiceSent++
	d.report.Packets++
	d.voiceWaits = append(d.voiceWaits, waited)
	if !ok {
		d.voiceLost++
		d.report.Lost++
		if waited > d.link.queue {
			d.voiceFull++
		}
	} else if plan.Measured && !d.withoutTWCC && !d.unreported {
		d.deliver(arrival{at: at, number: number})
	}
}

// arrive delivers due packets to the browser.
func (d *downlink) arrive() {
	for len(d.inbox) > 0 && d.inbox[0].at <= d.now {
		a := d.inbox[0]
		d.inbox = d.inbox[1:]
		d.recorder.Record(7, a.number, (a.at + d.epoch).Microseconds())
		d.arrived += a.bytes
	}
}

// answer exchanges feedback in wire format.
func (d *downlink) answer() {
	if d.now%d.feedbackEvery == 0 {
		for _, packet := range d.recorder.BuildFeedbackPacket() {
			raw, err := packet.Marshal()
			require.NoError(d.t, err)
			if d.rnd.Float64() >= d.feedbackLoss {
				d.reports = append(d.reports, scheduledReport{d.now + d.link.propagation, raw})
			}
		}
	}
	for len(d.reports) > 0 && d.reports[0].at <= d.now {
		var f rtcp.TransportLayerCC
		require.NoError(d.t, f.Unmarshal(d.reports[0].raw))
		require.NoError(d.t, d.budget.Feedback(d.now, &f))
		d.reports = d.reports[1:]
	}
}

func (d *downlink) control() {
	if d.pictures == nil {
		return
	}
	budget := d.budget.Video(d.now)
	rate := budget.Rate
	d.pacer.SetRate(rate)
	d.pacer.SetBurst(budget.Burst)
	d.pacer.StopUntil(budget.StoppedUntil)
	for _, bytes := range d.pictures.frames(d.now, rate) {
		if d.pacer.Backlog(Live) < time.Second {
			d.pacer.Push(Live, bytes, bytes)
		}
	}
	if d.now%(50*time.Millisecond) == 0 {
		if p, ok := d.budget.Probe(d.now, d.pictures.wanted()); ok {
			d.pacer.Start(p)
		}
	}
	if d.now%(100*time.Millisecond) == 0 {
		d.estimates = append(d.estimates, float64(rate))
	}
}

func (d *downlink) send() {
	for {
		if bytes, probe, ok := d.pacer.Pop(d.now); ok {
			d.packet(bytes, probe)
		} else if bytes, probe, ok := d.pacer.Padding(d.now); ok {
			d.packet(bytes, probe)
			d.pacer.Padded(d.now, bytes)
		} else {
			return
		}
	}
}

func (d *downlink) packet(bytes int, probe uint32) {
	number := d.budget.SentVideo(d.now, bytes, probe)
	if at, _, ok := d.link.send(d.now, bytes); ok {
		d.deliver(arrival{at, number, bytes})
	}
}

func (d *downlink) deliver(a arrival) {
	i := len(d.inbox)
	for i > 0 && d.inbox[i-1].at > a.at {
		i--
	}
	d.inbox = slices.Insert(d.inbox, i, a)
}

// forget resets the measurements.
func (d *downlink) forget() {
	d.voiceWaits, d.voiceSent, d.voiceLost, d.voiceFull, d.arrived, d.estimates = nil, 0, 0, 0, 0, nil
}

// estimate is the mean of the estimates since forget.
func (d *downlink) estimate() float64 {
	sum := 0.0
	for _, e := range d.estimates {
		sum += e
	}
	return sum / float64(len(d.estimates))
}

// wait returns the p95 queueing delay of audio.
func (d *downlink) wait() time.Duration {
	sorted := slices.Sorted(slices.Values(d.voiceWaits))
	return sorted[len(sorted)*95/100]
}

// until runs until the estimate satisfies a condition, and returns the elapsed time, capped at most.
func (d *downlink) until(most time.Duration, condition func(estimate float64) bool) time.Duration {
	d.t.Helper()
	start := d.now
	for d.now-start < most && !condition(float64(d.rate())) {
		d.run(10 * time.Millisecond)
	}
	return d.now - start
}

// packets splits a frame into packet sizes.
func packets(bytes int) (sizes []int) {
	n := (bytes + 1149) / 1150
	for range n {
		sizes = append(sizes, bytes/n)
	}
	return sizes
}

const frameEvery = 33 * time.Millisecond

// elastic is a source that fills the estimate up to most, like a local encoder.
type elastic struct {
	rnd  *rand.Rand
	most float64
}

func (e *elastic) wanted() int { return int(e.most) }

func (e *elastic) frames(now time.Duration, estimate int) []int {
	if now%frameEvery != 0 {
		return nil
	}
	size := min(float64(estimate), e.most) / 8 * frameEvery.Seconds() * (0.7 + 0.6*e.rnd.Float64())
	return packets(int(size))
}

// simulcast is a set of three-layer cameras driven by the Allocator. Each layer starts with a keyframe five times the
// normal frame size.
type simulcast struct {
	rnd       *rand.Rand
	allocator *Allocator
	demands   []Demand
	shown     []int // layer by demand, -1 pauses
	changes   int
	wants     int
	every     time.Duration // the frame interval
}

func newSimulcast(seed uint64, cameras int) *simulcast {
	s := &simulcast{rnd: rand.New(rand.NewPCG(seed, 7)), allocator: NewAllocator(), every: frameEvery}
	for i := range cameras {
		s.demands = append(s.demands, Demand{
			Slot:   i,
			Source: uint64(i),
			Layers: []Layer{
				{0, 0, 90_000},
				{0, 1, 150_000},
				{1, 0, 300_000},
				{1, 1, 500_000},
				{2, 0, 900_000},
				{2, 1, 1_500_000},
			},
		})
		s.shown = append(s.shown, -1)
	}
	return s
}

func (s *simulcast) wanted() int { return s.wants }

func (s *simulcast) frames(now time.Duration, estimate int) (sizes []int) {
	key := make([]bool, len(s.demands))
	if now%(100*time.Millisecond) == 0 {
		allocation := s.allocator.Allocate(now, estimate, s.demands)
		s.wants = allocation.Wanted
		for i, c := range allocation.Choices {
			if s.shown[i] != c.Layer {
				s.changes++
				key[i] = c.Layer >= 0 &&
					(s.shown[i] < 0 || s.demands[i].Layers[c.Layer].Spatial != s.demands[i].Layers[s.shown[i]].Spatial)
			}
			s.shown[i] = c.Layer
		}
	}
	for i, layer := range s.shown {
		if layer < 0 || now%s.every != 0 && !key[i] {
			continue
		}
		size := float64(s.demands[i].Layers[layer].Rate) / 8 * s.every.Seconds() * (0.7 + 0.6*s.rnd.Float64())
		if key[i] {
			size *= 5
		}
		sizes = append(sizes, packets(int(size))...)
	}
	return sizes
}

// download is a TCP connection (Reno) that shares the link and fills its queue.
type download struct {
	window    float64 // packets
	threshold float64
	flying    int
	returns   []time.Duration // arrival times of acknowledgements, in order
	recovers  time.Duration   // further losses are ignored until then
}

func (f *download) step(now time.Duration, l *link) {
	const segment = 1500
	for len(f.returns) > 0 && f.returns[0] <= now {
		f.returns = f.returns[1:]
		f.flying--
		if f.window < f.threshold {
			f.window++
		} else {
			f.window += 1 / f.window
		}
	}
	for f.flying < int(f.window) {
		at, waited, ok := l.send(now, segment)
		if !ok {
			if now >= f.recovers {
				f.window = max(f.window/2, 2)
				f.threshold = f.window
				f.recovers = now + waited + 2*l.propagation
			}
			break
		}
		f.flying++
		f.returns = append(f.returns, at+l.propagation)
	}
}
