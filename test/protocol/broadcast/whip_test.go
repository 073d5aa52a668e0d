package broadcast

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
	"hubbub/test/helpers/broadcasts"
	"hubbub/test/helpers/inprocess"
	"hubbub/test/helpers/scenario"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
	"hubbub/test/helpers/wait"
)

// hearing joins tea with one slot, which it decodes.
func hearing(s broadcastStudio, user string) *broadcasts.Ear {
	s.t.Helper()
	e, p := broadcasts.NewEar(), s.Member(s.t, user, nil)
	m, err := testclient.Engine(s.t, client.EngineConfig{}).NewMedia(client.MediaConfig{
		Slots: 1, ListensOnly: true, OnPacket: func(p client.Packet) { e.Add(p.Payload) },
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
			key := broadcasts.StreamKey(s.host)
			obs := broadcasts.PublishLikeOBS(t, s.Endpoint, key.Token, c[1])
			stream := wantStream(s.host, key.Key.User)
			require.Equal(t, []string{"Show", "speaker"}, []string{stream.Name, stream.Role})
			wantScreen(s.host, stream)
			hearing(s, "bea").Want(t, 1000)

			require.Equal(t, http.StatusOK,
				broadcasts.Request(t, s.Endpoint, http.MethodDelete, obs.Location(), key.Token, "").Status)
			require.Equal(t, "left", s.host.WantLeft(stream.ID).Reason)
			require.Equal(t, http.StatusNotFound,
				broadcasts.Request(t, s.Endpoint, http.MethodDelete, obs.Location(), key.Token, "").Status)
		})
	}
}

func TestLateViewerStartsAtCachedKeyframe(t *testing.T) {
	s := newBroadcastStudio(t, "")
	token := broadcasts.SetLink(s.host, true)
	early := broadcasts.Play(t, s.Endpoint, token)
	broadcasts.PublishLikeOBS(t, s.Endpoint, broadcasts.StreamKey(s.host).Token, "actpass")
	wait.Until(t, "video", func() bool { return len(early.VideoPackets()) > 25 })

	late := broadcasts.Play(t, s.Endpoint, token)
	late.Ear.Want(t, 1000)
	live := len(early.VideoPackets())
	wait.Until(t, "catching up", func() bool { return len(late.VideoPackets()) > live+10 })
	require.Less(t, binary.BigEndian.Uint32(late.VideoPackets()[0].Payload[1:]), uint32(25))

	// A player that lost the keyframe requests another.
	seen := len(late.VideoPackets())
	var packets []*rtp.Packet
	wait.Until(t, "the keyframe again", func() bool {
		packets = late.VideoPackets()[seen:]
		i := slices.IndexFunc(packets, func(p *rtp.Packet) bool { return p.Payload[0] == broadcasts.NALSPS })
		if i < 0 {
			time.Sleep(200 * time.Millisecond) // as often as a browser
			require.NoError(t,
				late.WriteRTCP([]rtcp.Packet{&rtcp.PictureLossIndication{MediaSSRC: late.VideoPackets()[0].SSRC}}))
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
	token := broadcasts.SetLink(s.host, true)
	early := broadcasts.Play(t, s.Endpoint, token)
	broadcasts.PublishLikeOBS(t, s.Endpoint, broadcasts.StreamKey(s.host).Token, "actpass")
	wait.Until(t, "video", func() bool { return len(early.VideoPackets()) > 25 })
	pauseLink(s.host, true)
	broadcasts.WantStatus(s.host, client.BroadcastStatus{})
	pauseLink(s.host, false)

	late := broadcasts.Play(t, s.Endpoint, token)
	late.Ear.Want(t, 1000)
	hearing(s, "bea").Want(t, 1000) // time for a replay to begin
	require.Empty(t, late.VideoPackets(), "the encoder has sent no keyframe since")
}

func TestViewersFollowSpeakerAndScreen(t *testing.T) {
	s := newBroadcastStudio(t, "")
	viewer := broadcasts.Play(t, s.Endpoint, broadcasts.SetLink(s.host, true))
	viewer.Ear.Want(t) // a silent room still sends audio
	join := func(user string) *testclient.Person {
		p := s.Member(t, user, nil).InWith(tea, client.EngineConfig{},
			client.MediaConfig{Camera: vp8.SingleEncoding(100_000), Screen: vp8.SingleEncoding(100_000)})
		testclient.SendVideo(t, p.Media.Camera())
		return p
	}
	wantShown := func(p *testclient.Person) {
		t.Helper()
		wait.Until(t, "the video of "+p.User(), func() bool {
			packets := viewer.VideoPackets()
			return len(packets) > 0 && packets[len(packets)-1].CSRC[0] == p.Joined.Participant.CSRC
		})
	}
	bea := join("bea")
	wantShown(bea)
	cem := join("cem")
	studio.Hum(t, cem.Media, 400)
	wantShown(cem)
	testclient.SendVideo(t, bea.Media.Screen())
	wantShown(bea)
	viewer.Ear.Want(t, 400)
}

func TestStreamFollowsModeration(t *testing.T) {
	s := newBroadcastStudio(t, "")
	key := broadcasts.StreamKey(s.host)
	heard, _ := broadcasts.Listen(t, s.Endpoint, broadcasts.SetLink(s.host, true))
	first := broadcasts.PublishLikeOBS(t, s.Endpoint, key.Token, "actpass")
	heard.Want(t, 1000)
	order := client.Order{User: key.Key.User, Action: "mute"}
	s.host.MustModerate(order)
	heard.Want(t)

	second := broadcasts.PublishLikeOBS(t, s.Endpoint, key.Token, "actpass")
	first.WantEnded()
	stream := s.Member(t, "bea", nil).In(tea).Joined.Room.Participants[1]
	require.True(t, stream.Muted, "reconnecting does not undo a mute")

	order.Action = "remove"
	s.host.MustModerate(order)
	second.WantEnded()
	third := broadcasts.PublishLikeOBS(t, s.Endpoint, key.Token, "actpass")
	heard.Want(t, 1000)
	order.Action = "ban"
	s.host.MustModerate(order)
	third.WantEnded()
	require.Equal(
		t,
		http.StatusForbidden,
		broadcasts.Post(t, s.Endpoint, "/v1/whip/tea", key.Token, broadcasts.IdleOffer("H264")).Status,
	)
}

func TestRevokingKeyEndsStream(t *testing.T) {
	s := newBroadcastStudio(t, "")
	s.host.MustMakeRoom(tea, client.RoomSettings{Speak: new("hosts"), Enter: new("invited")})
	key := broadcasts.StreamKey(s.host)
	obs := broadcasts.PublishLikeOBS(t, s.Endpoint, key.Token, "actpass")
	settings, err := s.host.RevokeStreamKey(t.Context(), tea, key.Key.ID)
	require.NoError(t, err)
	require.Empty(t, settings.StreamKeys)
	obs.WantEnded()
	require.Equal(
		t,
		http.StatusUnauthorized,
		broadcasts.Post(t, s.Endpoint, "/v1/whip/tea", key.Token, broadcasts.IdleOffer("H264")).Status,
	)
}

func TestServerMutedStreamIsRefused(t *testing.T) {
	s := newBroadcastStudio(t, "")
	key := broadcasts.StreamKey(s.host)
	broadcasts.PublishLikeOBS(t, s.Endpoint, key.Token, "actpass")
	s.host.MustModerate(client.Order{User: key.Key.User, Action: "server_mute"})
	got := broadcasts.Post(t, s.Endpoint, "/v1/whip/tea", key.Token, broadcasts.IdleOffer("H264"))
	require.Equal(t, http.StatusForbidden, got.Status)
	require.Contains(t, got.Body, "server-muted")
}

func TestTextOnlyRoomRefusesStream(t *testing.T) {
	s := newBroadcastStudio(t, "")
	s.host.MustCall("make_room", map[string]any{"name": tea, "textOnly": true}, nil)
	got := broadcasts.Post(
		t,
		s.Endpoint,
		"/v1/whip/tea",
		broadcasts.StreamKey(s.host).Token,
		broadcasts.IdleOffer("H264"),
	)
	require.Equal(t, http.StatusForbidden, got.Status)
	require.Contains(t, got.Body, "text-only")
}

func TestVanishedPublisherIsRemoved(t *testing.T) {
	tier.All(t)
	s := newBroadcastStudio(t, "")
	key := broadcasts.StreamKey(s.host)
	require.Equal(
		t,
		http.StatusCreated,
		broadcasts.Post(t, s.Endpoint, "/v1/whip/tea", key.Token, broadcasts.IdleOffer("H264")).Status,
	)
	s.host.WantLeft(wantStream(s.host, key.Key.User).ID)
}

func TestPatchTricklesAndRestartsICE(t *testing.T) {
	s := newBroadcastStudio(t, "")
	studio.Hum(t, s.host.Media, 400)
	viewer := broadcasts.Play(t, s.Endpoint, testclient.Token(t, "bea", nil))
	patch := func(sdp, ifMatch string) broadcasts.Response {
		fragment := "a=ice-ufrag:" + broadcasts.Attribute(
			sdp,
			"ice-ufrag",
		) + "\r\na=ice-pwd:" + broadcasts.Attribute(
			sdp,
			"ice-pwd",
		) +
			"\r\nm=audio 9 UDP/TLS/RTP/SAVPF 111\r\na=mid:0\r\na=candidate:1 1 udp 1 127.0.0.1 9 typ host\r\n"
		plain := s.Endpoint
		plain.HTTP = &http.Client{
			Transport: &http.Transport{DialContext: s.NetDial},
		} // some of these violate the contract
		return broadcasts.Request(t, plain, http.MethodPatch, viewer.Location(), "", fragment, "Content-Type",
			"application/trickle-ice-sdpfrag", "If-Match", ifMatch)
	}
	etag, offer := viewer.Header.Get("ETag"), viewer.LocalDescription().SDP
	require.Equal(t, http.StatusNoContent, patch(offer, etag).Status)
	require.Equal(t, http.StatusNoContent, patch(offer, "").Status)

	wait.Receive(t, "gathering", webrtc.GatheringCompletePromise(viewer.PeerConnection))
	offer = viewer.Offer(&webrtc.OfferOptions{ICERestart: true})
	require.Equal(t, http.StatusPreconditionRequired, patch(offer, "").Status)
	restarted := patch(offer, "*")
	require.Equal(t, http.StatusOK, restarted.Status)
	require.Equal(t, http.StatusPreconditionFailed, patch(offer, etag).Status)
	require.Equal(t, http.StatusNoContent, patch(offer, restarted.Header.Get("ETag")).Status)
	viewer.Accept(strings.NewReplacer(
		broadcasts.Attribute(
			viewer.Body,
			"ice-ufrag",
		),
		broadcasts.Attribute(restarted.Body, "ice-ufrag"),
		broadcasts.Attribute(viewer.Body, "ice-pwd"),
		broadcasts.Attribute(restarted.Body, "ice-pwd"),
	).Replace(viewer.Body))
	studio.Hum(t, s.Member(t, "cem", nil).WithSlots(tea, 1).Media, 700)
	viewer.Ear.Want(t, 400, 700)
}

func TestOffersAndCredentials(t *testing.T) {
	s := newBroadcastStudio(t, "")
	key, link, h264 := broadcasts.StreamKey(
		s.host,
	).Token, broadcasts.SetLink(
		s.host,
		true,
	), broadcasts.IdleOffer(
		"H264",
	)
	invitation, err := identity.New([]identity.APIKey{{ID: testclient.TestKey.ID, Secret: testclient.TestKey.Secret}}, false, nil).
		Invite(identity.InvitationTo(tea, time.Now()), time.Now().Add(time.Hour), nil)
	require.NoError(t, err)
	for name, c := range map[string]struct {
		path, token, offer string
		status             int
		message            string
	}{
		"VP8":             {"whip/tea", key, broadcasts.IdleOffer("VP8"), 201, "VP8/90000"},
		"AV1":             {"whip/tea", key, broadcasts.IdleOffer("AV1"), 201, "AV1/90000"},
		"BOM":             {"whip/tea", key, "\uFEFF" + h264, 201, "H264/90000"},
		"access token":    {"whip/tea", testclient.Token(t, "bea", nil), h264, 201, "a=recvonly"},
		"HEVC":            {"whip/tea", key, broadcasts.IdleOffer("H265"), 422, "video codec H265 is not supported"},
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
		got := broadcasts.Post(t, s.Endpoint, "/v1/"+c.path, c.token, c.offer)
		require.Equal(t, c.status, got.Status, "%s: %s", name, got.Body)
		require.Contains(t, got.Body, c.message, name)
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
	preflight := broadcasts.Request(t, at, http.MethodOptions, "/v1/whep/tea", "", "", "Origin", "https://example.org")
	require.Equal(t, "application/sdp", preflight.Header.Get("Accept-Post"))
	require.Contains(t, preflight.Header.Get("Access-Control-Allow-Headers"), "If-Match")
	require.Contains(t, preflight.Header.Get("Access-Control-Allow-Methods"), http.MethodOptions)
	require.Empty(t, preflight.Header.Get("Link"))
	require.Equal(
		t,
		http.StatusNoContent,
		broadcasts.Request(
			t,
			at,
			http.MethodOptions,
			"/v1/whep/tea/session",
			"",
			"",
			"Origin",
			"https://example.org",
		).Status,
	)
	require.Equal(t, link, broadcasts.Request(t, at, http.MethodOptions, "/v1/whip/tea", token, "").Header.Get("Link"))

	created := broadcasts.Request(t, s.Endpoint, http.MethodPost, "/v1/whep/tea", token,
		strings.ReplaceAll(broadcasts.IdleOffer("H264"), "sendonly", "recvonly"),
		"Content-Type", "application/sdp", "Origin", "https://example.org")
	require.Equal(t, link, created.Header.Get("Link"))
	for _, name := range []string{"Location", "ETag", "Link"} {
		require.Contains(t, created.Header.Get("Access-Control-Expose-Headers"), name)
	}
}
