// Package signaling is the client-facing endpoint described in docs/protocol. It manages sessions and dispatches
// JSON-RPC methods.
//
// [New] wires the services together. handshake.go accepts a WebSocket, dispatcher.go reads its requests, and the
// handlers are in method_*.go, listed in methods.go. State that outlives a connection is in session.go, sessions.go and
// resume.go.
package signaling

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"

	"hubbub/api/identity"
	"hubbub/api/objects"
	"hubbub/api/online"
	"hubbub/api/spec"
	"hubbub/api/wire"
	"hubbub/cluster"
	"hubbub/internal/clientip"
	"hubbub/internal/quota"
	"hubbub/internal/safehttp"
	"hubbub/internal/storage"
	"hubbub/internal/storage/blob"
	"hubbub/internal/task"
	"hubbub/internal/tracing"
	"hubbub/room/live"
	"hubbub/service/admin/audit"
	"hubbub/service/admin/serverstatus"
	"hubbub/service/chat/conversation"
	"hubbub/service/chat/files"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/chat/push"
	"hubbub/service/chat/translation"
	"hubbub/service/chat/whisper"
	"hubbub/service/integration/bots"
	"hubbub/service/integration/webhook"
	"hubbub/service/media/broadcast"
	"hubbub/service/media/caption/stt"
	"hubbub/service/media/phone"
	"hubbub/service/media/recording"
	"hubbub/service/user/accounts"
	"hubbub/service/user/accounts/oidc"
	"hubbub/service/user/accounts/password"
	"hubbub/service/voice/call"
	"hubbub/service/voice/echotest"
	"hubbub/service/voice/moves"
	"hubbub/service/voice/remotecontrol"
	"hubbub/service/voice/roomcatalog"
	"hubbub/service/voice/soundboard"
	"hubbub/service/voice/voicewhisper"
	"hubbub/sfu"
	"hubbub/sfu/turn"
)

// Subprotocol is the WebSocket subprotocol of this version of the protocol.
const Subprotocol = "hubbub.v1"

// Config is what a Server needs. SFU, Nodes and Logger must be set.
type Config struct {
	SFU   *sfu.SFU
	Nodes *cluster.Nodes // New registers its RPC handlers here
	// Presence, Locator and Calls are shared by all nodes. If nil, calls work only within a node.
	Presence Presence
	Locator  online.Locator
	Calls    call.Store
	// Inbox stores whispers if Storage is nil. With Storage it is optional, and holds whispers of an earlier release
	// that are delivered too.
	Inbox whisper.Inbox

	Keys        []identity.APIKey // of access tokens; none: everyone is a guest
	Audience    []string          // this server's names in the "aud" of access tokens; none: "aud" is not checked
	Guests      bool              // allow clients without a token although there are keys
	ClusterKeys [][]byte          // the first signs resume tokens and all verify them; random if empty
	// AutomaticHosts makes the first participant whose token has no role the room's host. It is implied if there are no
	// keys.
	AutomaticHosts bool
	Origins        []string // allowed in addition to the server's own, see origins.Match. Reload replaces them
	Proxies        clientip.Trusted

	Grace      time.Duration // grace period for resuming a broken connection
	Slots      int           // audio slots of one participant
	VideoSlots int           // video slots of one participant
	RoomLimit  int           // participants of one room
	// RoomQuality is the maximum audio bitrate cap of a room; see live.Config.
	RoomQuality int
	Unlimited   bool // no rate limit, for load tests
	Logger      *slog.Logger
	// ICEServers returns the TURN servers and credentials for a user. It may be nil.
	ICEServers func(user string) []turn.ICEServer
	// Storage persists accounts, rooms and messages. If nil, nothing is persisted.
	Storage *storage.DB
	// Files stores attachments. If nil, uploads are disabled.
	Files blob.Store
	// FileLimits are the upload quotas.
	FileLimits filedb.Limits
	// Address is the web app's public URL, with a trailing slash.
	Address string
	// AllowRequestsTo lists the private hosts exempt from SSRF protection.
	AllowRequestsTo safehttp.Hosts
	// NoPreviews disables link previews.
	NoPreviews bool
	// Translator translates messages. It may be nil.
	Translator *translation.Translator
	// Phone configures phone calls, which need Storage.
	Phone phone.Settings
	// Transcription configures the speech-to-text service for captions and transcripts.
	Transcription stt.Settings
	// Webhooks configures the webhook receivers.
	Webhooks webhook.Settings
	// SignInBy configures the OpenID Connect provider for sign-in.
	SignInBy oidc.Settings
	// AuditRetention is how long the audit log retains entries. 0 turns it off.
	AuditRetention time.Duration
	// Host describes the process, for the admin view.
	Host serverstatus.Host
	// Tracer traces requests. It may be nil.
	Tracer *tracing.Tracer
	// PasswordCost lowers the hashing cost in tests. Leave it zero in production.
	PasswordCost password.Cost
}

// Server is an http.Handler for the WebSockets of clients. Safe for concurrent use.
type Server struct {
	cfg           Config
	sessions      *sessions
	rooms         *live.Rooms
	catalog       *roomcatalog.Rooms
	whispers      *whisper.Whispers
	inbox         *whisper.Database // nil without storage
	calls         *call.Calls
	moves         *moves.Moves
	echoes        *echotest.Echoes
	voiceWhispers *voicewhisper.Service
	posts         *conversation.Service // nil without storage
	people        *accounts.Service     // nil without storage
	bots          *bots.Bots            // nil without storage
	notices       *push.Notifier        // nil without storage
	attached      *filedb.Store         // nil if uploads are disabled
	files         *files.Files          // serves attached over HTTP
	hooks         *webhook.Hooks        // nil without webhooks
	methods       map[string]method     // by name
	dbQueue       *quota.FairQueue      // fair queue for database requests
	metrics       *metrics
	log           *slog.Logger
	upgrader      websocket.Upgrader
	connLimiter   *connLimiter
	preJoinRate   *quota.NetworkLimiter // rate limit for pre-join info
	httpLimits    *httpLimits           // limits for methods called over HTTP

	recordings *recording.Recordings
	sounds     *soundboard.Sounds
	community
	speechToText
	broadcasts *broadcast.Service
	phone      *phone.Service

	admin      *serverstatus.Service // nil without storage
	audit      *audit.Log
	auditRules map[string][]auditRule

	// untrustedProxy logs an untrusted proxy only once.
	untrustedProxy sync.Once
	refusedOrigins refusedOrigins
	origins        atomic.Pointer[[]string] // see Config

	ctx    context.Context // canceled by Shutdown
	cancel context.CancelFunc
	tasks  *task.Group
	guard  *task.Guard // for panics in the work for clients and rooms

	draining atomic.Bool // no new sessions

	mu       sync.Mutex
	conns    map[*wire.Conn]struct{}
	serving  int // pending handshakes plus open connections
	stopping bool
	idle     chan struct{} // closed when stopping and serving is 0
}

// New creates a Server. Stop it with [Server.Shutdown].
func New(cfg Config) *Server {
	ctx, cancel := context.WithCancel(context.Background())
	s := &Server{
		cfg: cfg, log: cfg.Logger, connLimiter: newConnLimiter(), preJoinRate: quota.NewNetworkLimiter(time.Second/preJoinPerSecond, preJoinBurst), httpLimits: newHTTPLimits(), ctx: ctx, cancel: cancel,
		methods: make(map[string]method), dbQueue: quota.NewFairQueue(max(4, 2*runtime.GOMAXPROCS(0)), maxDBQueue), conns: make(map[*wire.Conn]struct{}), idle: make(chan struct{}),
	}
	s.origins.Store(&cfg.Origins)
	tokens := identity.New(cfg.Keys, cfg.Guests, cfg.ClusterKeys)
	tokens.Accept(cfg.Keys, cfg.Audience)
	s.metrics = newMetrics(s)
	s.guard = task.NewGuard(cfg.Logger, s.metrics.panics)
	s.tasks = task.NewGroup(s.guard)
	s.audit, s.auditRules = audit.New(ctx, audit.Config{DB: cfg.Storage, Retention: cfg.AuditRetention, Tasks: s.tasks, Log: cfg.Logger}), auditRules()
	hub := online.NewHub(ctx, online.Config{
		Nodes: cfg.Nodes, Locator: cfg.Locator, In: func(room string) []*online.Client { return s.sessions.clientsIn(room) }, Tasks: s.tasks, Lost: s.metrics.droppedEvents, Log: cfg.Logger,
	})
	s.sessions = newSessions(s, tokens, hub)
	s.addRules(hub)
	s.hooks = webhook.New(webhook.Config{
		Settings: cfg.Webhooks, Storage: cfg.Storage, Nodes: cfg.Nodes, Grace: cfg.Grace, Guard: s.guard, Metrics: s.metrics, Log: cfg.Logger,
	})
	var eventSink live.EventSink
	if s.hooks != nil {
		eventSink = s.hooks
	}
	s.addCaptions()
	s.rooms = live.New(ctx, live.Config{
		Restriction: s.restrictionOf, Blocks: s.privacy.BlockedIDs,
		Policy: s.policyOf,
		Nodes:  cfg.Nodes, SFU: cfg.SFU, Slots: cfg.Slots, VideoSlots: cfg.VideoSlots, Limit: cfg.RoomLimit, Quality: cfg.RoomQuality,
		Grace: cfg.Grace, Guests: len(cfg.Keys) == 0 || cfg.AutomaticHosts, Encoder: objects.Encoder{}, Left: s.sessions.leftRoom, EventSink: eventSink,
		Transcriber:   s.captions.Transcriber(),
		Recorder:      func() live.Recorder { return s.recordings },
		MediaTimeouts: s.metrics.unreached, Tasks: s.tasks, Guard: s.guard, Log: cfg.Logger,
	})
	s.catalog = roomcatalog.New(ctx, roomcatalog.Config{
		Nodes: cfg.Nodes, Storage: cfg.Storage, Occupancy: s.rooms, Moderation: s.rooms, Seats: roomcatalog.SeatsOf(s.rooms.Seats), Quality: cfg.RoomQuality, Tasks: s.tasks, Log: cfg.Logger,
		Identify: viewerOf, Records: s.records, Groups: s.groups,
		Sweep: func() { s.posts.Store().Sweep() },
	})
	inbox, earlier := cfg.Inbox, whisper.Inbox(nil)
	if cfg.Storage != nil {
		s.inbox = whisper.NewDatabase(cfg.Storage, whisper.DefaultLimits(), time.Now)
		inbox, earlier = s.inbox, cfg.Inbox
	}
	s.whispers = whisper.New(ctx, whisper.Config{
		Nodes: cfg.Nodes, Inbox: inbox, Legacy: earlier, Hub: hub, ProcessOf: s.rooms.NodeOf,
		DeviceOf: func(c *online.Client) *whisper.Device { return sessionOf(c.Seat).whispers },
		Tasks:    s.tasks, Counts: s.metrics.whispers, Log: cfg.Logger,
	})
	s.calls = call.New(ctx, call.Config{
		Hub: hub, Store: cfg.Calls, Grace: cfg.Grace, Clear: s.sessions.clear,
		Tasks: s.tasks, Counts: s.metrics.calls, Log: cfg.Logger, Finished: s.callFinished,
		Changed: s.callChanged, Reachable: s.reachable,
	})
	s.moves = s.newMoves()
	s.voiceWhispers = voicewhisper.New(ctx, voicewhisper.Config{Hub: hub, Join: s.rooms.Join, Observe: s.rooms.Observe, Mode: s.catalog.Asides, HasBlocked: s.privacy.HasBlocked, Tasks: s.tasks})
	if cfg.Storage != nil {
		s.attached = s.openFiles()
	}
	sounds := soundboard.Config{Hub: hub, Rooms: s.catalog, Access: s.catalog, DB: cfg.Storage, HasBlocked: s.privacy.HasBlocked}
	if s.attached != nil {
		sounds.Uploads = s.attached
	}
	s.sounds = soundboard.New(sounds)
	if cfg.Storage != nil {
		s.addStored()
	}
	s.addTranscripts()
	s.recordings = recording.New(ctx, recording.Config{
		Transcripts: s.transcripts,
		DB:          cfg.Storage, Files: s.attached, Live: s.rooms, Rooms: s.catalog, Posts: s.posts, Lost: s.metrics.unrecorded, Tasks: s.tasks, Log: cfg.Logger,
	})
	s.broadcasts = s.newBroadcasts()
	s.echoes = echotest.New(ctx, echotest.Config{SFU: cfg.SFU, Tasks: s.tasks})
	s.addControls(hub)
	s.phone = s.newPhone(hub)
	for _, topic := range s.topics(cfg.Storage != nil, cfg.Translator != nil) {
		s.add(topic.Methods...)
	}
	s.hooks.Start(s.rooms, s.calls)
	s.upgrader = newUpgrader(s.allowsOrigin)
	return s
}

// Route registers all client endpoints, including the WebSocket.
func (s *Server) Route(mux *http.ServeMux) {
	mux.Handle("GET /v1/signal", s)
	mux.Handle("GET /v1/openrpc.json", specHandler(spec.OpenRPC))
	mux.Handle("GET /v1/openapi.json", specHandler(spec.OpenAPI))
	api := http.NewServeMux()
	api.Handle("POST "+rpcPath, s.RPC())
	api.Handle(remotecontrol.Pattern, s.remote)
	api.Handle("GET /v1/door", s.PreJoin())
	api.Handle("GET /v1/rooms", s.Lobby())
	api.Handle(FilesPath, s.Files())
	api.Handle(FilesPath+"/", s.Files())
	s.broadcasts.Route(api)
	api.Handle("/v1/", s.AccountsHandler())
	mux.Handle("/v1/", s.withCORS(api))
}

// Rooms returns the rooms of this node. cluster.Nodes is started with them.
func (s *Server) Rooms() *live.Rooms { return s.rooms }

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

// Shutdown closes every connection with 1012, waits until they have ended, and frees the rooms. It
// returns ctx's error if that ends first. Call it once.
func (s *Server) Shutdown(ctx context.Context) error {
	s.broadcasts.Close()
	s.phone.Close()
	s.mu.Lock()
	s.stopping = true
	for c := range s.conns {
		c.Close(closeElsewhere)
	}
	if s.serving == 0 {
		close(s.idle)
	}
	s.mu.Unlock()

	var err error
	select {
	case <-s.idle:
	case <-ctx.Done():
		err = fmt.Errorf("wait for the connections to end: %w", ctx.Err())
	}
	s.cancel()
	s.tasks.Wait()
	s.hooks.Shutdown(ctx, s.cfg.Nodes.IsStandalone() || !s.hasDrainTarget())
	s.rooms.Close()
	return err
}
