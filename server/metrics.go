package server

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

const namespace = "hubbub"

// metrics is the node's registry, with the counters that exist even if their feature is switched off. Labels have low
// cardinality: never a room or user name.
type metrics struct {
	*prometheus.Registry

	panics         prometheus.Counter
	droppedEvents  prometheus.Counter
	unreached      prometheus.Counter
	unrecorded     prometheus.Counter
	surplus        prometheus.Counter
	refusedSignIns prometheus.Counter
}

func newMetrics() *metrics {
	m := &metrics{Registry: prometheus.NewRegistry()}
	m.panics = m.counter("signaling_panics_total",
		"Panics recovered while serving a client or room. Each is a bug; the log has its stack.")
	m.droppedEvents = m.counter("lost_news_total", "Events dropped because an event queue was full.")
	m.unreached = m.counter("unreached_participants_total",
		"Participants whose media never connected, for example because of a firewall.")
	m.unrecorded = m.counter("lost_recorded_packets_total",
		"Audio packets missing from recordings because the database was unavailable or slow.")
	m.surplus = m.counter("surplus_recorded_packets_total",
		"Audio packets left out of recordings because their sender delivered them faster than real time.")
	m.refusedSignIns = m.counter("signaling_refused_sign_ins_total",
		"Rejected sign-in attempts, for example with a wrong password.")
	return m
}

func (m *metrics) counter(name, help string) prometheus.Counter {
	return promauto.With(m).NewCounter(prometheus.CounterOpts{Namespace: namespace, Name: name, Help: help})
}

func (m *metrics) counters(name, help string, labels ...string) *prometheus.CounterVec {
	return promauto.With(m).NewCounterVec(prometheus.CounterOpts{Namespace: namespace, Name: name, Help: help}, labels)
}

// measure registers a gauge that is evaluated at scrape time.
func (m *metrics) measure(name, help string, value func() float64) {
	promauto.With(m).NewGaugeFunc(prometheus.GaugeOpts{Namespace: namespace, Name: name, Help: help}, value)
}

// count is measure for whole numbers.
func (m *metrics) count(name, help string, value func() int) {
	m.measure(name, help, func() float64 { return float64(value()) })
}

// flag is measure for a condition, which is exported as 1 or 0.
func (m *metrics) flag(name, help string, holds func() bool) {
	m.count(name, help, func() int {
		if holds() {
			return 1
		}
		return 0
	})
}
