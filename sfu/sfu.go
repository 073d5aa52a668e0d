package sfu

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"hubbub/sfu/audio"
	"hubbub/sfu/metrics"
	"hubbub/sfu/port"
	"hubbub/sfu/sdp"
	"hubbub/sfu/track"
	"hubbub/sfu/transport"
	"hubbub/sfu/transport/pion"
	"hubbub/sfu/transport/ws"
	"hubbub/sfu/video"
	"hubbub/sfu/worker"
)

var (
	// ErrBadOffer is wrapped by errors caused by the client's offer.
	ErrBadOffer = sdp.ErrBadOffer
	// ErrClosed is returned when a peer, its connection, a router or the SFU is closed.
	ErrClosed = transport.ErrClosed
	// ErrOtherConnection is returned for an offer whose certificate differs from the Peer's earlier offers. Such an
	// offer needs a new Peer.
	ErrOtherConnection = errors.New("offer is from a different PeerConnection")

	// ErrAttached is returned when a Peer is attached a second time.
	ErrAttached = errors.New("already attached")
)

// Config configures an SFU.
type Config struct {
	// MediaPort is the first worker's UDP and TCP port; worker i uses MediaPort+i. 0 picks free ports.
	MediaPort int
	// MediaIPs are the addresses to advertise. Local ones are bound; for a non-local one (NAT), the wildcard address is
	// bound. The default is the addresses of all interfaces that are up, plus 127.0.0.1.
	MediaIPs []netip.Addr
	// DynamicAddresses allows RefreshAddresses to be called with addresses other than MediaIPs.
	DynamicAddresses bool
	// InternalNetworks hold addresses that no client on the internet can reach, such as a container's. They are not
	// advertised to such clients.
	InternalNetworks []netip.Prefix
	// Workers is the number of media workers, each with its own port and goroutine. 0 means GOMAXPROCS.
	Workers int
	// Slots is the maximum number of audio slots per peer. Further recvonly m-lines are rejected.
	Slots int
	// VideoSlots is the maximum number of video slots per peer. 0 disables video.
	VideoSlots int
	// MergeAbove is the number of a room's participants on this node above which listeners get merged packets (see
	// package audio). Under overload, they do in smaller rooms too. 0 disables merging.
	MergeAbove int
	// MixAbove is the number of a room's participants on this node that must accept the mix before it starts (see
	// Peer.AcceptMix). 0 disables it.
	MixAbove int
	// Transport is "auto" (the default), "pion" or "lean", the built-in ICE-lite transport.
	Transport string
	// NoWebSockets refuses offers for audio over a WebSocket.
	NoWebSockets bool
	// Logger may be nil to discard logs.
	Logger *slog.Logger
}

// Source is the kind of media that a sending m-line carries.
type Source = track.Source

// The sources defined by the protocol.
const (
	Microphone  = track.Microphone
	Camera      = track.Camera
	Screen      = track.Screen
	ScreenAudio = track.ScreenAudio
)

// Offer is a client's SDP offer. Sources labels its sending m-lines by mid. Unlabeled audio is the microphone.
type Offer struct {
	SDP     string
	Sources map[string]track.Source
	// Remote is set if the client is on another machine and cannot use loopback candidates.
	Remote bool
	// Quality is the room's audio bitrate cap in kbit/s; 0 means unlimited.
	Quality int
	// Endpoint is the kind of client. From is its address, if known, and To the destination of an endpoint's HTTP
	// request.
	Endpoint Endpoint
	From, To netip.Addr
}

// Slot is a recvonly m-line of a peer and the source it currently carries.
type Slot = track.Slot

// SFU owns the media sockets and the peers and routers that use them. It is safe for concurrent use and implements
// prometheus.Collector.
type SFU struct {
	cfg          Config
	log          *slog.Logger
	group        *worker.Group
	newTransport func(*worker.Worker, transport.Handler) (transport.Transport, error)
	webSockets   *ws.Listener // nil with Config.NoWebSockets
	idleTimeout  time.Duration
	workers      []*mediaWorker
	events       *slotEvents
	rooms        atomic.Int64
	background   sync.WaitGroup
	local        []netip.Addr // local addresses at the last refresh

	mu     sync.Mutex
	closed bool
	peers  map[*Peer]struct{}
}

// mediaWorker is a worker with its audio queue and video scheduler.
type mediaWorker struct {
	*audio.Queue
	video *video.Scheduler
}

// New creates an SFU and opens its sockets. An error names the unusable address or invalid setting.
func New(cfg Config) (*SFU, error) {
	epoch := time.Now()
	return newSFU(cfg, epoch, func() time.Duration { return time.Since(epoch) })
}

// newSFU is New with an injectable clock: now returns the time since epoch.
func newSFU(cfg Config, epoch time.Time, now func() time.Duration) (*SFU, error) {
	switch cfg.Transport {
	case "", "auto", "pion", "lean":
	default:
		return nil, fmt.Errorf(`unknown transport %q: use "auto", "pion" or "lean"`, cfg.Transport)
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Workers == 0 {
		cfg.Workers = runtime.GOMAXPROCS(0)
	}
	if cfg.Workers < 0 || cfg.Slots < 0 || cfg.MergeAbove < 0 || cfg.VideoSlots < 0 || cfg.MediaPort < 0 ||
		cfg.MediaPort+cfg.Workers > 1<<16 {
		return nil, fmt.Errorf(
			"media configuration out of range (%d workers, first port %d, %d audio slots, %d video slots, merge above %d)",
			cfg.Workers,
			cfg.MediaPort,
			cfg.Slots,
			cfg.VideoSlots,
			cfg.MergeAbove,
		)
	}
	s := &SFU{
		cfg:          cfg,
		log:          cfg.Logger,
		group:        &worker.Group{Epoch: epoch, Now: now},
		newTransport: func(l *worker.Worker, h transport.Handler) (transport.Transport, error) { return l.Opener.Open(h) },
		idleTimeout:  idleTimeout,
		peers:        make(map[*Peer]struct{}),
	}
	if !cfg.NoWebSockets {
		s.webSockets = ws.NewListener(now)
	}
	plan, err := s.findAddresses(cfg.MediaIPs)
	if err != nil {
		return nil, err
	}
	if cfg.DynamicAddresses {
		plan = plan.WithWildcardBind()
	}
	identity, err := transport.NewIdentity()
	if err != nil {
		return nil, err
	}
	openTransports := func(p *port.Port) (transport.Opener, error) {
		if cfg.Transport == "pion" {
			return pion.New(p, identity, cfg.Logger)
		}
		return transport.NewLean(p, identity, now, cfg.Logger), nil
	}
	for i := range cfg.Workers {
		number := 0
		if cfg.MediaPort != 0 {
			number = cfg.MediaPort + i
		}
		l, err := audio.Open(worker.Config{
			Group: s.group, Addresses: plan, Number: number, Logger: cfg.Logger, OpenTransports: openTransports,
		})
		if err != nil {
			return nil, errors.Join(err, s.closeWorkers())
		}
		s.workers = append(s.workers, &mediaWorker{l, video.NewScheduler(l.Worker)})
		s.log.Debug("media worker started", "worker", i, "addresses", l.Port.Addresses())
	}
	s.events = newSlotEvents()
	return s, nil
}

// BeforeReceive makes f run before each packet from a client is handled, with no lock held. f may block.
func (s *SFU) BeforeReceive(f func()) {
	for _, l := range s.workers {
		l.Port.Gate.Before.Store(&f)
	}
}

// Close closes all peers and the sockets, and waits for all goroutines of the SFU.
func (s *SFU) Close() error {
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		return nil
	}
	s.closed = true
	for p := range s.peers {
		s.background.Go(func() { s.logClose(p) })
	}
	s.mu.Unlock()
	s.background.Wait()
	s.events.close()
	return s.closeWorkers()
}

func (s *SFU) closeWorkers() error {
	var errs []error
	for _, l := range s.workers {
		l.video.Close()
		errs = append(errs, l.Close())
	}
	return errors.Join(errs...)
}

// NewPeer creates a Peer and answers its first offer. The Peer is closed unless [Router.Attach] is called within 30
// seconds. The error wraps ErrBadOffer for an invalid offer.
func (s *SFU) NewPeer(ctx context.Context, o Offer) (p *Peer, answer string, err error) {
	if o.Endpoint == Gateway {
		p, err = s.newGatewayPeer()
		return p, "", err
	}
	offer, sources, err := o.parse(&s.cfg)
	if err != nil {
		return nil, "", err
	}
	if p, err = s.openPeer(o.Endpoint, offer); err != nil {
		return nil, "", fmt.Errorf("open peer: %w", err)
	}
	if answer, err = p.negotiate(ctx, o, offer, sources); err != nil {
		return nil, "", errors.Join(err, p.Close())
	}
	return p, answer, nil
}

func (s *SFU) openPeer(kind Endpoint, offer *sdp.Offer) (*Peer, error) {
	p := newPeer(s, s.leastLoadedWorker())
	p.endpoint = kind
	p.heard()
	var err error
	if p.client.Transport, err = s.openTransport(p, offer); err != nil {
		return nil, err
	}
	p.client.Transport.SetReceiving(false) // until it is attached
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil, errors.Join(transport.ErrClosed, p.client.Transport.Close())
	}
	p.idle = time.AfterFunc(s.idleTimeout, func() { s.closeLater(p) })
	s.peers[p] = struct{}{}
	p.worker.AddClient(&p.client)
	return p, nil
}

func (s *SFU) leastLoadedWorker() *mediaWorker {
	best := s.workers[0]
	for _, l := range s.workers[1:] {
		if l.Counters.Load() < best.Counters.Load() {
			best = l
		}
	}
	return best
}

// closeLater closes a peer in the background, for callers that must not block.
func (s *SFU) closeLater(p *Peer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed { // otherwise Close does it
		s.background.Go(func() { s.logClose(p) })
	}
}

func (s *SFU) logClose(p *Peer) {
	defer p.RecoverPanic() // state left by one panic may cause another
	if err := p.Close(); err != nil {
		s.log.Debug("failed to close peer", "err", err)
	}
}

func (s *SFU) removePeer(p *Peer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.peers, p)
}

// NewRouter creates the Router of a room. The caller must close it.
func (s *SFU) NewRouter() *Router { return newRouter(s) }

// Describe implements prometheus.Collector.
func (s *SFU) Describe(ch chan<- *prometheus.Desc) { metrics.Describe(ch) }

// Collect implements prometheus.Collector.
func (s *SFU) Collect(ch chan<- prometheus.Metric) {
	workers := make([]*metrics.Worker, 0, len(s.workers))
	for _, l := range s.workers {
		workers = append(workers, &l.Counters)
	}
	metrics.Collect(ch, workers, s.rooms.Load(), func(yield func(int) bool) {
		s.mu.Lock()
		defer s.mu.Unlock()
		for p := range s.peers {
			v := p.video.Subscriber.Load()
			if v == nil {
				continue
			}
			if rate := v.Budget(); rate > 0 && !yield(rate) {
				return
			}
		}
	})
}
