package sdp

import (
	"net/netip"
	"strconv"
	"strings"

	"hubbub/sfu/track"
	"hubbub/sfu/transport"
)

// answerSection is the answer to one m-line of an offer.
type answerSection struct {
	section
	rejected  bool
	direction string
	source    track.Source // audio source kind, if the client sends
	ssrc      uint32       // slots only, else 0
	rtxSSRC   uint32       // video slots only, else 0
	stream    string       // slots only: the mid that names its MediaStream
}

// Answer is an SDP answer. String serializes it.
type Answer struct {
	Session   uint64 // constant for a peer
	Version   int    // incremented per answer
	Transport transport.Parameters
	Addresses []netip.AddrPort // UDP and TCP candidates
	Quality   int              // audio bitrate cap in kbit/s; 0: unlimited

	offer    *Offer
	sections []answerSection
}

// String returns the answer as SDP (RFC 8829, section 5.3), with the offer's m-lines in the same order.
func (a *Answer) String() string {
	var t sdpBuilder
	t.Grow(512 + 600*len(a.sections)) // typical size of an audio answer
	transportLines := a.transportLines()
	t.line("v=0")
	t.line("o=- ", decimal(a.Session), " ", decimal(a.Version), " IN IP4 127.0.0.1")
	t.line("s=-")
	t.line("t=0 0")
	a.writeBundle(&t)
	addresses := a.Addresses
	if a.isWebSocket() {
		t.line("a=", ticketKey, ":", a.Transport.Ticket)
	} else {
		t.line("a=ice-lite")
	}
	if a.offer.mixed {
		t.line("a=extmap-allow-mixed")
	}
	t.line("a=msid-semantic: WMS *")
	for _, s := range a.sections {
		if s.rejected {
			s.writeRejected(&t, transportLines)
			continue
		}
		if s.media == mediaVideo {
			s.writeVideoMedia(&t)
		} else {
			t.WriteString("m=audio 9 " + s.protocol + " " + decimal(s.payloadType))
			if s.usesRED() {
				t.WriteString(" " + decimal(s.redType))
			}
			t.line()
		}
		t.line("c=IN IP4 0.0.0.0")
		t.line("a=mid:", s.mid)
		if !a.isWebSocket() {
			writeCandidates(&t, addresses)
		}
		addresses = addresses[:min(len(addresses), maxRepeated)]
		t.WriteString(transportLines)
		t.line("a=", s.direction)
		t.line("a=rtcp-mux")
		if s.reduced {
			t.line("a=rtcp-rsize")
		}
		if s.media == mediaVideo {
			s.writeVideo(&t)
		} else {
			s.writeAudio(&t, a.Quality)
		}
	}
	return t.String()
}

func (a *Answer) writeBundle(t *sdpBuilder) {
	if !a.offer.bundled {
		return
	}
	t.WriteString("a=group:BUNDLE")
	for _, s := range a.sections {
		if !s.rejected {
			t.WriteString(" " + s.mid)
		}
	}
	t.line()
}

// sdpBuilder builds SDP without fmt, which is slow for an answer's 100+ lines.
type sdpBuilder struct{ strings.Builder }

// line writes the concatenated parts as one line.
func (t *sdpBuilder) line(parts ...string) {
	for _, part := range parts {
		t.WriteString(part)
	}
	t.WriteString("\r\n")
}

func decimal[T uint8 | uint16 | uint32 | uint64 | int](n T) string {
	return strconv.FormatUint(uint64(n), 10)
}

// transportLines returns the ICE credential and fingerprint lines shared by all m-lines.
func (a *Answer) transportLines() string {
	if a.isWebSocket() {
		return ""
	}
	t, setup := &a.Transport, "passive"
	if a.offer.Transport.Passive {
		setup = "active"
	}
	return "a=ice-ufrag:" + t.ICEUfrag + "\r\na=ice-pwd:" + t.ICEPassword +
		"\r\na=fingerprint:" + t.Fingerprint.Algorithm + " " + t.Fingerprint.Value + "\r\na=setup:" + setup + "\r\n"
}

// writeRejected writes a rejected m-line. Some stacks need more than RFC 8829, section 5.3.1, requires: GStreamer the
// transport lines, werift a=rtcp-mux, and werift and aiortc a format they know.
func (s *answerSection) writeRejected(t *sdpBuilder, transportLines string) {
	t.line("m=", s.media, " 0 ", s.protocol, " ", s.format)
	t.line("c=IN IP4 0.0.0.0")
	t.line("a=mid:", s.mid)
	t.WriteString(transportLines)
	t.line("a=inactive")
	if s.muxed {
		t.line("a=rtcp-mux")
	}
	if s.encoding != "" {
		t.line("a=rtpmap:", s.format, " ", s.encoding)
	}
}

// usesRED reports whether a slot or source may carry RED. It is listed after Opus, so a sender uses it only by choice.
func (s *answerSection) usesRED() bool { return s.redType != 0 && (s.ssrc != 0 || s.source != "") }

// writeAudio writes the audio-specific attributes.
func (s *answerSection) writeAudio(t *sdpBuilder, quality int) {
	if s.ids.Mid != 0 {
		t.line("a=extmap:", decimal(s.ids.Mid), " ", midURI)
	}
	if s.ids.Level != 0 {
		t.line("a=extmap:", decimal(s.ids.Level), " ", levelURI)
	}
	numbered := s.ssrc != 0 && s.ids.TransportWide != 0
	if numbered {
		t.line("a=extmap:", decimal(s.ids.TransportWide), " ", transportURI)
	}
	payloadType := decimal(s.payloadType)
	t.line("a=rtpmap:", payloadType, " opus/48000/2")
	if numbered {
		t.line("a=rtcp-fb:", payloadType, " transport-cc")
	}
	s.writeOpus(t, quality)
	if s.usesRED() {
		redType := decimal(s.redType)
		t.line("a=rtpmap:", redType, " red/48000/2")
		t.line("a=fmtp:", redType, " ", payloadType, "/", payloadType)
	}
	if s.ssrc != 0 {
		s.writeStreams(t)
	}
}

// writeStreams writes a slot's primary and RTX SSRCs (RFC 4588, section 8.6).
func (s *answerSection) writeStreams(t *sdpBuilder) {
	t.line("a=msid:slot-", s.stream, " slot-", s.mid)
	ssrcs := []uint32{s.ssrc}
	if s.rtxSSRC != 0 {
		ssrcs = append(ssrcs, s.rtxSSRC)
		t.line("a=ssrc-group:FID ", decimal(s.ssrc), " ", decimal(s.rtxSSRC))
	}
	for _, n := range ssrcs {
		ssrc := decimal(n)
		t.line("a=ssrc:", ssrc, " cname:hubbub")
		t.line("a=ssrc:", ssrc, " msid:slot-", s.stream, " slot-", s.mid)
	}
}

// maxRepeated is the number of addresses repeated in each m-line after the first, which has all of them. Clients take a
// bundle's candidates from the first (RFC 8859, section 4.6), but aiortc from the last.
const maxRepeated = 3

// writeCandidates writes a UDP candidate (preferred; RFC 8445, section 5.1.2.1) and a TCP candidate (RFC 6544, section
// 4.5) for each address.
func writeCandidates(t *sdpBuilder, addresses []netip.AddrPort) {
	const (
		udpPreference = 126
		tcpPreference = 90
		component     = 1
	)
	for i, address := range addresses {
		local := uint32(65535 - i)
		udp := udpPreference<<24 | local<<8 | (256 - component)
		tcp := tcpPreference<<24 | local<<8 | (256 - component)
		ip, port := address.Addr().String(), decimal(address.Port())
		t.line("a=candidate:", decimal(2*i+1), " 1 udp ", decimal(udp), " ", ip, " ", port, " typ host")
		t.line("a=candidate:", decimal(2*i+2), " 1 tcp ", decimal(tcp), " ", ip, " ", port, " typ host tcptype passive")
	}
	t.line("a=end-of-candidates")
}
