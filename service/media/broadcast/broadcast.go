// Package broadcast connects rooms to standard streaming software: WHIP ingest (whip.go), and WHEP (whep.go) and Ogg
// Opus over HTTP (listen.go) for the room's mix.
//
// A WHIP stream is a participant (stream.go). Players are not: a node mixes a room once for all of them (station.go),
// and the room only counts them. Hosts see and remove those with an access token (listeners.go). Requests are
// authorized by such a token, or by a stream key or listen link that a host has created (keys.go), and are authorized
// again for as long as they last (access.go). A browser that opens the listen link gets a page (page.go), which follows
// the room's status (events.go) and its captions (captions.go).
package broadcast

import (
	"context"
	"log/slog"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"hubbub/api/caller"
	"hubbub/api/grants"
	"hubbub/api/identity"
	"hubbub/cluster/rpc"
	"hubbub/internal/accesslog"
	"hubbub/internal/quota"
	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/room"
	"hubbub/sfu"
	"hubbub/sfu/turn"
)

// Limits per node. An address or user may hold as many as remain free; see quota.Pool.
const (
	maxStreams   = 64
	maxListeners = 4000 // WHEP and HTTP together
	maxMixes     = 32
	// Open listen pages, playing or not, and their rooms.
	maxSubscribers  = 8000
	maxWatchedRooms = 512
	// The rate limit of an address.
	requestsPerSecond = 10
	requestBurst      = 200
)

// Config configures a Service. Only DB and Page may be nil.
type Config struct {
	// SeatOf returns the same seat with the methods of [Seat].
	SeatOf func(caller.Seat) Seat

	Nodes   rpc.Peers
	Rooms   Rooms
	State   RoomState
	Catalog Catalog
	Access  Access
	Grants  *grants.Table
	DB      *storage.DB
	// Page serves the listen page. Without it, browsers get the stream.
	Page http.Handler
	// NewAudience returns an empty set of WHEP viewers, which the caller must end with Show(nil). It does not block.
	NewAudience func() *sfu.Audience
	// Transcribes is set if the server has a speech-to-text service.
	Transcribes bool
	// ConvertCaption returns the JSON that listeners get for a caption's frame, or nil. It does not block.
	ConvertCaption func(frame []byte, named bool) []byte
	// Authenticate returns the user of an access token or device token. network is charged for the lookup.
	Authenticate func(ctx context.Context, token string, network netip.Prefix) (identity.Identity, error)
	// CheckBan returns an error for a user who is banned from the server.
	CheckBan func(identity.Identity) error
	// JoinRequest returns how a user would join a room.
	JoinRequest func(name string, who identity.Identity, network netip.Prefix) room.JoinRequest
	// Client returns a request's source address, and Network the network whose quotas it counts against.
	Client     func(*http.Request) netip.Addr
	Network    func(*http.Request) netip.Prefix
	ICEServers func(user string) []turn.ICEServer
	Tasks      *task.Group
	Log        *slog.Logger
}

// Service serves the streams and players of this node. It is safe for concurrent use.
type Service struct {
	cfg     Config
	ctx     context.Context // ends with Close
	cancel  context.CancelFunc
	keys    *keyStore
	journal *accesslog.Logger

	dismissed dismissals
	suspended atomic.Pointer[map[string]string] // the secrets of suspended listen links, by room

	requests                  *quota.NetworkLimiter
	firstReaders              *quota.Limiter[roomNetwork]
	streams, listeners, mixes *quota.Pool
	subscribers, watchedRooms *quota.Pool
	running                   sync.WaitGroup // sessions; added to under mu

	mu       sync.Mutex
	sessions map[string]*session    // by ID
	stations map[string]*station    // by room
	feeds    map[string]*statusFeed // by room
}

// New starts a Service that runs until Close. Call it before cfg.Nodes starts.
func New(ctx context.Context, cfg Config) *Service {
	s := &Service{
		cfg:          cfg,
		journal:      accesslog.New(cfg.Log),
		requests:     quota.NewNetworkLimiter(time.Second/requestsPerSecond, requestBurst),
		firstReaders: quota.NewLimiter[roomNetwork](readInterval, readBurst),
		streams:      quota.NewPool(maxStreams),
		listeners:    quota.NewPool(maxListeners),
		mixes:        quota.NewPool(maxMixes),
		subscribers:  quota.NewPool(maxSubscribers),
		watchedRooms: quota.NewPool(maxWatchedRooms),
		feeds:        make(map[string]*statusFeed),
		sessions:     make(map[string]*session),
		stations:     make(map[string]*station),
	}
	s.ctx, s.cancel = context.WithCancel(ctx)
	s.suspended.Store(new(map[string]string))
	s.keys = newKeyStore(s.ctx, &s.cfg)
	rpc.Handle(cfg.Nodes, kindSession, s.serveSession)
	rpc.Handle(cfg.Nodes, kindListeners, s.serveListeners)
	rpc.Handle(cfg.Nodes, kindRemoveListeners, s.serveRemoval)
	rpc.Handle(cfg.Nodes, kindUnmute, s.serveUnmute)
	rpc.Handle(cfg.Nodes, kindHealth, s.serveHealth)
	cfg.Tasks.Loop(s.ctx, func() { task.Every(s.ctx, recheckInterval, s.checkLinks) })
	return s
}

// Close ends all streams and players, so that they reconnect to another node, and refuses new ones. It waits until the
// streams have left their rooms, and is idempotent.
func (s *Service) Close() {
	s.mu.Lock()
	s.cancel()
	s.mu.Unlock()
	s.running.Wait()
}

// stationOf returns a room's station on this node, or nil.
func (s *Service) stationOf(name string) *station {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.stations[name]
}

// Waiting returns the status of a room without participants: its link, and the players that wait on this node.
func (s *Service) Waiting(name string) room.BroadcastStatus {
	status, _ := s.ListenLink(name)
	s.mu.Lock()
	defer s.mu.Unlock()
	if st := s.stations[name]; st != nil {
		status.Listeners = st.listeners()
	}
	return status
}

// Usage counts a node's streams, players and mixed rooms.
type Usage struct{ Streams, Listeners, Mixes int }

// Unsaved counts the revocations of stream keys and listen links that wait for the database.
func (s *Service) Unsaved() int { return len(s.keys.stored.Unsaved()) }

// Usage returns this node's current usage.
func (s *Service) Usage() Usage { return Usage{s.streams.Used(), s.listeners.Used(), s.mixes.Used()} }
