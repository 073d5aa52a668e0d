package audio

import (
	"github.com/pion/rtp"

	"hubbub/sfu/speech"
)

// headers holds scratch RTP headers. All streams of a worker share them so that they stay in the CPU cache.
type headers struct {
	bare    rtp.Header
	leveled [256]*leveledHeader // by audio level extension ID; allocated on first use
	csrc    [1]uint32           // the publisher's CSRC; shared by all headers

	numbered rtp.Header // see withNumber
	number   [2]byte    // its transport-wide sequence number
}

// leveledHeader is a header with the audio level extension (RFC 6464).
type leveledHeader struct {
	rtp.Header
	level [1]byte // aliased by the header's extension
}

// build returns the header for p in stream s, valid until the next call. The caller sets the sequence number and
// timestamp.
func (h *headers) build(s *slotStream, p *Packet) *rtp.Header {
	header := h.leveledFor(s, p.Level)
	h.csrc[0] = p.Track.Participant.CSRC
	header.CSRC, header.Marker = h.csrc[:], p.Marker
	return header
}

// leveledFor is like build, but leaves the CSRC list and the marker to the caller too.
func (h *headers) leveledFor(s *slotStream, level speech.Level) *rtp.Header {
	header := &h.bare
	if level.Present && s.levelID != 0 {
		leveled := h.leveled[s.levelID]
		if leveled == nil {
			leveled = newLeveledHeader(s.levelID)
			h.leveled[s.levelID] = leveled
		}
		leveled.level[0] = level.Attenuation
		if level.Voice {
			leveled.level[0] |= 0x80
		}
		header = &leveled.Header
	}
	header.Version, header.PayloadType, header.SSRC = 2, s.payloadType, s.ssrc
	return header
}

// withNumber returns a copy of a stream's header that also has h.number, valid until the next call.
func (h *headers) withNumber(header *rtp.Header, s *slotStream) *rtp.Header {
	extensions := h.numbered.Extensions[:0]
	extensions = append(extensions, header.Extensions...)
	h.numbered = *header
	h.numbered.Extension, h.numbered.Extensions = true, extensions
	h.numbered.ExtensionProfile = rtp.ExtensionProfileOneByte
	if max(s.levelID, s.transportID) > 14 {
		h.numbered.ExtensionProfile = rtp.ExtensionProfileTwoByte
	}
	_ = h.numbered.SetExtension(s.transportID, h.number[:]) // fails only for ID 0
	return &h.numbered
}

func newLeveledHeader(id uint8) *leveledHeader {
	h := &leveledHeader{}
	if id > 14 {
		h.Extension, h.ExtensionProfile = true, rtp.ExtensionProfileTwoByte
	}
	// The header retains the slice, so later levels are written in place.
	_ = h.SetExtension(id, h.level[:]) // fails only for ID 0
	return h
}
