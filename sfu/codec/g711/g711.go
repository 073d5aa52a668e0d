// Package g711 implements the µ-law and A-law companding of ITU-T G.711: one byte per sample at 8 kHz.
package g711

import "math/bits"

// Rate is the sample rate in Hz.
const Rate = 8000

const (
	signBit = 0x80
	// µ-law adds a bias so that its segments start at powers of two.
	muBias = 0x84
	muClip = 32635
	// A-law inverts the even bits on the wire.
	evenBits = 0x55
)

// EncodeMuLaw returns the µ-law (PCMU) code of a sample.
func EncodeMuLaw(sample int16) byte {
	magnitude, sign := int(sample), 0
	if magnitude < 0 {
		magnitude, sign = -magnitude, signBit
	}
	magnitude = min(magnitude, muClip) + muBias
	segment := bits.Len(uint(magnitude)) - 8
	return ^byte(sign | segment<<4 | magnitude>>(segment+3)&0x0f)
}

// DecodeMuLaw returns the sample of a µ-law code.
func DecodeMuLaw(code byte) int16 {
	code = ^code
	magnitude := (int16(code&0x0f)<<3+muBias)<<(code>>4&7) - muBias
	if code&signBit != 0 {
		return -magnitude
	}
	return magnitude
}

// EncodeALaw returns the A-law (PCMA) code of a sample.
func EncodeALaw(sample int16) byte {
	magnitude, sign := int(sample), signBit
	if magnitude < 0 {
		magnitude, sign = ^magnitude, 0
	}
	segment := max(bits.Len(uint(magnitude))-8, 0)
	return byte(sign|segment<<4|magnitude>>(max(segment, 1)+3)&0x0f) ^ evenBits
}

// DecodeALaw returns the sample of an A-law code.
func DecodeALaw(code byte) int16 {
	code ^= evenBits
	magnitude := int16(code&0x0f)<<4 + 8
	if segment := code >> 4 & 7; segment > 0 {
		magnitude = (magnitude + 0x100) << (segment - 1)
	}
	if code&signBit == 0 {
		return -magnitude
	}
	return magnitude
}
