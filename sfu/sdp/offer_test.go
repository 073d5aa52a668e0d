package sdp

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pion/sdp/v3"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/track"
	"hubbub/test/helpers/media"
)

func TestBadOffers(t *testing.T) {
	good := media.Offer(2)
	_, err := ParseOffer(strings.NewReplacer("\r\n", "\n", "m=audio 9", "m=audio 9/2").Replace(good))
	require.NoError(t, err, "with bare line feeds and a number of ports")
	// The error names what the offer lacks, to help client authors.
	sent := map[string]string{
		"no group": "a=group:BUNDLE", "no rtcp-mux in one": "a=rtcp-mux", "no mid": "a=mid", "no password": "ice-pwd",
		"no fingerprint":            "fingerprint",
		"the client as DTLS server": "actpass",
	}
	for name, text := range map[string]string{
		"no group":           strings.Replace(good, "a=group:BUNDLE 0 1 2\r\n", "", 1),
		"no rtcp-mux in one": strings.Replace(good, "a=rtcp-mux\r\n", "", 1),
		"empty":              "",
		"no SDP":             "hello",
		"no m-line":          "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nt=0 0\r\n",
		"no version first":   "a=" + good,
		"an empty m-line":    good + "m=\r\n",
		"a truncated m-line": good + "m=audio 9\r\n",
		"a negative port":    strings.Replace(good, "m=audio 9", "m=audio -9", 1),
		"a port too high":    strings.Replace(good, "m=audio 9", "m=audio 65536", 1),
		"too long":           good + strings.Repeat("a=x\r\n", maxOfferBytes/5),
		"too many m-lines":   media.Offer(maxSections),
		"no mid":             strings.Replace(good, "a=mid:0\r\n", "", 1),
		"two equal mids":     strings.Replace(good, "a=mid:1\r\n", "a=mid:2\r\n", 1),
		"mid with invalid characters": strings.Replace(strings.Replace(good, "a=mid:1\r\n", "a=mid:1 2\r\n", 1),
			"BUNDLE 0 1", "BUNDLE 0", 1),
		"BUNDLE with an unknown mid":       strings.Replace(good, "BUNDLE 0", "BUNDLE 7 0", 1),
		"no password":                      strings.Replace(good, "a=ice-pwd", "a=ice-x", 1),
		"short password":                   strings.Replace(good, "a=ice-pwd:", "a=ice-pwd:x\r\na=y:", 1),
		"no ufrag":                         strings.Replace(good, "a=ice-ufrag", "a=ice-x", 1),
		"no fingerprint":                   strings.Replace(good, "a=fingerprint", "a=x", 1),
		"fingerprint with an unknown hash": strings.Replace(good, "sha-256", "md5", 1),
		"fingerprint that is not hex":      strings.Replace(good, "AB:", "XY:", 1),
		"fingerprint of wrong size":        strings.Replace(good, "AB:", "", 1),
		"the client as DTLS server":        strings.Replace(good, "actpass", "passive", 1),
		"no Opus":                          strings.ReplaceAll(good, "opus/48000/2", "PCMU/8000"),
		"only video":                       strings.ReplaceAll(good, "m=audio", "m=video"),
		"no rtcp-mux":                      strings.ReplaceAll(good, "a=rtcp-mux\r\n", ""),
	} {
		_, err := ParseOffer(text)
		assert.True(t, errors.Is(err, ErrBadOffer) && strings.Contains(err.Error(), sent[name]), "%s: %v", name, err)
	}
}

func TestMaxPacketDuration(t *testing.T) {
	for attributes, want := range map[string]time.Duration{
		"":                                      0,
		"a=maxptime:60\r\n":                     60 * time.Millisecond,
		"a=ptime:20\r\n":                        20 * time.Millisecond,
		"a=ptime:20\r\na=maxptime:120\r\n":      20 * time.Millisecond,
		"a=maxptime:2.5\r\n":                    2500 * time.Microsecond,
		"a=maxptime:0\r\na=ptime:-1\r\n":        0,
		"a=maxptime:forever\r\na=ptime:NaN\r\n": 0,
	} {
		offer, err := ParseOffer(strings.Replace(media.Offer(2), "a=mid:2\r\n", "a=mid:2\r\n"+attributes, 1))
		require.NoError(t, err)
		plan, _ := Negotiate(offer, nil, 2, 0, Plan{})
		assert.True(t, plan.Slots[0].MaxDuration == 0 && plan.Slots[1].MaxDuration == want, "%q: %v and %v, want %v",
			attributes, plan.Slots[0].MaxDuration, plan.Slots[1].MaxDuration, want)
	}
}

// A single m-line needs no BUNDLE, and is not answered with a group that it did not offer (RFC
// 9143, section 7.3).
func TestSingleMLineWithoutBundle(t *testing.T) {
	_, answer := planned(t, strings.Replace(media.Offer(0), "a=group:BUNDLE 0\r\n", "", 1), nil, 1, 0, Plan{})
	assert.True(t, !strings.Contains(answer, "BUNDLE") && strings.Contains(answer, "a=recvonly"), "the answer is\n%s",
		answer)
}

func TestAnswer(t *testing.T) {
	offer := media.Offer(3)
	offer = strings.Replace(offer, "a=group:BUNDLE", "a=group:BUNDLE v d m", 1)
	offer += "m=video 9 UDP/TLS/RTP/SAVPF 96\r\nc=IN IP4 0.0.0.0\r\na=mid:v\r\na=sendonly\r\na=rtcp-mux\r\na=rtpmap:96 VP8/90000\r\n"
	offer += "m=application 9 UDP/DTLS/SCTP webrtc-datachannel\r\nc=IN IP4 0.0.0.0\r\na=mid:d\r\na=sctp-port:5000\r\n"
	offer += "m=audio 9 UDP/TLS/RTP/SAVPF 63 109\r\nc=IN IP4 0.0.0.0\r\na=mid:m\r\na=sendrecv\r\na=rtcp-mux\r\na=rtpmap:63 red/48000/2\r\na=rtpmap:109 OPUS/48000/2\r\n"
	offer += "m=audio 9 UDP/TLS/RTP/SAVPF 109\r\nc=IN IP4 0.0.0.0\r\na=mid:alone\r\na=recvonly\r\na=rtcp-mux\r\na=rtpmap:109 opus/48000/2\r\n"
	plan, text := planned(t, offer, map[string]track.Source{"m": track.ScreenAudio}, 2, 0, Plan{})
	answer := parsed(t, text)

	group, _ := answer.Attribute("group")
	assert.Equal(t, "BUNDLE 0 1 2 m", group)
	assert.Equal(t,
		"0 recvonly, 1 sendonly, 2 sendonly, 3 rejected, v rejected, d rejected, m recvonly, alone rejected",
		directions(answer))
	assert.Equal(t, []string{"109"}, answer.MediaDescriptions[6].MediaName.Formats)
	for i, m := range answer.MediaDescriptions {
		for _, key := range []string{"mid", "ice-ufrag", "ice-pwd", "fingerprint", "setup"} { // GStreamer wants them in rejected ones too
			_, ok := m.Attribute(key)
			assert.True(t, ok, "m-line %d has no %s", i, key)
		}
	}
	assert.True(t,
		len(plan.Sources) == 2 && plan.Sources[0].Kind == track.Microphone && plan.Sources[1].Kind == track.ScreenAudio,
		"sources %v", plan.Sources)
}

// directions returns the direction of each m-line of an answer.
func directions(answer *sdp.SessionDescription) string {
	var all []string
	for _, m := range answer.MediaDescriptions {
		mid, _ := m.Attribute("mid")
		direction := "rejected"
		for _, a := range m.Attributes {
			if m.MediaName.Port.Value != 0 &&
				slices.Contains([]string{"sendonly", "recvonly", "sendrecv", "inactive"}, a.Key) {
				direction = a.Key
			}
		}
		all = append(all, mid+" "+direction)
	}
	return strings.Join(all, ", ")
}

func TestOpusParametersFollowBitrateCap(t *testing.T) {
	const voice, music, screen = "useinbandfec=1;usedtx=1;stereo=0", "useinbandfec=0;usedtx=0;stereo=1", "useinbandfec=1;usedtx=0;stereo=0"
	for _, c := range []struct {
		fmtp    string // of the microphone in the offer
		source  track.Source
		quality int
		want    string
		rate    int
		long    bool // packets
	}{
		{"", track.Microphone, 0, voice, 32, false},
		{"stereo=1", track.Microphone, 128, voice, 32, false},
		{"minptime=10; sprop-stereo=1", track.Microphone, 0, music, 256, false},
		{"minptime=10;sprop-stereo=1", track.Microphone, 128, music, 128, false},
		{"sprop-stereo=1", track.Microphone, 16, music, 16, true},
		{"", track.Microphone, 16, voice, 16, true},
		{"", track.ScreenAudio, 256, screen, 96, false},
		{"", track.ScreenAudio, 64, screen, 64, false},
	} {
		offer, err := ParseOffer(
			strings.Replace(media.Offer(1), "a=mid:0\r\n", "a=mid:0\r\na=fmtp:111 "+c.fmtp+"\r\n", 1),
		)
		require.NoError(t, err)
		plan, answer := Negotiate(offer, map[string]track.Source{"0": c.source}, 1, 0, Plan{})
		answer.Quality = c.quality
		section := sectionOf(answer.String(), 0) + "\n"
		assert.Contains(t, section,
			fmt.Sprintf("a=fmtp:111 minptime=10;%s;sprop-stereo=0;maxaveragebitrate=%d\n", c.want, c.rate*1000), "%+v",
			c)
		assert.Equal(t, c.long, strings.Contains(section, "a=ptime:60\n"), "%+v", c)
		assert.Equal(t, strings.Contains(c.fmtp, "sprop"), plan.Sources[0].Music)
		assert.Contains(t, sectionOf(answer.String(), 1), "sprop-stereo=1", "a slot may carry music")
	}
}
