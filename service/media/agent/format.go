package agent

import (
	"bytes"
	"encoding/binary"
	"math"
	"slices"

	"hubbub/api/wire"
	"hubbub/sfu/codec"
)

const (
	sampleBytes     = 2
	framesPerSecond = codec.Rate / codec.FrameSamples
	minRate         = 8000
)

func checkRate(param string, rate int) error {
	if rate < minRate || rate > codec.Rate || rate%framesPerSecond != 0 {
		return wire.Invalid(
			"%s is %d, must be a multiple of 50 from 8000 to 48000, such as 16000 or 24000",
			param,
			rate,
		)
	}
	return nil
}

// appendPCM appends samples as signed 16-bit little-endian integers.
func appendPCM(out []byte, samples []float32) []byte {
	out = slices.Grow(out, len(samples)*sampleBytes)
	for _, sample := range samples {
		out = binary.LittleEndian.AppendUint16(out, uint16(int16(min(max(sample*(1<<15), -1<<15), 1<<15-1))))
	}
	return out
}

// appendSamples is the inverse of appendPCM. It ignores an odd byte.
func appendSamples(out []float32, pcm []byte) []float32 {
	for i := 0; i+1 < len(pcm); i += sampleBytes {
		out = append(out, float32(int16(binary.LittleEndian.Uint16(pcm[i:])))/(1<<15))
	}
	return out
}

// containerOf names the file format whose signature begins a frame, or returns "".
func containerOf(frame []byte) string {
	for _, format := range [...]struct{ signature, name string }{
		{"RIFF", "a WAV file"}, {"OggS", "an Ogg file"}, {"fLaC", "a FLAC file"}, {"\x1aE\xdf\xa3", "a WebM file"},
		{"ID3\x03", "an MP3 file"}, {"ID3\x04", "an MP3 file"},
	} {
		if bytes.HasPrefix(frame, []byte(format.signature)) {
			return format.name
		}
	}
	return ""
}

// noiseGuard recognizes bytes that are not PCM: compressed audio, floats and big-endian samples all sound like white noise
// near full scale, which no voice or music does. The zero value is ready to use.
type noiseGuard struct {
	samples            int
	last               [2]float64
	energy, lag1, lag2 float64 // the autocorrelation of the current block
}

// rejects reports whether the samples complete a block of such noise.
func (g *noiseGuard) rejects(samples []float32) bool {
	const (
		block    = 960
		minPower = 0.16 // −8 dBFS; random bytes have −4.8
	)
	for _, sample := range samples {
		x := float64(sample)
		g.energy, g.lag1, g.lag2 = g.energy+x*x, g.lag1+x*g.last[0], g.lag2+x*g.last[1]
		g.last = [2]float64{x, g.last[0]}
		if g.samples++; g.samples < block {
			continue
		}
		// A tone at a quarter of the sample rate has no lag1 either, but its lag2 is −1.
		if g.energy > minPower*block && math.Abs(g.lag1) < g.energy/5 && g.lag2 > -g.energy/2 {
			return true
		}
		*g = noiseGuard{}
	}
	return false
}
