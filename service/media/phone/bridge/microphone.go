package bridge

import (
	"slices"
	"sync/atomic"

	"hubbub/service/media/phone/line"
	"hubbub/sfu"
	"hubbub/sfu/codec"
	"hubbub/sfu/meter"
	"hubbub/sfu/speech"
)

const (
	// maxGap is the longest pause, in seconds, across which a stream continues.
	maxGap        = 60
	maxLostInTone = 2 // packets
)

// Publisher is the part of an sfu.Peer that a Microphone uses.
type Publisher interface{ Inject(sfu.Injected) }

// Microphone publishes one caller's audio, with the levels that speaker selection and speaking indicators need. Opus is
// forwarded as it is. There is no jitter buffer: the listeners have their own. Keys that arrive as tones are kept
// out of the room. The zero value is disconnected.
type Microphone struct {
	// OnKey gets the keys that arrive as tones, also while disconnected. It may be nil, and must not block.
	OnKey func(key byte)

	to atomic.Pointer[Publisher]

	// Confined to Receive.
	started   bool
	connected bool
	codec     line.Codec
	stream    int
	next      uint32 // the timestamp that continues the input
	decoder   decoder
	encoder   *codec.MonoEncoder
	detector  meter.Detector
	tones     toneDetector
	pcm       []float32 // less than a frame
	previous  []float32 // the last frame, if it was not sent
	out       sfu.Injected
	// A frame or Opus packet that may have the onset of a tone waits for the next, which shows whether it is one.
	onset       []float32
	onsetPacket sfu.Injected // if it has a payload
}

// Connect publishes from now on, or with nil stops publishing. It is safe for concurrent use.
func (m *Microphone) Connect(to Publisher) {
	if to == nil {
		m.to.Store(nil)
	} else {
		m.to.Store(&to)
	}
}

// Receive handles a packet. It must not be called concurrently.
func (m *Microphone) Receive(p line.Packet) {
	var to Publisher
	if connected := m.to.Load(); connected != nil {
		to = *connected
	}
	gap := int(int32(p.Timestamp - m.next))
	if !m.started || p.Codec != m.codec || p.Stream != m.stream || max(gap, -gap) > maxGap*p.Codec.ClockRate() {
		m.restart(p)
		gap, p.Lost = 0, 0
	}
	if to != nil && !m.connected {
		m.previous = m.previous[:0]
		m.out.Stream++
	}
	m.connected = to != nil
	// A tone continues across a lost packet or two, but not across a pause in which the phone sends nothing.
	if gap > 0 && (p.Lost == 0 || p.Lost > maxLostInTone) {
		m.tones.pause()
	}
	if p.Codec == line.Opus {
		m.forward(to, p)
		return
	}
	rate := sampleRate(p.Codec)
	if gap > 0 { // the listeners conceal what is lost
		skipped := uint32(gap*codec.Rate/p.Codec.ClockRate() + (len(m.onset)+len(m.pcm))*codec.Rate/rate)
		if m.out.Timestamp += skipped; p.Lost > 0 {
			m.out.Sequence += uint16(skipped / codec.FrameSamples)
		}
		m.pcm, m.previous, m.onset = m.pcm[:0], m.previous[:0], m.onset[:0]
	}
	m.next = p.Timestamp + uint32(len(p.Payload)) // a byte per tick, in G.722 too
	m.pcm = m.decoder.decode(m.pcm, p.Codec, p.Payload)
	whole := len(m.pcm) - len(m.pcm)%(rate/50)
	for frame := range slices.Chunk(m.pcm[:whole], rate/50) {
		m.filter(to, frame)
	}
	m.pcm = m.pcm[:copy(m.pcm, m.pcm[whole:])]
}

// filter publishes a frame without its tones. to may be nil.
func (m *Microphone) filter(to Publisher, frame []float32) {
	if m.tones.observe(frame, m.press) {
		clear(m.onset)
		clear(frame)
	}
	if to != nil && len(m.onset) > 0 {
		m.transcode(to, m.onset)
	}
	switch m.onset = m.onset[:0]; {
	case to == nil:
	case m.tones.mayBegin(frame):
		m.onset = append(m.onset, frame...)
	default:
		m.transcode(to, frame)
	}
}

func (m *Microphone) press(key byte) {
	if m.OnKey != nil {
		m.OnKey(key)
	}
}

func (m *Microphone) restart(p line.Packet) {
	if rate := sampleRate(p.Codec); !m.started || rate != sampleRate(m.codec) {
		m.encoder, m.tones = nil, newToneDetector(rate)
	}
	m.started, m.codec, m.stream = true, p.Codec, p.Stream
	m.pcm, m.previous, m.decoder = m.pcm[:0], m.previous[:0], decoder{opus: m.decoder.opus}
	m.onset, m.onsetPacket.Payload = m.onset[:0], nil
	m.out.Stream++
}

// forward handles an Opus packet. to may be nil.
func (m *Microphone) forward(to Publisher, p line.Packet) {
	isFirst := len(m.pcm) == 0 // its start is silent, because of the codec's delay
	m.pcm = m.decoder.decode(m.pcm[:0], p.Codec, p.Payload)
	m.next = p.Timestamp + uint32(len(m.pcm)*codec.Rate/sampleRate(p.Codec))
	waiting := m.onsetPacket
	m.onsetPacket.Payload = nil
	if len(m.pcm) == 0 || m.tones.observe(m.pcm, m.press) || to == nil {
		return
	}
	if waiting.Payload != nil && p.Lost == 0 {
		to.Inject(waiting)
	}
	m.out.Sequence += uint16(1 + p.Lost)
	m.out.Timestamp, m.out.Level, m.out.Payload = p.Timestamp, m.detector.Observe(m.pcm), p.Payload
	if !isFirst && m.tones.mayBegin(m.pcm) {
		m.onsetPacket = m.out
		m.onsetPacket.Payload = slices.Clone(p.Payload)
		return
	}
	to.Inject(m.out)
}

// transcode publishes a frame. Pauses are not encoded, except for the frame before speech, which has its onset.
func (m *Microphone) transcode(to Publisher, frame []float32) {
	level := m.detector.Observe(frame)
	if !m.detector.IsOpen() {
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
	if m.encoder == nil {
		bitrate := narrowbandBitrate
		if m.codec == line.G722 {
			bitrate = widebandBitrate
		}
		m.encoder = codec.NewMonoEncoder(sampleRate(m.codec), bitrate)
	}
	m.out.Sequence++
	if payload, err := m.encoder.Encode(frame); err == nil { // otherwise the frame counts as lost
		m.out.Level, m.out.Payload = level, payload
		to.Inject(m.out)
	}
	m.out.Timestamp += codec.FrameSamples
}
