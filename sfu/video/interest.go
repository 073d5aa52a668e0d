package video

import (
	"sync/atomic"

	"hubbub/sfu/track"
)

// interest is a Bloom filter of the track layers that a subscriber uses. Most packets of a meeting are of no use to a
// given subscriber, and it rejects them without taking the subscriber's lock.
type interest [4]atomic.Uint64

func interestBit(c *track.Track, layer uint8) (word, mask uint64) {
	bit := (uint64(c.Key)*track.MaxLayers + uint64(layer)) % uint64(64*len(interest{}))
	return bit / 64, 1 << (bit % 64)
}

func (f *interest) mayWant(p *Packet) bool {
	word, mask := interestBit(p.Track, p.Layer)
	return f[word].Load()&mask != 0
}

// updateInterest rebuilds the filter. It includes a slot's previous layers, whose lost packets may still arrive.
func (s *Subscriber) updateInterest() {
	var words [len(interest{})]uint64
	for _, t := range s.slots {
		for layer := range uint8(track.MaxLayers) {
			if t.occupant != nil && (t.used | t.usedBefore).Has(layer) {
				word, mask := interestBit(t.occupant, layer)
				words[word] |= mask
			}
		}
	}
	for i, word := range words {
		s.interest[i].Store(word)
	}
}
