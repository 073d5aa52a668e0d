package signaling

import (
	"fmt"
	"log/slog"
	"math"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"hubbub/api/wire"
	"hubbub/internal/clientip"
	"hubbub/internal/cors"
	"hubbub/internal/quota"
	"hubbub/internal/task"
)

const (
	connectTimeout   = 15 * time.Second // from the upgrade to a successful connect
	handshakeTimeout = 10 * time.Second
	readBuffer       = 512      // bytes per connection; longer frames bypass it
	writeBuffer      = 32 << 10 // bytes, pooled between writes; longer frames take two writes
)

// newUpgrader configures WebSockets to use little memory while idle.
func newUpgrader(allowsOrigin func(*http.Request) bool) websocket.Upgrader {
	return websocket.Upgrader{
		Subprotocols:     []string{Subprotocol},
		CheckOrigin:      allowsOrigin,
		HandshakeTimeout: handshakeTimeout,
		ReadBufferSize:   readBuffer,
		WriteBufferSize:  writeBuffer,
		WriteBufferPool:  new(sync.Pool),
	}
}

// allowsOrigin checks the Origin header, so that other sites cannot act on behalf of their visitors (cross-site
// WebSocket hijacking).
func (s *Server) allowsOrigin(r *http.Request) bool {
	origin := r.Header.Get("Origin")
	if origin == "" {
		return true // not a browser
	}
	if cors.Match(s.Origins(), origin) {
		return true
	}
	u, err := url.Parse(origin)
	if err == nil && strings.EqualFold(u.Host, r.Host) {
		return true
	}
	if err == nil && u.Host != "" { // file: pages have no host and cannot be allowed
		s.refusedOrigins.warn(s.log, origin, r.Host)
	}
	return false
}

// maxRefusedOrigins limits the origins logged, since clients can forge any number.
const maxRefusedOrigins = 20

// refusedOrigins records rejected origins. They include the server's own behind a proxy that does not forward the Host
// header.
type refusedOrigins struct {
	mu    sync.Mutex
	known map[string]bool
}

// warn logs once per origin how to allow it.
func (o *refusedOrigins) warn(log *slog.Logger, origin, host string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.known[origin] || len(o.known) == maxRefusedOrigins || len(origin) > 300 {
		return
	}
	if o.known == nil {
		o.known = make(map[string]bool)
	}
	o.known[origin] = true
	log.Warn(
		"origin rejected: it does not match the Host header",
		"page",
		origin,
		"name",
		host,
		"hint",
		fmt.Sprintf(
			"if this is the server's public address: --public-url=%s. If it is another site of yours: --origin=%[1]s",
			origin,
		),
	)
}

// ServeHTTP upgrades the request to a WebSocket, which is served after it has returned. Voice shares the path of
// signaling, and differs by its subprotocol, so that it passes every proxy that signaling does.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	task.GrowStack() // hijacking needs a deep stack
	// A draining node normally rejects clients in connect. A proxy only understands a failed handshake, and would
	// otherwise keep choosing this node because it has the fewest connections.
	if s.Draining() && clientip.IsForwarded(r) || !s.begin() {
		http.Error(w, "the server is going away", http.StatusServiceUnavailable)
		return
	}
	upgraded := false
	defer func() {
		if !upgraded {
			s.finish()
		}
	}()
	offered := websocket.Subprotocols(r)
	isServed := func(name string) bool { return slices.Contains(s.upgrader.Subprotocols, name) }
	if len(offered) > 0 && !slices.ContainsFunc(offered, isServed) {
		http.Error(w, "the subprotocol is "+Subprotocol, http.StatusBadRequest)
		return
	}
	s.warnOfUntrustedProxy(r)
	from, network := s.cfg.Proxies.ClientOf(r), s.cfg.Proxies.NetworkOf(r)
	quotaNetwork := network
	if s.cfg.Unlimited {
		quotaNetwork = netip.Prefix{}
	}
	if full := s.connLimiter.admit(time.Now(), quotaNetwork); full != nil {
		s.metrics.refused(full.reason)
		full.write(w)
		return
	}
	conn, err := wire.Upgrade(&s.upgrader, w, r)
	if err != nil {
		s.connLimiter.leave(quotaNetwork)
		s.metrics.refused("handshake")
		return // Upgrade has responded
	}
	upgraded = true
	on := s.auth.browserInfoOf(r)
	// A new goroutine lets the HTTP server free the request.
	go func() {
		defer s.finish()
		defer s.connLimiter.leave(quotaNetwork)
		if media := s.cfg.MediaSockets; media != nil && conn.Subprotocol() == media.Subprotocol() {
			s.cfg.Guard.Run(func() { media.Serve(s.mediaCtx, conn, quotaNetwork) })
			return
		}
		task.GrowStack() // joining a room needs a deep stack
		c := wire.New(conn, s.cfg.Guard)
		d := newDispatcher(s, c, from, network)
		d.browser = on
		s.serve(c, d)
	}()
}

// warnOfUntrustedProxy logs once how to trust a proxy's forwarded addresses.
func (s *Server) warnOfUntrustedProxy(r *http.Request) {
	if proxy, unnamed := s.cfg.Proxies.UntrustedProxy(r); unnamed {
		s.untrustedProxy.Do(func() {
			s.log.Warn("requests come through an untrusted proxy, so its clients' addresses are unknown, "+
				"and quotas and bans cannot tell them apart",
				"hint", "--trusted-proxies="+s.cfg.Proxies.With(proxy), "trusted", s.cfg.Proxies)
		})
	} else if s.cfg.Proxies.NamesNoClient(r) {
		s.silentProxy.Do(func() {
			s.log.Warn("a trusted proxy names no client, so quotas and bans by address do not apply",
				"proxy", s.cfg.Proxies.ClientOf(r), "hint", "have the proxy set X-Forwarded-For")
		})
	}
}

// Rate limit for new WebSockets, per network. The burst lets a company or school reconnect after an outage, while
// connection churn stays cheap.
const (
	connsPerSecond = 200
	connsBurst     = 2000
)

// retryWhenFull is the Retry-After at a connection limit.
const retryWhenFull = 10 * time.Second

// connLimiter limits the WebSockets per network (see [proxies.Trusted.NetworkOf]). It is safe for concurrent use.
type connLimiter struct {
	rate    *quota.NetworkLimiter
	permits *quota.Pool
}

func newConnLimiter() *connLimiter {
	return &connLimiter{
		rate:    quota.NewNetworkLimiter(time.Second/connsPerSecond, connsBurst),
		permits: quota.NewPool(maxConnections),
	}
}

// admit takes a permit, which leave returns, or reports why there is none.
func (a *connLimiter) admit(now time.Time, network netip.Prefix) *connRejection {
	if wait := a.rate.Admit(now, network); wait > 0 {
		return &connRejection{"rate", http.StatusTooManyRequests, "too many new connections from your address", wait}
	}
	switch {
	case a.permits.Acquire(quota.Key{Network: network}, 1):
		return nil
	case a.permits.Used() >= maxConnections:
		return &connRejection{
			"full",
			http.StatusServiceUnavailable,
			"connection limit of this node reached",
			retryWhenFull,
		}
	default:
		return &connRejection{
			"address",
			http.StatusTooManyRequests,
			"too many connections from your address",
			retryWhenFull,
		}
	}
}

func (a *connLimiter) leave(network netip.Prefix) { a.permits.Release(quota.Key{Network: network}, 1) }

// connRejection is why a WebSocket was rejected.
type connRejection struct {
	reason  string // for metrics
	status  int    // of HTTP
	message string
	wait    time.Duration // until another attempt may succeed
}

func (f *connRejection) write(w http.ResponseWriter) {
	w.Header().Set("Retry-After", strconv.Itoa(int(math.Ceil(f.wait.Seconds()))))
	http.Error(w, f.message, f.status)
}
