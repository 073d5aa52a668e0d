package sfu

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pion/interceptor"
	"github.com/pion/rtp"
	"github.com/pion/webrtc/v4"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/metrics"
	"hubbub/test/helpers/media"
	"hubbub/test/helpers/wait"
)

// newTestSFU returns an SFU on free ports, on 127.0.0.1 by default.
func newTestSFU(t testing.TB, cfg Config) *SFU {
	t.Helper()
	epoch := time.Now()
	return newTestSFUWithClock(t, cfg, func() time.Duration { return time.Since(epoch) })
}

func newTestSFUWithClock(t testing.TB, cfg Config, now func() time.Duration) *SFU {
	t.Helper()
	if cfg.MediaIPs == nil {
		cfg.MediaIPs = []netip.Addr{netip.MustParseAddr("127.0.0.1")}
	}
	cfg.Workers, cfg.Slots = cmp.Or(cfg.Workers, 2), cmp.Or(cfg.Slots, 10)
	cfg.Transport = cmp.Or(cfg.Transport, transportOf(t))
	s, err := newSFU(cfg, time.Now(), now)
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, s.Close()) })
	return s
}

// newTestRoom returns a room of such an SFU.
func newTestRoom(t testing.TB, cfg Config) (*SFU, *Router) {
	t.Helper()
	s := newTestSFU(t, cfg)
	r := s.NewRouter()
	t.Cleanup(r.Close)
	return s, r
}

// testClient simulates a browser: a PeerConnection with a microphone and slots.
type testClient struct {
	t          testing.TB
	id         string
	pc         *webrtc.PeerConnection
	microphone *webrtc.TrackLocalStaticRTP
	peer       *Peer
	offered    string // the last offer
	translate  string // stands for the address in answers, as a NAT would
	port       string // the same for the port

	seq       uint16
	timestamp uint32

	mu      sync.Mutex
	heard   []rtp.Packet
	changes []Slot
}

type clientOptions struct {
	slots         int
	withoutLevels bool
	network       []webrtc.NetworkType
}

// networkTypes are those of a client that has UDP, or only TCP.
func networkTypes(tcp bool) []webrtc.NetworkType {
	if tcp {
		return []webrtc.NetworkType{webrtc.NetworkTypeTCP4}
	}
	return []webrtc.NetworkType{webrtc.NetworkTypeUDP4}
}

func newTestClient(t testing.TB, id string, o clientOptions) *testClient {
	t.Helper()
	c := connection(t, id, o.network, func(codecs *webrtc.MediaEngine, _ *interceptor.Registry) error {
		if o.withoutLevels {
			return nil
		}
		return codecs.RegisterHeaderExtension(webrtc.RTPHeaderExtensionCapability{URI: media.LevelURI},
			webrtc.RTPCodecTypeAudio)
	})
	c.microphone, _ = c.addTrack(webrtc.MimeTypeOpus)
	for range o.slots {
		c.addSlot(webrtc.RTPCodecTypeAudio)
	}
	return c
}

// connection sets up a client whose PeerConnection has no m-lines yet.
func connection(
	t testing.TB,
	id string,
	network []webrtc.NetworkType,
	register func(*webrtc.MediaEngine, *interceptor.Registry) error,
) *testClient {
	t.Helper()
	var codecs webrtc.MediaEngine
	require.NoError(t, codecs.RegisterDefaultCodecs())
	registry := &interceptor.Registry{}
	require.NoError(t, register(&codecs, registry))
	var settings webrtc.SettingEngine
	settings.SetIncludeLoopbackCandidate(true)
	settings.SetNetworkTypes(network)
	settings.SetICEMaxBindingRequests(1000) // for a busy machine: pion stops after 8 checks
	api := webrtc.NewAPI(webrtc.WithMediaEngine(&codecs), webrtc.WithSettingEngine(settings),
		webrtc.WithInterceptorRegistry(registry))
	pc, err := api.NewPeerConnection(webrtc.Configuration{})
	require.NoError(t, err)
	c := &testClient{t: t, id: id, pc: pc}
	t.Cleanup(c.close)
	pc.OnTrack(func(track *webrtc.TrackRemote, _ *webrtc.RTPReceiver) {
		for {
			p, _, err := track.ReadRTP()
			if err != nil {
				return
			}
			c.mu.Lock()
			c.heard = append(c.heard, *p)
			c.mu.Unlock()
		}
	})
	return c
}

func (c *testClient) close() { _ = c.pc.GracefulClose() }

// addTrack adds an m-line for what the client sends.
func (c *testClient) addTrack(mimeType string) (*webrtc.TrackLocalStaticRTP, *webrtc.RTPSender) {
	c.t.Helper()
	track, err := webrtc.NewTrackLocalStaticRTP(webrtc.RTPCodecCapability{MimeType: mimeType}, mimeType, mimeType)
	require.NoError(c.t, err)
	transceiver, err := c.pc.AddTransceiverFromTrack(track,
		webrtc.RTPTransceiverInit{Direction: webrtc.RTPTransceiverDirectionSendonly})
	require.NoError(c.t, err)
	return track, transceiver.Sender()
}

func (c *testClient) addSlot(kind webrtc.RTPCodecType) {
	c.t.Helper()
	_, err := c.pc.AddTransceiverFromKind(kind,
		webrtc.RTPTransceiverInit{Direction: webrtc.RTPTransceiverDirectionRecvonly})
	require.NoError(c.t, err)
}

// offer makes an offer without candidates, as an ICE-lite server needs none.
func (c *testClient) offer(o *webrtc.OfferOptions) string {
	c.t.Helper()
	offer, err := c.pc.CreateOffer(o)
	require.NoError(c.t, err)
	require.NoError(c.t, c.pc.SetLocalDescription(offer))
	c.offered = offer.SDP
	return offer.SDP
}

func (c *testClient) answer(sdp string) {
	c.t.Helper()
	require.NoError(c.t, c.pc.SetRemoteDescription(webrtc.SessionDescription{Type: webrtc.SDPTypeAnswer, SDP: sdp}),
		"in answer:\n%s", sdp)
}

// join connects the client to a room.
func (c *testClient) join(s *SFU, r *Router, a Attachment) {
	c.t.Helper()
	peer, answer, err := s.NewPeer(context.Background(), Offer{SDP: c.offer(nil)})
	require.NoError(c.t, err)
	c.peer = peer
	if c.translate != "" {
		answer = strings.ReplaceAll(answer, s.workers[0].Port.Addresses()[0].Addr().String(), c.translate)
	}
	if c.port != "" {
		port := strconv.Itoa(int(peer.worker.Port.Addresses()[0].Port()))
		answer = strings.ReplaceAll(answer, " "+port+" typ host", " "+c.port+" typ host")
	}
	c.answer(answer)
	a.Participant = c.id
	a.OnSlots = func(changed []Slot) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.changes = append(c.changes, changed...)
	}
	require.NoError(c.t, r.Attach(peer, a))
	wait.Receive(c.t, c.id+"'s connection", c.peer.Connected())
	wait.Until(c.t, c.id+" is connected", func() bool { // pion's ConnectionState may stay "connecting"
		return c.pc.SCTP().Transport().State() == webrtc.DTLSTransportStateConnected
	})
}

// renegotiate runs another offer/answer exchange.
func (c *testClient) renegotiate(o *webrtc.OfferOptions) {
	c.t.Helper()
	answer, err := c.peer.Negotiate(c.t.Context(), Offer{SDP: c.offer(o)})
	require.NoError(c.t, err)
	c.answer(answer)
}

// levelExtension is the identifier of the level extension, or 0 if the client sends no levels.
func (c *testClient) levelExtension() uint8 {
	for _, e := range c.pc.GetSenders()[0].GetParameters().HeaderExtensions {
		if e.URI == media.LevelURI {
			return uint8(e.ID)
		}
	}
	return 0
}

// talk sends loud packets containing the speaker's name in real time until stopped.
func (c *testClient) talk() (stop func()) {
	level := c.levelExtension()
	return every(20*time.Millisecond, func() {
		c.seq++
		c.timestamp += 960
		p := &rtp.Packet{
			Header:  rtp.Header{Version: 2, SequenceNumber: c.seq, Timestamp: c.timestamp},
			Payload: []byte("voice of " + c.id),
		}
		if level != 0 {
			assert.NoError(c.t, p.SetExtension(level, []byte{0x80 | 20})) //nolint:testifylint // on another goroutine
		}
		assert.NoError(c.t, c.microphone.WriteRTP(p))
	})
}

// every calls f periodically until stopped. stop is idempotent.
func every(pace time.Duration, f func()) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var done sync.WaitGroup
	done.Go(func() {
		ticker := time.NewTicker(pace)
		defer ticker.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-ticker.C:
				f()
			}
		}
	})
	return func() { cancel(); done.Wait() }
}

func (c *testClient) received() []rtp.Packet {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Clone(c.heard)
}

func (c *testClient) forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.heard = nil
}

// hears reports whether a packet from id has arrived since the last forget.
func (c *testClient) hears(id string) bool {
	return slices.ContainsFunc(c.received(), func(p rtp.Packet) bool { return string(p.Payload) == "voice of "+id })
}

// requireBothHear waits until each client receives new packets from the other.
func requireBothHear(t *testing.T, one, other *testClient) {
	t.Helper()
	one.forget()
	other.forget()
	wait.Until(t, "both receive audio", func() bool { return one.hears(other.id) && other.hears(one.id) })
}

// drops returns the number of packets dropped for a cause.
func (s *SFU) drops(cause metrics.Cause) (total uint64) {
	for _, l := range s.workers {
		total += l.Counters.Drops[cause].Load()
	}
	return total
}

// talkingPair returns two clients that exchange audio until the test ends.
func talkingPair(t *testing.T, s *SFU, r *Router) (anna, boris *testClient) {
	t.Helper()
	anna = newTestClient(t, "anna", clientOptions{slots: 2})
	boris = newTestClient(t, "boris", clientOptions{slots: 2})
	anna.join(s, r, Attachment{CSRC: 1, Publishing: true})
	boris.join(s, r, Attachment{CSRC: 2, Publishing: true})
	t.Cleanup(anna.talk())
	t.Cleanup(boris.talk())
	requireBothHear(t, anna, boris)
	return anna, boris
}

// requireContinuous fails on a sequence number gap or on timestamps that do not advance by step (by any amount if 0).
func requireContinuous(t *testing.T, packets []rtp.Packet, step uint32) {
	t.Helper()
	last := make(map[uint32]rtp.Packet)
	for _, p := range packets {
		before, ok := last[p.SSRC]
		last[p.SSRC] = p
		if grown := p.Timestamp - before.Timestamp; ok &&
			(int32(grown) <= 0 || step > 0 && grown != step || p.SequenceNumber != before.SequenceNumber+1) {
			t.Errorf("%q has number %d and timestamp %d, %q before it %d and %d",
				p.Payload, p.SequenceNumber, p.Timestamp, before.Payload, before.SequenceNumber, before.Timestamp)
		}
	}
}

// lightClient is a lightweight client and its peer, for tests with hundreds of them.
type lightClient struct {
	*media.Client
	t    testing.TB
	peer *Peer
}

func newLightClient(t testing.TB, id string, hear func(*rtp.Header, []byte)) *lightClient {
	return &lightClient{Client: media.NewClient(t, id, hear), t: t}
}

// join connects the client to a room.
func (c *lightClient) join(s *SFU, r *Router, slots int, a Attachment) {
	c.t.Helper()
	peer, answer, err := s.NewPeer(context.Background(), Offer{SDP: c.Offer(slots)})
	require.NoError(c.t, err)
	c.peer = peer
	a.Participant = c.ID
	require.NoError(c.t, r.Attach(peer, a))
	c.Connect(peer.worker.Port.Addresses()[0], media.SDPAttribute(answer, "ice-ufrag"),
		media.SDPAttribute(answer, "ice-pwd"))
	wait.Receive(c.t, c.ID+"'s connection", peer.Connected())
}
