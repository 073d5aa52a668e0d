// Package signaling is the client-facing endpoint described in docs/protocol. It manages sessions, joins them to rooms
// and dispatches JSON-RPC methods. It imports no service: features reach it as modules; see [Features].
//
// handshake.go accepts a WebSocket, dispatcher.go reads its requests and request.go answers them. The package's own
// methods are in method_*.go, listed in methods.go. State that outlives a connection is in session.go, sessions.go and
// resume.go, and auth*.go identifies clients.
package signaling

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"
	"github.com/prometheus/client_golang/prometheus"

	"hubbub/api/caller"
	"hubbub/api/identity"
	"hubbub/api/module"
	"hubbub/api/online"
	"hubbub/api/spec"
	"hubbub/api/wire"
	"hubbub/internal/clientip"
	"hubbub/internal/quota"
	"hubbub/internal/task"
	"hubbub/internal/tracing"
	"hubbub/room/live"
	"hubbub/sfu/turn"
)

// Subprotocol is the WebSocket subprotocol of this version of the protocol.
const Subprotocol = "hubbub.v1"

// Config is what a Server needs. Only Presence, ICEServers, MediaSockets and Tracer may be nil.
type Config struct {
	Nodes    Cluster
	Hub      *online.Hub
	Presence Presence
	Rooms    *live.Rooms
	Intake   MediaIntake
	Catalog  Catalog
	Tokens   *identity.Tokens
	// KeyRejected is called for each request with a wrong API key. It must not block.
	KeyRejected func(from netip.Addr)
	// ICEServers returns the TURN servers and credentials for a user.
	ICEServers func(user string) []turn.ICEServer
	// MediaSockets serves voice over a WebSocket. With WebSocketFirst, clients start with it.
	MediaSockets   MediaSockets
	WebSocketFirst bool

	Origins    []string // allowed in addition to the server's own; see [cors.Match]
	Proxies    clientip.Trusted
	Grace      time.Duration // grace period for resuming a broken connection
	Slots      int           // audio slots of one participant
	VideoSlots int           // video slots of one participant
	Unlimited  bool          // no rate limit, for load tests

	NoEncryptedRooms bool // refuse a join with a room key

	Tasks   *task.Group
	Guard   *task.Guard // for panics in the work for clients
	Metrics prometheus.Registerer
	Tracer  *tracing.Tracer
	Logger  *slog.Logger
}

// Server is an http.Handler for the WebSockets of clients. It is safe for concurrent use once Install has returned.
type Server struct {
	cfg      Config
	ctx      context.Context
	auth     *Auth
	sessions *Sessions
	metrics  *metrics
	log      *slog.Logger

	// Install sets these.
	features Features
	modules  []module.Module
	methods  map[string]caller.Method // by name
	hooks    hooks

	mediaCtx    context.Context // of Config.MediaSockets
	closeMedia  context.CancelFunc
	upgrader    websocket.Upgrader
	connLimiter *connLimiter
	dbQueue     *quota.FairQueue      // for requests that use the database
	httpRate    *quota.NetworkLimiter // for methods called over HTTP
	httpPermits *quota.Pool
	watchRate   *quota.Limiter[string] // by session ID

	// untrustedProxy logs an untrusted proxy only once.
	untrustedProxy sync.Once
	silentProxy    sync.Once // the same for a trusted proxy that names no client
	refusedOrigins refusedOrigins
	origins        atomic.Pointer[[]string] // see Config

	draining atomic.Bool // no new sessions

	mu       sync.Mutex
	conns    map[*wire.Conn]struct{}
	serving  int // pending handshakes plus open connections
	stopping bool
	idle     chan struct{} // closed when stopping and serving is 0
}

// New creates a Server without methods. Services are built on its [Auth] and [Sessions], and then passed to Install.
// Its goroutines end with ctx, which must outlast Shutdown.
func New(ctx context.Context, cfg Config) *Server {
	s := &Server{
		cfg:         cfg,
		ctx:         ctx,
		auth:        newAuth(cfg),
		log:         cfg.Logger,
		connLimiter: newConnLimiter(),
		dbQueue:     quota.NewFairQueue(max(4, 2*runtime.GOMAXPROCS(0)), maxDBQueue),
		httpRate:    quota.NewNetworkLimiter(time.Second/callsPerSecond, callsBurst),
		httpPermits: quota.NewPool(maxConcurrentCalls),
		watchRate:   quota.NewLimiter[string](watchInterval, watchBurst),
		conns:       make(map[*wire.Conn]struct{}),
		idle:        make(chan struct{}),
	}
	s.SetOrigins(cfg.Origins)
	s.sessions = newSessions(ctx, cfg, s.auth)
	s.auth.sessions = s.sessions
	s.metrics = newMetrics(s)
	s.upgrader = newUpgrader(s.allowsOrigin)
	s.mediaCtx, s.closeMedia = context.WithCancel(ctx)
	if cfg.MediaSockets != nil {
		s.upgrader.Subprotocols = append(s.upgrader.Subprotocols, cfg.MediaSockets.Subprotocol())
	}
	return s
}

// Auth returns the server's authentication.
func (s *Server) Auth() *Auth { return s.auth }

// Sessions returns the sessions of this node.
func (s *Server) Sessions() *Sessions { return s.sessions }

// Install adds the features. Call it once, before Route and before the node joins the cluster. It panics if two modules
// have a method of the same name, or a method has no action.
func (s *Server) Install(f Features) {
	s.features = f
	s.auth.accounts, s.auth.bans, s.auth.invitations = f.Accounts, f.Bans, f.Invitations
	s.auth.codes = f.InviteCodes
	s.auth.storedName, s.sessions.erasing = f.StoredName, f.Erasing
	s.modules = append(s.ownModules(), f.Modules...)
	s.methods = make(map[string]caller.Method)
	for i, m := range s.modules {
		s.hooks = append(s.hooks, &s.modules[i].Hooks)
		for _, method := range m.Methods {
			if _, taken := s.methods[method.Name]; taken {
				panic("signaling: two modules have the method " + method.Name)
			}
			wire.MustHaveRule(method.Action)
			s.methods[method.Name] = method
		}
	}
	s.sessions.hooks = s.hooks
}

// Modules returns everything that the server serves, its own methods first. The caller must not change it.
func (s *Server) Modules() []module.Module { return s.modules }

// Route registers all client endpoints, including the WebSocket.
func (s *Server) Route(mux *http.ServeMux) {
	mux.Handle("GET /v1/signal", s.unlessRefused(s))
	mux.Handle("GET /v1/openrpc.json", specHandler(spec.OpenRPC))
	mux.Handle("GET /v1/openapi.json", specHandler(spec.OpenAPI))
	api := new(caller.Mux)
	for _, m := range s.modules {
		if m.Mount != nil {
			m.Mount(api)
		}
	}
	mux.Handle("/v1/", s.withCORS(s.unlessRefused(caller.WithGuard(s.features.Access, api))))
}

// unlessRefused responds 503 while the cluster refuses this node, which then sees no other node's rooms and users.
func (s *Server) unlessRefused(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if s.cfg.Nodes.IsRefused() {
			wire.WriteError(w, wire.Unavailable("this node cannot join its cluster: its log says why"))
			return
		}
		next.ServeHTTP(w, r)
	})
}

// begin registers in-flight work that Shutdown waits for. It returns false once Shutdown has started. After each
// success, call finish once, when the handshake fails or the connection ends.
func (s *Server) begin() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopping {
		return false
	}
	s.serving++
	return true
}

func (s *Server) finish() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.serving--
	if s.stopping && s.serving == 0 {
		close(s.idle)
	}
}

// serve runs a connection until it ends. Shutdown closes it.
func (s *Server) serve(c *wire.Conn, d *dispatcher) {
	s.mu.Lock()
	if s.stopping {
		c.Close(closeElsewhere)
	}
	s.conns[c] = struct{}{}
	s.mu.Unlock()
	c.Serve(d.serve)
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.conns, c)
}

func (s *Server) connections() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.conns)
}

// Stopping reports whether Shutdown has begun.
func (s *Server) Stopping() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.stopping
}

// Shutdown closes the modules, closes every connection with 1012 and waits until they have ended. It returns ctx's error
// if that ends first. Call it once.
func (s *Server) Shutdown(ctx context.Context) error {
	for _, m := range s.modules {
		if m.Close != nil {
			m.Close()
		}
	}
	s.mu.Lock()
	s.stopping = true
	s.closeMedia()
	for c := range s.conns {
		c.Close(closeElsewhere)
	}
	if s.serving == 0 {
		close(s.idle)
	}
	s.mu.Unlock()

	select {
	case <-s.idle:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("wait for the connections to end: %w", ctx.Err())
	}
}
