package sfu

import (
	"math"
	"slices"

	"hubbub/sfu/audio"
	"hubbub/sfu/codec"
	"hubbub/sfu/mix"
	"hubbub/sfu/opus"
	"hubbub/sfu/speech"
	"hubbub/sfu/track"
	"hubbub/sfu/wire"
)

// speakerLevel, in -dBov, is the level above which a voice is named as a speaker. Clients start their speaking indicator
// at the same level.
const speakerLevel = 45

// mixPacker joins the last three frames of a mix into the packet for one phase of the listeners.
type mixPacker struct {
	stream uint64
	count  int
	frames [audio.MixPhases]mixFrame // by count
	// audibleAt is count at each phase's last packet with audio.
	audibleAt [audio.MixPhases]int
	scratch   [wire.MaxPayload]byte
}

// mixFrame is 20 ms of the mix.
type mixFrame struct {
	packet       []byte
	speakers     []uint32
	contributors []string
	attenuation  uint8 // of the loudest speaker
}

func (p *mixPacker) add(packet []byte, voices mix.Frame) {
	f := &p.frames[p.count%audio.MixPhases]
	p.count++
	f.packet, f.speakers, f.contributors, f.attenuation = append(f.packet[:0], packet...), f.speakers[:0],
		f.contributors[:0], math.MaxInt8
	for _, v := range voices {
		f.contributors = append(f.contributors, v.Source.Participant)
		if attenuation := attenuationOf(v.PCM); v.Source.Kind == track.Microphone && attenuation <= speakerLevel {
			f.speakers, f.attenuation = append(f.speakers, v.Source.CSRC), min(f.attenuation, attenuation)
		}
	}
}

// attenuationOf returns the level of the left channel in -dBov.
func attenuationOf(pcm []float32) uint8 {
	var squares float32
	for i := 0; i < len(pcm); i += codec.Channels {
		squares += pcm[i] * pcm[i]
	}
	return uint8(min(max(-10*math.Log10(float64(squares)/codec.FrameSamples), 0), math.MaxInt8))
}

func (p *mixPacker) hasAudio() bool {
	return p.count >= audio.MixPhases &&
		slices.ContainsFunc(p.frames[:], func(f mixFrame) bool { return string(f.packet) != codec.Silence })
}

// pack returns the Mix that ends with the last frame.
func (p *mixPacker) pack() *audio.Mix {
	m := audio.NewMix()
	m.Phase, m.Stream, m.Level = p.count%audio.MixPhases, p.stream,
		speech.Level{Present: true, Attenuation: math.MaxInt8}
	if !p.hasAudio() {
		return m
	}
	m.Marker, p.audibleAt[m.Phase] = p.audibleAt[m.Phase] != p.count-audio.MixPhases, p.count
	for n := p.count - audio.MixPhases; n < p.count; n++ {
		f := &p.frames[n%audio.MixPhases]
		m.Speakers, m.Contributors = appendMissing(m.Speakers, f.speakers),
			appendMissing(m.Contributors, f.contributors)
		m.Level.Attenuation = min(m.Level.Attenuation, f.attenuation)
		if len(m.Packets) > 0 && p.extend(&m.Packets[len(m.Packets)-1], f.packet) {
			continue
		}
		m.Packets = slices.Grow(m.Packets, 1)[:len(m.Packets)+1] // reuses the payload's buffer
		last := &m.Packets[len(m.Packets)-1]
		*last = audio.MixPacket{
			Timestamp: uint32(n * codec.FrameSamples),
			Duration:  codec.FrameSamples,
			Payload:   append(last.Payload[:0], f.packet...),
		}
	}
	m.Speakers = m.Speakers[:min(len(m.Speakers), maxCSRCs)]
	m.Level.Voice = len(m.Speakers) > 0
	return m
}

// extend appends a frame to a packet, unless their Opus configurations differ.
func (p *mixPacker) extend(to *audio.MixPacket, frame []byte) bool {
	first, firstOK := opus.Parse(to.Payload)
	second, secondOK := opus.Parse(frame)
	if !firstOK || !secondOK {
		return false
	}
	merged, ok := opus.AppendMerged(p.scratch[:0], &first, &second)
	if ok {
		to.Payload, to.Duration = append(to.Payload[:0], merged...), to.Duration+codec.FrameSamples
	}
	return ok
}

func appendMissing[T comparable](to, items []T) []T {
	for _, item := range items {
		if !slices.Contains(to, item) {
			to = append(to, item)
		}
	}
	return to
}
