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

	"github.com/emiago/sipgo"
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

const (
	// writeTimeout keeps a stalled connection from blocking its calls.
	writeTimeout = 10 * time.Second
	// serveRetry is the pause after a socket has failed, as when the process has no file descriptors left.
	serveRetry = 100 * time.Millisecond
)

// Agent implements [telephony.Agent].
type Agent struct {
	cfg            telephony.Config
	datagrams      *net.UDPConn
	plain, secure  net.Listener // nil unless configured
	bound          netip.AddrPort
	parser         *sip.Parser
	library        *sipgo.UserAgent
	servers        servers
	streams        streamFilter
	messages       *quota.Limiter[netip.Addr]
	refusalLog     rate.Sometimes
	observed       atomic.Pointer[netip.AddrPort] // our address as the trunk sees it
	registered     atomic.Bool
	draining       atomic.Bool
	stopBackground context.CancelFunc

	// Set by Start.
	tasks    *task.Group
	incoming func(telephony.Incoming)

	mu    sync.Mutex
	calls map[dialogID]*Call
}

// Open binds the Agent's sockets. Call Start to serve them, and Close in any case.
func Open(ctx context.Context, cfg telephony.Config) (*Agent, error) {
	a := &Agent{
		cfg:            cfg,
		parser:         sip.NewParser(),
		calls:          make(map[dialogID]*Call),
		stopBackground: func() {},
		servers:        servers{uri: cfg.Trunk, seenAt: make(map[netip.Addr]time.Time)},
		streams:        streamFilter{partial: make(map[string]partial)},
		messages:       quota.NewLimiter[netip.Addr](time.Second/messagesPerSecond, messageBurst),
		refusalLog:     rate.Sometimes{First: 3, Interval: time.Hour},
	}
	var err error
	a.library, err = sipgo.NewUA(
		sipgo.WithUserAgentParser(a.parser),
		sipgo.WithUserAgenTLSConfig(
			&tls.Config{ServerName: cfg.Trunk.Host, RootCAs: cfg.RootCAs, MinVersion: tls.VersionTLS12},
		),
		sipgo.WithUserAgentTransportLayerOptions(
			sip.WithTransportLayerReadFilter(a.filterStream),
			sip.WithTransportLayerTransports(sip.TransportsConfig{
				TCP: &sip.TransportTCP{WriteTimeout: writeTimeout},
				TLS: &sip.TransportTLS{TransportTCP: &sip.TransportTCP{WriteTimeout: writeTimeout}},
			}),
		),
	)
	if err != nil {
		return nil, fmt.Errorf("create SIP user agent: %w", err)
	}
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
	a.library.TransactionLayer().OnRequest(func(req *sip.Request, tx *sip.ServerTx) {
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
	layer, reading := a.library.TransportLayer(), make(chan struct{})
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
		serve(func() error { return layer.ServeTCP(listener) })
	}
	if a.secure != nil {
		listener := tls.NewListener(netutil.LimitListener(listenerFilter{a.secure, a}, maxConnections), a.cfg.TLS)
		serve(func() error { return layer.ServeTLS(listener) })
	}
	if a.cfg.Trunk.Host != "" {
		refresh := func() { _ = a.servers.refresh(ctx) } // requests report the failure
		tasks.Loop(ctx, func() {
			refresh()
			task.Every(ctx, resolveInterval, refresh)
		})
	}
}

// Drain responds 503 to probes outside of calls, as an INVITE would get (RFC 3261, section 11.2).
func (a *Agent) Drain() { a.draining.Store(true) }

// Close closes the sockets. End all calls and the registration first, so that the trunk is notified.
func (a *Agent) Close() {
	a.stopBackground()
	// The errors say only that a socket was already closed.
	for _, listener := range []net.Listener{a.plain, a.secure} {
		if listener != nil {
			_ = listener.Close()
		}
	}
	if a.datagrams != nil {
		_ = a.datagrams.Close()
	}
	_ = a.library.Close()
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
