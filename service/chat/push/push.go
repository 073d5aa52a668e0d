// Package push notifies offline users of messages and calls by Web Push. The queue is in the database, so it survives
// node failures.
//
// A message's push is delayed by 3 s, so that reading it on one device cancels it on the others. Any node may claim due
// pushes with a one-minute lease, and checks that they are still needed. Pushes whose lease expires are due again. The
// service worker fetches the content from the server.
package push

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"sync/atomic"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"github.com/prometheus/client_golang/prometheus"

	"hubbub/cluster/rpc"
	"hubbub/internal/quota"
	"hubbub/internal/safehttp"
	"hubbub/internal/storage"
	"hubbub/internal/task"
	"hubbub/service/chat/push/pushdb"
	"hubbub/service/chat/push/webpush"
	"hubbub/service/user/accounts/accountdb"
)

// Config configures a Notifier. All fields except Allowed are required.
type Config struct {
	DB            *storage.DB
	Nodes         rpc.Peers
	Conversations Conversations
	Calls         Calls
	Rings         Rings
	Privacy       Privacy
	// Address is the configured public URL of the web app, if any.
	Address string
	// Allowed lists push services that are exempt from SSRF protection.
	Allowed safehttp.Hosts
	Tasks   *task.Group
	Counts  *prometheus.CounterVec // pushes by result
	Log     *slog.Logger
}

const (
	// pushDelay gives the user time to read a message before it is pushed.
	pushDelay = 3 * time.Second
	// messageTTL and dismissalTTL limit how long a push is retried.
	messageTTL   = 24 * time.Hour
	dismissalTTL = time.Hour
	// maxEvents is the event queue's capacity. The oldest event is evicted.
	maxEvents = 10_000
	// cacheSize limits the push services and callers whose last event is tracked.
	cacheSize = 10_000
)

// Rate limits per network.
const (
	// Bursts are large because many users behind one address may reconnect together. Guests can change identity for
	// each message, so their messages have a separate limit.
	changesPerSecond     = 20
	changesBurst         = 1000
	unsolicitedPerSecond = 1
	unsolicitedBurst     = 60
)

// Notifier sends Web Push notifications. It is safe for concurrent use.
type Notifier struct {
	Config

	ctx          context.Context
	store        *pushdb.Store
	signer       atomic.Pointer[webpush.Signer] // nil until the key is loaded
	origin       atomic.Pointer[string]         // a client's public origin; nil until one is seen
	lastAccepted *lru.Cache[string, time.Time]  // last accepted push, by service
	lastRejected *lru.Cache[string, time.Time]  // last logged rejection, by service
	options      safehttp.Options
	client       *http.Client
	events       chan event
	wake         chan struct{} // signaled when a push may be due
	permits      *quota.Pool   // for in-flight requests
	devices      *quota.Limiter[string]
	hosts        *quota.Limiter[string]
	suppressed   *lru.Cache[[2]string, time.Time] // calls suppressed by quiet hours, by caller and callee
	changes      *quota.NetworkLimiter            // limits settings changes
	unsolicited  *quota.NetworkLimiter            // limits calls and guest messages
}

// New starts a Notifier that runs until ctx is done.
func New(ctx context.Context, cfg Config) *Notifier {
	n := &Notifier{
		Config: cfg,
		ctx:    ctx,
		store:  pushdb.New(cfg.DB),
		options: safehttp.Options{
			Timeout:  sendTimeout,
			MaxBytes: maxResponseBytes,
			OnlyTLS:  true,
			Allowed:  cfg.Allowed,
		},
		changes:     quota.NewNetworkLimiter(time.Second/changesPerSecond, changesBurst),
		unsolicited: quota.NewNetworkLimiter(time.Second/unsolicitedPerSecond, unsolicitedBurst),
		devices:     quota.NewLimiter[string](deviceEvery, deviceBurst),
		hosts:       quota.NewLimiter[string](hostEvery, hostBurst),
		events:      make(chan event, maxEvents),
		wake:        make(chan struct{}, 1),
		permits:     quota.NewPool(maxSending),
	}
	n.client = safehttp.NewClient(n.options)
	n.lastAccepted, _ = lru.New[string, time.Time](cacheSize) // fails only for sizes below 1
	n.lastRejected, _ = lru.New[string, time.Time](cacheSize)
	n.suppressed, _ = lru.New[[2]string, time.Time](cacheSize)
	rpc.Handle(n.Nodes, kindViewing, n.serveViewing)
	n.Tasks.Loop(n.ctx, n.write)
	n.Tasks.Loop(n.ctx, n.send)
	return n
}

// contact returns the VAPID contact URL.
func (n *Notifier) contact() string {
	if webpush.IsContact(n.Address) {
		return n.Address
	}
	// Behind a proxy, client origins may be the only source of the public URL.
	if page := n.origin.Load(); page != nil {
		return *page
	}
	return webpush.FallbackContact
}

// pushKey is the setting that stores the VAPID key.
const pushKey accountdb.Setting = "push key"

// loadSigner returns the VAPID signer. The first node generates the key and all nodes share it.
func (n *Notifier) loadSigner(ctx context.Context) (*webpush.Signer, error) {
	if s := n.signer.Load(); s != nil {
		return s, nil
	}
	key, err := webpush.NewKey()
	if err != nil {
		return nil, err
	}
	if key, err = accountdb.New(n.DB).SetOnce(ctx, pushKey, key); err != nil {
		return nil, err
	}
	s, err := webpush.NewSigner(key)
	if err != nil {
		return nil, fmt.Errorf("load stored VAPID key: %w", err)
	}
	n.signer.Store(s)
	return s, nil
}
