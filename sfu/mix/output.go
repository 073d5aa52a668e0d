package mix

import "hubbub/sfu/codec"

const (
	// ceiling is the highest level of a mix, -1 dBFS. The rest is headroom for the codec's overshoot.
	ceiling = 0.89
	// release is the decay of the limiter's envelope per sample, a time constant of 200 ms.
	release = 1 - 1/(0.2*codec.Rate)
	// stereoHold is the number of frames that an Output stays stereo after the last stereo voice, to bridge pauses.
	stereoHold = 250
)

// Limiter keeps peaks below -1 dBFS without adding delay. It leaves quieter audio unchanged. The zero value is ready to
// use.
type Limiter struct{ envelope float32 }

// Apply limits pcm in place.
func (l *Limiter) Apply(pcm []float32) {
	envelope := l.envelope
	for i := 0; i+1 < len(pcm); i += codec.Channels {
		envelope *= release
		if envelope < ceiling {
			envelope = ceiling
		}
		for _, sample := range pcm[i : i+codec.Channels] {
			if sample > envelope {
				envelope = sample
			} else if -sample > envelope {
				envelope = -sample
			}
		}
		if envelope > ceiling {
			gain := ceiling / envelope
			pcm[i] *= gain
			pcm[i+1] *= gain
		}
	}
	l.envelope = envelope
}

// Output turns frames into one stream. It is not safe for concurrent use.
type Output struct {
	encoder codec.Encoder
	limiter Limiter
	stereo  int // frames left in stereo
	pcm     [codec.FrameSize]float32
}

// NewOutput returns an Output. encoder may be nil if only Sum is used.
func NewOutput(encoder codec.Encoder) *Output { return &Output{encoder: encoder} }

// Sum returns the limited sum of a frame's voices, valid until the next call. It leaves out the voices of the
// participant except, unless that is empty.
func (o *Output) Sum(f Frame, except string) []float32 {
	clear(o.pcm[:])
	o.stereo = max(o.stereo-1, 0)
	for _, v := range f {
		if except != "" && v.Source.Participant == except {
			continue
		}
		if v.Stereo {
			o.stereo = stereoHold
		}
		for i, sample := range v.PCM[:codec.FrameSize] {
			o.pcm[i] += sample
		}
	}
	o.limiter.Apply(o.pcm[:])
	return o.pcm[:]
}

// Encode is like Sum, but returns an Opus packet. After an error the packet is silence, and the stream may continue.
func (o *Output) Encode(f Frame, except string) ([]byte, error) {
	pcm := o.Sum(f, except)
	packet, err := o.encoder.Encode(pcm, o.stereo > 0)
	if err != nil {
		return []byte(codec.Silence), err
	}
	return packet, nil
}
