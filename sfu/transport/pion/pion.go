package pion

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/pion/ice/v4"
	"github.com/pion/interceptor"
	"github.com/pion/logging"
	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/pion/sdp/v3"
	"github.com/pion/transport/v4/packetio"
	"github.com/pion/webrtc/v4"

	"hubbub/sfu/port"
	"hubbub/sfu/transport"
)

const (
	// disconnectedTimeout is the idle time after which pion reports a client as disconnected, and so as stalled. It
	// is long because pion's ICE-lite agent sends no checks of its own (liteSelector in pion/ice). The connection never
	// fails on its own, so an ICE restart can recover it as long as the peer exists.
	disconnectedTimeout = 10 * time.Second
	gatherTimeout       = 2 * time.Second

	// maxSSRCs limits a client's RTP and RTCP SSRCs, since pion keeps state for each. A client that exceeds it is
	// disconnected.
	maxSSRCs = 512

	innerPayloadType = 111
)

// peerConnection is a Transport backed by pion's PeerConnection.
//
// It negotiates with pion using synthetic SDP with a single m-line, so pion never parses client SDP and knows nothing
// about the streams. Incoming packets are taken from SRTP's buffers (SettingEngine.BufferFactory) on the decrypting
// goroutine.
type peerConnection struct {
	port.Client
	pc      *webrtc.PeerConnection
	writer  webrtc.TrackLocalWriter
	gate    *port.Gate
	handler transport.Handler

	current transport.Parameters // the client's parameters from the last negotiation
	answer  transport.Parameters
	ssrcs   atomic.Int32
	closed  atomic.Bool

	monitored, disconnected atomic.Bool
}

// opener opens PeerConnections on one port.
type opener struct {
	port        *port.Port
	muxes       *muxes
	logs        logging.LoggerFactory
	certificate webrtc.Certificate
	fingerprint transport.Fingerprint
}

// New returns an Opener of pion transports and starts reading the port. id is the server's DTLS identity. On error, the
// caller must close the port.
func New(p *port.Port, id *transport.Identity, log *slog.Logger) (transport.Opener, error) {
	certificate, err := x509.ParseCertificate(id.Certificate.Certificate[0])
	if err != nil {
		return nil, fmt.Errorf("parse DTLS certificate: %w", err)
	}
	logs := transport.Logs(log)
	muxes, err := newMuxes(p, logs)
	if err != nil {
		return nil, err
	}
	return &opener{
		port: p, muxes: muxes, logs: logs,
		certificate: webrtc.CertificateFromX509(id.Certificate.PrivateKey, certificate), fingerprint: id.Fingerprint,
	}, nil
}

// Close implements Opener.
func (o *opener) Close() error { return errors.Join(o.muxes.close(), o.port.Close()) }

// Open implements Opener.
func (o *opener) Open(handler transport.Handler) (transport.Transport, error) {
	t := &peerConnection{gate: o.port.Gate, handler: handler}
	settings := webrtc.SettingEngine{LoggerFactory: o.logs, BufferFactory: t.newBuffer}
	settings.SetLite(true)
	settings.SetNet(o.muxes.net)
	settings.SetNetworkTypes([]webrtc.NetworkType{
		webrtc.NetworkTypeUDP4, webrtc.NetworkTypeUDP6, webrtc.NetworkTypeTCP4, webrtc.NetworkTypeTCP6,
	})
	settings.SetIncludeLoopbackCandidate(true)
	settings.SetICEMulticastDNSMode(ice.MulticastDNSModeDisabled)
	settings.SetICEUDPMux(o.muxes.udp)
	settings.SetICETCPMux(o.muxes.tcp)
	settings.DisableActiveTCP(true)
	settings.SetICETimeouts(disconnectedTimeout, 0, 0)
	settings.SetDTLSInsecureSkipHelloVerify(true) // ICE has verified the address
	settings.SetDTLSConnectContextMaker(func() (context.Context, func()) {
		return context.WithTimeout(context.Background(), transport.HandshakeTimeout)
	})
	settings.SetSRTPProtectionProfiles(transport.SRTPProfiles...)
	if err := settings.SetAnsweringDTLSRole(webrtc.DTLSRoleServer); err != nil {
		return nil, fmt.Errorf("set DTLS role: %w", err)
	}
	var media webrtc.MediaEngine
	codec := webrtc.RTPCodecParameters{
		RTPCodecCapability: webrtc.RTPCodecCapability{MimeType: webrtc.MimeTypeOpus, ClockRate: 48000, Channels: 2},
		PayloadType:        innerPayloadType,
	}
	if err := media.RegisterCodec(codec, webrtc.RTPCodecTypeAudio); err != nil {
		return nil, fmt.Errorf("register Opus: %w", err)
	}
	api := webrtc.NewAPI(webrtc.WithSettingEngine(settings), webrtc.WithMediaEngine(&media),
		webrtc.WithInterceptorRegistry(&interceptor.Registry{}))
	pc, err := api.NewPeerConnection(webrtc.Configuration{Certificates: []webrtc.Certificate{o.certificate}})
	if err != nil {
		return nil, fmt.Errorf("create PeerConnection: %w", err)
	}
	t.pc = pc
	t.answer.Fingerprint = o.fingerprint
	pc.OnConnectionStateChange(t.stateChanged)
	if _, err := pc.AddTransceiverFromTrack(&writerTrack{transport: t},
		webrtc.RTPTransceiverInit{Direction: webrtc.RTPTransceiverDirectionSendonly}); err != nil {
		return nil, errors.Join(fmt.Errorf("add transceiver: %w", err), pc.GracefulClose())
	}
	return t, nil
}

// Negotiate implements Transport.
func (t *peerConnection) Negotiate(ctx context.Context, client transport.Parameters) (transport.Parameters, error) {
	if client == t.current {
		return t.answer, nil
	}
	if err := t.pc.SetRemoteDescription(innerOffer(client)); err != nil {
		return t.answer, fmt.Errorf("set remote description: %w", err)
	}
	gathered := webrtc.GatheringCompletePromise(t.pc)
	answer, err := t.pc.CreateAnswer(nil)
	if err != nil {
		return t.answer, fmt.Errorf("create answer: %w", err)
	}
	var parsed sdp.SessionDescription
	if err := parsed.UnmarshalString(answer.SDP); err != nil || len(parsed.MediaDescriptions) != 1 {
		return t.answer, fmt.Errorf("parse local answer: %w", err)
	}
	t.answer.ICEUfrag, _ = parsed.MediaDescriptions[0].Attribute("ice-ufrag")
	t.answer.ICEPassword, _ = parsed.MediaDescriptions[0].Attribute("ice-pwd")
	t.gate.Register(&t.Client, t.answer.ICEUfrag, transport.NewICESession(t.answer, client))
	if err := t.pc.SetLocalDescription(answer); err != nil {
		return t.answer, fmt.Errorf("set local description: %w", err)
	}
	t.current = client
	ctx, cancel := context.WithTimeout(ctx, gatherTimeout)
	defer cancel()
	select {
	case <-gathered: // so that pion is ready for the client's first check
		return t.answer, nil
	case <-ctx.Done():
		return t.answer, fmt.Errorf("gather ICE candidates: %w", ctx.Err())
	}
}

// innerOffer builds the synthetic offer: one m-line, on which the server sends.
func innerOffer(client transport.Parameters) webrtc.SessionDescription {
	setup := "active"
	if client.Passive {
		setup = "passive"
	}
	return webrtc.SessionDescription{
		Type: webrtc.SDPTypeOffer,
		SDP: fmt.Sprintf(
			"v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nt=0 0\r\n"+
				"a=group:BUNDLE 0\r\na=fingerprint:%s %s\r\na=ice-ufrag:%s\r\na=ice-pwd:%s\r\n"+
				"m=audio 9 UDP/TLS/RTP/SAVPF %d\r\nc=IN IP4 0.0.0.0\r\na=mid:0\r\na=setup:%s\r\na=recvonly\r\na=rtcp-mux\r\na=rtpmap:%d opus/48000/2\r\n"+
				// This SSRC is never used. It keeps pion from guessing the m-line of other SSRCs.
				"a=ssrc:1 cname:none\r\n",
			client.Fingerprint.Algorithm,
			client.Fingerprint.Value,
			client.ICEUfrag,
			client.ICEPassword,
			innerPayloadType,
			setup,
			innerPayloadType,
		),
	}
}

// SendRTP implements Transport.
func (t *peerConnection) SendRTP(header *rtp.Header, payload []byte) error {
	if t.writer == nil {
		return transport.ErrClosed
	}
	_, err := t.writer.WriteRTP(header, payload)
	return err
}

// SendRTCP implements Transport.
func (t *peerConnection) SendRTCP(packets []rtcp.Packet) error { return t.pc.WriteRTCP(packets) }

// Tick implements Transport. pion's agent has timers of its own.
func (*peerConnection) Tick() {}

// Close implements Transport.
func (t *peerConnection) Close() error {
	t.closed.Store(true)
	t.gate.Unregister(&t.Client)
	if t.current.FFmpeg {
		_ = t.pc.SCTP().Transport().ICETransport().GracefulStop() // so that no close_notify is sent
	}
	if err := t.pc.GracefulClose(); err != nil {
		return fmt.Errorf("close PeerConnection: %w", err)
	}
	return nil
}

func (t *peerConnection) stateChanged(state webrtc.PeerConnectionState) {
	if t.closed.Load() {
		return
	}
	switch state {
	case webrtc.PeerConnectionStateConnected:
		t.disconnected.Store(false)
		t.handler.TransportConnected()
	case webrtc.PeerConnectionStateDisconnected:
		t.disconnected.Store(true)
	case webrtc.PeerConnectionStateFailed, webrtc.PeerConnectionStateClosed:
		t.handler.TransportGone()
	default: // connecting
	}
}

// Monitor implements transport.Monitored.
func (t *peerConnection) Monitor() { t.monitored.Store(true) }

// Stalled implements transport.Monitored.
func (t *peerConnection) Stalled() bool { return t.monitored.Load() && t.disconnected.Load() }

// newBuffer is the BufferFactory. SRTP and SRTCP call it for each new SSRC and write only decrypted packets.
func (t *peerConnection) newBuffer(kind packetio.BufferPacketType, _ uint32) io.ReadWriteCloser {
	switch {
	case t.ssrcs.Add(1) > maxSSRCs:
		if !t.closed.Load() {
			t.handler.TransportGone()
		}
		return packetSink(func([]byte) {})
	case kind == packetio.RTPBufferPacket:
		return packetSink(func(packet []byte) {
			defer t.handler.RecoverPanic()
			t.handler.ReceiveRTP(packet)
		})
	default:
		return packetSink(func(packet []byte) {
			defer t.handler.RecoverPanic()
			t.handler.ReceiveRTCP(packet)
		})
	}
}

// packetSink passes packets to a callback instead of buffering them. Read returns io.EOF.
type packetSink func(packet []byte)

func (s packetSink) Write(packet []byte) (int, error) {
	s(packet)
	return len(packet), nil
}

func (packetSink) Read([]byte) (int, error) { return 0, io.EOF }
func (packetSink) Close() error             { return nil }

// writerTrack exists only to obtain pion's RTP writer, which accepts any SSRC.
type writerTrack struct{ transport *peerConnection }

// Bind implements webrtc.TrackLocal. It is called within SetLocalDescription.
func (w *writerTrack) Bind(c webrtc.TrackLocalContext) (webrtc.RTPCodecParameters, error) {
	w.transport.writer = c.WriteStream()
	return c.CodecParameters()[0], nil
}

// Unbind implements webrtc.TrackLocal.
func (*writerTrack) Unbind(webrtc.TrackLocalContext) error { return nil }

// ID implements webrtc.TrackLocal.
func (*writerTrack) ID() string { return "all" }

// RID implements webrtc.TrackLocal.
func (*writerTrack) RID() string { return "" }

// StreamID implements webrtc.TrackLocal.
func (*writerTrack) StreamID() string { return "all" }

// Kind implements webrtc.TrackLocal.
func (*writerTrack) Kind() webrtc.RTPCodecType { return webrtc.RTPCodecTypeAudio }

// Prefetch implements transport.Transport.
func (t *peerConnection) Prefetch() int { return 0 }
