package video

import (
	"slices"
	"time"

	"hubbub/sfu/track"
)

const (
	// Lower layers are shed for minShedding. That doubles, up to maxShedding, whenever it is needed again as soon.
	minShedding = 2 * time.Minute
	maxShedding = 16 * time.Minute
	// recentlyWanted covers the moment in which viewers leave a layer that has stopped.
	recentlyWanted = 500 * time.Millisecond
)

// shedding switches off a screen's lower layers to save a better one. libwebrtc serves the lowest layer first, and
// suspends those for which the uplink then has too little (simulcast_rate_allocator.cc), whereas a lone layer adapts. One
// slow viewer would thus take the picture from all others. With shedding, that viewer gets their layer, late.
type shedding struct {
	saved        *stream // nil: nothing is shed
	since, until time.Duration
	span         time.Duration
}

// updateShedding starts shedding when a watched layer stops while a lower one continues, and ends it when it is over or has
// not brought the layer back.
func (s *Source) updateShedding(now time.Duration, wanted track.LayerSet, newest time.Duration) {
	h := &s.shedding
	if h.saved != nil && (now >= h.until || h.saved.meter.receivedAt < h.since && !h.saved.isDormant(now)) {
		h.saved, h.until = nil, now
	}
	for _, t := range s.streams {
		d, sending := &t.demand, t.isSending(newest)
		if wanted.Has(t.layer) {
			d.wantedAt = now
		}
		stopped := d.sending && !sending && !d.off && d.wantedAt > 0 && now-d.wantedAt <= recentlyWanted
		d.sending = sending
		displaces := func(lower *stream) bool { return lower.rank < t.rank && !lower.demand.off && lower.isSending(newest) }
		if !stopped || s.plan.Kind != track.Screen || !slices.ContainsFunc(s.streams, displaces) {
			continue
		}
		span := minShedding
		if now-h.until < h.span {
			span = min(2*h.span, maxShedding)
		}
		*h = shedding{saved: t, since: now, until: now + span, span: span}
		d.last, d.wokeAt = t.encoding(now), now
	}
}

// sheds reports whether a layer is switched off although it may have viewers.
func (h *shedding) sheds(t *stream) bool { return h.saved != nil && t.rank < h.saved.rank }

// hides reports whether viewers must leave a shed layer: the saved one is back, and the publisher has obeyed.
func (h *shedding) hides(t *stream) bool {
	return h.sheds(t) && h.saved.meter.receivedAt >= h.since && t.meter.receivedAt < h.since+obeyTimeout
}
