package wire

import (
	"encoding/binary"

	"github.com/pion/rtp"

	"hubbub/sfu/speech"
)

// ExtensionIDs are the RTP header extension IDs of a client's offer (RFC 8285), or 0 if not offered.
type ExtensionIDs struct {
	Level uint8 // urn:ietf:params:rtp-hdrext:ssrc-audio-level, RFC 6464
	Mid   uint8 // urn:ietf:params:rtp-hdrext:sdes:mid, RFC 9143

	// Video only, except that audio slots may have TransportWide.
	RID           uint8 // urn:ietf:params:rtp-hdrext:sdes:rtp-stream-id, RFC 8852
	RepairedRID   uint8 // urn:ietf:params:rtp-hdrext:sdes:repaired-rtp-stream-id, RFC 8852
	TransportWide uint8 // draft-holmer-rmcat-transport-wide-cc-extensions-01
	Orientation   uint8 // urn:3gpp:video-orientation, 3GPP TS 26.114, section 7.4.5
}

// Header holds the fields of an incoming RTP packet that the server uses. Slices alias the packet.
type Header struct {
	PayloadType uint8
	Marker      bool
	Seq         uint16
	Timestamp   uint32
	SSRC        uint32
	Level       speech.Level
	Mid         []byte
	Payload     []byte // without padding
}

const (
	// OpusClock is the audio RTP clock rate in Hz.
	OpusClock = 48000
	// VideoClock is the RTP clock rate of all video codecs in Hz.
	VideoClock = 90000

	// FixedHeader is the length of a header without CSRCs and extensions, in bytes.
	FixedHeader = 12

	oneByteProfile = 0xBEDE // RFC 8285, section 4.2
	twoByteProfile = 0x1000 // section 4.3, the lower four bits are for the application
)

// Parse parses an RTP packet (RFC 3550, section 5.1) without allocating. ok is false if it is not RTP or is truncated.
func Parse(packet []byte, ids ExtensionIDs) (h Header, ok bool) {
	h, ok = ParseHeader(packet, ids)
	if !ok || packet[0]&0x20 == 0 {
		return h, ok
	}
	if len(h.Payload) == 0 {
		return h, false
	}
	padding := int(h.Payload[len(h.Payload)-1])
	if padding == 0 || padding > len(h.Payload) {
		return h, false
	}
	h.Payload = h.Payload[:len(h.Payload)-padding]
	return h, true
}

// ParseHeader parses the cleartext header of an SRTP packet (RFC 3711, section 3.1) without allocating. Payload is
// everything after it, including padding.
func ParseHeader(packet []byte, ids ExtensionIDs) (h Header, ok bool) {
	if len(packet) < FixedHeader || packet[0]>>6 != 2 {
		return h, false
	}
	h.Marker = packet[1]&0x80 != 0
	h.PayloadType = packet[1] & 0x7f
	h.Seq = binary.BigEndian.Uint16(packet[2:])
	h.Timestamp = binary.BigEndian.Uint32(packet[4:])
	h.SSRC = binary.BigEndian.Uint32(packet[8:])

	at := FixedHeader + 4*int(packet[0]&0x0f)
	if len(packet) < at {
		return h, false
	}
	if packet[0]&0x10 != 0 {
		if len(packet) < at+4 {
			return h, false
		}
		profile := binary.BigEndian.Uint16(packet[at:])
		end := at + 4 + 4*int(binary.BigEndian.Uint16(packet[at+2:]))
		if len(packet) < end {
			return h, false
		}
		h.readExtensions(profile, packet[at+4:end], ids)
		at = end
	}
	h.Payload = packet[at:]
	return h, true
}

// readExtensions parses known extensions up to the first malformed one, which does not invalidate the packet.
func (h *Header) readExtensions(profile uint16, block []byte, ids ExtensionIDs) {
	for {
		id, element, rest, ok := nextExtension(profile, block)
		if !ok {
			return
		}
		switch id {
		case ids.Level:
			h.Level = speech.ParseLevel(element)
		case ids.Mid:
			h.Mid = element
		}
		block = rest
	}
}

// nextExtension returns the first element of a header extension block, and the bytes after it. ok
// is false if there is none, or it is malformed.
func nextExtension(profile uint16, block []byte) (id uint8, element, rest []byte, ok bool) {
	for len(block) > 0 && block[0] == 0 { // padding between elements
		block = block[1:]
	}
	var head, length int
	switch {
	case len(block) == 0:
		return 0, nil, nil, false
	case profile == oneByteProfile:
		id, head, length = block[0]>>4, 1, int(block[0]&0x0f)+1
		if id == 15 || id == 0 {
			return 0, nil, nil, false // 15 ends the block; 0 with a length is an error (RFC 8285, section 4.2)
		}
	case profile&0xfff0 == twoByteProfile && len(block) >= 2:
		id, head, length = block[0], 2, int(block[1])
	default:
		return 0, nil, nil, false
	}
	if len(block) < head+length {
		return 0, nil, nil, false
	}
	return id, block[head : head+length], block[head+length:], true
}

// SRTPSize returns the size of an outgoing packet as UDP payload.
func SRTPSize(header *rtp.Header, payload []byte) int {
	const tag = 16 // AES-GCM
	return header.MarshalSize() + len(payload) + tag
}

// IsRTP reports whether a packet is RTP, by its first two bytes (RFC 7983; RFC 5761, section 4).
func IsRTP(packet []byte) bool {
	return len(packet) >= FixedHeader && packet[0]>>6 == 2 && !IsRTCP(packet)
}

// IsRTCP reports whether a packet is RTCP, by its first two bytes.
func IsRTCP(packet []byte) bool {
	return len(packet) >= 8 && packet[0]>>6 == 2 && packet[1] >= 192 && packet[1] <= 223
}

// MaxPayload is the largest payload that fits an Ethernet frame with IPv4, UDP, RTP and SRTP overhead. Opus voice uses
// about a tenth.
const MaxPayload = 1460
