package loadtest

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pion/dtls/v3/pkg/crypto/selfsign"
	"github.com/pion/srtp/v3"
)

// maxDatagram is the maximum datagram size, and udpOverhead the size of the UDP and IPv4 headers, in bytes.
const maxDatagram, udpOverhead = 1500, 28

// Generator simulates all participants of a run. It is not safe for concurrent use. Call New, Join, Watch, Speak,
// AwaitSpeakers, StartMeasuring, StopMeasuring and Close in that order.
//
// Participants join with the real protocol but have only a UDP socket and SRTP contexts instead of a PeerConnection, so
// one core can drive a thousand.
//
// Each packet carries its send time, and all participants share a clock, so latency is exact. On Linux it ends at the
// kernel's receive timestamp and excludes the generator's read delay.
type Generator struct {
	plan         Plan
	participants []*participant
	sockets      *sockets
	certificate  tls.Certificate // of all participants
	receiver     *receiver
	video        *videoReceiver
	sender       *sender

	joined, failed atomic.Int64 // participants

	ctx     context.Context // of all goroutines
	cancel  context.CancelFunc
	running sync.WaitGroup
}

// New opens the participants' sockets and starts receiving. It fails if the plan is invalid or sockets run out. The
// caller must call Close.
func New(plan Plan) (*Generator, error) {
	if err := plan.check(); err != nil {
		return nil, err
	}
	certificate, err := selfsign.GenerateSelfSigned()
	if err != nil {
		return nil, fmt.Errorf("generate DTLS certificate: %w", err)
	}
	g := &Generator{plan: plan, certificate: certificate, receiver: newReceiver(plan), video: newVideoReceiver(plan)}
	if g.sockets, err = openSockets(plan); err != nil {
		return nil, err
	}
	for number := range plan.total() {
		g.participants = append(g.participants, newParticipant(number, g.sockets))
	}
	g.sender = newSender(plan, g.participants)
	g.ctx, g.cancel = context.WithCancel(context.Background())
	g.running.Go(func() { g.sockets.receive(g.ctx, &g.receiver.mu, g.datagramReceived) })
	return g, nil
}

// Close stops all media and disconnects the participants.
func (g *Generator) Close() error {
	g.cancel()
	g.running.Wait()
	return errors.Join(g.leave(), g.sockets.close())
}

// Speak starts sending audio and video until Close. Each speaker starts once it has joined.
func (g *Generator) Speak() {
	g.running.Go(func() { g.sender.run(g.ctx) })
	g.running.Go(func() { g.sendVideo(g.ctx) })
}

// AwaitSpeakers waits until every participant receives the speakers that it should.
func (g *Generator) AwaitSpeakers(ctx context.Context) error {
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for {
		missing := g.receiver.missing(g.hasJoined)
		g.receiver.mu.Lock()
		missing += g.video.missing()
		g.receiver.mu.Unlock()
		if missing == 0 {
			return nil
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return fmt.Errorf("%d streams not received: %w", missing, ctx.Err())
		}
	}
}

func (g *Generator) hasJoined(number int) bool { return g.participants[number].in.Load() != nil }

// StartMeasuring resets the statistics.
func (g *Generator) StartMeasuring() {
	g.sender.late.reset()
	g.receiver.start()
	g.receiver.mu.Lock()
	defer g.receiver.mu.Unlock()
	g.video.reset()
}

// Measurement holds the receive statistics since StartMeasuring, overall and by node name.
type Measurement struct {
	Statistics
	Nodes map[string]Statistics
	Video VideoStatistics
	// SendingLate is the p99 send delay, which is caused by the generator and not by the server.
	SendingLate time.Duration
}

// StopMeasuring returns the statistics since StartMeasuring.
func (g *Generator) StopMeasuring() Measurement {
	all, nodes := g.receiver.stop()
	g.receiver.mu.Lock()
	defer g.receiver.mu.Unlock()
	return Measurement{
		Statistics:  all,
		Nodes:       nodes,
		Video:       g.video.statistics(),
		SendingLate: g.sender.late.quantiles().P99,
	}
}

// Port is the local UDP port of a participant.
func (g *Generator) Port(number int) (uint16, error) { return g.sockets.port(number) }

// Connect attaches a participant to a server without signaling, using pre-shared SRTP contexts.
func (g *Generator) Connect(number int, server netip.AddrPort, out, in *srtp.Context) error {
	if err := g.sockets.connect(number, server); err != nil {
		return err
	}
	g.participants[number].start(out, in, levelID)
	return nil
}

// datagramReceived demultiplexes STUN, DTLS and RTP (RFC 7983, section 7).
func (g *Generator) datagramReceived(number int, datagram []byte, at time.Time) {
	if len(datagram) < 2 {
		return
	}
	p := g.participants[number]
	switch first := datagram[0]; {
	case first < 4:
		p.stunReceived(datagram)
	case first >= 20 && first < 64:
		_, _ = p.dtls.Write(datagram) // DTLS retransmits if the buffer is full
	case first >= 128 && first < 192:
		in := p.in.Load()
		if in == nil {
			return
		}
		if datagram[1] >= 192 && datagram[1] <= 223 { // RTCP (RFC 5761, section 4)
			if plain, err := in.DecryptRTCP(datagram[:0], datagram, nil); err == nil {
				p.reporter.rtcpReceived(plain, at)
			}
			return
		}
		plain, err := in.DecryptRTP(datagram[:0], datagram, &p.received)
		if err != nil {
			g.receiver.tallies[number].Unexpected++
			return
		}
		p.reporter.rtpReceived(&p.received, at)
		g.receiver.tallies[number].Bytes += uint64(len(datagram) + udpOverhead)
		switch payload := plain[p.received.MarshalSize():]; p.received.PayloadType {
		case rtxPayloadType: // a probe; only its transport-wide number matters
		case vp8PayloadType:
			if !g.video.packetReceived(number, payload, at) {
				g.receiver.tallies[number].Unexpected++
			}
		default:
			if g.plan.Mix && !g.plan.speaks(number) && isMix(payload) {
				g.receiver.mixReceived(number, &p.received, payload, at)
			} else if g.plan.Recording == nil {
				g.receiver.packetReceived(number, payload, at)
			}
		}
	}
}
