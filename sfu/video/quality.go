package video

import (
	"time"

	"hubbub/sfu/bandwidth"
	"hubbub/sfu/track"
)

const (
	// allTemporalLayers selects every temporal layer, including those not yet measured.
	allTemporalLayers = 1<<8 - 1

	// assumedHeight is that of the best layer of a codec whose frame size is not parsed. Each lower one has half.
	assumedHeight = 720
	// A layer covers a tile if it has coverPercent of the tile's height: so little upscaling does not show.
	coverPercent = 75
	// A screen's layers differ in frame rate more than in size. Shown at up to these percentages of its height, it gets only
	// the worst layer, or all but the best.
	thumbnailPercent = 33
	smallPercent     = 50

	// A screen keeps its layer until its backlog reaches screenPatience. Until then it claims at most half the budget.
	screenPatience = 2 * time.Second
	// A screen's lowest layer is sent, late if need be, as long as the budget has minScreenRate. It claims at most
	// lowestScreenPercent of the budget, and lowestScreenRate if there are better layers.
	minScreenRate       = 30_000
	lowestScreenPercent = 80
	lowestScreenRate    = 250_000
)

// fitting returns those of a source's encodings that are worth sending to a tile of the given height, 0 for any.
func fitting(encodings []track.Encoding, kind track.Source, maxHeight int) []track.Encoding {
	best := len(encodings) - 1
	if maxHeight == 0 || best < 1 {
		return encodings
	}
	height := func(i int) int {
		if h := int(encodings[i].Height); h > 0 {
			return h
		}
		return assumedHeight >> (best - i)
	}
	if kind == track.Screen {
		switch percent := 100 * maxHeight / height(best); {
		case percent <= thumbnailPercent:
			return encodings[:1]
		case percent <= smallPercent && best > 1:
			return encodings[:best]
		}
		return encodings
	}
	for i := range best {
		if 100*height(i) >= coverPercent*maxHeight && height(i+1) > height(i) {
			return encodings[:i+1]
		}
	}
	return encodings
}

// appendQualities appends a source's layer options, worst to best. The lowest simulcast layer may drop temporal layers.
// Higher camera layers do not, since a lower resolution at full frame rate is as good; for a screen, the higher
// resolution at half the frame rate is better.
func appendQualities(to []bandwidth.Layer, encodings []track.Encoding, kind track.Source) []bandwidth.Layer {
	for i, e := range encodings {
		top := e.Temporal - 1
		first := top
		switch {
		case i == 0:
			first = 0
		case kind == track.Screen:
			first = top - min(top, 1)
		}
		for temporal := first; temporal < top; temporal++ {
			to = append(to, bandwidth.Layer{Spatial: e.Layer, Temporal: temporal, Rate: e.Rates[temporal]})
		}
		to = append(to, bandwidth.Layer{Spatial: e.Layer, Temporal: allTemporalLayers, Rate: e.Rates[top]})
	}
	return to
}

// adaptToScreen lowers the rates of a screen's options. They are peak rates, which the pacer can spread out, and a
// switch or a pause costs a keyframe as large as a page.
func adaptToScreen(layers []bandwidth.Layer, t *slot, backlog time.Duration, budget int) {
	if _, live := t.stream.Current(); live && backlog < screenPatience {
		for i, claim := len(layers)-1, 0; i > 0; i-- {
			if claim == 0 && layers[i].Spatial == t.wanted.Layer && layers[i].Temporal == t.temporal {
				claim = max(budget/2, minScreenRate)
			}
			if claim > 0 {
				layers[i].Rate = min(layers[i].Rate, claim)
				claim = max(layers[i].Rate*3/4, 1)
			}
		}
	}
	if budget < minScreenRate {
		return
	}
	layers[0].Rate = min(layers[0].Rate, budget*lowestScreenPercent/100)
	if len(t.encodings) > 1 {
		layers[0].Rate = min(layers[0].Rate, lowestScreenRate)
	}
}
