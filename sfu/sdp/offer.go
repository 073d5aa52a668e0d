package sdp

import (
	"errors"
	"fmt"
	"iter"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pion/sdp/v3"

	"hubbub/sfu/transport"
	"hubbub/sfu/wire"
)

// Limits on offers. A browser's offer with one microphone and ten slots is about 20 KB, and each video m-line adds 5 to
// 8 KB.
const (
	maxOfferBytes    = 64 << 10
	maxSections      = 128
	maxSSRCsInOffer  = 16 // per m-line
	maxFormats       = 64 // parsed per m-line
	maxTokenLength   = 64
	minICEPassword   = 22 // RFC 8839, section 5.4
	minICEUfrag      = 4
	maxICECredential = 256
)

const (
	levelURI = "urn:ietf:params:rtp-hdrext:ssrc-audio-level"
	midURI   = "urn:ietf:params:rtp-hdrext:sdes:mid"
)

// Accepted media types.
const (
	mediaAudio = "audio"
	mediaVideo = "video"
)

// Offer is a parsed and validated SDP offer.
type Offer struct {
	Transport   transport.Parameters
	sections    []section
	bundled     bool              // without a BUNDLE group there is a single m-line
	IDs         wire.ExtensionIDs // for packets from the client, across all acceptable m-lines
	videoOutIDs wire.ExtensionIDs // for video packets to the client
	mixed       bool              // one-byte and two-byte header extensions may be mixed (RFC 8285, section 6)
}

// section is one m-line of an offer. Its strings are validated tokens, safe to echo in an answer.
type section struct {
	media       string
	protocol    string
	format      string // used if the m-line is rejected
	encoding    string // a=rtpmap value of format; empty if unknown
	mid         string
	direction   string
	muxed       bool // a=rtcp-mux
	reduced     bool // a=rtcp-rsize (RFC 5506)
	acceptable  bool // enabled, bundled, and has a supported codec
	ingest      bool // sent by a broadcast encoder
	payloadType uint8
	// redType is the payload type of RED for Opus (RFC 2198), or 0.
	redType uint8
	// music is set if the client sends stereo: sprop-stereo=1 (RFC 7587, section 6.1).
	music       bool
	ids         wire.ExtensionIDs // audio only
	ssrcs       []uint32
	maxDuration time.Duration // maximum packet duration the client accepts; 0: any
	video       videoOffer    // video only
}

// ParseOffer parses an offer. Errors wrap ErrBadOffer. Unsupported m-lines are not an error; they are marked
// unacceptable.
func ParseOffer(text string) (*Offer, error) {
	offer, err := parseOffer(text)
	switch {
	case err != nil:
		return nil, err
	case offer.Transport.Passive:
		return nil, badSetup("passive")
	}
	if err := offer.requireCodec(); err != nil {
		return nil, err
	}
	return offer, nil
}

func (o *Offer) requireCodec() error {
	if !slices.ContainsFunc(o.sections, func(s section) bool { return s.acceptable }) {
		return badOffer("no audio m-line with Opus and no video m-line with VP8, H264, VP9 or AV1")
	}
	return nil
}

func parseOffer(text string) (*Offer, error) {
	if len(text) > maxOfferBytes {
		return nil, badOffer("offer too large: %d bytes (limit %d)", len(text), maxOfferBytes)
	}
	description, err := parseDescription(text)
	if err != nil {
		return nil, badOffer("invalid SDP: %v", err)
	}
	if n := len(description.media); n == 0 || n > maxSections {
		return nil, badOffer("offer has %d m-lines (must be 1 to %d)", n, maxSections)
	}
	offer := &Offer{sections: make([]section, 0, len(description.media))}
	_, offer.mixed = description.first("extmap-allow-mixed")
	bundle := bundledMIDs(description)
	offer.bundled = len(bundle) > 0
	if !offer.bundled && len(description.media) > 1 {
		return nil, badOffer("missing a=group:BUNDLE; all m-lines must share one transport")
	}
	connection, isWebSocket := description.first(webSocketKey)
	var tagged *mediaDescription
	for i, media := range description.media {
		s, err := parseSection(description, media)
		if err != nil {
			return nil, fmt.Errorf("m-line %d: %w", i, err)
		}
		if slices.ContainsFunc(offer.sections, func(other section) bool { return other.mid == s.mid }) {
			return nil, badOffer("duplicate mid %q", s.mid)
		}
		switch {
		case offer.bundled && !slices.Contains(bundle, s.mid):
			s.acceptable = false // not bundled
		case s.acceptable && !s.muxed && !isWebSocket:
			return nil, badOffer("m-line %d is missing a=rtcp-mux", i)
		case !offer.bundled || s.mid == bundle[0]:
			tagged = media
		}
		offer.readExtensionIDs(media, &s)
		offer.sections = append(offer.sections, s)
	}
	if tagged == nil {
		return nil, badOffer("BUNDLE group starts with unknown mid %q", truncate(bundle[0]))
	}
	offer.readVideo(description)
	if isWebSocket {
		err = offer.useWebSocket(connection)
		return offer, err
	}
	offer.Transport, err = parseTransport(description, tagged)
	return offer, err
}

func badOffer(format string, args ...any) error {
	return fmt.Errorf("%w: "+format, append([]any{ErrBadOffer}, args...)...)
}

// bundledMIDs returns the mids of the first BUNDLE group (RFC 9143). The first is the tagged m-line, whose transport
// all share.
func bundledMIDs(description *description) []string {
	for _, a := range description.attributes {
		if mids, ok := strings.CutPrefix(a.value, "BUNDLE"); a.key == sdp.AttrKeyGroup && ok {
			return strings.Fields(mids)
		}
	}
	return nil
}

func parseSection(session *description, media *mediaDescription) (section, error) {
	s := section{
		media:    media.kind,
		protocol: media.protocol,
		format:   "0", // a payload type that needs no a=rtpmap
	}
	if len(media.formats) > 0 {
		s.format = media.formats[0]
		s.encoding = encodingOf(media, s.format)
	}
	s.mid, _ = media.first(sdp.AttrKeyMID)
	if s.mid == "" {
		return s, badOffer("missing a=mid")
	}
	for _, field := range [...]struct{ name, value string }{
		{"media", s.media}, {"protocol", strings.ReplaceAll(s.protocol, "/", "")}, {"format", s.format}, {"mid", s.mid},
	} {
		if !isToken(field.value) {
			return s, badOffer("%s %q is not a token", field.name, truncate(field.value))
		}
	}
	s.direction = directionOf(session, media)

	_, bundleOnly := media.first("bundle-only") // its port is 0 in an offer (RFC 9143, section 6)
	_, s.muxed = media.first(sdp.AttrKeyRTCPMux)
	_, s.reduced = media.first(sdp.AttrKeyRTCPRsize)
	s.acceptable = media.port != 0 || bundleOnly
	if s.media == mediaVideo {
		return s, nil // readVideo parses the rest
	}
	payloadType, opus := findCodec(media, "opus/48000/2")
	s.payloadType = payloadType
	s.redType = findRED(media, payloadType)
	s.maxDuration = maxDuration(media)
	s.music = hasParameter(media, payloadType, "sprop-stereo=1")
	s.acceptable = s.acceptable && s.media == mediaAudio && opus
	for _, a := range media.attributes {
		if a.key != sdp.AttrKeySSRC || len(s.ssrcs) == maxSSRCsInOffer {
			continue
		}
		id, _, _ := strings.Cut(a.value, " ")
		if ssrc, err := strconv.ParseUint(id, 10, 32); err == nil && !slices.Contains(s.ssrcs, uint32(ssrc)) {
			s.ssrcs = append(s.ssrcs, uint32(ssrc))
		}
	}
	return s, nil
}

func directionOf(session *description, media *mediaDescription) string {
	for _, attributes := range [][]attribute{media.attributes, session.attributes} {
		for _, a := range attributes {
			switch a.key {
			case sdp.AttrKeySendRecv, sdp.AttrKeySendOnly, sdp.AttrKeyRecvOnly, sdp.AttrKeyInactive:
				return a.key
			}
		}
	}
	return sdp.AttrKeySendRecv // RFC 8866, section 6.7
}

// findRED returns the payload type of RED for Opus, or 0. Its a=fmtp lists the encapsulated formats (RFC 2198, section
// 5).
func findRED(media *mediaDescription, opus uint8) uint8 {
	payloadType, ok := findCodec(media, "red/48000/2")
	if !ok {
		return 0
	}
	for _, a := range media.attributes {
		if id, formats, _ := strings.Cut(a.value, " "); a.key == "fmtp" && id == decimal(payloadType) &&
			strings.HasPrefix(formats, decimal(opus)+"/"+decimal(opus)) {
			return payloadType
		}
	}
	return 0
}

// hasParameter reports whether a payload type's a=fmtp contains a key=value parameter.
func hasParameter(media *mediaDescription, payloadType uint8, parameter string) bool {
	for _, a := range media.attributes {
		id, parameters, _ := strings.Cut(a.value, " ")
		if a.key != "fmtp" || id != decimal(payloadType) {
			continue
		}
		for p := range strings.SplitSeq(parameters, ";") {
			if strings.EqualFold(strings.TrimSpace(p), parameter) {
				return true
			}
		}
	}
	return false
}

// findCodec returns a codec's first, and thus preferred, payload type.
func findCodec(media *mediaDescription, name string) (payloadType uint8, ok bool) {
	formats := media.formats
	for _, format := range formats[:min(len(formats), maxFormats)] {
		number, err := strconv.ParseUint(format, 10, 7)
		if err != nil {
			continue
		}
		for _, a := range media.attributes {
			id, codec, _ := strings.Cut(a.value, " ")
			if a.key == "rtpmap" && id == format && strings.EqualFold(strings.TrimSpace(codec), name) {
				return uint8(number), true
			}
		}
	}
	return 0, false
}

// maxDuration returns the lower of a=maxptime and a=ptime (RFC 8866, sections 6.4 and 6.5). Invalid values are ignored.
func maxDuration(media *mediaDescription) time.Duration {
	least := time.Duration(0)
	for _, key := range []string{"maxptime", "ptime"} {
		value, named := media.first(key)
		if !named {
			continue
		}
		milliseconds, err := strconv.ParseFloat(value, 64)                                  // Opus has frames of 2.5 ms
		if sensible := milliseconds >= 1 && milliseconds <= 1000; err != nil || !sensible { // also rejects NaN
			continue
		}
		if d := time.Duration(milliseconds * float64(time.Millisecond)); least == 0 || d < least {
			least = d
		}
	}
	return least
}

// encodingOf returns the encoding of a format from its a=rtpmap.
func encodingOf(media *mediaDescription, format string) string {
	for _, a := range media.attributes {
		if id, encoding, _ := strings.Cut(a.value, " "); a.key == "rtpmap" && id == format &&
			encodingName.MatchString(encoding) {
			return encoding
		}
	}
	return ""
}

// encodingName matches name/clock rate, with optional channels (RFC 8866, section 6.6).
var encodingName = regexp.MustCompile(`^[A-Za-z0-9.-]{1,32}/[0-9]{1,6}(/[0-9]{1,2})?$`)

// readExtensionIDs reads the header extensions of an audio m-line.
func (o *Offer) readExtensionIDs(media *mediaDescription, s *section) {
	if !s.acceptable || s.media != mediaAudio {
		return
	}
	shared := new(wire.ExtensionIDs) // a receiving m-line has its own IDs
	if s.sends() {
		shared = &o.IDs
	}
	for uri, id := range o.extensions(media) {
		switch uri {
		case levelURI:
			accept(id, shared, &s.ids, func(ids *wire.ExtensionIDs) *uint8 { return &ids.Level })
		case midURI:
			accept(id, shared, &s.ids, func(ids *wire.ExtensionIDs) *uint8 { return &ids.Mid })
		case transportURI:
			if s.direction == sdp.AttrKeyRecvOnly && offersTransportFeedback(media, s.payloadType) {
				accept(id, shared, &s.ids, func(ids *wire.ExtensionIDs) *uint8 { return &ids.TransportWide })
			}
		}
	}
}

// offersTransportFeedback reports whether a payload type has a=rtcp-fb for TWCC.
func offersTransportFeedback(media *mediaDescription, payloadType uint8) bool {
	return slices.ContainsFunc(media.attributes, func(a attribute) bool {
		id, value, _ := strings.Cut(a.value, " ")
		return a.key == "rtcp-fb" && id == decimal(payloadType) && parseFeedback(value) == feedbackTransport
	})
}

// accept accepts a header extension unless its ID conflicts with other m-lines of the same direction. Packets are
// parsed before their m-line is known, so IDs and extensions must map one-to-one across m-lines (RFC 9143, section 10).
func accept(id uint8, shared, own *wire.ExtensionIDs, extension func(*wire.ExtensionIDs) *uint8) {
	known := extension(shared)
	if *known == 0 && !isTaken(id, shared) {
		*known = id
	}
	if *known == id {
		*extension(own) = id
	}
}

// sends reports whether the client may send on the m-line.
func (s *section) sends() bool {
	return s.direction == sdp.AttrKeySendOnly || s.direction == sdp.AttrKeySendRecv
}

// extensions yields the URI and ID of an m-line's header extensions, skipping invalid IDs.
func (o *Offer) extensions(media *mediaDescription) iter.Seq2[string, uint8] {
	return func(yield func(string, uint8) bool) {
		for _, a := range media.attributes {
			if a.key != sdp.AttrKeyExtMap {
				continue
			}
			entry, rest, _ := strings.Cut(strings.TrimLeft(a.value, " "), " ")
			number, _, _ := strings.Cut(entry, "/")
			id, err := strconv.ParseUint(number, 10, 8)
			if err != nil || id == 0 || id == 15 || id > 14 && !o.mixed {
				continue
			}
			if fields := strings.Fields(rest); len(fields) > 0 && !yield(fields[0], uint8(id)) {
				return
			}
		}
	}
}

// parseTransport reads the ICE credentials and fingerprint from the tagged m-line, falling back to the session level.
func parseTransport(session *description, media *mediaDescription) (transport.Parameters, error) {
	attribute := func(key string) string {
		value, ok := media.first(key)
		if !ok {
			value, _ = session.first(key)
		}
		return strings.Clone(value) // do not retain the whole offer
	}
	t := transport.Parameters{
		ICEUfrag: attribute("ice-ufrag"), ICEPassword: attribute("ice-pwd"), FFmpeg: session.creator == "FFmpeg",
	}
	if !isICEString(t.ICEUfrag, minICEUfrag) || !isICEString(t.ICEPassword, minICEPassword) {
		return t, badOffer("missing or invalid ice-ufrag or ice-pwd")
	}
	algorithm, value, _ := strings.Cut(attribute("fingerprint"), " ")
	t.Fingerprint = transport.NewFingerprint(algorithm, value)
	if !t.Fingerprint.Valid() {
		return t, badOffer("missing or invalid DTLS fingerprint")
	}
	switch setup := attribute(sdp.AttrKeyConnectionSetup); setup {
	case "", "actpass", "active":
		return t, nil
	case "passive": // FFmpeg's default, which RFC 9725, section 4.4.4, lets a WHIP endpoint accept
		t.Passive = true
		return t, nil
	default:
		return t, badSetup(setup)
	}
}

func badSetup(setup string) error {
	return badOffer("unsupported a=setup:%s; the offer must be actpass or active", truncate(setup))
}

func isICEString(s string, least int) bool {
	return len(s) >= least && len(s) <= maxICECredential && strings.IndexFunc(s, func(r rune) bool {
		return !(r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '+' || r == '/' || r == '-' || r == '_' || r == '=')
	}) < 0
}

// isToken reports whether s is a token (RFC 8866, section 9) of at most maxTokenLength.
func isToken(s string) bool {
	return s != "" && len(s) <= maxTokenLength && strings.IndexFunc(s, func(r rune) bool {
		return r <= ' ' || r >= 0x7f || strings.ContainsRune(`"(),/:;<=>?@[\]`, r)
	}) < 0
}

func truncate(s string) string {
	if len(s) > maxTokenLength {
		return s[:maxTokenLength] + "…"
	}
	return s
}

var (
	// ErrBadOffer is wrapped by errors caused by the client's offer.
	ErrBadOffer = errors.New("bad offer")
)
