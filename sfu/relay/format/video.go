package format

import (
	"encoding/binary"
	"time"

	"hubbub/sfu/track"
	"hubbub/sfu/video/encoding"
)

// The first four bits of a relay packet give its type. Audio has AudioVersion.
const (
	VideoVersion     = 2 // a video packet
	TrackInfoVersion = 3 // video track descriptions; see control.go
	RequestVersion   = 4 // a layer, keyframe or retransmission request; see control.go
	FragmentVersion  = 5 // one of the two fragments of an oversized video packet
)

// MaxPacket is the maximum length of a video packet. With the link's headers it fits WireGuard's MTU of 1,420 bytes.
// Browsers send about 1,200 bytes; GStreamer sends 1,400, which are fragmented.
const MaxPacket = 1320

// MaxVideo is the largest video payload that can be relayed, as two fragments.
const MaxVideo = 2 * (MaxPacket - VideoHeader - 1)

// A relayed video packet is this header, in network byte order, followed by the unmodified payload, which may be
// empty.
//
//	 0                   1                   2                   3
//	 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
//	+-------+---+-+-+-----+---+-----+-------------------------------+
//	|version|hop|M|O|kind |lay|codec| lag                           |
//	+-------+---+-+-+-----+---+-----+-------------------------------+
//	| CSRC                                                          |
//	+---------------------------------------------------------------+
//	| stream                                                        |
//	+---------------------------------------------------------------+
//	| number                                                        |
//	+---------------------------------------------------------------+
//	| timestamp                                                     |
//	+---------------+-----------------------------------------------+
//	| orientation   | payload
//	+---------------+- - - -
//
// hop, M and kind are as for audio. O is set if orientation (3GPP TS 26.114, section 7.4.5) is present. layer is
// the simulcast layer. stream changes at each discontinuity of the layer. Within a stream, number and timestamp
// are the publisher's. lag, signed and in lagUnit, is how much later this packet is sent than audio captured at
// the same time. It preserves A/V sync on the other node, which has a different clock.

// VideoHeader is the length of the header above, in bytes.
const VideoHeader = 21

// A fragment has the same header with FragmentVersion, then an index byte (0 or 1) and its part of the payload.

const lagUnit = 250 * time.Microsecond

// Video is the header of a relayed video packet.
type Video struct {
	Hops        uint8
	Marker      bool
	Kind        uint8 // index into Sources
	Layer       uint8
	Codec       encoding.Codec
	Lag         time.Duration
	CSRC        uint32
	Stream      uint32
	Number      uint32
	Timestamp   uint32
	Orientation uint8
	Oriented    bool
}

// Append appends a packet to b. Lag is rounded and clamped to ±8 s.
func (h Video) Append(b, payload []byte) []byte {
	lag, orientation := h.Lag.Round(lagUnit)/lagUnit, uint8(0)
	if h.Oriented {
		orientation = h.Orientation
	}
	b = append(b, VideoVersion<<4|h.Hops<<2|bit(h.Marker)<<1|bit(h.Oriented), h.Kind<<5|h.Layer<<3|uint8(h.Codec))
	b = binary.BigEndian.AppendUint16(b, uint16(int16(min(max(lag, -1<<15), 1<<15-1))))
	b = binary.BigEndian.AppendUint32(b, h.CSRC)
	b = binary.BigEndian.AppendUint32(b, h.Stream)
	b = binary.BigEndian.AppendUint32(b, h.Number)
	b = binary.BigEndian.AppendUint32(b, h.Timestamp)
	return append(append(b, orientation), payload...)
}

// AppendFragment appends one fragment of a packet to b.
func (h Video) AppendFragment(b []byte, part uint8, payload []byte) []byte {
	begin := len(b)
	b = h.Append(b, []byte{part})
	b[begin] ^= (VideoVersion ^ FragmentVersion) << 4
	return append(b, payload...)
}

// ParseFragment parses a fragment; payload aliases b. ok is false if it is malformed.
func ParseFragment(b []byte) (h Video, part uint8, payload []byte, ok bool) {
	h, payload, ok = parseVideo(b, FragmentVersion)
	if !ok || len(payload) < 2 || payload[0] > 1 {
		return h, 0, nil, false
	}
	return h, payload[0], payload[1:], true
}

// ParseVideo parses a packet without allocating; payload aliases b. ok is false unless every field has a value that
// Append can write.
func ParseVideo(b []byte) (h Video, payload []byte, ok bool) { return parseVideo(b, VideoVersion) }

func parseVideo(b []byte, version uint8) (h Video, payload []byte, ok bool) {
	if len(b) < VideoHeader || len(b) > MaxPacket || b[0]>>4 != version {
		return h, nil, false
	}
	h = Video{
		Hops:        b[0] >> 2 & 3,
		Marker:      b[0]&2 != 0,
		Oriented:    b[0]&1 != 0,
		Kind:        b[1] >> 5,
		Layer:       b[1] >> 3 & 3,
		Codec:       encoding.Codec(b[1] & 7),
		Lag:         time.Duration(int16(binary.BigEndian.Uint16(b[2:]))) * lagUnit,
		CSRC:        binary.BigEndian.Uint32(b[4:]),
		Stream:      binary.BigEndian.Uint32(b[8:]),
		Number:      binary.BigEndian.Uint32(b[12:]),
		Timestamp:   binary.BigEndian.Uint32(b[16:]),
		Orientation: b[20],
	}
	if h.Hops == 0 || !isVideo(h.Kind) || h.Layer >= track.MaxLayers || h.Codec < encoding.VP8 ||
		h.Codec > encoding.AV1 ||
		!h.Oriented && h.Orientation != 0 {
		return h, nil, false
	}
	return h, b[VideoHeader:], true
}

// isVideo reports whether a source number is that of a camera or a screen.
func isVideo(kind uint8) bool {
	return int(kind) < len(Sources) && Sources[kind].IsVideo()
}
