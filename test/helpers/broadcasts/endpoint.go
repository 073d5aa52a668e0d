package broadcasts

import (
	"encoding/binary"
	"fmt"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/pion/ice/v4"
	"github.com/pion/interceptor"
	"github.com/pion/rtp"
	"github.com/pion/webrtc/v4"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/codec"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tone"
	"hubbub/test/helpers/wait"
)

// obsOffer has the form of the offers of OBS 30 and later (plugins/obs-webrtc, on libdatachannel): transport
// attributes at the session level, no header extensions, no RTX and no transport-cc.
func obsOffer(ufrag, password, fingerprint, videoCodec string, audioSSRC, videoSSRC webrtc.SSRC) string {
	return strings.ReplaceAll(fmt.Sprintf(`v=0
o=rtc 1234567890 0 IN IP4 127.0.0.1
s=-
t=0 0
a=group:BUNDLE 0 1
a=group:LS 0 1
a=msid-semantic:WMS *
a=setup:actpass
a=ice-ufrag:%s
a=ice-pwd:%s
a=ice-options:ice2,trickle
a=fingerprint:%s
m=audio 9 UDP/TLS/RTP/SAVPF 111
c=IN IP4 0.0.0.0
a=mid:0
a=sendonly
a=ssrc:%d cname:obs
a=msid:obs obs-audio
a=rtcp-mux
a=rtpmap:111 opus/48000/2
a=fmtp:111 minptime=10;maxaveragebitrate=96000;stereo=1;sprop-stereo=1;useinbandfec=1
m=video 9 UDP/TLS/RTP/SAVPF 96
c=IN IP4 0.0.0.0
a=mid:1
a=sendonly
a=ssrc:%d cname:obs
a=msid:obs obs-video
a=rtcp-mux
a=rtpmap:96 %s/90000
a=rtcp-fb:96 nack
a=rtcp-fb:96 nack pli
a=rtcp-fb:96 goog-remb
a=fmtp:96 profile-level-id=42e01f;packetization-mode=1;level-asymmetry-allowed=1
`, ufrag, password, fingerprint, audioSSRC, videoSSRC, videoCodec), "\n", "\r\n")
}

// IdleOffer is an offer of a client that never connects.
func IdleOffer(videoCodec string) string {
	return obsOffer("ufrag", strings.Repeat("p", 22), "sha-256 "+strings.Repeat("AB:", 31)+"AB", videoCodec, 1, 2)
}

// Attribute returns the first value of an SDP attribute.
func Attribute(sdp, name string) string {
	return regexp.MustCompile(`a=` + name + `:(.*)\r`).FindStringSubmatch(sdp)[1]
}

// Endpoint is a WHIP or WHEP client. It has no interceptors, so like OBS it ignores keyframe requests.
type Endpoint struct {
	*webrtc.PeerConnection
	Response

	t  *testing.T
	at testclient.Endpoint
}

var (
	opusTrack = webrtc.RTPCodecCapability{MimeType: webrtc.MimeTypeOpus, ClockRate: codec.Rate, Channels: 2}
	h264Track = webrtc.RTPCodecCapability{
		MimeType:    webrtc.MimeTypeH264,
		ClockRate:   90_000,
		SDPFmtpLine: "level-asymmetry-allowed=1;packetization-mode=1;profile-level-id=42e01f",
	}
)

func newEndpoint(t *testing.T, at testclient.Endpoint) *Endpoint {
	t.Helper()
	var media webrtc.MediaEngine
	require.NoError(t, media.RegisterCodec(webrtc.RTPCodecParameters{RTPCodecCapability: opusTrack, PayloadType: 111},
		webrtc.RTPCodecTypeAudio))
	require.NoError(t, media.RegisterCodec(webrtc.RTPCodecParameters{RTPCodecCapability: h264Track, PayloadType: 96},
		webrtc.RTPCodecTypeVideo))
	require.NoError(t, media.RegisterCodec(webrtc.RTPCodecParameters{
		RTPCodecCapability: webrtc.RTPCodecCapability{MimeType: webrtc.MimeTypeVP8, ClockRate: 90_000}, PayloadType: 97,
	}, webrtc.RTPCodecTypeVideo))
	var settings webrtc.SettingEngine
	settings.SetIncludeLoopbackCandidate(true)
	settings.SetIPFilter(net.IP.IsLoopback)
	settings.SetICEMulticastDNSMode(ice.MulticastDNSModeDisabled)
	settings.SetNetworkTypes([]webrtc.NetworkType{webrtc.NetworkTypeUDP4})
	api := webrtc.NewAPI(webrtc.WithMediaEngine(&media), webrtc.WithSettingEngine(settings),
		webrtc.WithInterceptorRegistry(&interceptor.Registry{}))
	pc, err := api.NewPeerConnection(webrtc.Configuration{})
	require.NoError(t, err)
	t.Cleanup(func() { _ = pc.GracefulClose() })
	return &Endpoint{PeerConnection: pc, t: t, at: at}
}

// Offer creates an offer, and sets it as the local description.
func (e *Endpoint) Offer(options *webrtc.OfferOptions) string {
	e.t.Helper()
	offer, err := e.CreateOffer(options)
	require.NoError(e.t, err)
	require.NoError(e.t, e.SetLocalDescription(offer))
	return offer.SDP
}

// Accept applies an answer, and waits until the endpoint is connected.
func (e *Endpoint) Accept(answer string) {
	e.t.Helper()
	require.NoError(e.t, e.SetRemoteDescription(webrtc.SessionDescription{Type: webrtc.SDPTypeAnswer, SDP: answer}))
	wait.Until(e.t, "connected", func() bool { return e.ConnectionState() == webrtc.PeerConnectionStateConnected })
}

func (e *Endpoint) connect(path, token, offer string) {
	e.t.Helper()
	e.Response = Post(e.t, e.at, path, token, offer)
	require.Equal(e.t, http.StatusCreated, e.Status, e.Body)
	e.Accept(e.Body)
}

// Location returns the path of the session.
func (e *Endpoint) Location() string { return e.Header.Get("Location") }

// WantEnded waits until the server has closed the connection.
func (e *Endpoint) WantEnded() {
	e.t.Helper()
	wait.Until(e.t, "the session to end",
		func() bool { return e.ConnectionState() != webrtc.PeerConnectionStateConnected })
}

// NALSPS and nalSlice are NAL unit headers (H.264, table 7-1).
const NALSPS, nalSlice = 0x67, 0x41

// PublishLikeOBS streams a tone of 1,000 Hz into the room, and numbered video frames of which only the first is a keyframe.
// setup is the DTLS role to offer.
func PublishLikeOBS(t *testing.T, at testclient.Endpoint, token, setup string) *Endpoint {
	t.Helper()
	return PublishPackets(t, at, token, setup, tone.Packets(1000))
}

// PublishPackets is like PublishLikeOBS, with other audio in a loop.
func PublishPackets(t *testing.T, at testclient.Endpoint, token, setup string, packets [][]byte) *Endpoint {
	t.Helper()
	e := newEndpoint(t, at)
	var tracks []*webrtc.TrackLocalStaticRTP
	var ssrcs []webrtc.SSRC
	for _, format := range []webrtc.RTPCodecCapability{opusTrack, h264Track} {
		track, err := webrtc.NewTrackLocalStaticRTP(format, format.MimeType, "obs")
		require.NoError(t, err)
		added, err := e.AddTransceiverFromTrack(track,
			webrtc.RTPTransceiverInit{Direction: webrtc.RTPTransceiverDirectionSendonly})
		require.NoError(t, err)
		tracks, ssrcs = append(tracks, track), append(ssrcs, added.Sender().GetParameters().Encodings[0].SSRC)
	}
	own := e.Offer(nil)
	offer := obsOffer(Attribute(own, "ice-ufrag"), Attribute(own, "ice-pwd"), Attribute(own, "fingerprint"), "H264",
		ssrcs[0], ssrcs[1])
	e.connect("/v1/whip/tea", token, strings.Replace(offer, "actpass", setup, 1))
	studio.Every20ms(t, func(n int) {
		h := rtp.Header{Version: 2, SequenceNumber: uint16(n), Timestamp: uint32(n * codec.FrameSamples)}
		_ = tracks[0].WriteRTP(
			&rtp.Packet{Header: h, Payload: packets[n%len(packets)]},
		) // fails once the session has ended
		// The server may finish the handshake after the client, so video starts a little later.
		if n -= VideoStart; n >= 0 {
			nal := byte(nalSlice)
			if n == 0 {
				nal = NALSPS
			}
			h.Timestamp, h.Marker = uint32(n*1800), true
			_ = tracks[1].WriteRTP(
				&rtp.Packet{Header: h, Payload: binary.BigEndian.AppendUint32([]byte{nal}, uint32(n))},
			)
		}
	})
	return e
}

// VideoStart is the number of audio packets that a publisher sends before its first video frame.
const VideoStart = 25

// Player is a WHEP client.
type Player struct {
	*Endpoint

	Ear   *Ear
	mu    sync.Mutex
	video []*rtp.Packet
}

// VideoPackets returns the video that has arrived so far.
func (p *Player) VideoPackets() []*rtp.Packet {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clip(p.video)
}

// Play plays the room. Like the example of the npm package whip-whep, it offers sendrecv.
func Play(t *testing.T, at testclient.Endpoint, token string) *Player {
	t.Helper()
	p := &Player{Endpoint: newEndpoint(t, at), Ear: NewEar()}
	for _, kind := range []webrtc.RTPCodecType{webrtc.RTPCodecTypeAudio, webrtc.RTPCodecTypeVideo} {
		_, err := p.AddTransceiverFromKind(kind)
		require.NoError(t, err)
	}
	p.OnTrack(func(track *webrtc.TrackRemote, _ *webrtc.RTPReceiver) {
		for packet, _, err := track.ReadRTP(); err == nil; packet, _, err = track.ReadRTP() {
			if track.Kind() == webrtc.RTPCodecTypeAudio {
				p.Ear.Add(packet.Payload)
				continue
			}
			p.mu.Lock()
			p.video = append(p.video, packet)
			p.mu.Unlock()
		}
	})
	p.connect("/v1/whep/tea", token, p.Offer(nil))
	return p
}
