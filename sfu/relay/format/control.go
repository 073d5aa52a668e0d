package format

import (
	"encoding/binary"
	"slices"

	"hubbub/sfu/track"
	"hubbub/sfu/video/encoding"
)

// Relays exchange two kinds of video control packets, in network byte order.
//
// The first kind describes video tracks. Omitted tracks are unchanged.
//
//	version (4 bits), 0 (4), number of entries (8), increasing serial number (32), and for each source:
//	    CSRC (32), kind (3), encodings (2), codec (3, 0 for a stopped source), and for each encoding, the lowest rate first:
//	        layer (2), temporal layers minus one (2), 0 (4), stream (32), width (16), height (16), and for each temporal layer:
//	            bits/s of the encoding up to that layer (32)
//
// The second kind is a request. The low four bits of the first byte give its type:
//
//	1  wanted layers: number of entries (8), serial number (32), and for each source: CSRC (32), kind (3), 0 (2), a bit for each layer (3)
//	2  keyframe: CSRC (32), kind (3), layer (2), 0 (3)
//	3  NACK: CSRC (32), kind (3), layer (2), 0 (3), stream (32), the low 16 bits of each packet number
//	4  capacity of the only viewer: CSRC (32), kind (3), 0 (5), kbit/s (16). Nodes of release v0.0.3 and earlier drop it.
const (
	RequestLayers   = 1
	RequestKeyframe = 2
	RequestPackets  = 3
	RequestCapacity = 4
)

const (
	// ListHeader is the header length of list packets, in bytes.
	ListHeader = 6
	// PacketsHeader is the header length of RequestPackets, in bytes.
	PacketsHeader = 10
	// WantEntry is the length of a RequestLayers entry, in bytes.
	WantEntry = 5

	maxListEntries = 255
	// MaxNumbers is the maximum number of sequence numbers in one NACK.
	MaxNumbers = 64
)

// TrackInfo describes a video track to another node.
type TrackInfo struct {
	Key       Key
	Codec     encoding.Codec // 0: the track has stopped
	Count     uint8
	Encodings [track.MaxLayers]track.Encoding // Stream is the number on the wire
}

// BeginList starts a list packet.
func BeginList(b []byte, first uint8, serial uint32) []byte {
	return binary.BigEndian.AppendUint32(append(b, first, 0), serial)
}

// AppendTrackInfo adds an entry to a list packet. If the packet is full, it adds nothing and ok is false.
func AppendTrackInfo(b []byte, e *TrackInfo) (_ []byte, ok bool) {
	before := len(b)
	b = binary.BigEndian.AppendUint32(b, e.Key.CSRC)
	b = append(b, e.Key.Kind<<5|e.Count<<3|uint8(e.Codec))
	for _, encoding := range e.Encodings[:e.Count] {
		b = append(b, encoding.Layer<<6|(encoding.Temporal-1)<<4)
		b = binary.BigEndian.AppendUint32(b, uint32(encoding.Stream))
		b = binary.BigEndian.AppendUint16(b, encoding.Width)
		b = binary.BigEndian.AppendUint16(b, encoding.Height)
		for _, rate := range encoding.Rates[:encoding.Temporal] {
			b = binary.BigEndian.AppendUint32(b, uint32(rate))
		}
	}
	return addToList(b, before)
}

// addToList counts the entry appended at offset before, or removes it if the packet is full.
func addToList(b []byte, before int) (_ []byte, ok bool) {
	if len(b) > MaxPacket || b[1] == maxListEntries {
		return b[:before], false
	}
	b[1]++
	return b, true
}

// ParseTrackInfo calls yield for each entry. For a malformed packet it returns false without any call.
func ParseTrackInfo(b []byte, yield func(serial uint32, e *TrackInfo)) (ok bool) {
	serial, rest, ok := openList(b, TrackInfoVersion<<4)
	if !ok {
		return false
	}
	var e TrackInfo
	count := 0
	for at := rest; len(at) > 0; count++ {
		if at, ok = e.parse(at); !ok {
			return false
		}
	}
	if count != int(b[1]) {
		return false
	}
	for at := rest; len(at) > 0; {
		at, _ = e.parse(at)
		yield(serial, &e)
	}
	return true
}

func openList(b []byte, first uint8) (serial uint32, entries []byte, ok bool) {
	if len(b) <= ListHeader || len(b) > MaxPacket || b[0] != first {
		return 0, nil, false
	}
	return binary.BigEndian.Uint32(b[2:]), b[ListHeader:], true
}

// parse reads one entry and returns the remaining bytes.
func (e *TrackInfo) parse(b []byte) (rest []byte, ok bool) {
	if len(b) < 5 {
		return nil, false
	}
	*e = TrackInfo{
		Key:   Key{binary.BigEndian.Uint32(b), b[4] >> 5},
		Count: b[4] >> 3 & 3,
		Codec: encoding.Codec(b[4] & 7),
	}
	if !isVideo(e.Key.Kind) || e.Codec > encoding.AV1 || e.Codec == 0 && e.Count > 0 {
		return nil, false
	}
	b = b[5:]
	for i := range e.Encodings[:e.Count] {
		if len(b) < 9 || b[0]&0xf != 0 || b[0]>>6 >= track.MaxLayers {
			return nil, false
		}
		encoding := track.Encoding{
			Layer: b[0] >> 6, Temporal: b[0]>>4&3 + 1, Stream: uint64(binary.BigEndian.Uint32(b[1:])),
			Width: binary.BigEndian.Uint16(b[5:]), Height: binary.BigEndian.Uint16(b[7:]),
		}
		b = b[9:]
		if len(b) < 4*int(encoding.Temporal) ||
			slices.ContainsFunc(e.Encodings[:i], func(o track.Encoding) bool { return o.Layer == encoding.Layer }) {
			return nil, false
		}
		for t := range encoding.Rates {
			if t < int(encoding.Temporal) {
				encoding.Rates[t] = int(binary.BigEndian.Uint32(b))
				b = b[4:]
			} else {
				encoding.Rates[t] = encoding.Rates[t-1]
			}
		}
		e.Encodings[i] = encoding
	}
	return b, true
}

// AppendWant adds a source and its requested layers to a list packet. If the packet is full, it adds nothing and ok is
// false.
func AppendWant(b []byte, key Key, wanted track.LayerSet) (_ []byte, ok bool) {
	before := len(b)
	b = binary.BigEndian.AppendUint32(b, key.CSRC)
	return addToList(append(b, key.Kind<<5|uint8(wanted)), before)
}

// ParseWants calls yield for each entry. For a malformed packet it returns false without any call.
func ParseWants(b []byte, yield func(serial uint32, key Key, wanted track.LayerSet)) (ok bool) {
	serial, rest, ok := openList(b, RequestVersion<<4|RequestLayers)
	if !ok || len(rest) != WantEntry*int(b[1]) {
		return false
	}
	for at := rest; len(at) > 0; at = at[WantEntry:] {
		if !isVideo(at[4]>>5) || at[4]&0x18 != 0 {
			return false
		}
	}
	for at := rest; len(at) > 0; at = at[WantEntry:] {
		yield(serial, Key{binary.BigEndian.Uint32(at), at[4] >> 5}, track.LayerSet(at[4]&7))
	}
	return true
}

// AppendCapacity appends a capacity in bits per second, rounded down to kbit/s.
func AppendCapacity(b []byte, key Key, rate int) []byte {
	b = binary.BigEndian.AppendUint32(append(b, RequestVersion<<4|RequestCapacity), key.CSRC)
	return binary.BigEndian.AppendUint16(append(b, key.Kind<<5), uint16(rate/1000))
}

// ParseCapacity returns the source and its capacity in bits per second. ok is false if the packet is malformed.
func ParseCapacity(b []byte) (key Key, rate int, ok bool) {
	if len(b) != 8 || b[0] != RequestVersion<<4|RequestCapacity || !isVideo(b[5]>>5) || b[5]&0x1f != 0 {
		return Key{}, 0, false
	}
	return Key{binary.BigEndian.Uint32(b[1:]), b[5] >> 5}, 1000 * int(binary.BigEndian.Uint16(b[6:])), true
}

// AppendKeyframeRequest appends a keyframe request.
func AppendKeyframeRequest(b []byte, key Key, layer uint8) []byte {
	b = binary.BigEndian.AppendUint32(append(b, RequestVersion<<4|RequestKeyframe), key.CSRC)
	return append(b, key.Kind<<5|layer<<3)
}

// ParseKeyframeRequest returns the source and layer of a keyframe request. ok is false if it is malformed.
func ParseKeyframeRequest(b []byte) (key Key, layer uint8, ok bool) {
	if len(b) != 6 || b[0] != RequestVersion<<4|RequestKeyframe {
		return key, 0, false
	}
	return parseEncoding(b[1:])
}

// parseEncoding reads a source key and a layer.
func parseEncoding(b []byte) (key Key, layer uint8, ok bool) {
	key, layer = Key{binary.BigEndian.Uint32(b), b[4] >> 5}, b[4]>>3&3
	return key, layer, isVideo(key.Kind) && layer < track.MaxLayers && b[4]&7 == 0
}

// NACK requests the retransmission of packets of one layer.
type NACK struct {
	Key    Key
	Layer  uint8
	Stream uint32
}

// Append appends the request, with 1 to MaxNumbers sequence numbers.
func (r NACK) Append(b []byte, numbers []uint16) []byte {
	b = binary.BigEndian.AppendUint32(append(b, RequestVersion<<4|RequestPackets), r.Key.CSRC)
	b = binary.BigEndian.AppendUint32(append(b, r.Key.Kind<<5|r.Layer<<3), r.Stream)
	for _, n := range numbers {
		b = binary.BigEndian.AppendUint16(b, n)
	}
	return b
}

// ParseNACK parses a packet written by NACK.Append. numbers aliases b and has two bytes per sequence number.
func ParseNACK(b []byte) (r NACK, numbers []byte, ok bool) {
	numbers = b[min(len(b), PacketsHeader):]
	if len(b) <= PacketsHeader || len(numbers)%2 != 0 || len(numbers) > 2*MaxNumbers ||
		b[0] != RequestVersion<<4|RequestPackets {
		return r, nil, false
	}
	if r.Key, r.Layer, ok = parseEncoding(b[1:]); !ok {
		return r, nil, false
	}
	r.Stream = binary.BigEndian.Uint32(b[6:])
	return r, numbers, true
}
