// Package webhook delivers room, message and call events according to Standard Webhooks 1.0.0
// (github.com/standard-webhooks/standard-webhooks).
//
// Events are first persisted by package webhookdb. A message's event is written in the transaction that stores the
// message. Room events are buffered in memory by the owner node (notes.go). Each node runs one delivery loop per
// receiver, which sends in commit order (send.go). order.go puts the two sources of a room's events in causal order.
package webhook

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"hubbub/cluster/rpc"
	"hubbub/internal/storage"
	"hubbub/internal/storage/behind"
	"hubbub/internal/task"
	"hubbub/service/integration/webhook/webhookdb"
)

// Settings is the operator's configuration.
type Settings struct {
	Receivers []Receiver
	// Memory holds the queue on servers without a database. It is lost on exit.
	Memory *storage.DB
	// Transport is for tests on virtual time. Servers leave it empty.
	Transport http.RoundTripper
}

// Config configures Hooks. All fields except those of Settings are required.
type Config struct {
	Settings

	Storage *storage.DB // nil: Memory is used
	Nodes   rpc.Peers
	Grace   time.Duration // reconnect grace period
	Queues  *behind.Set
	Guard   *task.Guard
	Metrics prometheus.Registerer
	Log     *slog.Logger
}

const (
	// eventTTL is how long an event is retried.
	eventTTL = 24 * time.Hour
	// maxWaiting limits a receiver's backlog. The oldest event is evicted.
	maxWaiting = 100_000
	// maintenanceInterval is how often maintain runs.
	maintenanceInterval = 10 * time.Second
)

// Hooks delivers events to receivers. It is safe for concurrent use.
type Hooks struct {
	Config

	ctx       context.Context // ends with Shutdown
	cancel    context.CancelFunc
	tasks     *task.Group
	counts    *prometheus.CounterVec
	store     *webhookdb.Store
	self      string
	notes     *behind.Queue[*note]
	closed    atomic.Bool // Shutdown has begun, and later notes are ignored
	receivers []*receiver
	rooms     Rooms
	calls     Calls

	ordersMessages bool
	reportsChanges bool            // see wantsParticipantChanges
	missingCalls   map[string]bool // ids not found in the last run of maintain, its only user

	mu      sync.Mutex
	gone    map[string]string // URLs of disabled receivers, by name
	waiting map[string]int    // last backlog count, by receiver
	missed  map[webhookdb.Owned]time.Time
}

// New returns the hooks of a node. A node without receivers needs none. Call [Hooks.Start] next, and [Hooks.Shutdown]
// at the end.
func New(cfg Config) *Hooks {
	db := cfg.Storage
	if db == nil {
		db = cfg.Memory
	}
	ctx, cancel := context.WithCancel(context.Background())
	h := &Hooks{
		Config:         cfg,
		ctx:            ctx,
		cancel:         cancel,
		tasks:          task.NewGroup(cfg.Guard),
		store:          webhookdb.New(db),
		self:           cfg.Nodes.Self().String(),
		missed:         make(map[webhookdb.Owned]time.Time),
		ordersMessages: slices.ContainsFunc(cfg.Receivers, wantsMessagesAndPresence),
	}
	h.notes = h.newNoteQueue(db)
	metrics := promauto.With(cfg.Metrics)
	h.counts = metrics.NewCounterVec(prometheus.CounterOpts{
		Namespace: "hubbub",
		Name:      "webhook_events_total",
		Help:      "Webhook events by result: taken (delivered), retried, gone (410 response) or lost (expired after a day, or evicted).",
	}, []string{"receiver", "result"})
	for _, r := range cfg.Receivers {
		h.receivers = append(h.receivers, newReceiver(h, r))
		for _, result := range []string{"taken", "retried", "gone", "lost"} {
			h.counts.WithLabelValues(r.Name, result) // increase() misses the first sample of a new series
		}
		metrics.NewGaugeFunc(prometheus.GaugeOpts{
			Namespace:   "hubbub",
			Name:        "webhook_receiver_gone",
			Help:        "1 while a webhook receiver is disabled because it responded with 410 Gone.",
			ConstLabels: prometheus.Labels{"receiver": r.Name},
		}, func() float64 {
			if h.isGone(r) {
				return 1
			}
			return 0
		})
		metrics.NewGaugeFunc(prometheus.GaugeOpts{
			Namespace: "hubbub", Name: "webhook_events_waiting", Help: "Webhook events waiting for delivery.",
			ConstLabels: prometheus.Labels{"receiver": r.Name},
		}, func() float64 { return float64(h.waitingFor(r.Name)) })
	}
	h.reportsChanges = h.wantsParticipantChanges()
	return h
}

// Start begins to queue and deliver the events of these rooms and calls. It must be called before
// the cluster starts.
func (h *Hooks) Start(rooms Rooms, calls Calls) {
	h.rooms, h.calls = rooms, calls
	rpc.Handle(h.Nodes, kindSync, h.serveSync)
	h.tasks.Loop(h.ctx, func() { h.notes.Run(h.ctx) })
}

func (h *Hooks) startSending() {
	h.tasks.Loop(h.ctx, func() {
		h.maintain()
		task.Every(h.ctx, maintenanceInterval, h.maintain)
	})
	for _, r := range h.receivers {
		h.tasks.Loop(h.ctx, r.run)
	}
}

// isShared reports whether the queue is in the cluster's shared database.
func (h *Hooks) isShared() bool { return h.Storage != nil }

// isAlone reports whether no other process can be using the database.
func (h *Hooks) isAlone() bool { return h.Nodes.IsStandalone() || !h.isShared() }

// maintain drops expired and excess events, and ends orphaned rooms and calls.
func (h *Hooks) maintain() {
	names := make([]string, len(h.receivers))
	for i, r := range h.receivers {
		names[i] = r.Name
	}
	lost, err := h.store.Sweep(h.ctx, time.Now(), webhookdb.Limits{TTL: eventTTL, Waiting: maxWaiting}, names)
	for name, n := range lost {
		h.countLost(name, n)
	}
	notes, callsErr := h.endedCalls()
	err = errors.Join(err, callsErr, h.loadGone(), h.loadWaiting())
	if !h.isAlone() { // else resume has done it
		left, roomsErr := h.orphanedRooms()
		notes, err = append(notes, left...), errors.Join(err, roomsErr)
	}
	for _, n := range notes {
		h.enqueue(n)
	}
	if err != nil && h.ctx.Err() == nil {
		h.Log.Debug("webhook maintenance failed", "err", err) // an unavailable database is logged elsewhere
	}
}

func (h *Hooks) loadGone() error {
	gone, err := h.store.AllGone(h.ctx)
	if err == nil {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.gone = gone
	}
	return err
}

func (h *Hooks) loadWaiting() error {
	waiting, err := h.store.Count(h.ctx)
	if err == nil {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.waiting = waiting
	}
	return err
}

// countLost counts and logs dropped events.
func (h *Hooks) countLost(receiver string, events int) {
	h.counts.WithLabelValues(receiver, "lost").Add(float64(events))
	h.Log.Warn("dropped webhook events: expired or backlog full", "receiver", receiver, "events", events)
}

// waitingFor returns a receiver's backlog size as of the last maintenance.
func (h *Hooks) waitingFor(receiver string) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.waiting[receiver]
}

// isGone reports whether a receiver is disabled by a 410.
func (h *Hooks) isGone(r Receiver) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	url, gone := h.gone[r.Name]
	return gone && url == r.URL
}

// wants reports whether any receiver subscribes to kind.
func (h *Hooks) wants(kind string) bool {
	return slices.ContainsFunc(h.receivers, func(r *receiver) bool { return r.wants(kind) })
}

// Wake has the delivery loops look for new events. It does not block.
func (h *Hooks) Wake() {
	for _, r := range h.receivers {
		task.Wake(r.wake)
	}
}
