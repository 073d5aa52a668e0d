package video

import (
	"time"

	"hubbub/sfu/bandwidth"
	"hubbub/sfu/track"
)

const (
	// allocationInterval is how often bandwidth is reallocated, in addition to whenever a video starts or ends.
	allocationInterval = 100 * time.Millisecond
	// unmeasuredRate is the fixed budget in bits per second for clients without TWCC.
	unmeasuredRate = 1_500_000
	fastLinkRate   = 25_000_000 // see AssumeFastLink

	// reportPauseAfter is how long a pause lasts before the client is notified. Shorter ones occur at startup.
	reportPauseAfter = time.Second
	// A screen is reported as delayed from a backlog of reportDelayAbove, until reportDelayFor after the last such.
	reportDelayAbove = 5 * time.Second
	reportDelayFor   = 6 * time.Second
	// startWait is how long a screen waits for the first estimate, since each step to a better layer costs a keyframe.
	startWait = time.Second
	// headroom is how much more than the best layers' present rate is probed for, since that rises with motion.
	headroom = 1.3
	// minScreenWanted is the rate that is probed for while a screen is shown. It needs little on average, but a page
	// arrives as fast as the estimate allows.
	minScreenWanted = 4_000_000
)

// AssumeFastLink lifts the budget of a client that lacks TWCC or RTX, and so cannot be probed. It is for restreaming
// servers, which would otherwise never get a broadcast of several Mbit/s. Call it before Configure.
func (s *Subscriber) AssumeFastLink() { s.fastLink = true }

// budget returns how much video the client may be sent.
func (s *Subscriber) budget(now time.Duration) bandwidth.VideoBudget {
	switch {
	case s.fastLink && (s.twccID == 0 || len(s.slots) > 0 && s.slots[0].plan.RTXSSRC == 0):
		return bandwidth.VideoBudget{Rate: fastLinkRate}
	case s.twccID == 0:
		return bandwidth.VideoBudget{Rate: unmeasuredRate}
	}
	return s.client.Downlink.Video(now)
}

// allocate selects the simulcast and temporal layer of each slot.
func (s *Subscriber) allocate(now time.Duration) {
	s.allocated, s.rate = now, 0
	if s.isEmpty() {
		return
	}
	budget := s.budget(now)
	s.rate = max(budget.Rate, 1)
	s.pacer.SetRate(s.rate)
	usable := int(float64(s.rate) * (1 - budget.Loss))
	screensWant := s.collectDemands(now, usable, budget.Starting)
	allocation := s.allocator.Allocate(now, usable, s.demands)
	s.spareCopies = spareCopies(budget.Loss, s.rate, allocation.Used)
	changed := false
	for i, choice := range allocation.Choices {
		t := s.slots[choice.Slot]
		if layers := s.demands[i].Layers; choice.Layer < 0 {
			s.pause(now, t, len(layers) > 0)
		} else {
			s.play(now, t, layers[choice.Layer])
		}
		s.updateCapacity(now, t, usable, budget.Starting)
		if t.lane == bandwidth.Bulk && s.pacer.Backlog(t.lane) > reportDelayAbove {
			t.delayedUntil = now + reportDelayFor
		}
		if reason, delayed := t.pauseReason(now), now < t.delayedUntil; reason != t.reason || delayed != t.delayed {
			t.reason, t.delayed, changed = reason, delayed, true
		}
	}
	if changed {
		s.publish()
	}
	if s.twccID == 0 {
		return
	}
	wanted := int((headroom*float64(allocation.Wanted) + float64(screensWant)) / (1 - budget.Loss))
	if probe, ok := s.client.Downlink.Probe(now, wanted); ok {
		s.pacer.Start(probe)
		s.client.hurry()
	}
}

// isEmpty reports whether no slot has a track.
func (s *Subscriber) isEmpty() bool {
	for _, t := range s.slots {
		if t.occupant != nil {
			return false
		}
	}
	return true
}

// collectDemands fills s.demands, and returns how many bits per second screens could use beyond theirs.
func (s *Subscriber) collectDemands(now time.Duration, budget int, starting bool) (screensWant int) {
	s.demands, s.layers = s.demands[:0], s.layers[:0]
	for i, t := range s.slots {
		if t.occupant == nil {
			continue
		}
		begin := len(s.layers)
		t.encodings = t.encodings[:0]
		if t.canDecode(t.occupant) {
			t.encodings = fitting(t.occupant.Encodings(now, t.encodings), t.occupant.Source, t.maxHeight)
		}
		switch {
		case len(t.encodings) == 0:
		case t.occupant.Source != track.Screen:
			s.layers = appendQualities(s.layers, t.encodings, track.Camera)
		default:
			screensWant += max(t.encodings[len(t.encodings)-1].Rate(), minScreenWanted)
			if !starting || len(t.encodings) == 1 || t.wanted.Stream != 0 || now-t.occupiedAt >= startWait {
				s.layers = appendQualities(s.layers, t.encodings, track.Screen)
				adaptToScreen(s.layers[begin:], t, s.pacer.Backlog(bandwidth.Bulk), budget)
			}
		}
		s.demands = append(s.demands, bandwidth.Demand{
			Slot: i,
			// A video counts as new when its size changes, so that it gets a larger layer without delay.
			Source:   uint64(t.occupant.Key)<<32 | uint64(len(t.encodings))*uint64(min(t.maxHeight, 1)),
			Layers:   s.layers[begin:len(s.layers):len(s.layers)],
			Priority: -t.rank,
		})
	}
	return screensWant
}

// play has a slot send a layer, from its next keyframe on if it is another.
func (s *Subscriber) play(now time.Duration, t *slot, layer bandwidth.Layer) {
	for _, e := range t.encodings {
		if e.Layer == layer.Spatial {
			t.paused, t.wanted, t.temporal = false, e, layer.Temporal
			t.stream.Want(e.Stream, layer.Temporal)
		}
	}
	s.updateWanted(t)
	s.requestKeyframe(now, t)
}

// pause stops a slot's video until a later keyframe. congested is set if bandwidth is the cause.
func (s *Subscriber) pause(now time.Duration, t *slot, congested bool) {
	if congested && !t.paused {
		s.counters.Video.Pauses.Add(1)
		s.discardBacklog(t, false)
		t.pausedAt = now
	}
	t.paused, t.replay.active = congested, false
	if !congested {
		t.wanted = track.Encoding{}
	}
	t.stream.Pause()
	s.updateWanted(t)
}

// pauseReason returns what to tell the client about a slot with a track.
func (t *slot) pauseReason(now time.Duration) track.PauseReason {
	switch {
	case !t.canDecode(t.occupant):
		return track.PausedByCodec
	case t.paused && now-t.pausedAt >= reportPauseAfter:
		return track.PausedByBandwidth
	}
	return ""
}

// using returns the layers that are sent now, or will be after the next keyframe.
func (t *slot) using() track.LayerSet {
	var layers track.LayerSet
	if t.paused || t.wanted.Stream == 0 {
		return 0
	}
	layers = 1 << t.wanted.Layer
	if current, ok := t.stream.Current(); ok && current != t.wanted.Stream {
		layers |= 1 << t.sending
	}
	return layers
}

// updateWanted informs the slot's track of the layers in use.
func (s *Subscriber) updateWanted(t *slot) {
	if used := t.using(); used != t.used {
		t.used, t.usedBefore = used, t.used
		s.updateInterest()
		t.occupant.Want(s, used)
	}
}

// Budget returns the video budget in bits per second, or 0 while no slot has a track.
func (s *Subscriber) Budget() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.rate
}

// BudgetChanged applies the budget after new feedback. RTCP goroutine only.
func (s *Subscriber) BudgetChanged(now time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.rate == 0 {
		return
	}
	budget := s.budget(now)
	s.pacer.SetBurst(budget.Burst)
	s.pacer.StopUntil(budget.StoppedUntil)
	// Audio's share varies by a little all the time.
	if budget.Rate < s.rate-s.rate/16 {
		s.allocate(now) // downgrade immediately
	} else {
		s.pacer.SetRate(budget.Rate)
	}
}
