package video

import (
	"cmp"
	"slices"
	"time"

	"hubbub/sfu/track"
)

// assumedRate is the bitrate assumed for a non-simulcast source until measured. It fits the initial bandwidth estimate,
// so new video starts immediately.
const assumedRate = 250_000

// rankAfter is how long after a keyframe the sizes of a source's layers are taken to belong together.
const rankAfter = 500 * time.Millisecond

// assumedRates are the bitrates assumed for simulcast layers until measured, typical of 180p, 360p and 720p in
// browsers.
var assumedRates = [track.MaxLayers]int{150_000, 500_000, 1_500_000}

// Encodings implements track.Upstream.
func (s *Source) Encodings(now time.Duration, to []track.Encoding) []track.Encoding {
	s.receiver.mu.Lock()
	defer s.receiver.mu.Unlock()
	begin, newest, current := len(to), s.newestPacket(), now-s.busyAt >= rankAfter
	for _, t := range s.streams {
		if sending := t.isSending(newest); (sending || t.isDormant(now)) && !s.shedding.hides(t) {
			to = append(to, t.encoding(now))
			current = current && sending
		}
	}
	encodings := to[begin:]
	slices.SortFunc(encodings, func(a, b track.Encoding) int {
		return cmp.Compare(s.streams[a.Layer].rank, s.streams[b.Layer].rank)
	})
	if current {
		s.rank(encodings)
	}
	// The allocator needs rising rates, but they were measured at different times, and an idle screen costs next to nothing
	// in any layer.
	for i := len(encodings) - 2; i >= 0; i-- {
		if better := max(encodings[i+1].Rate(), len(encodings)); encodings[i].Rate() >= better {
			encodings[i].Scale(better - 1)
		}
	}
	return to
}

// rank sorts layers that are being sent at the same time, worst first, and remembers that order for when some are off. They
// must be in the order of their present ranks.
func (s *Source) rank(encodings []track.Encoding) {
	var ranks [track.MaxLayers]uint8
	for i, e := range encodings {
		ranks[i] = s.streams[e.Layer].rank
	}
	sized := !slices.ContainsFunc(encodings, func(e track.Encoding) bool { return e.Height == 0 })
	slices.SortStableFunc(encodings, func(a, b track.Encoding) int {
		switch {
		case sized && a.Height != b.Height:
			return cmp.Compare(a.Height, b.Height)
		case sized && s.plan.Kind == track.Screen:
			return cmp.Compare(a.Layer, b.Layer)
		}
		return cmp.Compare(a.Rate(), b.Rate())
	})
	for i, e := range encodings {
		s.streams[e.Layer].rank = ranks[i]
	}
}

// encoding describes the layer as it is when switched on.
func (t *stream) encoding(now time.Duration) track.Encoding {
	e := track.Encoding{Stream: t.id, Layer: t.layer, Width: t.width, Height: t.height}
	e.Rates, e.Temporal = t.meter.rates(t.assumedRate())
	// The median of a screen's rate follows its bursts, and would count keyframes.
	if peak := t.meter.peakRate(); t.source.plan.Kind == track.Screen && (t.meter.measured() || peak > e.Rate()) {
		e.Scale(max(peak, 1))
	}
	d := &t.demand
	if d.last.Stream != 0 && (d.off || now-d.wokeAt < wakeSettling) &&
		(!t.meter.measured() || d.last.Rate() > e.Rate()) {
		e.Rates, e.Temporal = d.last.Rates, d.last.Temporal
	}
	return e
}

// assumedRate returns the layer's bitrate until it is measured.
func (t *stream) assumedRate() int {
	if len(t.source.streams) > 1 {
		return assumedRates[t.layer]
	}
	return assumedRate
}
