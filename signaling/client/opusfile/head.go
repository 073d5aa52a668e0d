package opusfile

import (
	"bytes"
	"encoding/binary"
	"fmt"
)

// The identification header (RFC 7845, section 5.1).
const (
	headMagic = "OpusHead"
	headSize  = 19 // without a channel mapping table
)

// RTP has no output gain, and applying one takes a decoder, so a file plays at its encoded level.
// That is acceptable for the gains, in dB, that loudness normalization writes: it takes loud music
// from -5 LUFS to -23 LUFS. Beyond them a file would be far too loud, or barely audible.
const minGain, maxGain = -18, 12

// checkHead returns an error unless a stream's packets sound right in an RTP decoder, which handles
// one mono or stereo Opus stream (RFC 7587, section 1).
func checkHead(head []byte) error {
	if len(head) < headSize {
		return FormatError("its Opus header is truncated")
	}
	version, channels, family := head[8], int(head[9]), head[18]
	gain := float64(int16(binary.LittleEndian.Uint16(head[16:]))) / 256
	switch {
	case version > 15: // the upper four bits change with incompatible revisions
		return FormatError(fmt.Sprintf("it has the unknown Ogg Opus version %d", version))
	case channels < 1 || channels > 2:
		return FormatError(fmt.Sprintf("it has %d channels, and a room carries mono or stereo", channels))
	case family != 0 && !isPlainMapping(family, channels, head[headSize:]):
		return FormatError(
			fmt.Sprintf("its channels are not one mono or stereo stream (channel mapping family %d)", family),
		)
	case gain < minGain || gain > maxGain:
		return FormatError(
			fmt.Sprintf("it needs an output gain of %+.1f dB, which cannot be applied without decoding", gain),
		)
	}
	return nil
}

// isPlainMapping reports whether a channel mapping table (stream count, coupled stream count, and an
// index for each channel) is equivalent to family 0. See section 5.1.1.
func isPlainMapping(family byte, channels int, table []byte) bool {
	const surround, discrete = 1, 255
	plain := []byte{1, 0, 0}
	if channels == 2 {
		plain = []byte{1, 1, 0, 1}
	}
	return (family == surround || family == discrete) && bytes.HasPrefix(table, plain)
}
