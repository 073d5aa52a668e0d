package mix

import (
	"cmp"
	"slices"

	"hubbub/sfu/codec"
	"hubbub/sfu/opus"
)

// Delay is the typical time from a packet's arrival to the frame that has its audio.
const Delay = startAfter*codec.FrameDuration + codec.FrameDuration/2

// Durations are in samples per channel, unless they count frames.
const (
	millisecond = codec.Rate / 1000

	// startAfter is the number of frames that the first packet of a talk spurt waits for later ones.
	startAfter = 2
	// maxConcealed is the number of consecutive concealed frames after which a source counts as paused.
	maxConcealed = 5
	// A backlog above maxBuffered, as after a network outage, is dropped down to targetReserve.
	maxBuffered = 400 * millisecond
	maxPackets  = 64

	// The reserve is the audio left in the buffer after a frame is taken. Its minimum over driftWindow frames is kept
	// within driftTolerance of targetReserve, which adapts the delay to both jitter and clock drift.
	targetReserve  = 30 * millisecond
	driftTolerance = 12 * millisecond
	driftWindow    = 50
	// gentleStep, per frame, changes the pitch by 0.2 %, which is inaudible and several times the error of a sound
	// card's clock. fastStep, 1 %, is for errors above fastAbove.
	gentleStep = 2
	fastStep   = 10
	fastAbove  = 40 * millisecond
)

// queued is a packet that waits to be decoded.
type queued struct {
	number    int64
	timestamp uint32
	duration  int
	payload   []byte
}

// jitterBuffer plays one source. Packets are ordered by number. Timestamps only give the length of short gaps, so a
// sender whose clock stalls or jumps is still heard.
type jitterBuffer struct {
	source  Source
	decoder codec.Decoder

	stream, previous uint64
	queue            []queued
	spare            [][]byte // payload buffers for reuse
	started          bool     // a packet of the stream has been played
	last             int64    // its number
	timestamp        uint32   // of the audio that follows pcm

	playing   bool
	waited    int // frames since a packet arrived while not playing
	idle      int // frames without audio or packets
	concealed int // consecutive concealed frames
	pcm       []float32
	out       [codec.FrameSize]float32

	frames, minReserve int // of the current drift window
	surplus            int // audio still to be skipped, or added if negative
}

func (b *jitterBuffer) push(p Packet) {
	parsed, ok := opus.Parse(p.Payload)
	if !ok || p.Stream == b.previous {
		return
	}
	if p.Stream != b.stream {
		b.previous, b.stream = b.stream, p.Stream
		b.discard(len(b.queue))
		b.started = false
		b.pause()
	}
	i, duplicate := slices.BinarySearchFunc(b.queue, p.Number,
		func(q queued, number int64) int { return cmp.Compare(q.number, number) })
	if duplicate || b.started && p.Number <= b.last {
		return
	}
	var payload []byte
	if n := len(b.spare); n > 0 {
		payload, b.spare = b.spare[n-1], b.spare[:n-1]
	}
	b.queue = slices.Insert(b.queue, i,
		queued{p.Number, p.Timestamp, int(parsed.Duration()), append(payload[:0], p.Payload...)})
	b.idle = 0
	if len(b.queue) > maxPackets || b.buffered() > maxBuffered {
		b.skipBacklog()
	}
}

// discard removes the n oldest packets.
func (b *jitterBuffer) discard(n int) {
	for _, q := range b.queue[:n] {
		b.spare = append(b.spare, q.payload)
		b.started, b.last = true, q.number
	}
	b.queue = slices.Delete(b.queue, 0, n)
}

func (b *jitterBuffer) skipBacklog() {
	for len(b.queue) > 1 && b.buffered()-b.queue[0].duration >= targetReserve+codec.FrameSamples {
		b.discard(1)
	}
	b.timestamp, b.frames, b.surplus = b.queue[0].timestamp, 0, 0
}

func (b *jitterBuffer) buffered() int {
	samples := len(b.pcm) / codec.Channels
	for _, q := range b.queue {
		samples += q.duration
	}
	return samples
}

func (b *jitterBuffer) pause() {
	b.playing, b.waited, b.concealed, b.pcm, b.frames, b.surplus = false, 0, 0, b.pcm[:0], 0, 0
}

// next returns the next frame, or nil while the source is paused.
func (b *jitterBuffer) next() []float32 {
	if b.playing && len(b.queue) == 0 && b.concealed >= maxConcealed {
		b.pause()
	}
	if !b.playing {
		if len(b.queue) == 0 {
			b.idle++
			return nil
		}
		if b.waited++; b.waited <= startAfter {
			return nil
		}
		b.playing, b.timestamp = true, b.queue[0].timestamp
	}
	size := (codec.FrameSamples + b.driftStep()) * codec.Channels
	for len(b.pcm) < size {
		b.decode()
	}
	resample(b.out[:], b.pcm[:size])
	b.pcm = b.pcm[:copy(b.pcm, b.pcm[size:])]
	b.measureReserve()
	return b.out[:]
}

// decode appends to pcm: the next packet, or a concealed frame if that is not due or has not arrived. A packet that
// arrives after its concealment is still played, which lengthens the delay until the drift correction shortens it.
func (b *jitterBuffer) decode() {
	if len(b.queue) == 0 {
		b.conceal(nil)
		return
	}
	head := b.queue[0]
	gap := int(int32(head.timestamp - b.timestamp))
	if gap >= codec.FrameSamples && gap <= maxBuffered && b.concealed < maxConcealed+startAfter {
		var fec []byte
		if gap < 2*codec.FrameSamples && head.number > b.last+1 {
			fec = head.payload
		}
		b.conceal(fec)
		return
	}
	var err error
	b.pcm, err = b.decoder.Decode(b.pcm, head.payload)
	b.discard(1)
	if err != nil {
		b.timestamp = head.timestamp
		b.conceal(nil)
		return
	}
	b.timestamp, b.concealed = head.timestamp+uint32(head.duration), 0
}

func (b *jitterBuffer) conceal(next []byte) {
	var err error
	if b.pcm, err = b.decoder.Conceal(b.pcm, next); err != nil {
		b.pcm = append(b.pcm, make([]float32, codec.FrameSize)...)
	}
	b.timestamp += codec.FrameSamples
	b.concealed++
}

// driftStep returns how many samples more than a frame to play in this one.
func (b *jitterBuffer) driftStep() int {
	limit := gentleStep
	if b.surplus > fastAbove {
		limit = fastStep
	}
	step := min(max(b.surplus, -limit), limit)
	b.surplus -= step
	return step
}

func (b *jitterBuffer) measureReserve() {
	if reserve := b.buffered(); b.frames == 0 || reserve < b.minReserve {
		b.minReserve = reserve
	}
	if b.frames++; b.frames < driftWindow {
		return
	}
	b.frames, b.surplus = 0, b.minReserve-targetReserve
	if max(b.surplus, -b.surplus) <= driftTolerance {
		b.surplus = 0
	}
}

// resample stretches in to the length of out, by Catmull-Rom interpolation.
func resample(out, in []float32) {
	if len(in) == len(out) {
		copy(out, in)
		return
	}
	from, to := len(in)/codec.Channels, len(out)/codec.Channels
	for i := range to {
		at, t := i*from/to, float32(i*from%to)/float32(to)
		for c := range codec.Channels {
			sample := func(offset int) float32 { return in[min(max(at+offset, 0), from-1)*codec.Channels+c] }
			p0, p1, p2, p3 := sample(-1), sample(0), sample(1), sample(2)
			out[i*codec.Channels+c] = p1 + t/2*(p2-p0+t*(2*p0-5*p1+4*p2-p3+t*(3*(p1-p2)+p3-p0)))
		}
	}
}
