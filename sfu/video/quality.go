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
	// A video shown at a thumbnailDivisor of its height is a thumbnail, which gets the worst of equally large layers.
	thumbnailDivisor = 3

	// A screen keeps its layer until its backlog reaches screenPatience. Until then it claims at most half the budget.
	screenPatience = 1500 * time.Millisecond
	// A screen's lowest layer is sent, late if need be, as long as the budget has minScreenRate. It claims at most
	// lowestScreenPercent of the budget, and lowestScreenRate if there are better layers.
	minScreenRate       = 30_000
	lowestScreenPercent = 80
	lowestScreenRate    = 250_000
)

// fitting returns those of a source's encodings that are worth sending to a tile of the given height, 0 for any: all up
// to the first that covers it. Better encodings of the same size are included, except for a thumbnail.
func fitting(encodings []track.Encoding, maxHeight int) []track.Encoding {
	if maxHeight == 0 {
		return encodings
	}
	height := func(i int) int {
		if h := int(encodings[i].Height); h > 0 {
			return h
		}
		return assumedHeight >> (len(encodings) - 1 - i)
	}
	for i := range encodings {
		covers := 100*height(i) >= coverPercent*maxHeight
		thumbnail := height(i) >= thumbnailDivisor*maxHeight
		if thumbnail || covers && i+1 < len(encodings) && height(i+1) > height(i) {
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
