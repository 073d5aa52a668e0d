package line

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

const (
	maxSections = 8
	// firstDynamic is the lowest payload type that needs an rtpmap attribute.
	firstDynamic = 96
	lastDynamic  = 127
)

// Directions (RFC 3264, section 5.1).
const (
	sendRecv = "sendrecv"
	sendOnly = "sendonly"
	recvOnly = "recvonly"
	inactive = "inactive"
)

// Transport protocols.
const (
	plainRTP  = "RTP/AVP"
	secureRTP = "RTP/SAVP"
)

// section is an m-line with its attributes.
type section struct {
	media, protocol string
	listed          []string // the m-line's formats
	address         netip.Addr
	port            uint16
	direction       string
	rtpmaps         map[string]string // by payload type
	keys            []key

	muxed       bool   // a=rtcp-mux
	rtcpPort    uint16 // a=rtcp, or 0
	rtcpAddress netip.Addr
	// Both together switch RTCP off (RFC 3556, section 2).
	noSenderReports, noReceiverReports bool
}

// parseSDP reads the parts of a session description that a call needs. Unlike the WebRTC parser, it accepts missing and
// misordered lines, as telephone equipment sends them.
func parseSDP(text string) ([]section, error) {
	session := section{direction: sendRecv}
	var sections []section
	current := &session
	for line := range strings.Lines(text) {
		kind, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		fields := strings.Fields(value)
		switch {
		case kind == "m":
			if len(fields) < 4 || len(sections) == maxSections {
				return nil, errors.New("SDP has an incomplete m-line, or too many")
			}
			number, _, _ := strings.Cut(fields[1], "/")
			port, err := strconv.ParseUint(number, 10, 16)
			if err != nil {
				return nil, errors.New("SDP has an invalid port")
			}
			sections = append(sections, section{
				media: fields[0], port: uint16(port), protocol: fields[2], listed: fields[3:],
				address: session.address, direction: session.direction, rtpmaps: make(map[string]string),
			})
			current = &sections[len(sections)-1]
		case kind == "c" && len(fields) >= 3:
			address, _ := netip.ParseAddr(fields[2]) // for a hostname, the signaling address is used
			current.address = address.Unmap().WithZone("")
		case kind == "b":
			current.noSenderReports = current.noSenderReports || value == "RS:0"
			current.noReceiverReports = current.noReceiverReports || value == "RR:0"
		case kind == "a" && len(fields) > 0:
			current.readAttribute(fields)
		}
	}
	return sections, nil
}

func (s *section) readAttribute(fields []string) {
	switch name, first, _ := strings.Cut(fields[0], ":"); name {
	case sendRecv, sendOnly, recvOnly, inactive:
		s.direction = name
	case "rtpmap":
		if len(fields) > 1 && s.rtpmaps != nil {
			s.rtpmaps[first] = fields[1]
		}
	case "rtcp-mux":
		s.muxed = true
	case "rtcp": // PORT [IN IP4 ADDRESS]
		if port, err := strconv.ParseUint(first, 10, 16); err == nil {
			address, _ := netip.ParseAddr(fields[len(fields)-1]) // invalid if there is none
			s.rtcpPort, s.rtcpAddress = uint16(port), address.Unmap().WithZone("")
		}
	case "crypto":
		if k, ok := parseKey(first, fields[1:]); ok {
			s.keys = append(s.keys, k)
		}
	}
}

// formats returns the supported formats, in the sender's order of preference.
func (s *section) formats() (formats []format) {
	for _, listed := range s.listed {
		number, err := strconv.ParseUint(listed, 10, 7)
		if err != nil {
			continue
		}
		f := format{payloadType: uint8(number)}
		known := false
		if rtpmap, mapped := s.rtpmaps[listed]; mapped {
			name, rest, _ := strings.Cut(rtpmap, "/")
			rate, _, _ := strings.Cut(rest, "/")
			f.clockRate, _ = strconv.Atoi(rate) // 0 matches no codec
			if f.codec, known = codecNamed(name, f.clockRate); f.codec != telephoneEvent {
				f.clockRate = f.codec.ClockRate()
			}
		} else if static, ok := find(offeredFormats(), f.payloadType); ok && number < firstDynamic {
			f, known = static, true
		}
		if _, repeated := find(formats, f.payloadType); known && !repeated && f.clockRate > 0 {
			formats = append(formats, f)
		}
	}
	return formats
}

func find(formats []format, payloadType uint8) (format, bool) {
	if i := slices.IndexFunc(formats, func(f format) bool { return f.payloadType == payloadType }); i >= 0 {
		return formats[i], true
	}
	return format{}, false
}

// rejection returns the m-line that declines a section (RFC 3264, section 6).
func (s *section) rejection() string {
	return fmt.Sprintf("m=%s 0 %s %s\r\n", s.media, s.protocol, s.listed[0])
}

// audioSection returns our side's m-line.
func (l *Line) audioSection(direction string) string {
	var types, attributes strings.Builder
	for _, f := range l.formats {
		fmt.Fprintf(&types, " %d", f.payloadType)
		fmt.Fprintf(&attributes, "a=rtpmap:%d %s/%d", f.payloadType, f.codec, f.clockRate)
		switch f.codec {
		case Opus: // the bitrate is within every room's cap
			fmt.Fprintf(&attributes, "/2\r\na=fmtp:%d maxaveragebitrate=32000;stereo=0;useinbandfec=1", f.payloadType)
		case telephoneEvent:
			fmt.Fprintf(&attributes, "\r\na=fmtp:%d 0-15", f.payloadType)
		default:
		}
		attributes.WriteString("\r\n")
	}
	if l.key != nil {
		fmt.Fprintf(&attributes, "a=crypto:%s\r\n", l.key)
	}
	fmt.Fprintf(&attributes, "a=rtcp:%d\r\n", l.controlPort)
	if l.describesMux {
		attributes.WriteString("a=rtcp-mux\r\n")
	}
	return fmt.Sprintf(
		"m=audio %d %s%s\r\n%sa=ptime:20\r\na=%s\r\n",
		l.port,
		l.protocol,
		&types,
		&attributes,
		direction,
	)
}
