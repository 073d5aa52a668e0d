package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pion/rtp"
	"github.com/pion/webrtc/v4"

	"hubbub/signaling/client/e2ee"
	"hubbub/signaling/client/vp8"
)

// MediaConfig describes what a participant sends and receives.
type MediaConfig struct {
	Slots       int  // receive-only audio m-lines: the number of concurrent speakers
	ListensOnly bool // no microphone m-line
	SendRecv    bool // offer the microphone sendrecv instead of sendonly
	// Music marks the microphone's audio as music, mono or stereo. It may then use the room's full bitrate cap, and the
	// server also forwards quiet frames.
	Music bool
	// Relays are the ICEServers of a ConnectResult. If set, media uses only these TURN relays.
	Relays json.RawMessage
	// OnPacket receives the packets of all audio slots. It is called concurrently, by one goroutine per slot, and must
	// not block or retain the payload. If nil, packets are dropped.
	OnPacket func(Packet)

	// Camera and Screen configure the outgoing video; nil omits the m-line.
	Camera, Screen *vp8.Config
	VideoSlots     int // receive-only video m-lines: the number of concurrent videos
	// AddsVideo allows adding video later with AddVideo. It is implied if there is video from the start.
	AddsVideo bool
	// OnPicture receives the frames of all video slots, including undecodable ones. It is called concurrently, by one
	// goroutine per slot, and must not block. If nil, frames are dropped, but VideoStats still counts them.
	OnPicture func(vp8.Picture)
}

// hasVideo reports whether the Media needs video support.
func (c MediaConfig) hasVideo() bool {
	return c.AddsVideo || c.Camera != nil || c.Screen != nil || c.VideoSlots > 0
}

// Packet is an RTP packet received on an audio slot.
type Packet struct {
	Mid            string // of the slot
	SSRC           uint32
	SequenceNumber uint16
	Timestamp      uint32 // 48 kHz
	PayloadType    uint8
	Marker         bool
	CSRC           []uint32 // the speaker's; in a room's mix, those of all current speakers
	HasLevel       bool     // the audio level extension is present
	Level          uint8    // -dBov
	Voice          bool
	Payload        []byte
	Arrived        time.Time
	// Source is set in an end-to-end encrypted room, where the sender authenticates it like CSRC: "microphone" or
	// "screen_audio".
	Source string
}

// maxDatagram is the receive buffer size, the Ethernet MTU.
const maxDatagram = 1500

// Media is one PeerConnection. All methods are safe for concurrent use.
type Media struct {
	engine *Engine
	config MediaConfig
	pc     *webrtc.PeerConnection
	mic    *track      // nil if listen-only
	video  *mediaVideo // nil if audio-only

	encryption atomic.Pointer[Encryption] // nil unless the audio is end-to-end encrypted
	replay     e2ee.Replay                // guarded by the mutex of encryption

	mu      sync.Mutex
	changed chan struct{} // closed and replaced on each state change
	closed  bool          // pc is closed
	joined  mediaState

	slots sync.WaitGroup // the goroutines that read slots
}

// NewMedia creates a PeerConnection without negotiating it. The caller must close it.
func (e *Engine) NewMedia(cfg MediaConfig) (*Media, error) {
	api := e.api
	if cfg.hasVideo() {
		api = e.videoAPI
	}
	pcConfig := webrtc.Configuration{Certificates: e.certificates, BundlePolicy: webrtc.BundlePolicyMaxBundle}
	if len(cfg.Relays) > 0 {
		pcConfig.ICETransportPolicy = webrtc.ICETransportPolicyRelay
		if err := json.Unmarshal(cfg.Relays, &pcConfig.ICEServers); err != nil {
			return nil, fmt.Errorf("reading the relays: %w", err)
		}
	}
	pc, err := api.NewPeerConnection(pcConfig)
	if err != nil {
		return nil, fmt.Errorf("creating a PeerConnection: %w", err)
	}
	m := &Media{engine: e, config: cfg, pc: pc, changed: make(chan struct{})}
	pc.OnConnectionStateChange(m.stateChanged)
	pc.OnTrack(m.readSlot)
	if err := m.addTransceivers(cfg); err != nil {
		return nil, errors.Join(err, pc.Close())
	}
	if cfg.hasVideo() {
		m.video = newMediaVideo(cfg.OnPicture)
		if err := m.AddVideo(cfg.Camera, cfg.Screen, cfg.VideoSlots); err != nil {
			return nil, errors.Join(err, m.Close())
		}
	}
	return m, nil
}

func (m *Media) addTransceivers(cfg MediaConfig) error {
	if !cfg.ListensOnly {
		m.mic = newTrack("microphone", webrtc.MimeTypeOpus, "")
		direction := webrtc.RTPTransceiverDirectionSendonly
		if cfg.SendRecv {
			direction = webrtc.RTPTransceiverDirectionSendrecv
		}
		t, err := m.pc.AddTransceiverFromTrack(m.mic, webrtc.RTPTransceiverInit{Direction: direction})
		if err != nil {
			return fmt.Errorf("adding the microphone: %w", err)
		}
		m.mic.mid = t.Mid
	}
	for range cfg.Slots {
		_, err := m.pc.AddTransceiverFromKind(webrtc.RTPCodecTypeAudio,
			webrtc.RTPTransceiverInit{Direction: webrtc.RTPTransceiverDirectionRecvonly})
		if err != nil {
			return fmt.Errorf("adding a slot: %w", err)
		}
	}
	return nil
}

// Offer creates an SDP offer and returns it with the source names by mid. restart requests an ICE restart. Answer must
// follow.
func (m *Media) Offer(restart bool) (sdp string, sources map[string]string, err error) {
	m = m.active()
	offer, err := m.pc.CreateOffer(&webrtc.OfferOptions{ICERestart: restart})
	if err != nil {
		return "", nil, fmt.Errorf("creating an offer: %w", err)
	}
	// The server is ICE-lite and learns our addresses from our checks, so the offer does not wait
	// for candidates.
	if err := m.pc.SetLocalDescription(offer); err != nil {
		return "", nil, fmt.Errorf("applying our offer: %w", err)
	}
	sources = make(map[string]string)
	if m.mic != nil {
		sources[m.mic.mid()] = m.mic.source
	}
	if m.video != nil {
		m.video.nameSources(sources)
	}
	if m.config.Music && m.mic != nil {
		return announceMusic(offer.SDP, m.mic.mid()), sources, nil
	}
	return offer.SDP, sources, nil
}

// announceMusic marks an m-line of the offer as music (RFC 7587, section 6.1).
func announceMusic(sdp, mid string) string {
	parameters := fmt.Sprintf("\r\na=fmtp:%d ", opus.PayloadType)
	sections := strings.Split(sdp, "\r\nm=")
	for i, s := range sections {
		if strings.Contains(s, "\r\na=mid:"+mid+"\r\n") {
			sections[i] = strings.Replace(s, parameters, parameters+"sprop-stereo=1;", 1)
		}
	}
	return strings.Join(sections, "\r\nm=")
}

// Answer applies the server's answer.
func (m *Media) Answer(sdp string) error {
	err := m.active().pc.SetRemoteDescription(webrtc.SessionDescription{Type: webrtc.SDPTypeAnswer, SDP: sdp})
	if err != nil {
		return fmt.Errorf("applying the answer: %w", err)
	}
	return nil
}

// Join joins a room with this Media; the Offer and Sources of p are replaced by its own.
func (m *Media) Join(ctx context.Context, c *Client, p JoinParams) (JoinResult, error) {
	err := m.useEncryption(p.Encryption)
	if err != nil {
		return JoinResult{}, err
	}
	p.byMedia = true
	if p.Offer, p.Sources, err = m.Offer(false); err != nil {
		return JoinResult{}, err
	}
	m.updateState(func(s *mediaState) { s.client = c })
	if c.session != nil {
		r, err := c.session.join(ctx, p, m)
		if err != nil { // the session does not manage m
			m.updateState(func(s *mediaState) { s.client = nil })
		}
		return r, err
	}
	r, err := c.Join(ctx, p)
	if err != nil {
		return r, err
	}
	return r, m.Answer(r.Answer)
}

// Echo starts an echo test outside any room: the Media's audio returns on its first slot for up to 20 s.
func (m *Media) Echo(ctx context.Context, c *Client) (r EchoResult, err error) {
	offer, _, err := m.Offer(false)
	if err != nil {
		return r, err
	}
	if err := c.Call(ctx, "echo", object{"offer": offer}, &r); err != nil {
		return r, err
	}
	return r, m.Answer(r.Answer)
}

// Renegotiate sends a new offer without an ICE restart, for example after AddVideo.
func (m *Media) Renegotiate(ctx context.Context, c *Client) (NegotiateResult, error) {
	return m.negotiate(ctx, c, false)
}

// Restart restarts ICE, for example after a network change.
func (m *Media) Restart(ctx context.Context, c *Client) (NegotiateResult, error) {
	return m.negotiate(ctx, c, true)
}

func (m *Media) negotiate(ctx context.Context, c *Client, restart bool) (NegotiateResult, error) {
	var p NegotiateParams
	err := m.useEncryption(c.encryption())
	if err != nil {
		return NegotiateResult{}, err
	}
	if p.Offer, p.Sources, err = m.Offer(restart); err != nil {
		return NegotiateResult{}, err
	}
	r, err := c.Negotiate(ctx, p)
	if err != nil {
		return r, err
	}
	return r, m.Answer(r.Answer)
}

// Connected waits until ICE and DTLS are established.
func (m *Media) Connected(ctx context.Context) error {
	if state := m.state(); state.client != nil && state.client.session != nil {
		_, err := m.awaitActive(ctx)
		return err
	}
	for {
		m.mu.Lock()
		changed := m.changed
		m.mu.Unlock()
		if m.isConnected() {
			return nil
		}
		if err := m.peerError(); err != nil {
			return err
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return fmt.Errorf("waiting for the media connection, which is %s: %w", m.pc.ConnectionState(), ctx.Err())
		}
	}
}

// Send sends an audio frame. The caller paces them, one per 20 ms. While [RunBot] replaces the PeerConnection, frames
// are dropped without an error.
func (m *Media) Send(f Frame) error {
	if m.mic == nil {
		return errNoMicrophone
	}
	if err := m.active().sendAudio(f); m.isFatal(err) {
		return err
	}
	return nil
}

// Pause advances the microphone's RTP timestamp by d without sending, as DTX does.
func (m *Media) Pause(d time.Duration) {
	if m.mic != nil {
		m.active().mic.pause(d)
	}
}

// RemoteAddr returns the selected remote candidate, such as "udp 192.0.2.1:7880", or "" if there is none yet.
func (m *Media) RemoteAddr() string {
	pair, err := m.active().pc.SCTP().Transport().ICETransport().GetSelectedCandidatePair()
	if err != nil || pair == nil {
		return ""
	}
	return fmt.Sprintf("%s %s:%d", pair.Remote.Protocol, pair.Remote.Address, pair.Remote.Port)
}

// Close closes the PeerConnection and waits for its goroutines.
func (m *Media) Close() error {
	m.fail(errMediaClosed) // no replacement is accepted from here on
	if replacement := m.state().replacement; replacement != nil {
		return errors.Join(replacement.closePeer(), m.closePeer())
	}
	return m.closePeer()
}

func (m *Media) closePeer() error {
	m.mu.Lock()
	m.closed = true
	m.mu.Unlock()
	if err := m.pc.GracefulClose(); err != nil {
		return fmt.Errorf("closing the media: %w", err)
	}
	m.slots.Wait()
	if m.video != nil {
		m.video.wait()
	}
	return nil
}

// stateChanged wakes the callers of Connected. It ignores its argument: pion reports each change on a new goroutine, so
// they can arrive out of order.
func (m *Media) stateChanged(webrtc.PeerConnectionState) {
	m.mu.Lock()
	defer m.mu.Unlock()
	close(m.changed)
	m.changed = make(chan struct{})
}

// readSlot runs on a pion goroutine for each slot, starting at its first packet.
func (m *Media) readSlot(track *webrtc.TrackRemote, receiver *webrtc.RTPReceiver) {
	m.mu.Lock()
	if m.closed {
		m.mu.Unlock()
		return
	}
	m.slots.Add(1)
	m.mu.Unlock()
	defer m.slots.Done()

	mid := m.midOf(receiver)
	if track.Kind() == webrtc.RTPCodecTypeVideo {
		m.readVideo(mid, track)
		return
	}
	levelID := audioLevelID(receiver.GetParameters().HeaderExtensions)
	buf := make([]byte, maxDatagram)
	decryptor := slotDecryptor{media: m}
	for {
		n, _, err := track.Read(buf)
		if err != nil {
			return // the PeerConnection has been closed
		}
		if m.config.OnPacket == nil {
			continue
		}
		var r rtp.Packet
		if r.Unmarshal(buf[:n]) != nil {
			continue
		}
		p := Packet{
			Mid: mid, SSRC: r.SSRC, SequenceNumber: r.SequenceNumber, Timestamp: r.Timestamp,
			PayloadType: r.PayloadType, Marker: r.Marker, CSRC: r.CSRC,
			Payload: r.Payload,
		}
		if !decryptor.open(&p) {
			continue
		}
		p.Arrived = time.Now()
		if l, ok := level(&r.Header, levelID); ok {
			p.HasLevel, p.Level, p.Voice = true, l.Level, l.Voice
		}
		m.config.OnPacket(p)
	}
}

func (m *Media) midOf(receiver *webrtc.RTPReceiver) string {
	for _, t := range m.pc.GetTransceivers() {
		if t.Receiver() == receiver {
			return t.Mid()
		}
	}
	return ""
}
