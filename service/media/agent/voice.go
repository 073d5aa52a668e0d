package agent

import (
	"hubbub/sfu"
	"hubbub/sfu/codec"
	"hubbub/sfu/codec/resample"
	"hubbub/sfu/meter"
)

const (
	// patience is the number of ticks after its last frame for which an agent counts as still sending. Its audio may be
	// that late, and is then caught up on: the listeners have jitter buffers.
	patience = 3
	wideband = 16_000 // Hz
	// The bitrates of Opus, in bit/s. Both are within every room's cap.
	widebandBitrate, fullbandBitrate = 24_000, 32_000
)

// voice plays an agent's queued PCM into a room in real time. It has no clock: the caller ticks it every 20 ms.
type voice struct {
	queue   []byte
	played  int  // bytes
	refused bool // the audio is not PCM, and nothing more is played

	frameBytes int
	inject     func(sfu.Injected)
	guard      noiseGuard
	resampler  *resample.Stream
	encoder    *codec.MonoEncoder
	in, out    []float32

	playing            bool
	now, next, addedAt int // ticks: the current one, that of the next packet, and that of the last add
	sequence           uint16
}

func newVoice(rate int, inject func(sfu.Injected)) *voice {
	opusRate, bitrate := codec.Rate, fullbandBitrate
	if rate <= wideband {
		opusRate, bitrate = wideband, widebandBitrate
	}
	return &voice{
		frameBytes: rate / framesPerSecond * sampleBytes, inject: inject,
		resampler: resample.NewStream(rate, opusRate), encoder: codec.NewMonoEncoder(opusRate, bitrate),
	}
}

// add queues whole samples.
func (v *voice) add(pcm []byte) {
	if len(pcm) > 0 {
		v.queue, v.addedAt = append(v.queue, pcm...), v.now
	}
}

// tick sends the packets that are due, and reports whether the queue has just been played to its end.
func (v *voice) tick() (finished bool) {
	v.now++
	if !v.playing && len(v.queue) == 0 {
		return false
	}
	if !v.playing || v.now-v.next > patience { // after a pause, or an agent that sends slower than real time
		v.playing, v.next = true, max(v.next, v.now)
	}
	for v.next <= v.now && len(v.queue) >= v.frameBytes {
		v.send(v.take(v.frameBytes))
	}
	if v.next > v.now || v.now-v.addedAt <= patience {
		return false
	}
	// The filters and the codec hold back less than half a frame, which silence flushes.
	rest := len(v.queue)
	if v.send(v.take(rest)); rest > v.frameBytes/2 {
		v.send(nil)
	}
	v.queue, v.playing = nil, false
	return !v.refused
}

// clear fades out within one packet, and returns the number of bytes that were queued.
func (v *voice) clear() (cleared int) {
	if v.playing {
		fade := appendSamples(v.in[:0], v.queue[:min(len(v.queue), v.frameBytes/2)])
		for i := range fade {
			fade[i] *= 1 - float32(i)/float32(len(fade))
		}
		v.send(fade)
	}
	cleared, v.queue, v.playing = len(v.queue), nil, false
	return cleared
}

// take removes bytes from the queue, and returns their samples.
func (v *voice) take(bytes int) []float32 {
	v.in = appendSamples(v.in[:0], v.queue[:bytes])
	v.queue, v.played = v.queue[bytes:], v.played+bytes
	return v.in
}

// send publishes one packet, padded with silence.
func (v *voice) send(samples []float32) {
	v.next++
	if v.refused = v.refused || v.guard.rejects(samples); v.refused {
		return
	}
	samples = append(samples, make([]float32, v.frameBytes/sampleBytes-len(samples))...)
	v.out = v.resampler.Append(v.out[:0], samples)
	v.sequence++
	if payload, err := v.encoder.Encode(v.out); err == nil { // otherwise the packet counts as lost
		v.inject(sfu.Injected{
			Stream: 1, Sequence: v.sequence, Timestamp: uint32(v.next * codec.FrameSamples),
			Level: meter.Level(v.out), Payload: payload,
		})
	}
}
