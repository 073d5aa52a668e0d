package sdp

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/media"
)

// aiortc looks for candidates in a transport's last m-line. Each m-line repeats only the first few, to bound the
// answer's size.
func TestEachMLineHasCandidates(t *testing.T) {
	offer, err := ParseOffer(media.Offer(2))
	require.NoError(t, err)
	_, answer := Negotiate(offer, nil, 2, 0, Plan{})
	for i := range 5 {
		answer.Addresses = append(answer.Addresses,
			netip.AddrPortFrom(netip.AddrFrom4([4]byte{192, 0, 2, byte(i)}), 7880))
	}
	for i, want := range []int{5, maxRepeated, maxRepeated} {
		section := sectionOf(answer.String(), i)
		assert.Equal(t, want, strings.Count(section, " udp "), "addresses of m-line %d", i)
		assert.Contains(t, section, "192.0.2.0")
		assert.Contains(t, section, "a=end-of-candidates")
	}
}

// werift and aiortc refuse an answer in which a rejected m-line has no format that they know, or
// does not multiplex RTCP.
func TestRejectedMLinesNameAFormat(t *testing.T) {
	offer := media.Offer(
		2,
	) + "m=video 9 UDP/TLS/RTP/SAVPF 97 98\r\na=mid:v\r\na=recvonly\r\na=rtcp-mux\r\na=rtpmap:97 VP8/90000\r\n" +
		"m=application 9 UDP/DTLS/SCTP webrtc-datachannel\r\na=mid:d\r\n" +
		"m=audio 9 UDP/TLS/RTP/SAVPF 96\r\na=mid:x\r\na=rtpmap:96 not a name/8000\r\n"
	_, answer := planned(t, strings.Replace(offer, "BUNDLE 0 1 2", "BUNDLE 0 1 2 v", 1), nil, 1, 0, Plan{})
	for i, want := range map[int][]string{
		2: {"audio 0 UDP/TLS/RTP/SAVPF 111\n", "\na=rtcp-mux\n", "a=rtpmap:111 opus/48000/2"},
		3: {"video 0 UDP/TLS/RTP/SAVPF 97\n", "\na=rtcp-mux\n", "a=rtpmap:97 VP8/90000"},
		4: {"application 0 UDP/DTLS/SCTP webrtc-datachannel\n"},
		5: {"audio 0 UDP/TLS/RTP/SAVPF 96\n"},
	} {
		section := sectionOf(answer, i)
		for _, line := range want {
			assert.Contains(t, section, line, "m-line %d has no %q:\n%s", i, line, section)
		}
		assert.False(t, i > 3 && (strings.Contains(section, "rtpmap") || strings.Contains(section, "rtcp-mux")),
			"m-line %d has what was not offered:\n%s", i, section)
	}
}

// A client may use different extension IDs for sending and receiving (RFC 8285, section 5).
func TestEachMLineHasItsOwnExtensions(t *testing.T) {
	offer := strings.Replace(media.Offer(2), "a=extmap:1 ", "a=extmap:3 ", 1) // that of the microphone
	offer = offer[:strings.LastIndex(offer, "a=extmap")]                      // the last slot has none
	plan, answer := planned(t, offer, nil, 2, 0, Plan{})
	for i, id := range []int{3, 1, 0} {
		section := sectionOf(answer, i)
		want := fmt.Sprintf("a=extmap:%d %s\n", id, levelURI)
		assert.True(t, strings.Contains(section, want) == (id != 0) && strings.Count(section, "a=extmap") == min(id, 1),
			"m-line %d:\n%s", i, section)
		assert.False(t, i > 0 && int(plan.Slots[i-1].LevelID) != id,
			"the slot of m-line %d uses another level extension ID", i)
	}
}

// A simulcast camera keeps its demultiplexing extensions when a non-simulcast screen follows.
func TestNonSimulcastScreenKeepsCameraExtensions(t *testing.T) {
	layers := "a=extmap:10 " + ridURI + "\r\na=extmap:13 " + orientationURI
	offer, err := ParseOffer(
		media.OfferWith(
			0,
			media.Video("c", "sendonly", layers)+media.Video("s", "sendonly", "a=extmap:3 "+transportURI),
		),
	)
	require.NoError(t, err)
	assert.True(t, offer.IDs.RID == 10 && offer.IDs.Orientation == 13 && offer.IDs.TransportWide == 3,
		"packets are parsed with %+v", offer.IDs)
}
