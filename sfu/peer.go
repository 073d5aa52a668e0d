package sfu

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/sfu/audio"
	"hubbub/sfu/port"
	"hubbub/sfu/sdp"
	"hubbub/sfu/transport"
	"hubbub/sfu/video"
	"hubbub/sfu/worker"
)

// idleTimeout is how long a peer may exist without being attached to a room.
const idleTimeout = 30 * time.Second

// Peer is the server side of one client's PeerConnection. It is safe for concurrent use.
//
// A peer that is not attached to a room within 30 seconds is closed. Once attached, the caller of Attach must close it.
// It also ends when the client closes its side, but never from inactivity, since the client may recover with an ICE
// restart.
type Peer struct {
	sfu    *SFU
	worker *mediaWorker
	client worker.Client
	audio  audio.Client
	video  video.Client
	idle   *time.Timer
	close  func() error

	endpoint Endpoint
	heardAt  atomic.Int64           // see Idle
	viewer   atomic.Pointer[Viewer] // set in an Audience

	streams    atomic.Pointer[streamTable]
	subscriber atomic.Pointer[subscriber] // nil before Attach
	receives   atomic.Bool                // some of the client's media is forwarded
	unwanted   port.Sampler               // samples media that is not currently forwarded

	// RTCP rate limit. RTCP goroutine only.
	reportSecond time.Duration // the current second
	reportCount  int           // compound packets received in it

	receiving         sync.Mutex // serializes updateReceiving, and guards the two fields below
	speaking, sharing bool       // see SetPublishing and SetScreenAudioPublishing

	connectedOnce sync.Once
	connectedCh   chan struct{}
	done          chan struct{}

	mu           sync.Mutex // held while negotiating and attaching
	ended        bool
	router       *Router // nil outside a room
	offered      transport.Parameters
	answer       *sdp.Answer // retained only for an endpoint
	session      uint64      // SDP session ID
	version      int
	plan         sdp.Plan
	sources      []*audio.Source
	videoSources []*video.Source
	watchesNone  bool // the watch list is empty
}

func newPeer(s *SFU, l *mediaWorker) *Peer {
	p := &Peer{
		sfu:         s,
		worker:      l,
		session:     uint64(rand.Int64()), // RFC 8829, section 5.2.1: a positive 64-bit integer
		connectedCh: make(chan struct{}),
		done:        make(chan struct{}),
	}
	p.client.Worker, p.client.RTCPSSRC, p.client.Ended = l.Worker, rand.Uint32(), p.done
	p.client.SendReports, p.client.OnPanic = p.report, p.fail
	p.audio.Client, p.video.Client, p.video.Scheduler = &p.client, &p.client, l.video
	p.audio.OnExcess = func(bitrateCap int) {
		if s := p.subscriber.Load(); s != nil {
			s.reportExcess(bitrateCap)
		}
	}
	p.video.OnLayers = func(layers Layers) {
		if s := p.subscriber.Load(); s != nil {
			s.reportLayers(layers)
		}
	}
	p.close = sync.OnceValue(p.end)
	p.streams.Store(&streamTable{})
	return p
}

// Negotiate answers a subsequent offer from the same PeerConnection, for an ICE restart or added m-lines. The error
// wraps ErrBadOffer for an invalid offer, ErrOtherConnection for one from another PeerConnection, and ErrClosed if the
// peer has ended.
func (p *Peer) Negotiate(ctx context.Context, o Offer) (answer string, err error) {
	offer, sources, err := o.parse(&p.sfu.cfg)
	if err != nil {
		return "", err
	}
	return p.negotiate(ctx, o, offer, sources)
}

// negotiate answers an offer that has been parsed.
func (p *Peer) negotiate(
	ctx context.Context, o Offer, offer *sdp.Offer, sources map[string]Source,
) (answer string, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.version > 0 && !p.offered.SameConnection(offer.Transport) {
		return "", fmt.Errorf("negotiate: %w", ErrOtherConnection)
	}
	if p.ended {
		return "", fmt.Errorf("negotiate: %w", ErrClosed)
	}
	server, err := p.client.Transport.Negotiate(ctx, offer.Transport)
	if err != nil {
		return "", fmt.Errorf("negotiate: %w", err)
	}
	// A player is no participant, and FFmpeg does not respond to checks.
	if t, ok := p.client.Transport.(transport.Monitored); ok && p.endpoint != Playback && !offer.Transport.FFmpeg {
		t.Monitor()
	}
	p.offered = offer.Transport
	p.version++
	plan, description := sdp.Negotiate(offer, sources, p.sfu.cfg.Slots, p.sfu.cfg.VideoSlots, p.plan)
	p.plan = plan
	p.sources = p.audio.Configure(p.sources, plan.Sources)
	p.videoSources = p.video.Configure(plan.VideoSources)
	p.streams.Store(newStreamTable(offer.IDs, plan, p.sources, p.audio.ConfigureStats(plan.Slots)))
	p.updateReceiving()
	if p.router != nil {
		p.router.renegotiated(p)
	}
	description.Session, description.Version, description.Quality = p.session, p.version, o.Quality
	addresses := withoutInternal(p.worker.Port.Addresses(), p.sfu.cfg.InternalNetworks, o.From)
	description.Transport, description.Addresses = server, o.candidates(addresses)
	if p.endpoint != Client {
		p.answer = description
	}
	return description.String(), nil
}

// SetPublishing sets whether the peer's audio is forwarded. Packets of muted participants and listeners are dropped as
// early as possible. Call it after Attach, which also sets this.
func (p *Peer) SetPublishing(publishing bool) {
	p.setAudioPermit(&p.speaking, publishing)
}

// SetScreenAudioPublishing sets whether the peer's screen audio is forwarded even while its microphone is not.
func (p *Peer) SetScreenAudioPublishing(publishing bool) {
	p.setAudioPermit(&p.sharing, publishing)
}

func (p *Peer) setAudioPermit(field *bool, to bool) {
	p.receiving.Lock()
	*field = to
	p.audio.SetPublishing(p.speaking, p.speaking || p.sharing)
	p.receiving.Unlock()
	p.updateReceiving()
}

// SetVideoPublishing sets whether the peer's video is forwarded. Muted participants may publish video; listeners may
// not.
func (p *Peer) SetVideoPublishing(publishing bool) {
	p.video.SetPublishing(publishing)
	p.updateReceiving()
}

// updateReceiving informs the transport whether any of the client's media is forwarded.
func (p *Peer) updateReceiving() {
	p.receiving.Lock()
	defer p.receiving.Unlock()
	video := p.video.Receiver.Load() != nil
	wanted := p.audio.IsPublishing() || p.video.Publishing.Load() && video
	p.receives.Store(wanted)
	p.client.Transport.SetReceiving(wanted)
	if video {
		p.client.Transport.SetRate(port.MaxVideoRate)
	}
}

// Slots returns the peer's current slot assignment: audio, then video, each in m-line order.
func (p *Peer) Slots() []Slot {
	if s := p.subscriber.Load(); s != nil {
		return s.state()
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	slots := make([]Slot, 0, len(p.plan.Slots)+len(p.plan.VideoSlots))
	for _, s := range p.plan.Slots {
		slots = append(slots, Slot{Mid: s.Mid, Kind: "audio"})
	}
	for _, s := range p.plan.VideoSlots {
		slots = append(slots, Slot{Mid: s.Mid, Kind: "video"})
	}
	return slots
}

// Sources returns the sources the client has negotiated: audio, then video, each in m-line order. Renegotiation may
// change them.
func (p *Peer) Sources() []Source {
	p.mu.Lock()
	defer p.mu.Unlock()
	kinds := make([]Source, 0, len(p.plan.Sources)+len(p.plan.VideoSources))
	for _, s := range p.plan.Sources {
		kinds = append(kinds, s.Kind)
	}
	for _, s := range p.plan.VideoSources {
		kinds = append(kinds, s.Kind)
	}
	return kinds
}

// Connected is closed when ICE and DTLS have connected for the first time.
func (p *Peer) Connected() <-chan struct{} { return p.connectedCh }

// Done is closed when the peer has ended, through Close or because the client closed its side.
func (p *Peer) Done() <-chan struct{} { return p.done }

// Close detaches the peer, frees its resources and waits for its goroutines. It is idempotent. An OnSlots call in
// progress may outlast Close, but no new one starts.
func (p *Peer) Close() error { return p.close() }

func (p *Peer) end() error {
	p.mu.Lock()
	p.ended = true
	router := p.router
	p.mu.Unlock()
	p.idle.Stop()
	err := p.client.Transport.Close()
	if router != nil {
		router.detach(p.subscriber.Load())
	}
	p.worker.RemoveClient(&p.client)
	p.sfu.removePeer(p)
	close(p.done)
	return err
}

// fail logs a panic and closes the peer. It must be called from a deferred function so that the logged stack is the
// panic's.
func (p *Peer) fail(v any) {
	participant := ""
	if s := p.subscriber.Load(); s != nil {
		participant = s.participant.ID
	}
	p.sfu.log.Error("panic while handling a packet, closing media connection",
		"participant", participant, "panic", v, "stack", string(debug.Stack()))
	p.sfu.closeLater(p)
}
