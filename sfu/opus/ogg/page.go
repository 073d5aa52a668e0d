// Package ogg reads and writes the pages of an Ogg stream (RFC 3533).
package ogg

import "encoding/binary"

// The layout of a page (RFC 3533, section 6).
const (
	// HeaderSize is the size of a page without its segment table and body.
	HeaderSize = 27
	// MaxSegments is the most segments on a page.
	MaxSegments = 255
	// FullSegment is the length of a segment whose packet continues in the next one.
	FullSegment = 255

	capturePattern = "OggS"
	flagsOffset    = 5
	granuleOffset  = 6
	serialOffset   = 14
	sequenceOffset = 18
	checksumOffset = 22
)

// Flags of a page.
const (
	Continued = 1 // it starts with the rest of a packet
	First     = 2 // of its logical stream
	Last      = 4 // of its logical stream
)

// Page is one page of a logical stream.
type Page struct {
	Flags    byte
	Granule  int64  // the codec's position after the last packet that ends on this page
	Serial   uint32 // identifies the logical stream
	Sequence uint32
	Segments []byte // the length of each, at most MaxSegments
	Body     []byte
}

// Encode returns the page with its header and checksum.
func (p Page) Encode() []byte {
	raw := make([]byte, HeaderSize, HeaderSize+len(p.Segments)+len(p.Body))
	copy(raw, capturePattern)
	raw[flagsOffset] = p.Flags
	binary.LittleEndian.PutUint64(raw[granuleOffset:], uint64(p.Granule))
	binary.LittleEndian.PutUint32(raw[serialOffset:], p.Serial)
	binary.LittleEndian.PutUint32(raw[sequenceOffset:], p.Sequence)
	raw[HeaderSize-1] = byte(len(p.Segments))
	raw = append(append(raw, p.Segments...), p.Body...)
	binary.LittleEndian.PutUint32(raw[checksumOffset:], checksum(raw))
	return raw
}

// crcTable is for the MSB-first CRC-32 with polynomial 0x04c11db7. hash/crc32 is LSB-first.
var crcTable = func() (t [256]uint32) {
	for i := range t {
		sum := uint32(i) << 24
		for range 8 {
			carry := sum >> 31
			sum = sum<<1 ^ carry*0x04c11db7
		}
		t[i] = sum
	}
	return t
}()

// checksum returns the checksum of an encoded page, for which the page's own checksum field counts as zero.
func checksum(raw []byte) (sum uint32) {
	var field [4]byte
	for _, part := range [][]byte{raw[:checksumOffset], field[:], raw[checksumOffset+len(field):]} {
		for _, b := range part {
			sum = sum<<8 ^ crcTable[byte(sum>>24)^b]
		}
	}
	return sum
}
