package cluster

import "github.com/prometheus/client_golang/prometheus"

var (
	membersDesc = prometheus.NewDesc(
		"hubbub_cluster_members",
		"Cluster nodes believed alive, including this one.",
		nil,
		nil,
	)
	claimsDesc = prometheus.NewDesc(
		"hubbub_cluster_claims",
		"Room ownership claims known to this node, including tombstones.",
		nil,
		nil,
	)
	ownedDesc   = prometheus.NewDesc("hubbub_cluster_owned_rooms", "Rooms owned by this node.", nil, nil)
	queuedDesc  = prometheus.NewDesc("hubbub_cluster_gossip_queue", "Ownership claims queued for gossip.", nil, nil)
	ignoredDesc = prometheus.NewDesc(
		"hubbub_cluster_gossip_ignored_total",
		"Ownership gossip dropped, by cause: malformed and overflow count messages, refused counts claims.",
		[]string{"cause"},
		nil,
	)
	grantedDesc = prometheus.NewDesc(
		"hubbub_cluster_granted_rooms_total",
		"Rooms whose ownership this node granted as their home node.",
		nil,
		nil,
	)
	lostDesc = prometheus.NewDesc("hubbub_cluster_lost_rooms_total",
		"Rooms this node lost to another node through handover, failover or a conflicting grant.", nil, nil)
	refutedDesc = prometheus.NewDesc("hubbub_cluster_refuted_claims_total",
		"Unexpected claims naming this node that it released: replayed, stale or late.", nil, nil)
)

// Describe implements prometheus.Collector.
func (d *Directory) Describe(ch chan<- *prometheus.Desc) { prometheus.DescribeByCollect(d, ch) }

// Collect implements prometheus.Collector.
func (d *Directory) Collect(ch chan<- prometheus.Metric) {
	gauge := func(desc *prometheus.Desc, value int) {
		ch <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, float64(value))
	}
	counter := func(desc *prometheus.Desc, value uint64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(desc, prometheus.CounterValue, float64(value), labels...)
	}
	d.mu.Lock()
	known, owned := d.table.Len(), len(d.owned)
	d.mu.Unlock()
	gauge(membersDesc, len(d.members.current.Load().nodes))
	gauge(claimsDesc, known)
	gauge(ownedDesc, owned)
	gauge(queuedDesc, d.queue.NumQueued())
	counter(ignoredDesc, d.counts.malformed.Load(), "malformed")
	counter(ignoredDesc, d.counts.overflow.Load(), "overflow")
	counter(ignoredDesc, d.counts.refused.Load(), "refused")
	counter(grantedDesc, d.counts.granted.Load())
	counter(lostDesc, d.counts.lost.Load())
	counter(refutedDesc, d.counts.refuted.Load())
}
