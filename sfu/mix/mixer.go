// Package mix decodes and mixes the audio of a room's speakers. It has no clock and does no I/O: the caller pushes
// packets as they arrive and takes one [Frame] every 20 ms.
//
// Each source has its own decoder and jitter buffer, with loss concealment and correction of clock drift. A Frame has
// each source's PCM separately, so that one Mixer can serve several outputs, such as the whole mix and a mix without
// one speaker. An [Output] sums, limits and encodes them.
package mix

import (
	"slices"

	"hubbub/sfu/codec"
	"hubbub/sfu/track"
)

const (
	// maxSources limits the decoders of a Mixer. A new source replaces the one that has been idle longest.
	maxSources = 16
	// forgetAfter is the number of idle frames after which a source's decoder is freed: 30 s.
	forgetAfter = 1500
)

// Source identifies one audio track of a participant.
type Source struct {
	Participant string
	CSRC        uint32
	Kind        track.Source
}

// Packet is an Opus packet of a source.
type Packet struct {
	Source Source
	// Stream changes whenever Number and Timestamp start over. It is never 0.
	Stream uint64
	// Number counts the packets of the stream. A gap in it is loss; a gap only in Timestamp is a pause.
	Number    int64
	Timestamp uint32
	Payload   []byte
}

// Voice is 20 ms of one source.
type Voice struct {
	Source Source
	PCM    []float32 // of length codec.FrameSize
	Stereo bool      // the channels may differ
}

// Frame has the sources that sound during 20 ms. It is empty in silence.
type Frame []Voice

// Mixer turns the packets of several sources into frames. It is not safe for concurrent use.
type Mixer struct {
	newDecoder func() codec.Decoder
	buffers    []*jitterBuffer
	frame      Frame
}

// New returns a Mixer without sources.
func New(newDecoder func() codec.Decoder) *Mixer { return &Mixer{newDecoder: newDecoder} }

// Push adds a packet. It copies the payload.
func (m *Mixer) Push(p Packet) {
	if i := slices.IndexFunc(m.buffers, func(b *jitterBuffer) bool { return b.source == p.Source }); i >= 0 {
		m.buffers[i].push(p)
		return
	}
	if len(m.buffers) == maxSources {
		oldest := slices.MaxFunc(m.buffers, func(a, b *jitterBuffer) int { return a.idle - b.idle })
		if oldest.idle == 0 {
			return
		}
		m.buffers = slices.DeleteFunc(m.buffers, func(b *jitterBuffer) bool { return b == oldest })
	}
	b := &jitterBuffer{source: p.Source, decoder: m.newDecoder()}
	m.buffers = append(m.buffers, b)
	b.push(p)
}

// Next returns the next frame, which is valid until the next call.
func (m *Mixer) Next() Frame {
	m.frame = m.frame[:0]
	for _, b := range m.buffers {
		if pcm := b.next(); pcm != nil {
			m.frame = append(m.frame, Voice{Source: b.source, PCM: pcm, Stereo: b.decoder.Stereo()})
		}
	}
	m.buffers = slices.DeleteFunc(m.buffers, func(b *jitterBuffer) bool { return b.idle >= forgetAfter })
	return m.frame
}
