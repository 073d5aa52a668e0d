package sdp

import (
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/pion/sdp/v3"

	"hubbub/sfu/track"
	"hubbub/sfu/video/encoding"
	"hubbub/sfu/wire"
)

// VideoFormat is a negotiated video format, with the client's payload types.
type VideoFormat struct {
	Codec          encoding.Codec
	PayloadType    uint8
	RTXPayloadType uint8 // RFC 4588; 0: no RTX
	fmtp           string
	feedback       rtcpFeedback
}

// SSRCPair is the primary and RTX SSRC (0: none) of one encoding.
type SSRCPair struct{ Primary, RTX uint32 }

// VideoSlot is a recvonly video m-line of a client. It carries one track at a time.
type VideoSlot struct {
	Mid     string
	SSRC    uint32
	RTXSSRC uint32            // RFC 4588; 0: no RTX
	Codecs  []VideoFormat     // in the client's order of preference
	IDs     wire.ExtensionIDs // header extensions of packets in the slot
}

// VideoSource is a sending video m-line of a client.
type VideoSource struct {
	Mid    string
	Kind   track.Source  // Camera or Screen
	Codecs []VideoFormat // in the client's order of preference; it may switch at any time
	RIDs   []string      // from a=simulcast (RFC 8853); if empty, see SSRCs
	// SSRCs lists the encodings in a=ssrc-group:SIM order (RFC 5576) if there are no RIDs. Without either there is one
	// encoding.
	SSRCs []SSRCPair
	IDs   wire.ExtensionIDs // header extensions of its packets
	// Ingest is set for a broadcast encoder, which may ignore keyframe requests.
	Ingest bool
}

// Equal reports whether two sources are identical.
func (s VideoSource) Equal(other VideoSource) bool {
	return s.Mid == other.Mid && s.Kind == other.Kind && s.IDs == other.IDs &&
		slices.Equal(s.Codecs, other.Codecs) && slices.Equal(s.RIDs, other.RIDs) && slices.Equal(s.SSRCs, other.SSRCs)
}

// planVideo maps a video m-line. A recvonly one becomes a slot, up to the given number; 0 disables video entirely. A
// sending one becomes the camera, or the screen if so named. A second camera or screen is answered as inactive, not
// rejected, since a later offer may make it the only one.
func (m *Plan) planVideo(a *answerSection, name track.Source, slots int, before *Plan) {
	kind := track.Camera
	if name == track.Screen {
		kind = track.Screen
	}
	if a.direction != sdp.AttrKeyRecvOnly {
		// A sender that negotiates the orientation extension leaves rotation to its viewers, and
		// Firefox cannot rotate (versatica/mediasoup#577). Without it, senders rotate before encoding.
		// Slots keep the extension for senders on nodes that still negotiate it.
		a.video.ids.Orientation = 0
	}
	taken := slices.ContainsFunc(m.VideoSources, func(s VideoSource) bool { return s.Kind == kind })
	switch {
	case slots == 0, a.direction == sdp.AttrKeyRecvOnly && len(m.VideoSlots) >= slots:
		a.rejected = true
	case a.direction == sdp.AttrKeyRecvOnly:
		a.direction = sdp.AttrKeySendOnly
		slot := before.videoSlotOf(a.section, m)
		m.VideoSlots = append(m.VideoSlots, slot)
		a.video.ids, a.ssrc, a.rtxSSRC = slot.IDs, slot.SSRC, slot.RTXSSRC
	case a.direction == sdp.AttrKeyInactive || taken:
		a.direction = sdp.AttrKeyInactive
	default:
		a.direction = sdp.AttrKeyRecvOnly
		m.VideoSources = append(m.VideoSources, VideoSource{
			Mid: strings.Clone(a.mid), Kind: kind,
			Codecs: a.video.codecs, RIDs: a.video.rids, SSRCs: a.video.ssrcs, IDs: a.video.ids, Ingest: a.ingest,
		})
	}
}

// videoSlotOf returns the slot for an m-line, keeping its SSRCs or choosing ones that are also free in next.
func (m *Plan) videoSlotOf(s section, next *Plan) VideoSlot {
	slot := VideoSlot{Mid: strings.Clone(s.mid), Codecs: s.video.codecs}
	slot.IDs.TransportWide, slot.IDs.Orientation = s.video.ids.TransportWide, s.video.ids.Orientation
	if i := slices.IndexFunc(m.VideoSlots, func(old VideoSlot) bool { return old.Mid == s.mid }); i >= 0 {
		slot.SSRC, slot.RTXSSRC = m.VideoSlots[i].SSRC, m.VideoSlots[i].RTXSSRC
	}
	if slot.SSRC == 0 {
		slot.SSRC = freeSSRC(m, next, &Plan{})
	}
	switch hasRTX := slices.ContainsFunc(slot.Codecs, func(c VideoFormat) bool { return c.RTXPayloadType != 0 }); {
	case !hasRTX:
		slot.RTXSSRC = 0
	case slot.RTXSSRC == 0:
		slot.RTXSSRC = freeSSRC(m, next, &Plan{VideoSlots: []VideoSlot{slot}})
	}
	return slot
}

// freeSSRC returns an SSRC that no slot of the plans uses.
func freeSSRC(plans ...*Plan) uint32 {
	for {
		ssrc := rand.Uint32()
		if ssrc != 0 && !slices.ContainsFunc(plans, func(m *Plan) bool { return m.sends(ssrc) }) {
			return ssrc
		}
	}
}

// sends reports whether a slot uses the SSRC.
func (m *Plan) sends(ssrc uint32) bool {
	return slices.ContainsFunc(m.Slots, func(s Slot) bool { return s.SSRC == ssrc }) ||
		slices.ContainsFunc(m.VideoSlots, func(s VideoSlot) bool { return s.SSRC == ssrc || s.RTXSSRC == ssrc })
}
