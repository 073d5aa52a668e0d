// Package mixdown mixes the tracks of a recording into one Ogg Opus file.
//
// The file is produced while it is downloaded, a second at a time, so it takes no storage and its memory does not grow
// with the recording's length. The bitrate is constant, so its size is known in advance and clients can show progress.
package mixdown

import (
	"errors"
	"fmt"
	"io"
	"time"

	"hubbub/sfu/codec"
	"hubbub/sfu/mix"
	"hubbub/sfu/opus"
	"hubbub/sfu/opus/oggopus"
)

// Bitrates in bit/s.
const (
	voiceBitrate = 64_000
	musicBitrate = 128_000
	// musicTrackBitrate is the average above which a track counts as music.
	musicTrackBitrate = 80_000
)

const framesPerSecond = int(time.Second / codec.FrameDuration)

// Plan describes a mixed file.
type Plan struct {
	Title    string
	Duration time.Duration
	Music    bool // use the higher bitrate
}

func (p Plan) frames() int64 {
	return max(int64((p.Duration+codec.FrameDuration-1)/codec.FrameDuration), 1)
}

func (p Plan) bitrate() int {
	if p.Music {
		return musicBitrate
	}
	return voiceBitrate
}

func (p Plan) packetSize() int { return p.bitrate() / 8 / framesPerSecond }

func (p Plan) tag() oggopus.Tag { return oggopus.Tag{Name: "TITLE", Value: p.Title} }

// Size returns the file's exact size in bytes.
func (p Plan) Size() int64 { return oggopus.Size(p.frames(), p.packetSize(), p.tag()) }

// Mixdown writes one file. It is not safe for concurrent use.
type Mixdown struct {
	plan   Plan
	tracks []*track
	output *mix.Output
	ogg    *oggopus.Writer
	frames int64 // written so far
	frame  mix.Frame
	padded []byte
}

// New starts a file from Ogg Opus tracks that begin at the same instant.
func New(to io.Writer, plan Plan, tracks []io.Reader) *Mixdown {
	m := &Mixdown{
		plan:   plan,
		ogg:    oggopus.NewWriter(to, 1, plan.tag()),
		padded: make([]byte, 0, plan.packetSize()),
		output: mix.NewOutput(
			codec.NewEncoder(
				codec.EncoderConfig{MonoBitrate: plan.bitrate(), StereoBitrate: plan.bitrate(), Constant: true},
			),
		),
	}
	for _, from := range tracks {
		m.tracks = append(m.tracks, &track{packets: oggopus.NewReader(from), decoder: codec.NewDecoder()})
	}
	return m
}

// Step mixes up to one second, and reports whether the file is complete.
func (m *Mixdown) Step() (done bool, err error) {
	for range framesPerSecond {
		m.frame = m.frame[:0]
		for i, t := range m.tracks {
			pcm, err := t.next()
			if err != nil {
				return false, fmt.Errorf("track %d: %w", i, err)
			}
			if pcm != nil {
				source := mix.Source{CSRC: uint32(i)}
				m.frame = append(m.frame, mix.Voice{Source: source, PCM: pcm, Stereo: t.decoder.Stereo()})
			}
		}
		if err := m.write(); err != nil {
			return false, err
		}
		if m.frames++; m.frames == m.plan.frames() {
			return true, m.ogg.Close(0)
		}
	}
	return false, nil
}

func (m *Mixdown) write() error {
	packet, err := m.output.Encode(m.frame, "")
	if err != nil {
		return err
	}
	if size := m.plan.packetSize(); len(packet) != size {
		var ok bool
		if packet, ok = opus.Pad(append(m.padded[:0], packet...), size); !ok {
			return fmt.Errorf("cannot pad a packet of %d bytes to %d", len(packet), size)
		}
	}
	return m.ogg.Write(m.frames*codec.FrameSamples, packet)
}

// track decodes one speaker. Most of a track is filler, which is skipped without decoding.
type track struct {
	packets *oggopus.Reader
	decoder codec.Decoder
	pcm     []float32
	taken   int  // length of the frame last returned, still at the start of pcm
	sound   int  // length of the part of pcm that may be audible
	filling bool // the last packet was filler
}

// next returns the next frame, or nil if it is silent.
func (t *track) next() ([]float32, error) {
	t.pcm, t.sound = t.pcm[:copy(t.pcm, t.pcm[t.taken:])], max(t.sound-t.taken, 0)
	t.taken = codec.FrameSize
	for len(t.pcm) < codec.FrameSize {
		switch packet, err := t.packets.Next(); {
		case errors.Is(err, io.EOF):
			t.addSilence(codec.FrameSamples)
		case err != nil:
			return nil, err
		default:
			t.decode(packet)
		}
	}
	if t.sound == 0 {
		return nil, nil
	}
	return t.pcm[:codec.FrameSize], nil
}

// decode appends a packet. A damaged one becomes silence of its length.
func (t *track) decode(packet []byte) {
	// The first filler is decoded, since it has the end of the previous sound.
	wasFilling := t.filling
	if t.filling = oggopus.IsFiller(packet); !t.filling || !wasFilling {
		var err error
		if t.pcm, err = t.decoder.Decode(t.pcm, packet); err == nil {
			t.sound = len(t.pcm)
			return
		}
	}
	if parsed, ok := opus.Parse(packet); ok {
		t.addSilence(int(parsed.Duration()))
	}
}

func (t *track) addSilence(samples int) {
	t.pcm = append(t.pcm, make([]float32, samples*codec.Channels)...)
}
