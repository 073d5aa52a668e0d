// Package codec decodes and encodes Opus without cgo. It is the only package that imports the codec library, and it
// turns the library's panics into errors.
//
// Audio is float32 PCM with a nominal range of -1 to 1. Except for MonoDecoder and MonoEncoder, it is interleaved stereo
// at 48 kHz.
package codec

import (
	"errors"
	"fmt"
	"time"
)

// The PCM format.
const (
	Rate     = 48_000
	Channels = 2
	// FrameDuration is the duration of an encoded packet. FrameSamples is the same in samples per channel.
	FrameDuration = 20 * time.Millisecond
	FrameSamples  = Rate / 50
	// FrameSize is the length of a frame's PCM.
	FrameSize = FrameSamples * Channels
)

// Silence is a packet of one silent frame, as libopus encodes digital silence: fullband CELT, mono.
const Silence = "\xf8\xff\xfe"

// ErrDamaged is wrapped by errors that a packet's content causes.
var ErrDamaged = errors.New("damaged Opus packet")

// Decoder decodes one Opus stream. Its methods append to pcm, and return it unchanged with an error. A Decoder stays
// usable after any error. It is not safe for concurrent use.
type Decoder interface {
	// Decode appends the audio of a packet.
	Decode(pcm []float32, packet []byte) ([]float32, error)
	// Conceal appends one frame in place of a lost one. If next is not nil, it is the packet that directly follows the
	// frame, and its in-band FEC is used.
	Conceal(pcm []float32, next []byte) ([]float32, error)
	// Stereo reports whether the stream has had a stereo packet.
	Stereo() bool
}

// Encoder encodes one Opus stream. It is not safe for concurrent use.
type Encoder interface {
	// Encode returns the packet of one frame, valid until the next call. Without stereo, the channels are encoded as
	// one, which takes about half the CPU time.
	Encode(frame []float32, stereo bool) ([]byte, error)
}

// EncoderConfig configures an Encoder.
type EncoderConfig struct {
	MonoBitrate, StereoBitrate int // bit/s
	// Constant limits every packet to its share of the bitrate. Silent packets are smaller.
	Constant bool
}

// recoverInto must be deferred. After a panic it sets err and calls discard, since the library's state is unknown.
func recoverInto(err *error, discard func()) {
	if v := recover(); v != nil {
		*err = fmt.Errorf("panic in the Opus codec: %v", v)
		discard()
	}
}
