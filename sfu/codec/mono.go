package codec

import (
	"errors"
	"fmt"
	"slices"

	"github.com/thesyncim/gopus"

	"hubbub/sfu/opus"
)

// speechComplexity keeps SILK's cheapest pitch search and noise shaping (libopus, silk/control_codec.c).
const speechComplexity = 1

// MonoDecoder decodes one Opus stream to mono at a lower sample rate, so that speech needs no resampler. It stays usable
// after any error, and is not safe for concurrent use.
type MonoDecoder struct {
	rate    int
	library *gopus.Decoder // nil before the first packet and after a fault
	stereo  bool           // since the first stereo packet
	// inPhase and opposed are the recent energy of the channels' sum and difference.
	inPhase, opposed float32
}

// NewMonoDecoder returns a MonoDecoder. rate is 8000, 12000, 16000, 24000 or 48000.
func NewMonoDecoder(rate int) *MonoDecoder { return &MonoDecoder{rate: rate} }

// Decode appends the audio of a packet to pcm. With an error it returns pcm unchanged.
func (d *MonoDecoder) Decode(pcm []float32, packet []byte) (result []float32, err error) {
	parsed, ok := opus.Parse(packet)
	if !ok {
		return pcm, ErrDamaged
	}
	defer recoverInto(&err, func() { d.library, result = nil, pcm })
	if packet[0]&stereoFlag != 0 && !d.stereo {
		d.library, d.stereo = nil, true
	}
	channels := 1
	if d.stereo {
		channels = Channels
	}
	if d.library == nil {
		if d.library, err = gopus.NewDecoder(gopus.DefaultDecoderConfig(d.rate, channels)); err != nil {
			return pcm, fmt.Errorf("create Opus decoder: %w", err)
		}
	}
	samples := int(parsed.Duration()) * d.rate / Rate
	grown := slices.Grow(pcm, samples*channels)[:len(pcm)+samples*channels]
	n, err := d.library.DecodeWithFEC(packet, grown[len(pcm):], false)
	if err != nil {
		return pcm, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	if n != samples || !isPlausible(grown[len(pcm):]) {
		d.library.Reset()
		return pcm, ErrDamaged
	}
	if d.stereo {
		d.downmix(grown[len(pcm):])
	}
	return grown[:len(pcm)+samples], nil
}

// downmix writes the mono audio to the first half of stereo. It inverts a channel if their sum would cancel, as with a
// balanced microphone in a stereo jack.
func (d *MonoDecoder) downmix(stereo []float32) {
	const decay, cancels = 0.95, 8 // per packet; wide stereo has about equal energies
	d.inPhase, d.opposed = d.inPhase*decay, d.opposed*decay
	for i := 0; i < len(stereo); i += Channels {
		sum, difference := stereo[i]+stereo[i+1], stereo[i]-stereo[i+1]
		d.inPhase, d.opposed = d.inPhase+sum*sum, d.opposed+difference*difference
	}
	polarity := float32(1)
	if d.opposed > cancels*d.inPhase {
		polarity = -1
	}
	for i := range len(stereo) / Channels {
		stereo[i] = (stereo[Channels*i] + polarity*stereo[Channels*i+1]) / Channels
	}
}

// MonoEncoder encodes mono speech in frames of 20 ms. It is not safe for concurrent use.
type MonoEncoder struct {
	rate, bitrate int
	library       *gopus.Encoder // nil before the first frame and after a fault
	buffer        [maxPacket]byte
}

// NewMonoEncoder returns a MonoEncoder. rate is as for NewMonoDecoder, and bitrate is in bit/s. Avoid 24000:
// in the hybrid mode, the library then adds loud noise above 8 kHz.
func NewMonoEncoder(rate, bitrate int) *MonoEncoder {
	return &MonoEncoder{rate: rate, bitrate: bitrate}
}

// Encode returns the packet of one frame, valid until the next call.
func (e *MonoEncoder) Encode(frame []float32) (packet []byte, err error) {
	defer recoverInto(&err, func() { e.library = nil })
	if e.library == nil {
		library, err := gopus.NewEncoder(
			gopus.EncoderConfig{SampleRate: e.rate, Channels: 1, Application: gopus.ApplicationVoIP},
		)
		if err == nil {
			err = errors.Join(library.SetComplexity(speechComplexity), library.SetBitrate(e.bitrate),
				library.SetFrameSize(e.rate/50))
		}
		if err != nil {
			return nil, fmt.Errorf("configure Opus encoder: %w", err)
		}
		e.library = library
	}
	n, err := e.library.Encode(frame, e.buffer[:])
	if err != nil {
		return nil, fmt.Errorf("encode Opus: %w", err)
	}
	return e.buffer[:n], nil
}
