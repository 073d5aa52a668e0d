package loadtest

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/pion/sdp/v3"
)

const (
	opusPayloadType = 111
	levelID         = 1 // of the audio level extension, as offered
	levelURI        = "urn:ietf:params:rtp-hdrext:ssrc-audio-level"
	cameraMid       = "camera"
)

// offer is a browser's offer without the attributes that Hubbub ignores: a microphone and a camera, if the
// participant has them, and the slots.
func (g *Generator) offer(p *participant) string {
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\r\n", args...) }
	sum := sha256.Sum256(g.certificate.Certificate[0])
	fingerprint := strings.ReplaceAll(fmt.Sprintf("% X", sum[:]), " ", ":")
	directions := slices.Repeat([]string{"recvonly"}, g.plan.Slots)
	if g.plan.hasMicrophone(p.number) {
		directions = slices.Insert(directions, 0, "sendonly")
	}
	line("v=0\r\no=- %d 1 IN IP4 127.0.0.1\r\ns=-\r\nt=0 0", p.number+1)
	b.WriteString("a=group:BUNDLE")
	for mid := range directions {
		fmt.Fprintf(&b, " %d", mid)
	}
	var videos []string // mids
	if g.plan.hasCamera(p.number) {
		videos = append(videos, cameraMid)
	}
	for i := range g.plan.videoSlots(p.number) {
		videos = append(videos, "v"+strconv.Itoa(i))
	}
	for _, mid := range videos {
		b.WriteString(" " + mid)
	}
	line("")
	transport := func() {
		line("a=ice-ufrag:%s\r\na=ice-pwd:%s", p.ice.ufrag, p.ice.password)
		line("a=fingerprint:sha-256 %s\r\na=setup:actpass", fingerprint)
	}
	for mid, direction := range directions {
		line("m=audio 9 UDP/TLS/RTP/SAVPF %d\r\nc=IN IP4 0.0.0.0\r\na=mid:%d", opusPayloadType, mid)
		transport()
		line("a=%s\r\na=rtcp-mux\r\na=extmap:%d %s", direction, levelID, levelURI)
		line("a=rtpmap:%[1]d opus/48000/2\r\na=fmtp:%[1]d minptime=10;useinbandfec=1;usedtx=1", opusPayloadType)
		if direction == "sendonly" {
			line("a=ssrc:%d cname:load", ssrcOf(p.number))
		}
	}
	for _, mid := range videos {
		line("m=video 9 UDP/TLS/RTP/SAVPF %d %d\r\nc=IN IP4 0.0.0.0\r\na=mid:%s", vp8PayloadType, rtxPayloadType, mid)
		transport()
		line("a=rtcp-mux\r\na=extmap:%d %s", transportID, transportURI)
		line("a=rtpmap:%[1]d VP8/90000\r\na=rtpmap:%[2]d rtx/90000\r\na=fmtp:%[2]d apt=%[1]d", vp8PayloadType,
			rtxPayloadType)
		line("a=rtcp-fb:%[1]d transport-cc\r\na=rtcp-fb:%[1]d nack\r\na=rtcp-fb:%[1]d nack pli", vp8PayloadType)
		if mid != cameraMid {
			line("a=recvonly")
			continue
		}
		line("a=sendonly")
		var ssrcs []string
		for i := range g.plan.Video.layers() {
			ssrcs = append(ssrcs, strconv.FormatUint(uint64(videoSSRCOf(p.number, i)), 10))
			line("a=ssrc:%s cname:load", ssrcs[i])
		}
		if len(ssrcs) > 1 {
			line("a=ssrc-group:SIM %s", strings.Join(ssrcs, " "))
		}
	}
	return b.String()
}

// answer is the part of the server's answer that a participant needs.
type answer struct {
	ufrag, password string
	addresses       []netip.AddrPort // UDP over IPv4, at least one
	levelID         uint8            // 0: not negotiated
}

func parseAnswer(text string) (a answer, err error) {
	var description sdp.SessionDescription
	if err := description.UnmarshalString(text); err != nil {
		return a, fmt.Errorf("parse the answer: %w", err)
	}
	for _, media := range description.MediaDescriptions {
		for _, attribute := range media.Attributes {
			switch fields := strings.Fields(attribute.Value); {
			case attribute.Key == "ice-ufrag":
				a.ufrag = attribute.Value
			case attribute.Key == "ice-pwd":
				a.password = attribute.Value
			case attribute.Key == "candidate" && len(fields) > 5 && strings.EqualFold(fields[2], "udp"):
				address, err := netip.ParseAddrPort(fields[4] + ":" + fields[5]) // fails for IPv6
				if err == nil && !slices.Contains(a.addresses, address) {
					a.addresses = append(a.addresses, address)
				}
			case attribute.Key == "extmap" && len(fields) > 1 && fields[1] == levelURI:
				id, _ := strconv.ParseUint(fields[0], 10, 8) // 0: none
				a.levelID = uint8(id)
			}
		}
	}
	if len(a.addresses) == 0 {
		return a, errors.New("the answer names no media address for UDP over IPv4")
	}
	return a, nil
}
