package prompt

import (
	"encoding/binary"
	"errors"
	"math"
	"slices"

	"hubbub/sfu/codec/g711"
	"hubbub/sfu/codec/resample"
)

const maxSeconds = 30

// Format tags (RFC 2361, appendix A). An extensible format has the real one at the start of its subformat.
const (
	formatPCM        = 1
	formatFloat      = 3
	formatALaw       = 6
	formatMuLaw      = 7
	formatExtensible = 0xfffe
)

var (
	errNotWAV   = errors.New("not a WAV file")
	errEncoding = errors.New("unsupported WAV encoding: save it as PCM at 8 to 192 kHz")
	errTooLong  = errors.New("too long: a prompt has at most 30 s and 12 MiB")
)

// parseWAV returns a file's audio as mono at Rate.
func parseWAV(file []byte) ([]float32, error) {
	format, data := chunksOf(file)
	if len(format) < 16 || data == nil {
		return nil, errNotWAV
	}
	le := binary.LittleEndian
	tag, channels, rate, size := le.Uint16(format), int(le.Uint16(format[2:])), int(le.Uint32(format[4:])),
		int(le.Uint16(format[14:]))/8
	if tag == formatExtensible && len(format) >= 26 {
		tag = le.Uint16(format[24:])
	}
	read := sampleReader(tag, size)
	switch {
	case read == nil || channels == 0 || rate < 8000 || rate > 192_000:
		return nil, errEncoding
	case len(data)/(size*channels) > maxSeconds*rate:
		return nil, errTooLong
	}
	pcm := make([]float32, len(data)/(size*channels))
	for i := range pcm {
		var sum float64
		for sample := range slices.Chunk(data[i*size*channels:][:size*channels], size) {
			sum += read(sample)
		}
		if !math.IsNaN(sum) {
			pcm[i] = float32(min(max(sum/float64(channels), -1), 1))
		}
	}
	return resample.Convert(pcm, rate, Rate), nil
}

// chunksOf returns the fmt and data chunks. A size beyond the end, as in a file written to a pipe, means the rest.
func chunksOf(file []byte) (format, data []byte) {
	if len(file) < 12 || string(file[:4]) != "RIFF" || string(file[8:12]) != "WAVE" {
		return nil, nil
	}
	for rest := file[12:]; len(rest) >= 8; {
		name, size := string(rest[:4]), int(min(uint64(binary.LittleEndian.Uint32(rest[4:])), uint64(len(rest)-8)))
		switch name {
		case "fmt ":
			format = rest[8:][:size]
		case "data":
			data = rest[8:][:size]
		}
		rest = rest[min(8+size+size%2, len(rest)):]
	}
	return format, data
}

// sampleReader returns nil for an unsupported encoding. size is in bytes.
func sampleReader(tag uint16, size int) func([]byte) float64 {
	switch {
	case tag == formatPCM && size == 1:
		return func(b []byte) float64 { return (float64(b[0]) - 128) / 128 }
	case tag == formatPCM && size >= 2 && size <= 4: // the upper 16 bits suffice
		return func(b []byte) float64 { return float64(int16(binary.LittleEndian.Uint16(b[size-2:]))) / (1 << 15) }
	case tag == formatFloat && size == 4:
		return func(b []byte) float64 { return float64(math.Float32frombits(binary.LittleEndian.Uint32(b))) }
	case tag == formatFloat && size == 8:
		return func(b []byte) float64 { return math.Float64frombits(binary.LittleEndian.Uint64(b)) }
	case tag == formatALaw && size == 1:
		return func(b []byte) float64 { return float64(g711.DecodeALaw(b[0])) / (1 << 15) }
	case tag == formatMuLaw && size == 1:
		return func(b []byte) float64 { return float64(g711.DecodeMuLaw(b[0])) / (1 << 15) }
	}
	return nil
}
