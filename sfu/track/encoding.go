package track

// MaxLayers is the maximum number of simulcast layers per source.
const MaxLayers = 3

// LayerSet is a bit set of simulcast layers, numbered as in the publisher's offer.
type LayerSet uint8

// Has reports whether a layer is in the set.
func (s LayerSet) Has(layer uint8) bool { return s>>layer&1 != 0 }

// Indexes returns the layers in ascending order. The result is not nil.
func (s LayerSet) Indexes() []int {
	indexes := []int{}
	for layer := range uint8(MaxLayers) {
		if s.Has(layer) {
			indexes = append(indexes, int(layer))
		}
	}
	return indexes
}

// MaxTemporalLayers is the number of temporal layers distinguished; higher ones count as the last. WebRTC encoders use
// at most three (L1T3).
const MaxTemporalLayers = 4

// Encoding describes one simulcast layer, as measured over about the last second.
type Encoding struct {
	Stream        uint64 // stream ID, as in video.Packet.Source
	Layer         uint8  // as in LayerSet
	Width, Height uint16 // of the last keyframe; 0 if the codec does not expose it
	Temporal      uint8  // number of temporal layers, at least 1
	// Rates is the cumulative bitrate (UDP payload, bits per second) up to each temporal layer.
	// For a screen it is the recent peak.
	Rates [MaxTemporalLayers]int
}

// Rate returns the bitrate with all temporal layers.
func (e *Encoding) Rate() int { return e.Rates[MaxTemporalLayers-1] }

// Scale sets the bitrate, and keeps the temporal layers' shares of it.
func (e *Encoding) Scale(rate int) {
	all := int64(e.Rate())
	for i, part := range e.Rates {
		if e.Rates[i] = rate; all > 0 {
			e.Rates[i] = int(int64(rate) * int64(part) / all)
		}
	}
}
