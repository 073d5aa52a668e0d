package loadtest

import (
	"sync"
	"time"

	"hubbub/sfu/opus"
)

const (
	// minGap is the shortest audible gap between two packets.
	minGap = 100 * time.Millisecond
	// maxLost is the longest run of missing packets that counts as loss. A longer one means that the server reassigned
	// the slot.
	maxLost = 150
)

// receiver evaluates the packets of all participants.
type receiver struct {
	plan Plan

	mu        sync.Mutex // held during packetReceived
	measuring bool
	since     time.Time
	nodes     map[string]*tally // by name; "" for participants whose node is not known
	tallies   []*tally          // by participant: that of its node
	mixes     []mixedStream     // by participant
	streams   [][]stream        // by receiving participant and the speaker's index in the room
}

// tally holds the receive statistics of one node's participants.
type tally struct {
	Statistics
	latency *durations
}

// stream is what one participant receives from one speaker.
type stream struct {
	started bool
	number  uint32        // of the last packet
	arrived time.Duration // of the last packet, since the Unix epoch
	transit time.Duration // of the last packet
	paced   time.Duration // transit of the last packet that was not merged into its predecessor
	jitter  float64       // ns
}

func newReceiver(plan Plan) *receiver {
	r := &receiver{
		plan:    plan,
		nodes:   make(map[string]*tally),
		tallies: make([]*tally, plan.total()),
		streams: make([][]stream, plan.total()),
		mixes:   make([]mixedStream, plan.total()),
	}
	for i := range r.streams {
		r.streams[i] = make([]stream, plan.Speakers)
		r.assign(i, "")
	}
	return r
}

// assign records a participant's node.
func (r *receiver) assign(participant int, node string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	t := r.nodes[node]
	if t == nil {
		t = &tally{latency: newDurations()}
		r.nodes[node] = t
	}
	r.tallies[participant] = t
}

// packetReceived evaluates a payload that a participant received: a speaker's packet, or several
// that the server has merged. The caller holds mu.
func (r *receiver) packetReceived(participant int, payload []byte, at time.Time) {
	packet, ok := opus.Parse(payload)
	if !ok {
		r.tallies[participant].Unexpected++
		return
	}
	merged := false
	for frame := range packet.Frames {
		r.frameReceived(participant, frame, at, merged)
		merged = true
	}
}

// frameReceived evaluates one original packet. merged is true if it arrived merged with its predecessor.
func (r *receiver) frameReceived(participant int, frame []byte, at time.Time, merged bool) {
	t := r.tallies[participant]
	h, ok := parseFrame(frame)
	speaker := int(h.speaker)
	if !ok || speaker == participant || !r.plan.speaks(speaker) ||
		r.plan.room(speaker) != r.plan.room(participant) {
		t.Unexpected++
		return
	}
	s := &r.streams[participant][r.plan.index(speaker)]
	arrived := time.Duration(at.UnixNano())
	transit := arrived - h.sent
	step := int32(h.number - s.number) // wraps around as the numbers do
	if s.started && step <= 0 {
		return // a duplicate, or late
	}
	if r.measuring {
		t.Packets++
		if merged {
			t.Merged++
		}
		t.latency.record(transit)
		if s.started {
			r.evaluateStep(t, s, step, arrived, transit)
			if !merged {
				s.jitter += (float64((transit - s.paced).Abs()) - s.jitter) / 16
			}
		}
	}
	if !merged {
		s.paced = transit
	}
	s.started, s.number, s.arrived, s.transit = true, h.number, arrived, transit
}

// evaluateStep evaluates the time between a packet and the last one of its stream.
func (r *receiver) evaluateStep(t *tally, s *stream, step int32, arrived, transit time.Duration) {
	if step <= maxLost {
		t.Lost += uint64(step - 1)
		gap := arrived - s.arrived
		// Do not blame the server for the generator's send delay.
		sendingLate := gap - (transit - s.transit) - time.Duration(step)*r.plan.Audio.Interval
		if gap -= max(sendingLate, 0); gap > minGap {
			t.Gaps++
			t.LongestGap = max(t.LongestGap, gap)
		}
	}
}

// missing counts the streams that joined participants have yet to receive.
func (r *receiver) missing(joined func(number int) bool) int {
	missing := 0
	for _, streams := range r.missingByNode(joined) {
		missing += streams
	}
	return missing
}

// missingByNode is like missing, by node name.
func (r *receiver) missingByNode(joined func(number int) bool) map[string]int {
	if !r.plan.isForwarded() {
		return nil
	}
	speakers := make([]int, r.plan.Rooms)
	for number := range r.streams {
		if r.plan.speaks(number) && joined(number) {
			speakers[r.plan.room(number)]++
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	missing := make(map[*tally]int)
	for number, streams := range r.streams {
		if !joined(number) || r.mixes[number].started || r.plan.Recording != nil && r.plan.speaks(number) {
			continue
		}
		others := speakers[r.plan.room(number)]
		if r.plan.speaks(number) {
			others--
		}
		expected := min(others, r.plan.Slots)
		for _, s := range streams {
			if s.started {
				expected--
			}
		}
		missing[r.tallies[number]] += max(expected, 0)
	}
	byNode := make(map[string]int)
	for name, t := range r.nodes {
		byNode[name] = missing[t]
	}
	return byNode
}

func (r *receiver) start() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.measuring, r.since = true, time.Now()
	for _, t := range r.nodes {
		t.Statistics = Statistics{}
		t.latency.reset()
	}
}

// stop returns the statistics overall and for each node with participants.
func (r *receiver) stop() (all Statistics, nodes map[string]Statistics) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.measuring = false
	jitter := make(map[*tally]*mean)
	for _, t := range r.nodes {
		jitter[t] = new(mean)
	}
	var jitterOfAll mean
	populated := make(map[*tally]bool)
	for number, streams := range r.streams {
		t := r.tallies[number]
		populated[t] = true
		for _, s := range streams {
			if s.started {
				jitter[t].add(s.jitter)
				jitterOfAll.add(s.jitter)
			}
		}
	}
	latency := newDurations()
	nodes = make(map[string]Statistics)
	for name, t := range r.nodes {
		all.add(&t.Statistics)
		latency.merge(t.latency)
		if populated[t] {
			t.Elapsed, t.Latency, t.Jitter = time.Since(r.since), t.latency.quantiles(), jitter[t].duration()
			nodes[name] = t.Statistics
		}
	}
	all.Elapsed, all.Latency, all.Jitter = time.Since(r.since), latency.quantiles(), jitterOfAll.duration()
	return all, nodes
}

// snapshot returns the running totals and whether measuring is in progress.
func (r *receiver) snapshot() (all Statistics, measuring bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, t := range r.nodes {
		all.add(&t.Statistics)
	}
	return all, r.measuring
}
