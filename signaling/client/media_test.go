package client

import (
	"fmt"
	"net"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pion/rtp"
	"github.com/pion/webrtc/v4"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client/vp8"
	"hubbub/test/helpers/wait"
)

// newPeer creates a PeerConnection with local candidates only.
func newPeer(t *testing.T, options ...func(*webrtc.API)) *webrtc.PeerConnection {
	t.Helper()
	var settings webrtc.SettingEngine
	settings.SetIncludeLoopbackCandidate(true)
	settings.SetIPFilter(net.IP.IsLoopback)
	pc, err := webrtc.NewAPI(append(options, webrtc.WithSettingEngine(settings))...).
		NewPeerConnection(webrtc.Configuration{})
	require.NoError(t, err)
	return pc
}

// answerBy returns an answer with all its candidates.
func answerBy(t *testing.T, pc *webrtc.PeerConnection, offer string) string {
	t.Helper()
	require.NoError(t, pc.SetRemoteDescription(webrtc.SessionDescription{Type: webrtc.SDPTypeOffer, SDP: offer}))
	a, err := pc.CreateAnswer(nil)
	require.NoError(t, err)
	gathered := webrtc.GatheringCompletePromise(pc)
	require.NoError(t, pc.SetLocalDescription(a))
	<-gathered
	return pc.LocalDescription().SDP
}

func TestICEChecksContinueWithoutResponse(t *testing.T) {
	t.Parallel()
	deaf, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	m, server := newTestMedia(t, MediaConfig{}), newPeer(t)
	t.Cleanup(func() { _, _ = deaf.Close(), server.GracefulClose() })
	offer, _, err := m.Offer(false)
	require.NoError(t, err)
	candidate := fmt.Sprintf(" 127.0.0.1 %d typ", deaf.LocalAddr().(*net.UDPAddr).Port)
	require.NoError(t,
		m.Answer(regexp.MustCompile(` \S+ \d+ typ`).ReplaceAllString(answerBy(t, server, offer), candidate)))
	require.NoError(t, deaf.SetReadDeadline(time.Now().Add(wait.Timeout)))
	for n := range 12 {
		_, err := deaf.Read(make([]byte, maxDatagram))
		require.NoError(t, err, "after %d checks", n)
	}
}

func TestPauseAdvancesTimestamp(t *testing.T) {
	m := newTestMedia(t, MediaConfig{})
	before := m.mic.header.Timestamp
	m.Pause(800 * time.Millisecond)
	assert.EqualValues(t, 38_400, m.mic.header.Timestamp-before, "800 ms are ticks")
}

func TestAudioLevelWithoutHeaderExtension(t *testing.T) {
	h := rtp.Header{Version: 2}
	_, ok := level(&h, 1)
	assert.False(t, ok, "a level was found")
	require.NoError(t, h.SetExtension(1, []byte{0x80 | 42}))
	l, ok := level(&h, 1)
	assert.True(t, ok && l.Level == 42 && l.Voice, "the level is %+v, %t", l, ok)
	_, ok = level(&h, 0)
	assert.False(t, ok, "a level was found although none is negotiated")
}

func newTestMedia(t *testing.T, cfg MediaConfig) *Media {
	t.Helper()
	e, err := NewEngine(EngineConfig{LocalIP: net.IP.IsLoopback})
	require.NoError(t, err)
	m, err := e.NewMedia(cfg)
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, m.Close()) })
	return m
}

// run runs a source until the test ends.
func run(t *testing.T, s *VideoSender) {
	var done sync.WaitGroup
	done.Go(func() { assert.NoError(t, s.Run(t.Context()), "the %s", s.source) })
	t.Cleanup(done.Wait)
}

func connect(t *testing.T, m *Media, answer func(t *testing.T, offer string) string) {
	t.Helper()
	offer, _, err := m.Offer(false)
	require.NoError(t, err)
	require.NoError(t, m.Answer(answer(t, offer)))
	require.NoError(t, m.Connected(wait.Context(t)))
	m.stateChanged(webrtc.PeerConnectionStateConnecting)
	require.NoError(t, m.Connected(wait.Context(t)), "after pion reported an older state late")
}

func TestSimulcastOverLossyNetwork(t *testing.T) {
	var mu sync.Mutex
	var seen []vp8.Picture
	m := newTestMedia(
		t,
		MediaConfig{ListensOnly: true, Camera: vp8.SimulcastCamera(), VideoSlots: 1, OnPicture: func(p vp8.Picture) {
			mu.Lock()
			defer mu.Unlock()
			seen = append(seen, p)
		}},
	)
	f := newForwarder(t, "m", 20)
	connect(t, m, f.answer)
	run(t, m.Camera())
	wait.Until(t, "video despite loss in both directions",
		func() bool { return m.VideoStats()["1"].Pictures > 90 && f.lost.Load() > 20 })
	stats := m.VideoStats()["1"]
	assert.Empty(t, stats.Faults)
	mu.Lock()
	defer mu.Unlock()
	for _, p := range seen {
		require.Equal(t, []any{m.Camera().Stream(), 1, "1", []uint32{77}}, []any{p.Stream, p.Encoding, p.Mid, p.CSRC})
		require.True(t, !p.Decodable || p.Width == 640 && p.Height == 360, "frame %+v", p)
	}
	for _, rid := range rids {
		_, ok := f.seen.Load(rid)
		assert.True(t, ok, "encoding %s does not arrive", rid)
	}
	sent := m.Camera().Stats()
	assert.NotZero(t, sent[1].NACKs, "no retransmission was requested: %+v", sent)
	for i, e := range vp8.SimulcastCamera().Encodings {
		deltas := sent[i].Frames + 3*sent[i].Keyframes // a keyframe is the size of four delta frames
		want := e.Bitrate / 8 / 30 * deltas
		assert.InDelta(t, want*11/10, sent[i].Bytes, float64(want/10+1), "bytes of encoding %d in %d frames", i,
			sent[i].Frames)
	}
}

func TestKeyframesOnDemand(t *testing.T) {
	m := newTestMedia(t, MediaConfig{ListensOnly: true, Camera: vp8.SimulcastCamera(), VideoSlots: 1})
	require.Error(t, m.RequestKeyframe("1"), "a keyframe request without a sender succeeds")
	connect(t, m, newForwarder(t, "l", 0).answer)
	run(t, m.Camera())
	wait.Until(t, "a frame and all encodings", func() bool {
		return m.VideoStats()["1"].Pictures > 0 && m.Camera().Stats()[2].Frames > 0
	})
	before, seen := m.Camera().Stats(), m.VideoStats()["1"]
	require.NoError(t, m.RequestKeyframe("1"))
	wait.Until(t, "a key frame of the one encoding", func() bool {
		return m.Camera().Stats()[0].Keyframes > before[0].Keyframes && m.VideoStats()["1"].Keyframes > seen.Keyframes
	})
	after := m.Camera().Stats()
	assert.NotZero(t, after[0].KeyframeRequests)
	assert.Equal(t, before[1].Keyframes, after[1].Keyframes)
}

func TestPausedEncodingResumesWithKeyframe(t *testing.T) {
	m := newTestMedia(t, MediaConfig{ListensOnly: true, Camera: vp8.SingleEncoding(300_000), VideoSlots: 1})
	camera := m.Camera()
	send := func() (framesAndKeyframes []int) {
		t.Helper()
		require.NoError(t, camera.SendFrame(time.Now()))
		return []int{camera.Stats()[0].Frames, camera.Stats()[0].Keyframes}
	}
	require.ErrorIs(t, camera.SendFrame(time.Now()), ErrNotNegotiated, "sending before the answer")
	connect(t, m, newForwarder(t, "", 0).answer)
	assert.Equal(t, []int{1, 1}, send())
	camera.SetPaused(0, true)
	assert.Equal(t, []int{1, 1}, send(), "paused")
	camera.SetPaused(0, false)
	send()
	assert.Equal(t, []int{3, 2}, send())
}

func TestMediaOfferContents(t *testing.T) {
	video := newTestMedia(t,
		MediaConfig{Slots: 1, Camera: vp8.SimulcastCamera(), Screen: vp8.SingleEncoding(1_000_000), VideoSlots: 2})
	offer, sources, err := video.Offer(false)
	require.NoError(t, err)
	assert.Equal(t, map[string]string{"0": "microphone", "2": "camera", "3": "screen"}, sources)
	for _, want := range []string{"a=simulcast:send l;m;h", "a=rtcp-fb:96 transport-cc", "a=fmtp:97 apt=96", "a=ssrc-group:FID", transportWideURI, repairedRIDURI} {
		assert.Contains(t, offer, want, "no %s in\n%s", want, offer)
	}
	assert.Equal(t, 4, strings.Count(offer, "m=video"), "video m-lines")
	assert.NotContains(t, strings.Split(offer, "m=")[1], "transport", "the microphone is under congestion control")

	voice := newTestMedia(t, MediaConfig{Slots: 1})
	require.ErrorIs(t, voice.AddVideo(vp8.SimulcastCamera(), nil, 1), ErrNoVideo)
	assert.True(t, voice.Camera() == nil && voice.Screen() == nil && len(voice.VideoStats()) == 0, "there is video")

	later := newTestMedia(t, MediaConfig{Slots: 1, AddsVideo: true})
	offer, _, err = later.Offer(false)
	require.NoError(t, err)
	assert.NotContains(t, offer, "m=video")
	require.NoError(t, later.Answer(newForwarder(t, "", 0).answer(t, offer)))
	require.NoError(t, later.AddVideo(nil, vp8.SingleEncoding(1_000_000), 1))
	require.Error(t, later.AddVideo(nil, vp8.SingleEncoding(1_000_000), 1), "two screens")
	offer, sources, err = later.Offer(false)
	assert.True(t, err == nil && strings.Count(offer, "m=video") == 2 && sources["2"] == "screen", "%v, %v\n%s", err,
		sources, offer)
}
