package signaling

import (
	"net/http"
	"strconv"
	"time"

	"github.com/gorilla/websocket"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"hubbub/api/wire"
	"hubbub/service/voice/call"
)

// RoomView is a room as operators see it.
type RoomView struct {
	Owner        string `json:"owner"`
	Epoch        uint64 `json:"epoch"`
	Participants int    `json:"participants"`
}

// Member describes a cluster node for operators.
type Member struct {
	Name  string `json:"name"`
	Boot  string `json:"boot"`
	Addr  string `json:"addr"`
	State string `json:"state"` // "alive", or "leaving" while it drains
}

// LinkView is this node's connection to another one as operators see it.
type LinkView struct {
	Node    string    `json:"node"`
	RTT     float64   `json:"rttMs"` // smoothed
	Loss    float64   `json:"loss"`  // of the datagrams that came, 0 to 1
	Streams int       `json:"streams"`
	Since   time.Time `json:"since"`
}

// ClusterView is the service as a node sees it.
type ClusterView struct {
	Node    string              `json:"node"`
	Members []Member            `json:"members"`
	Rooms   map[string]RoomView `json:"rooms"`
	Links   []LinkView          `json:"links"`
}

// ClusterView serves what this node knows of the cluster, as JSON. A node without others describes
// itself as self.
func (s *Server) ClusterView(self Member) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		view := ClusterView{Node: s.cfg.Nodes.Self().Name, Rooms: map[string]RoomView{}, Links: []LinkView{}}
		if s.cfg.Nodes.IsStandalone() {
			alone := self // requests run in parallel
			alone.Name, alone.Boot, alone.State = s.cfg.Nodes.Self().Name, s.cfg.Nodes.Self().Boot, memberState(s.Draining())
			view.Members = []Member{alone}
			for name, n := range s.rooms.List(r.Context()) {
				view.Rooms[name] = RoomView{Owner: s.cfg.Nodes.Self().Name, Epoch: 1, Participants: n}
			}
		} else {
			s.viewCluster(r, &view)
		}
		wire.WriteJSON(w, http.StatusOK, view)
	})
}

func memberState(draining bool) string {
	if draining {
		return "leaving"
	}
	return "alive"
}

func (s *Server) viewCluster(r *http.Request, view *ClusterView) {
	for _, n := range s.cfg.Nodes.Members.Alive() {
		view.Members = append(view.Members, Member{
			Name: n.Name, Boot: n.Boot, Addr: n.Addr.String(), State: memberState(n.Draining),
		})
	}
	participants := s.rooms.List(r.Context())
	for _, claim := range s.cfg.Nodes.Directory.Claims() {
		view.Rooms[claim.Room] = RoomView{Owner: claim.Owner.Name, Epoch: claim.Epoch, Participants: participants[claim.Room]}
	}
	for _, l := range s.cfg.Nodes.Links.Status() {
		view.Links = append(view.Links, LinkView{
			Node: l.Peer.Name, RTT: float64(l.RTT.Microseconds()) / 1000, Loss: l.Loss, Streams: l.Streams, Since: l.Since,
		})
	}
}

// Webhooks lets operators inspect, retry or drop pending webhook deliveries.
func (s *Server) Webhooks() http.Handler { return s.hooks.AdminHandler() }

// metrics holds the signaling metrics. Labels have low cardinality: never a room or user name.
type metrics struct {
	*prometheus.Registry // has all metrics, also those without a field below

	requests      *prometheus.CounterVec
	failures      *prometheus.CounterVec
	closes        *prometheus.CounterVec
	handshakes    *prometheus.CounterVec
	whispers      *prometheus.CounterVec
	calls         *prometheus.CounterVec
	panics        prometheus.Counter
	unreached     prometheus.Counter
	unrecorded    prometheus.Counter
	droppedEvents prometheus.Counter
	pushes        *prometheus.CounterVec
	refusedFiles  *prometheus.CounterVec
	joinDurations prometheus.Histogram

	refusedSignIns prometheus.Counter
}

// measure registers a gauge that is evaluated at scrape time.
func measure(in prometheus.Registerer, name, help string, value func() float64) {
	promauto.With(in).NewGaugeFunc(prometheus.GaugeOpts{Namespace: "hubbub", Name: name, Help: help}, value)
}

func newMetrics(s *Server) *metrics {
	const namespace, subsystem = "hubbub", "signaling"
	registry := prometheus.NewRegistry()
	in := promauto.With(registry)
	counter := func(name, help, label string) *prometheus.CounterVec {
		return in.NewCounterVec(prometheus.CounterOpts{
			Namespace: namespace, Subsystem: subsystem, Name: name, Help: help,
		}, []string{label})
	}
	gauge := func(name, help string, value func() int) {
		measure(registry, name, help, func() float64 { return float64(value()) })
	}
	gauge("connections", "Open WebSocket connections.", s.connections)
	gauge("sessions", "Sessions, including those in their grace period.", func() int { return s.sessions.registry.size() })
	gauge("ringing_calls", "Ringing calls of this node's users.", func() int { return s.calls.Count(call.Ringing) })
	gauge("accepted_calls", "Accepted calls of this node's users.", func() int { return s.calls.Count(call.Accepted) })
	gauge("rooms", "Rooms that have a participant.", func() int { return s.rooms.Len() })
	gauge("participants", "Participants of all rooms.", s.Participants)
	measure(registry, "draining", "1 while the node is draining before shutdown.", func() float64 {
		if s.Draining() {
			return 1
		}
		return 0
	})
	return &metrics{
		Registry:   registry,
		requests:   counter("messages_total", "Requests and notifications received, by method.", "method"),
		failures:   counter("errors_total", "Requests answered with an error, by its reason.", "reason"),
		closes:     counter("closes_total", "Closed WebSockets by close code; 0 means a broken connection.", "code"),
		handshakes: counter("refused_handshakes_total", "Rejected WebSocket handshakes, by reason.", "reason"),
		whispers:   counter("whispers_total", "Whispers sent, by status.", "status"),
		calls:      counter("calls_total", "Call state transitions made by this node, by new state.", "state"),
		panics: in.NewCounter(prometheus.CounterOpts{
			Namespace: namespace, Subsystem: subsystem, Name: "panics_total",
			Help: "Panics recovered while serving a client or room. Each is a bug; the log has its stack.",
		}),
		refusedFiles: counter("refused_files_total", "Rejected uploads, by reason.", "reason"),
		pushes:       counter("pushes_total", "Web Push delivery attempts, by result.", "result"),
		droppedEvents: in.NewCounter(prometheus.CounterOpts{
			Namespace: namespace, Name: "lost_news_total",
			Help: "Events dropped because an event queue was full.",
		}),
		unrecorded: in.NewCounter(prometheus.CounterOpts{
			Namespace: namespace, Name: "lost_recorded_packets_total",
			Help: "Audio packets missing from recordings because the database was unavailable or slow.",
		}),
		unreached: in.NewCounter(prometheus.CounterOpts{
			Namespace: namespace, Name: "unreached_participants_total",
			Help: "Participants whose media never connected, for example because of a firewall.",
		}),
		refusedSignIns: in.NewCounter(prometheus.CounterOpts{
			Namespace: namespace, Subsystem: subsystem, Name: "refused_sign_ins_total",
			Help: "Rejected sign-in attempts, for example with a wrong password.",
		}),
		joinDurations: in.NewHistogram(prometheus.HistogramOpts{
			Namespace: namespace, Subsystem: subsystem, Name: "join_duration_seconds",
			Help:    "Time from a join request to its response.",
			Buckets: prometheus.ExponentialBuckets(0.0005, 2, 12),
		}),
	}
}

// Describe is part of prometheus.Collector.
func (s *Server) Describe(ch chan<- *prometheus.Desc) { s.metrics.Describe(ch) }

// Collect is part of prometheus.Collector.
func (s *Server) Collect(ch chan<- prometheus.Metric) { s.metrics.Collect(ch) }

func (m *metrics) received(method string)    { m.requests.WithLabelValues(method).Inc() }
func (m *metrics) failed(e *wire.Error)      { m.failures.WithLabelValues(e.Data.Reason).Inc() }
func (m *metrics) refused(reason string)     { m.handshakes.WithLabelValues(reason).Inc() }
func (m *metrics) joined(took time.Duration) { m.joinDurations.Observe(took.Seconds()) }

// closed counts the end of a WebSocket by its close code: the server's if it sent one, otherwise
// the client's. A client may send any code, so all unusual ones count as one.
func (m *metrics) closed(status wire.Status, err error) {
	label := strconv.Itoa(status.Code)
	if status.Code == 0 {
		switch {
		case websocket.IsCloseError(err, websocket.CloseNormalClosure, websocket.CloseGoingAway):
			label = strconv.Itoa(err.(*websocket.CloseError).Code) //nolint:errorlint // IsCloseError asserts the same
		case err != nil && !websocket.IsUnexpectedCloseError(err):
		default:
			label = "other"
		}
	}
	m.closes.WithLabelValues(label).Inc()
}

// Participants counts the participants of all rooms who are connected to this node.
func (s *Server) Participants() int { return s.rooms.Participants() }
