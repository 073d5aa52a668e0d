// Package trunk is Hubbub's SIP user agent (RFC 3261). It registers at a trunk, answers and places calls, and keeps
// their dialogs alive. sipgo provides the parser, the transports and the transactions, and package line the media.
//
// Only the trunk's own addresses and those of Config.Allow are heard. Everyone else gets no response at all.
package trunk

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/emiago/sipgo/sip"
	"golang.org/x/net/netutil"
	"golang.org/x/time/rate"

	"hubbub/internal/quota"
	"hubbub/internal/task"
	"hubbub/service/media/phone/line"
	"hubbub/service/media/phone/telephony"
)

// The library has these settings only as globals.
func init() {
	// By default it refuses to send more than 1300 bytes by UDP, which a response through a few proxies exceeds.
	sip.UDPMTUSize = math.MaxUint16
	// Its log has whole messages, with phone numbers and SRTP keys.
	sip.SetDefaultLogger(slog.New(slog.DiscardHandler))
}

// serveRetry is the pause after a socket has failed, as when the process has no file descriptors left.
const serveRetry = 100 * time.Millisecond

// timing is the Agent's clock and timeouts, which tests replace.
type timing struct {
	now   func() time.Time
	sleep func(context.Context, time.Duration) error // between attempts to register
	// How long a request waits for a first response: if another server can be tried, if none can, and for a probe.
	failover, response, probe time.Duration
	keepAlive                 time.Duration
}

func defaultTiming() timing {
	return timing{
		now: time.Now, sleep: task.Sleep,
		failover: 4 * time.Second, // UDP has sent the request four times by then
		response: 16 * time.Second,
		probe:    8 * time.Second,
		// Many NATs forget a UDP binding after 30 s.
		keepAlive: 25 * time.Second,
	}
}

// Agent implements [telephony.Agent].
type Agent struct {
	cfg            telephony.Config
	timing         timing
	datagrams      *net.UDPConn
	plain, secure  net.Listener // nil unless configured
	bound          netip.AddrPort
	parser         *sip.Parser
	transport      *sip.TransportLayer
	transactions   *sip.TransactionLayer
	servers        *servers
	trace          *tracer
	messages       *quota.Limiter[netip.Addr]
	refusalLog     rate.Sometimes
	registered     atomic.Bool
	draining       atomic.Bool
	stopBackground context.CancelFunc

	// Set by Start.
	tasks    *task.Group
	incoming func(telephony.Incoming)

	// adopting is held while the library gets a dialed connection, and to close closed.
	adopting sync.Mutex
	closed   chan struct{}

	mu      sync.Mutex
	calls   map[dialogID]*Call
	invites map[string]*inviteWatch // by branch
	streams map[hop]*stream
}

func newAgent(cfg telephony.Config, t timing) *Agent {
	a := &Agent{
		cfg:     cfg,
		timing:  t,
		parser:  newParser(),
		servers: newServers(resolver{uri: cfg.Trunk, nameserver: cfg.Nameserver}, t.now),
		trace: &tracer{
			redactor: redactor{[2]string{escapeUser(cfg.Trunk.User), cfg.Trunk.AuthUser}},
			logger:   cfg.Log,
			limit:    rate.NewLimiter(tracesPerSecond, traceBurst),
		},
		messages:       quota.NewLimiter[netip.Addr](time.Second/messagesPerSecond, messageBurst),
		refusalLog:     rate.Sometimes{First: 3, Interval: time.Hour},
		stopBackground: func() {},
		closed:         make(chan struct{}),
		calls:          make(map[dialogID]*Call),
		invites:        make(map[string]*inviteWatch),
		streams:        make(map[hop]*stream),
	}
	a.SetTrace(cfg.Trace)
	a.transport = sip.NewTransportLayer(net.DefaultResolver, a.parser, nil, sip.WithTransportLayerTransports(
		sip.TransportsConfig{TCP: streamTransport(), TLS: &sip.TransportTLS{TransportTCP: streamTransport()}},
	))
	a.transport.OnMessage(a.noteMessage) // handlers run in the order in which they were added
	a.transactions = sip.NewTransactionLayer(a.transport)
	return a
}

// Open binds the Agent's sockets. Call Start to serve them, and Close in any case.
func Open(ctx context.Context, cfg telephony.Config) (*Agent, error) {
	a := newAgent(cfg, defaultTiming())
	if err := a.listen(ctx); err != nil {
		a.Close()
		return nil, err
	}
	return a, nil
}

func (a *Agent) listen(ctx context.Context) (err error) {
	var config net.ListenConfig
	if a.cfg.TLSListen != "" {
		if a.secure, err = config.Listen(ctx, "tcp", a.cfg.TLSListen); err != nil {
			return fmt.Errorf("--sip-tls-listen: %w", err)
		}
	}
	// With port 0, the port that TCP gets may be taken for UDP.
	for range 8 {
		address := ":0"
		if a.cfg.Listen != "" {
			if a.plain, err = config.Listen(ctx, "tcp", a.cfg.Listen); err != nil {
				break
			}
			address = a.plain.Addr().String()
		}
		var conn net.PacketConn
		if conn, err = config.ListenPacket(ctx, "udp", address); err == nil {
			a.datagrams = conn.(*net.UDPConn)
			a.bound = a.datagrams.LocalAddr().(*net.UDPAddr).AddrPort()
			return nil
		}
		if a.plain != nil {
			_ = a.plain.Close() // it has no connections
		}
	}
	return fmt.Errorf("--sip-listen: %w", err)
}

// Address returns the local address for UDP and TCP.
func (a *Agent) Address() netip.AddrPort { return a.bound }

// TLSAddress returns the local address for TLS, or "".
func (a *Agent) TLSAddress() string {
	if a.secure == nil {
		return ""
	}
	return a.secure.Addr().String()
}

// Trunk returns the configured trunk.
func (a *Agent) Trunk() telephony.URI { return a.cfg.Trunk }

// Start serves the sockets until Close, on goroutines of tasks. incoming runs on one of its own for each new call, and
// must answer or reject it.
func (a *Agent) Start(tasks *task.Group, incoming func(telephony.Incoming)) {
	ctx, cancel := context.WithCancel(context.Background())
	a.tasks, a.incoming, a.stopBackground = tasks, incoming, cancel
	a.transactions.OnRequest(func(req *sip.Request, tx *sip.ServerTx) {
		tasks.Go(func() {
			defer tx.TerminateGracefully()
			a.handle(req, tx)
		})
	})
	serve := func(f func() error) {
		tasks.Loop(ctx, func() {
			for err := f(); !errors.Is(err, net.ErrClosed) && task.Sleep(ctx, serveRetry) == nil; {
				err = f()
			}
		})
	}
	layer, reading := a.transport, make(chan struct{})
	signal := sync.OnceFunc(func() { close(reading) })
	serve(func() error {
		return layer.ServeUDP(
			&datagramFilter{
				UDPConn: a.datagrams,
				agent:   a,
				reading: signal,
				sources: make(map[netip.AddrPort]struct{}),
			},
		)
	})
	<-reading // from now on, requests are sent from this socket
	if a.plain != nil {
		listener := netutil.LimitListener(listenerFilter{a.plain, a}, maxConnections)
		serve(func() error { return layer.ServeTCP(streamListener{listener, a, telephony.TCP}) })
	}
	if a.secure != nil {
		listener := tls.NewListener(netutil.LimitListener(listenerFilter{a.secure, a}, maxConnections), a.cfg.TLS)
		serve(func() error { return layer.ServeTLS(streamListener{listener, a, telephony.TLS}) })
	}
	if a.cfg.Trunk.Host != "" {
		tasks.Loop(ctx, func() { a.followDNS(ctx) })
	}
}

// Drain responds 503 to probes outside of calls, as an INVITE would get (RFC 3261, section 11.2).
func (a *Agent) Drain() { a.draining.Store(true) }

// SetTrace switches the log of SIP messages, which omits their secrets.
func (a *Agent) SetTrace(on bool) { a.trace.enabled.Store(on) }

// Close closes the sockets. End all calls and the registration first, so that the trunk is notified.
func (a *Agent) Close() {
	a.stopBackground()
	a.adopting.Lock()
	if !a.isClosed() {
		close(a.closed)
	}
	a.adopting.Unlock()
	// The errors say only that a socket was already closed.
	for _, listener := range []net.Listener{a.plain, a.secure} {
		if listener != nil {
			_ = listener.Close()
		}
	}
	if a.datagrams != nil {
		_ = a.datagrams.Close()
	}
	a.transactions.Close()
	_ = a.transport.Close()
}

func (a *Agent) isClosed() bool {
	select {
	case <-a.closed:
		return true
	default:
		return false
	}
}

// openLine opens the media of a call.
func (a *Agent) openLine(peer hop) (*line.Line, error) {
	cfg := line.Config{
		Ports: a.cfg.Ports, Advertise: a.localFor(peer).Addr(), Peer: peer.address.Addr(), Allowed: a.isAllowed,
		RequireSRTP: peer.transport == telephony.TLS && !a.cfg.OptionalSRTP,
	}
	if !a.bound.Addr().IsUnspecified() {
		cfg.Bind = a.bound.Addr()
	}
	return line.Open(cfg)
}
