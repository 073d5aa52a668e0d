package sdp

import (
	"slices"
	"strings"
	"time"

	"github.com/pion/sdp/v3"

	"hubbub/sfu/track"
)

// MaxSources is the maximum number of sending audio m-lines per client: microphone, screen audio, and spares.
const MaxSources = 4

// Plan maps an offer's m-lines to slots and sources.
type Plan struct {
	Slots        []Slot
	Sources      []Source
	VideoSlots   []VideoSlot
	VideoSources []VideoSource
}

// Slot is a recvonly audio m-line of a client, with the SSRC assigned in the answer.
type Slot struct {
	Mid         string
	SSRC        uint32
	PayloadType uint8
	LevelID     uint8
	// REDType is the RED payload type (RFC 2198), or 0 if not negotiated.
	REDType uint8
	// TransportID is the extension ID of transport-wide sequence numbers, or 0 if not negotiated.
	TransportID uint8
	MaxDuration time.Duration // maximum packet duration; 0: any
}

// Source is a sending audio m-line of a client.
type Source struct {
	Mid         string
	Kind        track.Source
	PayloadType uint8
	REDType     uint8    // as in Slot
	SSRCs       []uint32 // from the offer; may be empty
	Music       bool     // the client sends music, in stereo if available
	Ingest      bool     // the client is a broadcast encoder
}

// Accepts reports whether a payload type is the source's Opus or RED.
func (s *Source) Accepts(payloadType uint8) bool {
	return payloadType == s.PayloadType || payloadType == s.REDType && s.REDType != 0
}

// Equal reports whether two sources are the same stream, ignoring Music.
func (s *Source) Equal(other Source) bool {
	return s.Mid == other.Mid && s.Kind == other.Kind && s.PayloadType == other.PayloadType &&
		s.REDType == other.REDType && slices.Equal(s.SSRCs, other.SSRCs)
}

// Negotiate maps each m-line of an offer to a slot or a source, and returns an answer with one section per m-line.
//
// Recvonly audio m-lines become slots, up to the given number, and sending ones become sources; for video see
// planVideo. Others are answered as inactive or rejected. The server sends nothing on a sendrecv m-line, so that the
// microphone can come and go independently of the slots. Slots of the previous plan keep their SSRCs. The plan lives as
// long as the peer, so it copies strings instead of retaining the offer.
func Negotiate(
	offer *Offer, names map[string]track.Source, slots, videoSlots int, before Plan,
) (plan Plan, answer *Answer) {
	answer = &Answer{offer: offer, sections: make([]answerSection, 0, len(offer.sections))}
	for _, s := range offer.sections {
		a := answerSection{section: s, rejected: !s.acceptable, direction: sdp.AttrKeyInactive}
		switch {
		case a.rejected:
		case s.media == mediaVideo:
			a.direction = s.direction
			plan.planVideo(&a, names[s.mid], videoSlots, &before)
		case s.direction == sdp.AttrKeyRecvOnly && len(plan.Slots) < slots:
			a.direction = sdp.AttrKeySendOnly
			a.ssrc = before.ssrcOf(s.mid, &plan)
			plan.Slots = append(plan.Slots, Slot{
				Mid:         strings.Clone(s.mid),
				SSRC:        a.ssrc,
				PayloadType: s.payloadType,
				LevelID:     s.ids.Level,
				REDType:     s.redType,
				TransportID: s.ids.TransportWide,
				MaxDuration: s.maxDuration,
			})
		case s.direction == sdp.AttrKeyInactive:
		case s.direction != sdp.AttrKeyRecvOnly && len(plan.Sources) < MaxSources:
			a.direction = sdp.AttrKeyRecvOnly
			a.source = names[s.mid]
			if a.source != track.ScreenAudio {
				a.source = track.Microphone
			}
			if s.ingest {
				a.redType = 0
			}
			plan.Sources = append(
				plan.Sources,
				Source{
					Mid:         strings.Clone(s.mid),
					Kind:        a.source,
					PayloadType: s.payloadType,
					REDType:     a.redType,
					SSRCs:       s.ssrcs,
					Music:       s.music,
					Ingest:      s.ingest,
				},
			)
		default:
			a.rejected = true
		}
		answer.sections = append(answer.sections, a)
	}
	plan.nameStreams(answer.sections)
	return plan, answer
}

// nameStreams puts the nth audio and video slots into one MediaStream, which browsers keep in sync.
func (m *Plan) nameStreams(answer []answerSection) {
	videos := 0
	for i := range answer {
		a := &answer[i]
		if a.ssrc == 0 {
			continue
		}
		a.stream = a.mid
		if a.media != mediaVideo {
			continue
		}
		if videos < len(m.Slots) {
			a.stream = m.Slots[videos].Mid
		}
		videos++
	}
}

// ssrcOf returns the SSRC of the slot with that mid, or a new one that is also free in next.
func (m *Plan) ssrcOf(mid string, next *Plan) uint32 {
	for _, s := range m.Slots {
		if s.Mid == mid {
			return s.SSRC
		}
	}
	return freeSSRC(m, next)
}
