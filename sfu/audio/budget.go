package audio

import (
	"encoding/binary"
	"time"

	"github.com/pion/rtp"

	"hubbub/sfu/bandwidth"
	"hubbub/sfu/speech"
	"hubbub/sfu/track"
	"hubbub/sfu/wire"
)

// screenLoudness, in dBov, is assumed for screen audio on a congested link, so that any speaker displaces it.
const screenLoudness = -100

// admit reports whether the client's link has room for a packet. If it takes only some speakers, the loudest are chosen
// like those for the slots. won is set if the packet's track has just become one of them.
func (s *Slots) admit(now time.Duration, p *Packet) (admitted, won bool) {
	speakers := int(s.client.Downlink.Audio().Speakers)
	if speakers == 0 {
		if s.floor != nil {
			s.floor = nil
		}
		return true, false
	}
	if s.floor == nil || s.floor.Slots() != speakers {
		s.floor = speech.NewAssigner(0, speakers)
	}
	vad := p.VAD
	if p.Track.Source == track.ScreenAudio {
		vad.Activity, vad.Established, vad.Loudness = min(vad.Activity, speech.Background), false, screenLoudness
	}
	_, won, admitted = s.floor.Assign(now, p.Track.Key, vad)
	return admitted, won
}

// measure records a packet in the client's bandwidth budget, and returns it with its redundancy and its transport-wide
// sequence number. The results are valid until the next call.
func (s *Slots) measure(
	stream *slotStream, header *rtp.Header, payload []byte, samples uint32, redundancy uint8,
) (*rtp.Header, []byte) {
	plain := len(payload)
	if redundancy > 0 && stream.redType != 0 {
		if stream.red == nil {
			stream.red = &redEncoder{}
		}
		if all, ok := stream.red.encode(header.Timestamp, payload, stream.payloadType, redundancy); ok {
			header.PayloadType, payload = stream.redType, all
		}
	} else {
		stream.red = nil // its blocks would be stale when it is next used
	}
	h := &s.queue.headers
	if stream.transportID != 0 {
		header = h.withNumber(header, stream)
	}
	number := s.client.Downlink.SentAudio(s.queue.Now(), bandwidth.AudioPacket{
		Size:       wire.SRTPSize(header, payload),
		Payload:    plain,
		Redundancy: len(payload) - plain,
		Duration:   time.Duration(samples) * time.Second / wire.OpusClock,
		Numbered:   stream.transportID != 0,
	})
	binary.BigEndian.PutUint16(h.number[:], number)
	return header, payload
}
