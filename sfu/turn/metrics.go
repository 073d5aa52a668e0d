package turn

import "github.com/prometheus/client_golang/prometheus"

var (
	relaysMetric  = prometheus.NewDesc("hubbub_turn_relays", "Active TURN allocations.", nil, nil)
	refusedMetric = prometheus.NewDesc(
		"hubbub_turn_refused_total",
		"TURN connections and allocations refused because a quota was exceeded.",
		nil,
		nil,
	)
	droppedMetric = prometheus.NewDesc(
		"hubbub_turn_dropped_packets_total",
		"Packets to TURN clients dropped because their TCP connection was congested.",
		nil,
		nil,
	)
)

// Describe implements [prometheus.Collector].
func (s *Server) Describe(to chan<- *prometheus.Desc) { prometheus.DescribeByCollect(s, to) }

// Collect implements [prometheus.Collector].
func (s *Server) Collect(to chan<- prometheus.Metric) {
	to <- prometheus.MustNewConstMetric(relaysMetric, prometheus.GaugeValue, float64(s.relays.Used()))
	to <- prometheus.MustNewConstMetric(refusedMetric, prometheus.CounterValue, float64(s.counters.refused.Load()))
	to <- prometheus.MustNewConstMetric(droppedMetric, prometheus.CounterValue, float64(s.counters.dropped.Load()))
}
