package bridge

import (
	"slices"
	"sync/atomic"

	"hubbub/service/media/phone/line"
	"hubbub/sfu"
	"hubbub/sfu/codec"
	"hubbub/sfu/speech"
)

// maxGap is the longest pause, in seconds, across which a stream continues.
const maxGap = 60

// Publisher is the part of an sfu.Peer that a Microphone uses.
type Publisher interface{ Inject(sfu.Injected) }

// Microphone publishes one caller's audio, with the levels that speaker selection and speaking indicators need. Opus is
// forwarded as it is. There is no jitter buffer: the listeners have their own. The zero value is disconnected.
type Microphone struct {
	to atomic.Pointer[Publisher]

	// Confined to Receive.
	started  bool
	codec    line.Codec
	stream   int
	next     uint32 // the timestamp that continues the input
	decoder  decoder
	encoder  *codec.MonoEncoder
	detector voiceDetector
	pcm      []float32 // less than a frame
	previous []float32 // the last frame, if it was not sent
	out      sfu.Injected
}

// Connect publishes from now on, or with nil stops decoding and publishing. It is safe for concurrent use.
func (m *Microphone) Connect(to Publisher) {
	if to == nil {
		m.to.Store(nil)
	} else {
		m.to.Store(&to)
	}
}

// Receive handles a packet. It must not be called concurrently.
func (m *Microphone) Receive(p line.Packet) {
	to := m.to.Load()
	if to == nil {
		m.started = false
		return
	}
	gap := int(int32(p.Timestamp - m.next))
	if !m.started || p.Codec != m.codec || p.Stream != m.stream || max(gap, -gap) > maxGap*p.Codec.ClockRate() {
		m.restart(p)
		gap, p.Lost = 0, 0
	}
	if p.Codec == line.Opus {
		m.forward(*to, p)
		return
	}
	rate := sampleRate(p.Codec)
	if gap > 0 { // the listeners conceal what is lost
		skipped := uint32(gap*codec.Rate/p.Codec.ClockRate() + len(m.pcm)*codec.Rate/rate)
		if m.out.Timestamp += skipped; p.Lost > 0 {
			m.out.Sequence += uint16(skipped / codec.FrameSamples)
		}
		m.pcm, m.previous = m.pcm[:0], m.previous[:0]
	}
	m.next = p.Timestamp + uint32(len(p.Payload)) // a byte per tick, in G.722 too
	m.pcm = m.decoder.decode(m.pcm, p.Codec, p.Payload)
	whole := len(m.pcm) - len(m.pcm)%(rate/50)
	for frame := range slices.Chunk(m.pcm[:whole], rate/50) {
		m.transcode(*to, frame)
	}
	m.pcm = m.pcm[:copy(m.pcm, m.pcm[whole:])]
}

func (m *Microphone) restart(p line.Packet) {
	if m.encoder == nil || sampleRate(p.Codec) != sampleRate(m.codec) {
		bitrate := narrowbandBitrate
		if p.Codec == line.G722 {
			bitrate = widebandBitrate
		}
		m.encoder = codec.NewMonoEncoder(sampleRate(p.Codec), bitrate)
	}
	m.started, m.codec, m.stream = true, p.Codec, p.Stream
	m.pcm, m.previous, m.decoder = m.pcm[:0], m.previous[:0], decoder{opus: m.decoder.opus}
	m.out.Stream++
}

func (m *Microphone) forward(to Publisher, p line.Packet) {
	m.next = p.Timestamp
	if m.pcm = m.decoder.decode(m.pcm[:0], p.Codec, p.Payload); len(m.pcm) == 0 {
		return
	}
	m.out.Sequence += uint16(1 + p.Lost)
	m.out.Timestamp, m.out.Level, m.out.Payload = p.Timestamp, m.detector.observe(m.pcm), p.Payload
	to.Inject(m.out)
}

// transcode publishes a frame. Pauses are not encoded, except for the frame before speech, which has its onset.
func (m *Microphone) transcode(to Publisher, frame []float32) {
	level := m.detector.observe(frame)
	if !m.detector.isOpen() {
		m.previous = append(m.previous[:0], frame...)
		m.out.Timestamp += codec.FrameSamples
		return
	}
	if len(m.previous) > 0 {
		m.out.Timestamp -= codec.FrameSamples
		m.publish(to, m.previous, level)
		m.previous = m.previous[:0]
	}
	m.publish(to, frame, level)
}

func (m *Microphone) publish(to Publisher, frame []float32, level speech.Level) {
	m.out.Sequence++
	if payload, err := m.encoder.Encode(frame); err == nil { // otherwise the frame counts as lost
		m.out.Level, m.out.Payload = level, payload
		to.Inject(m.out)
	}
	m.out.Timestamp += codec.FrameSamples
}
