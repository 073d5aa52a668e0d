package bridge

import (
	"hubbub/service/media/phone/line"
	"hubbub/sfu/codec"
	"hubbub/sfu/codec/g711"
	"hubbub/sfu/codec/g722"
	"hubbub/sfu/codec/resample"
	"hubbub/sfu/mix"
)

const (
	// wideband is the sample rate at which callers are mixed, and that of the prompts.
	wideband = g722.Rate
	// The bitrates of Opus speech, in bit/s. Both are within every room's cap.
	narrowbandBitrate, widebandBitrate = 16_000, 24_000
)

// downmix turns a room's frames into wideband mono.
type downmix struct {
	sum       *mix.Output
	decimator *resample.Decimator
	mono      [codec.FrameSamples]float32
	out       []float32
}

func newDownmix() *downmix {
	return &downmix{sum: mix.NewOutput(nil), decimator: resample.NewDecimator(codec.Rate / wideband)}
}

// render returns a frame without one participant's voice, valid until the next call.
func (d *downmix) render(f mix.Frame, except string) []float32 {
	stereo := d.sum.Sum(f, except)
	for i := range d.mono {
		d.mono[i] = (stereo[2*i] + stereo[2*i+1]) / 2
	}
	d.out = d.decimator.Append(d.out[:0], d.mono[:])
	return d.out
}

// encoder encodes wideband frames for a phone. The zero value is ready to use.
type encoder struct {
	opus      *codec.MonoEncoder
	g722      g722.Encoder
	decimator *resample.Decimator
	narrow    []float32
	samples   []int16
	payload   []byte
}

// encode returns a frame's payload, valid until the next call.
func (e *encoder) encode(c line.Codec, pcm []float32) []byte {
	e.payload, e.samples = e.payload[:0], e.samples[:0]
	switch c {
	case line.Opus:
		if e.opus == nil {
			e.opus = codec.NewMonoEncoder(wideband, widebandBitrate)
		}
		if packet, err := e.opus.Encode(pcm); err == nil {
			return packet
		}
		return []byte(codec.Silence)
	case line.G722:
		for _, sample := range pcm {
			e.samples = append(e.samples, toInteger(sample))
		}
		e.payload = e.g722.Encode(e.payload, e.samples)
	default:
		if e.decimator == nil {
			e.decimator = resample.NewDecimator(wideband / g711.Rate)
		}
		compress := g711.EncodeMuLaw
		if c == line.PCMA {
			compress = g711.EncodeALaw
		}
		e.narrow = e.decimator.Append(e.narrow[:0], pcm)
		for _, sample := range e.narrow {
			e.payload = append(e.payload, compress(toInteger(sample)))
		}
	}
	return e.payload
}

// decoder decodes a phone's payloads. The zero value is ready to use.
type decoder struct {
	opus    *codec.MonoDecoder
	g722    g722.Decoder
	samples []int16
}

// sampleRate returns the rate at which a codec is decoded. Opus is decoded only for its level and keys.
func sampleRate(c line.Codec) int {
	if c == line.G722 {
		return g722.Rate
	}
	return g711.Rate
}

// decode appends a payload's audio, or nothing if it is damaged.
func (d *decoder) decode(pcm []float32, c line.Codec, payload []byte) []float32 {
	switch c {
	case line.Opus:
		if d.opus == nil {
			d.opus = codec.NewMonoDecoder(sampleRate(c))
		}
		pcm, _ = d.opus.Decode(pcm, payload) // unchanged after an error
	case line.G722:
		d.samples = d.g722.Decode(d.samples[:0], payload)
		for _, sample := range d.samples {
			pcm = append(pcm, toFloat(sample))
		}
	default:
		expand := g711.DecodeMuLaw
		if c == line.PCMA {
			expand = g711.DecodeALaw
		}
		for _, code := range payload {
			pcm = append(pcm, toFloat(expand(code)))
		}
	}
	return pcm
}

func toInteger(sample float32) int16 { return int16(min(max(sample*(1<<15), -1<<15), 1<<15-1)) }

func toFloat(sample int16) float32 { return float32(sample) / (1 << 15) }
