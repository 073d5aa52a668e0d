package signaling

import (
	"strconv"
	"time"

	"github.com/gorilla/websocket"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"hubbub/api/wire"
)

// metrics holds the signaling metrics. Labels have low cardinality: never a room or user name.
type metrics struct {
	requests      *prometheus.CounterVec
	failures      *prometheus.CounterVec
	closes        *prometheus.CounterVec
	handshakes    *prometheus.CounterVec
	joinDurations prometheus.Histogram
}

func newMetrics(s *Server) *metrics {
	const namespace, subsystem = "hubbub", "signaling"
	in := promauto.With(s.cfg.Metrics)
	counter := func(name, help, label string) *prometheus.CounterVec {
		return in.NewCounterVec(prometheus.CounterOpts{
			Namespace: namespace, Subsystem: subsystem, Name: name, Help: help,
		}, []string{label})
	}
	gauge := func(name, help string, value func() int) {
		opts := prometheus.GaugeOpts{Namespace: namespace, Name: name, Help: help}
		in.NewGaugeFunc(opts, func() float64 { return float64(value()) })
	}
	gauge("connections", "Open WebSocket connections.", s.connections)
	gauge("sessions", "Sessions, including those in their grace period.", s.sessions.registry.size)
	gauge("draining", "1 while the node is draining before shutdown.", func() int {
		if s.Draining() {
			return 1
		}
		return 0
	})
	return &metrics{
		requests:   counter("messages_total", "Requests and notifications received, by method.", "method"),
		failures:   counter("errors_total", "Requests answered with an error, by its reason.", "reason"),
		closes:     counter("closes_total", "Closed WebSockets by close code; 0 means a broken connection.", "code"),
		handshakes: counter("refused_handshakes_total", "Rejected WebSocket handshakes, by reason.", "reason"),
		joinDurations: in.NewHistogram(prometheus.HistogramOpts{
			Namespace: namespace, Subsystem: subsystem, Name: "join_duration_seconds",
			Help:    "Time from a join request to its response.",
			Buckets: prometheus.ExponentialBuckets(0.0005, 2, 12),
		}),
	}
}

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
