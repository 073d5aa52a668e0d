package sdp

import (
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/pion/sdp/v3"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/track"
	"hubbub/sfu/transport"
	"hubbub/sfu/wire"
	"hubbub/test/helpers/media"
)

// readDescription reads a session description of testdata.
func readDescription(t testing.TB, name string) string {
	t.Helper()
	b, err := os.ReadFile(filepath.Join("testdata", name+".sdp"))
	require.NoError(t, err)
	return strings.ReplaceAll(string(b), "\n", "\r\n")
}

// planned reads and plans an offer, and returns the answer with fixed transport parameters, and
// SSRCs that all read N.
func planned(
	t testing.TB, text string, names map[string]track.Source, slots, videoSlots int, before Plan,
) (Plan, string) {
	t.Helper()
	offer, err := ParseOffer(text)
	require.NoError(t, err)
	plan, answer := Negotiate(offer, names, slots, videoSlots, before)
	answer.Session, answer.Version = 7, 1
	answer.Addresses = []netip.AddrPort{netip.MustParseAddrPort("192.0.2.1:7880")}
	answer.Transport = transport.Parameters{
		ICEUfrag:    "ours",
		ICEPassword: "ourpassword",
		Fingerprint: transport.Fingerprint{Algorithm: "sha-256", Value: "AB:CD"},
	}
	text = regexp.MustCompile(`a=ssrc:\d+`).ReplaceAllString(answer.String(), "a=ssrc:N")
	return plan, regexp.MustCompile(`FID \d+ \d+`).ReplaceAllString(text, "FID N N")
}

func TestAudioAnswerUnaffectedByVideo(t *testing.T) {
	for browser, offer := range map[string]string{"chromium": readDescription(t, "chromium-voice"), "firefox": readDescription(t, "firefox-voice")} {
		for _, videoSlots := range []int{0, 8} {
			_, answer := planned(t, offer, nil, 2, videoSlots, Plan{})
			assert.Equal(t, readDescription(t, browser+"-voice-answer"), answer, "%s with %d", browser, videoSlots)
		}
	}
}

// sectionOf returns the m-line with an index of an answer.
func sectionOf(answer string, i int) string {
	return strings.ReplaceAll(strings.Split(answer, "\r\nm=")[i+1], "\r\n", "\n")
}

// The answers in testdata have the codecs that are agreed on.
func TestVideoOffersOfBrowsers(t *testing.T) {
	for name, ids := range map[string]wire.ExtensionIDs{
		"chromium-video": {Mid: 4, RID: 10, RepairedRID: 11, TransportWide: 3, Orientation: 13},
		"firefox-video":  {Mid: 3, RID: 9, RepairedRID: 10, TransportWide: 7},
	} {
		t.Run(name, func(t *testing.T) {
			plan, answer := planned(t, readDescription(t, name), map[string]track.Source{"4": track.Screen}, 2, 2,
				Plan{})
			assert.Equal(t, readDescription(t, name+"-answer"), answer, "the answer")
			require.True(
				t,
				len(plan.Slots) == 2 && len(plan.Sources) == 1 && len(plan.VideoSlots) == 2 &&
					len(plan.VideoSources) == 2,
				"%+v",
				plan,
			)
			camera, screen := plan.VideoSources[0], plan.VideoSources[1]
			sending := ids
			sending.Orientation = 0
			assert.True(t,
				camera.Kind == track.Camera && camera.Mid == "3" && camera.SSRCs == nil && camera.IDs == sending,
				"camera %+v", camera)
			assert.Equal(t, []string{"l", "m", "h"}, camera.RIDs)
			assert.True(
				t,
				screen.Kind == track.Screen && screen.Mid == "4" && screen.RIDs == nil && len(screen.SSRCs) == 1 &&
					screen.SSRCs[0].RTX != 0,
				"screen %+v",
				screen,
			)
			for i, slot := range plan.VideoSlots {
				want := wire.ExtensionIDs{TransportWide: ids.TransportWide, Orientation: ids.Orientation}
				assert.True(t, slot.Mid == fmt.Sprint(5+i) && slot.SSRC != 0 && slot.RTXSSRC != 0 && slot.IDs == want,
					"slot %+v", slot)
			}
			for i, codecs := range [][]VideoFormat{camera.Codecs, screen.Codecs, plan.VideoSlots[0].Codecs, plan.VideoSlots[1].Codecs} {
				var types string
				for _, c := range codecs {
					types += fmt.Sprintf(" %d %d", c.PayloadType, c.RTXPayloadType)
				}
				assert.Contains(t, sectionOf(answer, 3+i), "SAVPF"+types+"\n",
					"the plan has other codecs than the answer")
			}
		})
	}
}

// Firefox cannot rotate received video, so no m-line that may send negotiates the extension.
func TestOnlySlotsNegotiateVideoOrientation(t *testing.T) {
	for direction, negotiated := range map[string]bool{"sendonly": false, "sendrecv": false, "inactive": false, "recvonly": true} {
		_, answer := planned(t, media.OfferWith(0, media.Video("v", direction, "a=extmap:13 "+orientationURI)), nil, 0,
			1, Plan{})
		assert.Equal(t, negotiated, strings.Contains(answer, orientationURI), direction)
	}
}

func describe(codecs []VideoFormat) string {
	var all []string
	for _, c := range codecs {
		all = append(all,
			strings.TrimSpace(fmt.Sprintf("%s %d+%d %s", c.Codec, c.PayloadType, c.RTXPayloadType, c.fmtp)))
	}
	return strings.Join(all, ", ")
}

func TestPausedSimulcastLayersAreAccepted(t *testing.T) {
	text := readDescription(t, "chromium-paused")
	require.Contains(t, text, "a=simulcast:send l;m;~h", "nothing is paused in the offer")
	plan, answer := planned(t, text, nil, 1, 1, Plan{})
	assert.Equal(t, []string{"l", "m", "h"}, plan.VideoSources[0].RIDs)
	assert.Contains(t, answer, "a=simulcast:recv l;m;h\r\n", "the answer")
}

func TestVideoMLineMapping(t *testing.T) {
	lines := media.Video(
		"c",
		"sendonly",
	) + media.Video(
		"s",
		"sendrecv",
	) + media.Video(
		"c2",
		"sendonly",
	) + media.Video(
		"i",
		"inactive",
	) +
		media.Video(
			"v1",
			"recvonly",
		) + media.Video(
		"v2",
		"recvonly",
	) + media.Video(
		"v3",
		"recvonly",
	)
	for _, c := range []struct {
		videoSlots int
		want       string
	}{
		{2, "c recvonly, s recvonly, c2 inactive, i inactive, v1 sendonly, v2 sendonly, v3 rejected"},
		{0, "c rejected, s rejected, c2 rejected, i rejected, v1 rejected, v2 rejected, v3 rejected"},
	} {
		// A video m-line labeled as audio is still the camera.
		plan, answer := planned(t, media.OfferWith(1, lines),
			map[string]track.Source{"s": track.Screen, "c": track.Microphone}, 1, c.videoSlots, Plan{})
		assert.Equal(t, "0 recvonly, 1 sendonly, "+c.want, directions(parsed(t, answer)), "with %d slots", c.videoSlots)
		assert.Len(t, plan.VideoSlots, c.videoSlots)
		assert.True(t,
			c.videoSlots == 0 || plan.VideoSources[0].Kind == track.Camera && plan.VideoSources[1].Kind == track.Screen,
			"sources %+v", plan.VideoSources)
	}
}

func parsed(t testing.TB, text string) *sdp.SessionDescription {
	t.Helper()
	var description sdp.SessionDescription
	require.NoError(t, description.UnmarshalString(text), "in\n%s", text)
	return &description
}

func TestAudioAndVideoSlotShareMediaStream(t *testing.T) {
	_, answer := planned(t,
		media.OfferWith(2, media.Video("a", "recvonly")+media.Video("b", "recvonly")+media.Video("c", "recvonly")), nil,
		2, 3, Plan{})
	var msids []string
	for _, m := range parsed(t, answer).MediaDescriptions[1:] {
		msid, _ := m.Attribute("msid")
		msids = append(msids, msid)
	}
	assert.Equal(t, "slot-1 slot-1, slot-2 slot-2, slot-1 slot-a, slot-2 slot-b, slot-c slot-c",
		strings.Join(msids, ", "))
}

func TestVideoWithoutAudio(t *testing.T) {
	offer := media.OfferWith(0, media.Video("v", "recvonly")+media.Video("c", "sendonly"))
	head, _, _ := strings.Cut(offer, "m=audio")
	_, lines, _ := strings.Cut(offer, "m=video")
	plan, answer := planned(t, strings.Replace(head, "BUNDLE 0", "BUNDLE", 1)+"m=video"+lines, nil, 2, 1, Plan{})
	assert.True(t, len(plan.VideoSlots) == 1 && len(plan.VideoSources) == 1 && len(plan.Sources) == 0, "plan %+v", plan)
	assert.Contains(t, sectionOf(answer, 0), "candidate:1 1 udp", "no candidates in\n%s", answer)
}

func TestRenegotiationKeepsVideo(t *testing.T) {
	voice, _ := planned(t, media.Offer(2), nil, 2, 3, Plan{})
	first, _ := planned(t, media.OfferWith(2, media.Video("a", "recvonly")+media.Video("c", "sendonly")), nil, 2, 3,
		voice)
	assert.True(
		t,
		first.Slots[0].SSRC == voice.Slots[0].SSRC && first.Slots[1].SSRC == voice.Slots[1].SSRC &&
			first.Sources[0].Equal(voice.Sources[0]),
		"video changes the audio plan",
	)
	second, _ := planned(t,
		media.OfferWith(2, media.Video("b", "recvonly")+media.Video("a", "recvonly")+media.Video("c", "sendonly")), nil,
		2, 3, first)
	require.Len(t, second.VideoSlots, 2)
	kept := second.VideoSlots[slices.IndexFunc(second.VideoSlots, func(s VideoSlot) bool { return s.Mid == "a" })]
	assert.Equal(t, []uint32{first.VideoSlots[0].SSRC, first.VideoSlots[0].RTXSSRC}, []uint32{kept.SSRC, kept.RTXSSRC})
	ssrcs := make(map[uint32]bool)
	for _, s := range second.VideoSlots {
		ssrcs[s.SSRC], ssrcs[s.RTXSSRC] = true, true
	}
	assert.True(t, len(ssrcs) == 4 && !ssrcs[0], "SSRCs %v", ssrcs)
	assert.True(t, second.VideoSources[0].Equal(first.VideoSources[0]), "the camera is %+v after %+v",
		second.VideoSources[0], first.VideoSources[0])
	third, _ := planned(
		t,
		media.OfferWith(
			2,
			media.Video("b", "recvonly")+media.Video("a", "inactive")+media.Video("c", "sendonly", "a=ssrc:5 cname:x"),
		),
		nil,
		2,
		3,
		second,
	)
	assert.True(t, len(third.VideoSlots) == 1 && !third.VideoSources[0].Equal(second.VideoSources[0]), "plan %+v",
		third)
}

func TestVideoFormats(t *testing.T) {
	for name, c := range map[string]struct{ formats, attributes, want string }{
		"unknown":                {"96 97", "rtpmap:96 H265/90000\nrtpmap:97 theora/90000", ""},
		"no rtpmap":              {"96", "", ""},
		"another clock":          {"96", "rtpmap:96 VP8/48000", ""},
		"the client's order":     {"98 96", "rtpmap:96 VP8/90000\nrtpmap:98 vp9/90000", "VP9 98+0, VP8 96+0"},
		"twice":                  {"96 96", "rtpmap:96 VP8/90000", "VP8 96+0"},
		"two meanings":           {"96", "rtpmap:96 VP8/90000\nrtpmap:96 VP9/90000", "VP8 96+0"},
		"no payload type":        {"x 300 -1 96", "rtpmap:96 VP8/90000\nrtpmap:x VP8/90000\nrtpmap:300 VP8/90000", "VP8 96+0"},
		"that of the microphone": {"111 96", "rtpmap:111 VP8/90000\nrtpmap:96 VP8/90000", "VP8 96+0"},
		"like RTCP":              {"72 95 96", "rtpmap:72 VP8/90000\nrtpmap:95 VP8/90000\nrtpmap:96 VP8/90000", "VP8 96+0"},
		"H264 by single NAL":     {"96 97", "rtpmap:96 H264/90000\nrtpmap:97 H264/90000\nfmtp:97 packetization-mode=0", ""},
		"H264's parameters": {"96", "rtpmap:96 H264/90000\nfmtp:96 profile-level-id=42e01f; packetization-mode=1;x=y;sprop-parameter-sets=Z0I=",
			"H264 96+0 packetization-mode=1;profile-level-id=42e01f"},
		"a malformed parameter":           {"96", "rtpmap:96 H264/90000\nfmtp:96 packetization-mode=1;profile-level-id=42e01f42e01f", "H264 96+0 packetization-mode=1"},
		"VP9 with higher bit depth":       {"96 98", "rtpmap:96 VP9/90000\nfmtp:96 profile-id=2\nrtpmap:98 VP9/90000", "VP9 98+0"},
		"AV1 high profile":                {"96 98", "rtpmap:96 AV1/90000\nfmtp:96 profile=1\nrtpmap:98 AV1/90000", "AV1 98+0"},
		"limits of a receiver":            {"96", "rtpmap:96 VP8/90000\nfmtp:96 max-fs=12288;max-fr=60", "VP8 96+0"},
		"RTX first":                       {"97 96", "rtpmap:97 rtx/90000\nfmtp:97 apt=96\nrtpmap:96 VP8/90000", "VP8 96+97"},
		"RTX for an unknown payload type": {"96 97", "rtpmap:96 VP8/90000\nrtpmap:97 rtx/90000\nfmtp:97 apt=98", "VP8 96+0"},
		"RTX without apt":                 {"96 97", "rtpmap:96 VP8/90000\nrtpmap:97 rtx/90000", "VP8 96+0"},
		"two RTX formats for one codec":   {"96 97 98", "rtpmap:96 VP8/90000\nrtpmap:97 rtx/90000\nfmtp:97 apt=96\nrtpmap:98 rtx/90000\nfmtp:98 apt=96", "VP8 96+97"},
	} {
		lines := "m=video 9 UDP/TLS/RTP/SAVPF " + c.formats + "\r\nc=IN IP4 0.0.0.0\r\na=mid:v\r\na=sendonly\r\na=rtcp-mux\r\n"
		for attribute := range strings.SplitSeq(c.attributes, "\n") {
			if attribute != "" {
				lines += "a=" + attribute + "\r\n"
			}
		}
		offer, err := ParseOffer(media.OfferWith(0, lines))
		require.NoError(t, err)
		s := offer.sections[1]
		assert.Equal(t, c.want, describe(s.video.codecs), name)
		assert.Equal(t, c.want != "", s.acceptable, name)
	}
}

func TestFormatsAreBounded(t *testing.T) {
	var formats, attributes []string
	for payloadType := range 64 {
		formats = append(formats, fmt.Sprint(payloadType))
		attributes = append(attributes, fmt.Sprintf("a=rtpmap:%d VP8/90000\r\n", payloadType))
	}
	offer, err := ParseOffer(media.OfferWith(0, "m=video 9 UDP/TLS/RTP/SAVPF "+strings.Join(formats, " ")+
		"\r\nc=IN IP4 0.0.0.0\r\na=mid:v\r\na=sendonly\r\na=rtcp-mux\r\n"+strings.Join(attributes, "")))
	require.NoError(t, err)
	assert.Len(t, offer.sections[1].video.codecs, maxVideoCodecs)
}

func TestFeedbackMatchesOffer(t *testing.T) {
	_, answer := planned(
		t,
		media.OfferWith(
			0,
			media.Video(
				"v",
				"sendonly",
				"a=rtcp-fb:96 nack",
				"a=rtcp-fb:96 nack  pli",
				"a=rtcp-fb:96 goog-remb",
				"a=rtcp-fb:200 nack",
			),
		),
		nil,
		0,
		1,
		Plan{},
	)
	section := sectionOf(answer, 1)
	feedback := regexp.MustCompile(`rtcp-fb:.*`).FindAllString(section, -1)
	assert.Equal(t, []string{"rtcp-fb:96 transport-cc", "rtcp-fb:96 nack", "rtcp-fb:96 nack pli"}, feedback)
	assert.Contains(t, section, "a=rtpmap:96 VP8/90000\n")
}

func TestVideoExtensionIDsAreShared(t *testing.T) {
	extensions := func(values ...string) string {
		for i, v := range values {
			values[i] = "a=extmap:" + v
		}
		return strings.Join(values, "\r\n")
	}
	offer, err := ParseOffer(media.OfferWith(0,
		// 1 is the microphone's level.
		media.Video("a", "sendonly", extensions("1 "+orientationURI, "3/sendonly "+ridURI, "4 "+transportURI,
			"16 "+midURI, "0 "+midURI, "x "+midURI, "5"))+
			// ID 3 is already taken, and extension 4 was negotiated with an ID other than 6.
			media.Video("b", "sendonly", extensions("3 "+repairedRIDURI, "6 "+transportURI, "7 "+midURI))+
			// The TWCC sequence number is useless without TWCC feedback.
			strings.Replace(media.Video("c", "sendonly", extensions("4 "+transportURI)), "a=rtcp-fb:* transport-cc\r\n",
				"", 1)))
	require.NoError(t, err)
	assert.Equal(t, (wire.ExtensionIDs{Level: 1, Mid: 7, RID: 3, TransportWide: 4}), offer.IDs, "all")
	assert.Equal(t, (wire.ExtensionIDs{Level: 1}), offer.sections[0].ids, "audio")
	for i, want := range []wire.ExtensionIDs{{RID: 3, TransportWide: 4}, {Mid: 7}, {}} {
		assert.Equal(t, want, offer.sections[1+i].video.ids, "m-line %d", i)
	}
}
