package video

import (
	"time"

	"hubbub/sfu/track"
)

const (
	// layerLinger is how long a layer stays on without a viewer. Each change may restart a browser's encoder, which costs a
	// keyframe in every layer.
	layerLinger = 4 * time.Second
	// A layer that was switched on is offered for this long, plus the RTT, even if it has sent nothing. A screen may send
	// only one frame a second.
	cameraWakeTimeout = 1500 * time.Millisecond
	screenWakeTimeout = 3 * time.Second
	// A layer that still sends this long after it was switched off is not under the server's control.
	obeyTimeout = 1500 * time.Millisecond
	// minScreenPatience covers the drop to one frame a second when a screen's content stops changing.
	minScreenPatience = 1500 * time.Millisecond
	// wakeSettling is how long the meter takes to forget the time before a layer was switched on.
	wakeSettling = (meterValues + 1) * meterInterval
)

// Layers names the layers of a source that have viewers on any node.
type Layers struct {
	Source track.Source
	// Wanted is empty if nobody watches. The publisher then sends just enough of its first layer to keep the track live.
	Wanted track.LayerSet
	// Bitrate is what the worst layer is to be fitted to, in bits per second; 0: nothing. See track.Track.SetCapacity.
	Bitrate int
}

// demand is whether the publisher has been asked for a layer. Clients may ignore that, so it says nothing about what
// arrives.
type demand struct {
	off      bool
	sending  bool          // as of the last update
	wantedAt time.Duration // when the layer last had a viewer
	usedAt   time.Duration // the same, or when it was silent while on
	offAt    time.Duration // when it was last switched off, or in standby
	wokeAt   time.Duration // when it was last switched on; 0: never
	// last describes the layer as it was when switched off. Viewers choose by it, and so switch the layer on again.
	last track.Encoding
}

// updateDemand switches layers on and off, and returns those that are on. changed is set if the publisher must be notified.
//
// A silent layer stays on while anybody watches. The publisher cannot send it at present, and it would otherwise be
// offered to viewers as if it could.
func (s *Source) updateDemand(now time.Duration) (on track.LayerSet, changed bool) {
	wanted, newest := track.LayerSet(s.wanted.Load()), s.newestPacket()
	capacity := int(s.capacity.Load())
	s.fittedTo, changed = capacity, capacity != s.fittedTo
	for _, t := range s.streams {
		if capacity > 0 && t.rank == 0 {
			wanted |= 1 << t.layer // a paused viewer resumes once it is measured to fit
		}
	}
	// The time for which a source was stopped does not count. Its viewers need a moment to return.
	restarted := now-s.updatedAt >= time.Second && s.updatedAt-s.usedAt < layerLinger
	if s.updatedAt = now; wanted != 0 || newest == 0 || restarted {
		s.usedAt = now
	}
	standby := now-s.usedAt >= layerLinger
	if standby {
		s.shedding.saved = nil
	}
	s.updateShedding(now, wanted, newest)
	for _, t := range s.streams {
		d := &t.demand
		if !d.off || standby && t.layer == 0 {
			d.offAt = now
		} else if t.meter.receivedAt > d.offAt+obeyTimeout && !t.isSending(newest) {
			d.last = track.Encoding{} // it has stopped for a reason of its own
		}
		if wanted.Has(t.layer) || !d.off && (restarted || !t.isSending(newest)) || d.off && d.last.Stream == 0 {
			d.usedAt = now
		}
		if t == s.shedding.saved {
			d.usedAt = now
		}
		switch off := standby || now-d.usedAt >= layerLinger || s.shedding.sheds(t); {
		case off == d.off:
		case off:
			d.last = track.Encoding{}
			if t.isSending(newest) {
				d.last = t.encoding(now)
			}
			d.off, changed = true, true
		default:
			d.off, d.wokeAt, changed = false, now, true
		}
		if !d.off {
			on |= 1 << t.layer
		}
	}
	return on, changed
}

// newestPacket returns when the source's last packet arrived, or 0.
func (s *Source) newestPacket() (newest time.Duration) {
	for _, t := range s.streams {
		newest = max(newest, t.meter.receivedAt)
	}
	return newest
}

// isSending reports whether the layer keeps up with the source's newest packet.
func (t *stream) isSending(newest time.Duration) bool {
	patience := t.meter.patience(t.assumedRate())
	if t.source.plan.Kind == track.Screen {
		patience = max(patience, minScreenPatience)
	}
	return t.ssrc != 0 && t.meter.receivedAt != 0 && newest-t.meter.receivedAt <= patience
}

// isDormant reports whether the layer is switched off or about to start, so that it counts as available though it may
// be silent.
func (t *stream) isDormant(now time.Duration) bool {
	d, timeout := &t.demand, cameraWakeTimeout
	if t.source.plan.Kind == track.Screen {
		timeout = screenWakeTimeout
	}
	return d.last.Stream != 0 && (d.off || now-d.wokeAt < timeout+t.source.receiver.client.RoundTrip())
}

// awaitsWaking reports whether the layer is about to start, which it does with a keyframe. Chromium answers a PLI for
// any layer with a keyframe in all.
func (t *stream) awaitsWaking(now time.Duration) bool {
	return t.isDormant(now) && t.meter.receivedAt < t.demand.wokeAt && !t.isSending(now)
}
