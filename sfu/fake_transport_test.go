package sfu

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/transport"
	"hubbub/sfu/worker"
	"hubbub/test/helpers/media"
)

// fakeTransport connects immediately and records outgoing packets.
type fakeTransport struct {
	handler transport.Handler
	sent    atomic.Int64
	onRTP   func(payload []byte) // optional SendRTP hook
	onRTCP  func()               // optional SendRTCP hook

	mu   sync.Mutex
	rtp  []rtp.Packet
	rtcp []rtcp.Packet
}

func (f *fakeTransport) Negotiate(context.Context, transport.Parameters) (transport.Parameters, error) {
	f.handler.TransportConnected()
	return transport.Parameters{ICEUfrag: "ufrag", ICEPassword: "password"}, nil
}

func (f *fakeTransport) SendRTP(header *rtp.Header, payload []byte) error {
	f.sent.Add(1)
	if f.onRTP != nil {
		f.onRTP(payload)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.rtp = append(f.rtp, rtp.Packet{Header: header.Clone(), Payload: slices.Clone(payload)})
	return nil
}

func (f *fakeTransport) SendRTCP(packets []rtcp.Packet) error {
	if f.onRTCP != nil {
		f.onRTCP()
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.rtcp = append(f.rtcp, packets...)
	return nil
}

func (f *fakeTransport) SetReceiving(bool) {}

func (f *fakeTransport) SetRate(int) {}

func (f *fakeTransport) Tick() {}

func (f *fakeTransport) Prefetch() int { return 0 }

func (f *fakeTransport) Close() error { return nil }

func (f *fakeTransport) packets() []rtp.Packet { return f.packetsFrom(0) }

// packetsFrom returns the packets from index first on.
func (f *fakeTransport) packetsFrom(first int) []rtp.Packet {
	f.mu.Lock()
	defer f.mu.Unlock()
	return append([]rtp.Packet(nil), f.rtp[first:]...)
}

func (f *fakeTransport) reports() []rtcp.Packet {
	f.mu.Lock()
	defer f.mu.Unlock()
	return append([]rtcp.Packet(nil), f.rtcp...)
}

// newFakeSFU returns an SFU with fake transports and manually triggered RTCP reports.
func newFakeSFU(t testing.TB, cfg Config) *SFU { return withFakeTransports(newTestSFU(t, cfg)) }

// newFakeRoom returns a room of such an SFU.
func newFakeRoom(t testing.TB, cfg Config) (*SFU, *Router) {
	s, r := newTestRoom(t, cfg)
	return withFakeTransports(s), r
}

func withFakeTransports(s *SFU) *SFU {
	s.newTransport = func(_ *worker.Worker, h transport.Handler) (transport.Transport, error) {
		return &fakeTransport{handler: h}, nil
	}
	for _, l := range s.workers {
		l.ManualReports = true
	}
	return s
}

// fakeClient is a peer with a fake transport.
type fakeClient struct {
	t         testing.TB
	peer      *Peer
	transport *fakeTransport
	ssrc      uint16 // 0: that of the microphone
	seq       uint16
	timestamp uint32
	buffer    []byte
}

func joinFake(t testing.TB, s *SFU, r *Router, id string, csrc uint32, slots int) *fakeClient {
	t.Helper()
	c, _ := attachFake(t, s, r, Offer{SDP: media.Offer(slots)},
		Attachment{Participant: id, CSRC: csrc, Publishing: true})
	return c
}

// attachFake joins a client with the given offer and also returns the answer.
func attachFake(t testing.TB, s *SFU, r *Router, o Offer, a Attachment) (*fakeClient, string) {
	t.Helper()
	p, answer, err := s.NewPeer(t.Context(), o)
	require.NoError(t, err)
	require.NoError(t, r.Attach(p, a))
	return &fakeClient{t: t, peer: p, transport: p.client.Transport.(*fakeTransport)}, answer
}

// feedback sends RTCP from the client.
func (c *fakeClient) feedback(packets ...rtcp.Packet) {
	c.t.Helper()
	b, err := rtcp.Marshal(packets)
	require.NoError(c.t, err)
	entered := c.peer.worker.Enter()
	defer c.peer.worker.Leave(entered)
	c.peer.ReceiveRTCP(b)
}

// report triggers the server's reports to the client and returns them.
func (c *fakeClient) report() []rtcp.Packet {
	before := len(c.transport.reports())
	c.peer.worker.Do(func() { c.peer.report(c.peer.worker.Now()) })
	return c.transport.reports()[before:]
}

// microphoneSSRC is the SSRC of a fake client's microphone.
const microphoneSSRC = 5000

// send sends a packet on the client's current SSRC, with payload type 111 and level extension 1.
func (c *fakeClient) send(payload []byte, level uint8, voice bool) {
	ssrc := cmp.Or(c.ssrc, microphoneSSRC)
	c.seq++
	c.timestamp += 960
	if voice {
		level |= 0x80
	}
	c.buffer = append(c.buffer[:0], 0x90, 111, byte(c.seq>>8), byte(c.seq), byte(c.timestamp>>24),
		byte(c.timestamp>>16), byte(c.timestamp>>8), byte(c.timestamp),
		0, 0, byte(ssrc>>8), byte(ssrc), 0xbe, 0xde, 0, 1, 0x10, level, 0, 0)
	c.buffer = append(c.buffer, payload...)
	c.peer.ReceiveRTP(c.buffer)
}

// skip lets 20 ms pass without a packet.
func (c *fakeClient) skip() { c.timestamp += 960 }

// settle flushes the workers' queues without waiting for their goroutines to be scheduled.
func settle(s *SFU) {
	for _, l := range s.workers {
		for l.Ready() {
			l.Worker.Send(func() {})
		}
		l.Do(func() {})
	}
}
