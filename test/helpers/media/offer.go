package media

import (
	"fmt"
	"net/netip"
	"strings"
)

// Audio RTP header extensions.
const (
	LevelURI = "urn:ietf:params:rtp-hdrext:ssrc-audio-level"
	MidURI   = "urn:ietf:params:rtp-hdrext:sdes:mid"
)

// The ICE credentials in Offer.
const (
	Ufrag    = "abcd"
	Password = "abcdefghijklmnopqrstuvwx"
)

// fingerprint is the one in Offer.
var fingerprint = strings.TrimSuffix(strings.Repeat("AB:", 32), ":")

// Offer is an offer of one microphone, mid 0, and audio slots, mids 1 and up. Opus has the payload
// type 111, the level extension the identifier 1, the microphone the SSRC 5000.
func Offer(slots int) string {
	var b strings.Builder
	b.WriteString("v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nt=0 0\r\na=group:BUNDLE")
	for i := range slots + 1 {
		fmt.Fprintf(&b, " %d", i)
	}
	fmt.Fprintf(&b, "\r\na=ice-ufrag:%s\r\na=ice-pwd:%s\r\na=setup:actpass\r\na=fingerprint:sha-256 %s\r\n", Ufrag,
		Password, fingerprint)
	for i := range slots + 1 {
		direction := "recvonly"
		if i == 0 {
			direction = "sendonly"
		}
		fmt.Fprintf(&b, "m=audio 9 UDP/TLS/RTP/SAVPF 111\r\nc=IN IP4 0.0.0.0\r\na=mid:%d\r\na=%s\r\na=rtcp-mux\r\n"+
			"a=rtpmap:111 opus/48000/2\r\na=extmap:1 %s\r\n", i, direction, LevelURI)
		if i == 0 {
			b.WriteString("a=ssrc:5000 cname:x\r\n")
		}
	}
	return b.String()
}

// Video returns a video m-section with extra attributes. VP8 has payload type 96, RTX 97.
func Video(mid, direction string, more ...string) string {
	return "m=video 9 UDP/TLS/RTP/SAVPF 96 97\r\nc=IN IP4 0.0.0.0\r\na=mid:" + mid + "\r\na=" + direction +
		"\r\na=rtcp-mux\r\na=rtpmap:96 VP8/90000\r\na=rtpmap:97 rtx/90000\r\na=fmtp:97 apt=96\r\na=rtcp-fb:* transport-cc\r\n" +
		strings.Join(append(more, ""), "\r\n")
}

// OfferWith is Offer with further m-lines.
func OfferWith(slots int, lines string) string {
	var mids strings.Builder
	for line := range strings.SplitSeq(lines, "\r\n") {
		if mid, ok := strings.CutPrefix(line, "a=mid:"); ok {
			mids.WriteString(" " + mid)
		}
	}
	return strings.Replace(Offer(slots), "BUNDLE 0", "BUNDLE 0"+mids.String(), 1) + lines
}

// SDPAttribute is the value of the first attribute of that name in a session description.
func SDPAttribute(description, name string) string {
	_, rest, _ := strings.Cut(description, "a="+name+":")
	value, _, _ := strings.Cut(rest, "\r\n")
	return value
}

// Addresses parses IP addresses.
func Addresses(texts ...string) []netip.Addr {
	var list []netip.Addr
	for _, s := range texts {
		list = append(list, netip.MustParseAddr(s))
	}
	return list
}
