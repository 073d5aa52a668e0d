package line

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"
)

var (
	errNoAudio = errors.New("SDP has no audio over RTP/AVP or RTP/SAVP")
	errNoCodec = errors.New("no common codec: enable G.711, G.722 or Opus on the trunk")
	errNoKey   = errors.New("no usable SRTP key: enable SRTP with SDES on the trunk, or set --sip-srtp=optional")
)

// negotiation is the offer/answer state (RFC 3264). Guarded by Line.mu.
type negotiation struct {
	sessionID, version uint64
	described          string   // the m-lines of our last description
	others             []string // the rejected m-lines, which later offers repeat; "" at the audio's position
	protocol           string
	formats            []format // of our last description
	describesMux       bool     // it has rtcp-mux
	theirs             section  // the last one applied
	key                *key     // ours; nil without SRTP
}

// Offer returns an SDP offer. In a running call it repeats the current codec and key, and takes the call off hold.
func (l *Line) Offer() []byte {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.offer()
}

// Reoffer returns the offer for an INVITE without SDP. It has all codecs, since the call may be moving to another
// device (RFC 3261, section 14.2), and the current one first.
func (l *Line) Reoffer() []byte {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.announced.IsValid() {
		l.formats, l.describesMux = l.allFormats(), true
	}
	return l.offer()
}

func (l *Line) offer() []byte {
	if l.formats == nil {
		l.formats, l.protocol, l.others, l.describesMux = offeredFormats(), plainRTP, []string{""}, true
		if l.cfg.RequireSRTP {
			l.protocol, l.key = secureRTP, newKey("1", defaultSuite)
		}
	}
	return l.describe(sendRecv)
}

// allFormats returns every supported format. A payload type keeps its meaning in a session (RFC 3264, section 8.3.2).
func (l *Line) allFormats() (all []format) {
	for i, f := range slices.Concat([]format{l.sending}, l.formats, l.theirs.formats(), offeredFormats()) {
		if slices.ContainsFunc(all, func(g format) bool { return g.codec == f.codec && g.clockRate == f.clockRate }) {
			continue
		}
		for attempt := range uint8(lastDynamic - firstDynamic + 1) {
			_, used := find(all, f.payloadType)
			theirs, known := find(l.theirs.formats(), f.payloadType)
			if listed := slices.Contains(l.theirs.listed, strconv.Itoa(int(f.payloadType))); i == 0 ||
				!used && (!listed || known && theirs == f) {
				all = append(all, f)
				break
			}
			f.payloadType = firstDynamic + attempt
		}
	}
	return all
}

// Answer applies an SDP offer and returns the answer. After an error, the line continues as before.
func (l *Line) Answer(offer []byte) ([]byte, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	sections, at, err := choose(offer, l.cfg.RequireSRTP)
	if err != nil {
		return nil, err
	}
	s := &sections[at]
	var ours, theirs *key
	if len(s.keys) > 0 {
		theirs = &s.keys[0]
		if ours = newKey(theirs.tag, theirs.suite); l.key != nil && l.key.suite == theirs.suite {
			ours.material = l.key.material
		}
	}
	if err := l.apply(s, ours, theirs, s.formats()); err != nil {
		return nil, err
	}
	l.formats, l.protocol, l.others = l.selected(s), s.protocol, make([]string, len(sections))
	l.describesMux = s.muxed
	for i := range sections {
		if i != at {
			l.others[i] = sections[i].rejection()
		}
	}
	return l.describe(
		map[string]string{sendRecv: sendRecv, sendOnly: recvOnly, recvOnly: sendOnly, inactive: inactive}[s.direction],
	), nil
}

// Accept applies the answer to an Offer.
func (l *Line) Accept(answer []byte) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	sections, at, err := choose(answer, l.key != nil)
	if err != nil {
		return err
	}
	s := &sections[at]
	var theirs *key
	if l.key != nil {
		i := slices.IndexFunc(s.keys, func(k key) bool { return k.suite == l.key.suite })
		if i < 0 {
			return errNoKey
		}
		theirs = &s.keys[i]
	}
	// The other side should send with our payload types, but some use their own.
	return l.apply(s, l.key, theirs, slices.Concat(l.formats, s.formats()))
}

// choose parses a description and returns the index of its first usable section.
func choose(description []byte, needsKey bool) (sections []section, at int, err error) {
	if sections, err = parseSDP(string(description)); err != nil {
		return nil, 0, err
	}
	err = errNoAudio
	for i := range sections {
		switch s := &sections[i]; {
		case s.media != "audio" || s.port == 0 || s.protocol != plainRTP && s.protocol != secureRTP:
		case !slices.ContainsFunc(s.formats(), isAudio):
			err = errNoCodec
		case len(s.keys) == 0 && (needsKey || s.protocol == secureRTP):
			err = errNoKey
		default:
			return sections, i, nil
		}
	}
	return nil, 0, err
}

// HasEvents reports whether the other side's last description has telephone-event.
func (l *Line) HasEvents() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.ContainsFunc(l.theirs.formats(), func(f format) bool { return !isAudio(f) })
}

func isAudio(f format) bool { return f.codec != telephoneEvent }

// selected returns the formats of an answer: the codec in use, and DTMF at its clock rate or else at any.
func (l *Line) selected(offer *section) []format {
	events := slices.DeleteFunc(offer.formats(), isAudio)
	if len(events) == 0 {
		return []format{l.sending}
	}
	i := slices.IndexFunc(events, func(f format) bool { return f.clockRate == l.sending.clockRate })
	return []format{l.sending, events[max(i, 0)]}
}

// apply switches the media to the other side's section.
func (l *Line) apply(s *section, ours, theirs *key, receivable []format) error {
	out, err := l.out.withKey(ours)
	if err != nil {
		return err
	}
	in, err := l.in.withKey(theirs)
	if err != nil {
		return err
	}
	in.inherit(l.in, l.ssrc)
	formats := s.formats()
	l.out, l.in, l.key, l.receivable, l.sending = out, in, ours, receivable, formats[slices.IndexFunc(formats, isAudio)]
	if l.held { // the stream may start over, and its NAT binding may have expired
		l.resuming, l.latchedAt = true, time.Now()
	}
	// The address 0.0.0.0 is the older way to hold (RFC 3264, section 8.4).
	l.held = s.direction == sendOnly || s.direction == inactive || s.address.IsUnspecified()
	l.heardAt = time.Now()
	if l.announce(l.heardAt, s, l.cfg.Peer) {
		l.reportFrom = netip.AddrPort{}
	}
	l.theirs, l.muxed, l.reportTo = *s, s.muxed, l.reportAddress(s)
	return nil
}

// describe returns our description. Its version changes only with its content, so a session refresh changes nothing.
func (l *Line) describe(direction string) []byte {
	sections := slices.Clone(l.others)
	sections[slices.Index(sections, "")] = l.audioSection(direction)
	if media := strings.Join(sections, ""); media != l.described {
		l.described = media
		l.version++
	}
	address := "IN IP4 " + l.cfg.Advertise.String()
	if l.cfg.Advertise.Is6() {
		address = "IN IP6 " + l.cfg.Advertise.String()
	}
	return fmt.Appendf(nil, "v=0\r\no=- %d %d %s\r\ns=Hubbub\r\nc=%s\r\nt=0 0\r\n%s", l.sessionID, l.version, address,
		address, l.described)
}
