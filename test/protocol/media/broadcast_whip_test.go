package media

import (
	"encoding/binary"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/pion/webrtc/v4"
	"github.com/stretchr/testify/require"

	"hubbub/api/identity"
	"hubbub/server"
	"hubbub/sfu/turn"
	"hubbub/signaling/client"
	"hubbub/signaling/client/vp8"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// hearing joins tea with one slot, which it decodes.
func hearing(s broadcastStudio, user string) *ear {
	s.t.Helper()
	e, p := newEar(), s.Member(s.t, user, nil)
	m, err := testclient.Engine(s.t, client.EngineConfig{}).NewMedia(client.MediaConfig{
		Slots: 1, ListensOnly: true, OnPacket: func(p client.Packet) { e.add(p.Payload) },
	})
	require.NoError(s.t, err)
	s.t.Cleanup(func() { _ = m.Close() })
	_, err = m.Join(wait.Context(s.t), p.Client, client.JoinParams{Room: tea})
	require.NoError(s.t, err)
	return e
}

func TestStreamIsParticipant(t *testing.T) {
	t.Parallel()
	for _, c := range [][2]string{{"lean", "actpass"}, {"lean", "passive"}, {"pion", "passive"}} {
		t.Run(c[0]+" "+c[1], func(t *testing.T) {
			s := newBroadcastStudio(t, c[0])
			key := streamKey(s.host)
			obs := publishLikeOBS(t, s.Endpoint, key.Token, c[1])
			stream := wantStream(s.host, key.Key.User)
			require.Equal(t, []string{"Show", "speaker"}, []string{stream.Name, stream.Role})
			wantScreen(s.host, stream)
			hearing(s, "bea").want(t, 1000)

			require.Equal(t, http.StatusOK,
				request(t, s.Endpoint, http.MethodDelete, obs.location(), key.Token, "").status)
			require.Equal(t, "left", s.host.WantLeft(stream.ID).Reason)
			require.Equal(t, http.StatusNotFound,
				request(t, s.Endpoint, http.MethodDelete, obs.location(), key.Token, "").status)
		})
	}
}

func TestLateViewerStartsAtCachedKeyframe(t *testing.T) {
	s := newBroadcastStudio(t, "")
	token := setLink(s.host, true)
	early := play(t, s.Endpoint, token)
	publishLikeOBS(t, s.Endpoint, streamKey(s.host).Token, "actpass")
	wait.Until(t, "video", func() bool { return len(early.videoPackets()) > 25 })

	late := play(t, s.Endpoint, token)
	late.ear.want(t, 1000)
	live := len(early.videoPackets())
	wait.Until(t, "catching up", func() bool { return len(late.videoPackets()) > live+10 })
	require.Less(t, binary.BigEndian.Uint32(late.videoPackets()[0].Payload[1:]), uint32(25))

	// A player that lost the keyframe requests another.
	seen := len(late.videoPackets())
	var packets []*rtp.Packet
	wait.Until(t, "the keyframe again", func() bool {
		packets = late.videoPackets()[seen:]
		i := slices.IndexFunc(packets, func(p *rtp.Packet) bool { return p.Payload[0] == nalSPS })
		if i < 0 {
			time.Sleep(200 * time.Millisecond) // as often as a browser
			require.NoError(t,
				late.WriteRTCP([]rtcp.Packet{&rtcp.PictureLossIndication{MediaSSRC: late.videoPackets()[0].SSRC}}))
			return false
		}
		packets = packets[i:]
		return len(packets) > seen+10
	})
	for i, p := range packets[:seen+10] {
		require.Equal(t, uint32(i), binary.BigEndian.Uint32(p.Payload[1:]))
		require.Equal(t, packets[0].SequenceNumber+uint16(i), p.SequenceNumber)
	}
}

func TestVideoFromBeforeAResumeIsNotReplayed(t *testing.T) {
	s := newBroadcastStudio(t, "")
	token := setLink(s.host, true)
	early := play(t, s.Endpoint, token)
	publishLikeOBS(t, s.Endpoint, streamKey(s.host).Token, "actpass")
	wait.Until(t, "video", func() bool { return len(early.videoPackets()) > 25 })
	pauseLink(s.host, true)
	wantBroadcastStatus(s.host, client.BroadcastStatus{})
	pauseLink(s.host, false)

	late := play(t, s.Endpoint, token)
	late.ear.want(t, 1000)
	hearing(s, "bea").want(t, 1000) // time for a replay to begin
	require.Empty(t, late.videoPackets(), "the encoder has sent no keyframe since")
}

func TestViewersFollowSpeakerAndScreen(t *testing.T) {
	s := newBroadcastStudio(t, "")
	viewer := play(t, s.Endpoint, setLink(s.host, true))
	viewer.ear.want(t) // a silent room still sends audio
	join := func(user string) *testclient.Person {
		p := s.Member(t, user, nil).InWith(tea, client.EngineConfig{},
			client.MediaConfig{Camera: vp8.SingleEncoding(100_000), Screen: vp8.SingleEncoding(100_000)})
		testclient.SendVideo(t, p.Media.Camera())
		return p
	}
	wantShown := func(p *testclient.Person) {
		t.Helper()
		wait.Until(t, "the video of "+p.User(), func() bool {
			packets := viewer.videoPackets()
			return len(packets) > 0 && packets[len(packets)-1].CSRC[0] == p.Joined.Participant.CSRC
		})
	}
	bea := join("bea")
	wantShown(bea)
	cem := join("cem")
	hum(t, cem.Media, 400)
	wantShown(cem)
	testclient.SendVideo(t, bea.Media.Screen())
	wantShown(bea)
	viewer.ear.want(t, 400)
}

func TestStreamFollowsModeration(t *testing.T) {
	s := newBroadcastStudio(t, "")
	key := streamKey(s.host)
	heard, _ := listen(t, s.Endpoint, setLink(s.host, true))
	first := publishLikeOBS(t, s.Endpoint, key.Token, "actpass")
	heard.want(t, 1000)
	order := client.Order{User: key.Key.User, Action: "mute"}
	s.host.MustModerate(order)
	heard.want(t)

	second := publishLikeOBS(t, s.Endpoint, key.Token, "actpass")
	first.wantEnded()
	stream := s.Member(t, "bea", nil).In(tea).Joined.Room.Participants[1]
	require.True(t, stream.Muted, "reconnecting does not undo a mute")

	order.Action = "remove"
	s.host.MustModerate(order)
	second.wantEnded()
	third := publishLikeOBS(t, s.Endpoint, key.Token, "actpass")
	heard.want(t, 1000)
	order.Action = "ban"
	s.host.MustModerate(order)
	third.wantEnded()
	require.Equal(t, http.StatusForbidden, post(t, s.Endpoint, "/v1/whip/tea", key.Token, idleOffer("H264")).status)
}

func TestRevokingKeyEndsStream(t *testing.T) {
	s := newBroadcastStudio(t, "")
	s.host.MustMakeRoom(tea, client.RoomSettings{Speak: new("hosts"), Enter: new("invited")})
	key := streamKey(s.host)
	obs := publishLikeOBS(t, s.Endpoint, key.Token, "actpass")
	settings, err := s.host.RevokeStreamKey(t.Context(), tea, key.Key.ID)
	require.NoError(t, err)
	require.Empty(t, settings.StreamKeys)
	obs.wantEnded()
	require.Equal(t, http.StatusUnauthorized, post(t, s.Endpoint, "/v1/whip/tea", key.Token, idleOffer("H264")).status)
}

func TestServerMutedStreamIsRefused(t *testing.T) {
	s := newBroadcastStudio(t, "")
	key := streamKey(s.host)
	publishLikeOBS(t, s.Endpoint, key.Token, "actpass")
	s.host.MustModerate(client.Order{User: key.Key.User, Action: "server_mute"})
	got := post(t, s.Endpoint, "/v1/whip/tea", key.Token, idleOffer("H264"))
	require.Equal(t, http.StatusForbidden, got.status)
	require.Contains(t, got.body, "server-muted")
}

func TestTextOnlyRoomRefusesStream(t *testing.T) {
	s := newBroadcastStudio(t, "")
	s.host.MustCall("make_room", map[string]any{"name": tea, "textOnly": true}, nil)
	got := post(t, s.Endpoint, "/v1/whip/tea", streamKey(s.host).Token, idleOffer("H264"))
	require.Equal(t, http.StatusForbidden, got.status)
	require.Contains(t, got.body, "text-only")
}

func TestVanishedPublisherIsRemoved(t *testing.T) {
	wait.Slow(t)
	s := newBroadcastStudio(t, "")
	key := streamKey(s.host)
	require.Equal(t, http.StatusCreated, post(t, s.Endpoint, "/v1/whip/tea", key.Token, idleOffer("H264")).status)
	s.host.WantLeft(wantStream(s.host, key.Key.User).ID)
}

func TestPatchTricklesAndRestartsICE(t *testing.T) {
	s := newBroadcastStudio(t, "")
	hum(t, s.host.Media, 400)
	viewer := play(t, s.Endpoint, testclient.Token(t, "bea", nil))
	patch := func(sdp, ifMatch string) response {
		fragment := "a=ice-ufrag:" + attribute(sdp, "ice-ufrag") + "\r\na=ice-pwd:" + attribute(sdp, "ice-pwd") +
			"\r\nm=audio 9 UDP/TLS/RTP/SAVPF 111\r\na=mid:0\r\na=candidate:1 1 udp 1 127.0.0.1 9 typ host\r\n"
		plain := s.Endpoint
		plain.HTTP = &http.Client{
			Transport: &http.Transport{DialContext: s.NetDial},
		} // some of these violate the contract
		return request(t, plain, http.MethodPatch, viewer.location(), "", fragment, "Content-Type",
			"application/trickle-ice-sdpfrag", "If-Match", ifMatch)
	}
	etag, offer := viewer.header.Get("ETag"), viewer.LocalDescription().SDP
	require.Equal(t, http.StatusNoContent, patch(offer, etag).status)
	require.Equal(t, http.StatusNoContent, patch(offer, "").status)

	wait.Receive(t, "gathering", webrtc.GatheringCompletePromise(viewer.PeerConnection))
	offer = viewer.offer(&webrtc.OfferOptions{ICERestart: true})
	require.Equal(t, http.StatusPreconditionRequired, patch(offer, "").status)
	restarted := patch(offer, "*")
	require.Equal(t, http.StatusOK, restarted.status)
	require.Equal(t, http.StatusPreconditionFailed, patch(offer, etag).status)
	require.Equal(t, http.StatusNoContent, patch(offer, restarted.header.Get("ETag")).status)
	viewer.accept(strings.NewReplacer(
		attribute(
			viewer.body,
			"ice-ufrag",
		),
		attribute(restarted.body, "ice-ufrag"),
		attribute(viewer.body, "ice-pwd"),
		attribute(restarted.body, "ice-pwd"),
	).Replace(viewer.body))
	hum(t, s.Member(t, "cem", nil).WithSlots(tea, 1).Media, 700)
	viewer.ear.want(t, 400, 700)
}

func TestOffersAndCredentials(t *testing.T) {
	s := newBroadcastStudio(t, "")
	key, link, h264 := streamKey(s.host).Token, setLink(s.host, true), idleOffer("H264")
	invitation, err := identity.New([]identity.APIKey{{ID: testclient.TestKey.ID, Secret: testclient.TestKey.Secret}}, false, nil).
		Invite(identity.InvitationTo(tea, time.Now()), time.Now().Add(time.Hour), nil)
	require.NoError(t, err)
	for name, c := range map[string]struct {
		path, token, offer string
		status             int
		message            string
	}{
		"VP8":             {"whip/tea", key, idleOffer("VP8"), 201, "VP8/90000"},
		"AV1":             {"whip/tea", key, idleOffer("AV1"), 201, "AV1/90000"},
		"BOM":             {"whip/tea", key, "\uFEFF" + h264, 201, "H264/90000"},
		"access token":    {"whip/tea", testclient.Token(t, "bea", nil), h264, 201, "a=recvonly"},
		"HEVC":            {"whip/tea", key, idleOffer("H265"), 422, "video codec H265 is not supported"},
		"AAC":             {"whip/tea", key, strings.Replace(h264, "opus/", "MP4A-LATM/", 1), 422, "audio codec MP4A-LATM is not supported"},
		"two videos":      {"whip/tea", key, strings.Replace(h264, "m=audio", "m=video", 1), 422, "more than one video"},
		"not SDP":         {"whip/tea", key, "hello", 400, "invalid SDP"},
		"too large":       {"whip/tea", key, h264 + strings.Repeat("a=x\r\n", 14_000), 413, "more than"},
		"sending to WHEP": {"whep/tea", link, h264, 422, "must be recvonly"},
		"no token":        {"whip/tea", "", h264, 401, "stream key"},
		"forged token":    {"whep/tea", "forged", h264, 401, ""},
		"other room":      {"whip/coffee", key, h264, 401, "not for this room"},
		"other token":     {"whep/tea", testclient.Token(t, "cem", testclient.Grants{"room": "coffee"}), h264, 403, "not valid for this room"},
		"listener":        {"whip/tea", testclient.Token(t, "dan", testclient.Grants{"role": "listener"}), h264, 403, "listeners may not stream"},
		"invitation":      {"whep/tea", invitation, h264, 401, "an invitation"},
		"link as key":     {"whip/tea", link, h264, 403, "cannot stream"},
		"key as link":     {"whep/tea", key, h264, 403, "cannot listen"},
		"call":            {"whep/call:1", testclient.Token(t, "eve", nil), h264, 404, "no such room"},
	} {
		got := post(t, s.Endpoint, "/v1/"+c.path, c.token, c.offer)
		require.Equal(t, c.status, got.status, "%s: %s", name, got.body)
		require.Contains(t, got.body, c.message, name)
	}
	require.Contains(t, s.log.String(), "video codec H265", "encoders show only the status")
}

func TestCORSAndICEServers(t *testing.T) {
	t.Parallel()
	s := inprocess.Start(t, func(cfg *server.Config) {
		scenario.TokensAndGuests(cfg)
		cfg.Origins = []string{"https://example.org"}
		cfg.ICEServers = func(string) []turn.ICEServer {
			return []turn.ICEServer{{URLs: []string{"turn:127.0.0.1"}, Username: "user", Credential: "secret"}}
		}
	})
	const link = `<turn:127.0.0.1>; rel="ice-server"; username="user"; credential="secret"; credential-type="password"`
	at, token := s.Endpoint, testclient.Token(t, "ada", nil)
	at.HTTP = &http.Client{Transport: &http.Transport{DialContext: s.NetDial}} // OPTIONS is not in the contract
	preflight := request(t, at, http.MethodOptions, "/v1/whep/tea", "", "", "Origin", "https://example.org")
	require.Equal(t, "application/sdp", preflight.header.Get("Accept-Post"))
	require.Contains(t, preflight.header.Get("Access-Control-Allow-Headers"), "If-Match")
	require.Contains(t, preflight.header.Get("Access-Control-Allow-Methods"), http.MethodOptions)
	require.Empty(t, preflight.header.Get("Link"))
	require.Equal(t, http.StatusNoContent,
		request(t, at, http.MethodOptions, "/v1/whep/tea/session", "", "", "Origin", "https://example.org").status)
	require.Equal(t, link, request(t, at, http.MethodOptions, "/v1/whip/tea", token, "").header.Get("Link"))

	created := request(t, s.Endpoint, http.MethodPost, "/v1/whep/tea", token,
		strings.ReplaceAll(idleOffer("H264"), "sendonly", "recvonly"),
		"Content-Type", "application/sdp", "Origin", "https://example.org")
	require.Equal(t, link, created.header.Get("Link"))
	for _, name := range []string{"Location", "ETag", "Link"} {
		require.Contains(t, created.header.Get("Access-Control-Expose-Headers"), name)
	}
}
