package sfu

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"

	"hubbub/sfu/sdp"
	"hubbub/sfu/speech"
	"hubbub/sfu/track"
	"hubbub/sfu/transport"
	"hubbub/sfu/wire"
)

// Injected is an Opus packet that a gateway publishes as its microphone.
type Injected struct {
	// Stream changes whenever Sequence and Timestamp, which count as in RTP, start over.
	Stream    uint32
	Sequence  uint16
	Timestamp uint32
	Level     speech.Level
	Payload   []byte
}

// newGatewayPeer returns a connected Peer with one microphone and no slots.
func (s *SFU) newGatewayPeer() (*Peer, error) {
	p, err := s.openPeer(Gateway, nil)
	if err != nil {
		return nil, fmt.Errorf("open peer: %w", err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.plan = sdp.Plan{Sources: []sdp.Source{{Kind: track.Microphone}}}
	p.sources = p.audio.Configure(nil, p.plan.Sources)
	p.streams.Store(newStreamTable(wire.ExtensionIDs{}, p.plan, p.sources, nil))
	p.TransportConnected()
	return p, nil
}

// Inject forwards a packet of a Gateway peer under the rules for any microphone, and does not retain it. It does nothing
// for other peers or after Close.
func (p *Peer) Inject(packet Injected) {
	t, isGateway := p.client.Transport.(*gatewayTransport)
	if !isGateway || len(packet.Payload) == 0 || len(packet.Payload) > wire.MaxPayload {
		return
	}
	defer p.RecoverPanic()
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closed {
		return
	}
	p.worker.Counters.PacketsIn.Add(1)
	p.worker.Counters.BytesIn.Add(uint64(len(packet.Payload)))
	p.streams.Load().sources[0].Receive(p.worker.Now(), &wire.Header{
		SSRC:      packet.Stream,
		Seq:       packet.Sequence,
		Timestamp: packet.Timestamp,
		Level:     packet.Level,
		Payload:   packet.Payload,
	})
}

// IsPublishing reports whether the peer's audio is forwarded.
func (p *Peer) IsPublishing() bool { return p.audio.IsPublishing() }

// SetGatewayQuality sets the result of Quality for a Gateway peer, whose gateway measures the connection. It does
// nothing for other peers.
func (p *Peer) SetGatewayQuality(q Quality) {
	if t, isGateway := p.client.Transport.(*gatewayTransport); isGateway {
		t.quality.Store(&q)
	}
}

// Router returns the router that the peer was attached to, or nil. A gateway hears its room through the router's Feed.
func (p *Peer) Router() *Router {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.router
}

// gatewayTransport is the transport.Transport of a peer without a connection.
type gatewayTransport struct {
	mu      sync.Mutex // serializes Inject
	closed  bool
	quality atomic.Pointer[Quality]
}

func (*gatewayTransport) Negotiate(context.Context, transport.Parameters) (transport.Parameters, error) {
	return transport.Parameters{}, ErrOtherConnection
}

func (*gatewayTransport) SendRTP(*rtp.Header, []byte) error { return nil }
func (*gatewayTransport) SendRTCP([]rtcp.Packet) error      { return nil }
func (*gatewayTransport) Prefetch() int                     { return 0 }
func (*gatewayTransport) SetReceiving(bool)                 {}
func (*gatewayTransport) SetRate(int)                       {}
func (*gatewayTransport) Tick()                             {}

func (t *gatewayTransport) Close() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.closed = true
	return nil
}
