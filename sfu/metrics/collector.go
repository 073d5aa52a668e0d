package metrics

import (
	"iter"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// field selects a worker's counter.
type field = func(*Worker) *atomic.Uint64

// family is a metric summed over all workers, with at most one label.
type family struct {
	desc   *prometheus.Desc
	values []value
}

// value is the counter for one label value.
type value struct {
	label []string
	field field
}

func count(name, help string, f field) family {
	return family{prometheus.NewDesc(name, help, nil, nil), []value{{nil, f}}}
}

func countDirections(name, help string, in, out field) family {
	return family{
		prometheus.NewDesc(name, help, []string{"direction"}, nil),
		[]value{{[]string{"in"}, in}, {[]string{"out"}, out}},
	}
}

func countDrops(name, help string, drops func(*Worker) *[Causes]atomic.Uint64, causes ...Cause) family {
	f := family{desc: prometheus.NewDesc(name, help, []string{"cause"}, nil)}
	for _, cause := range causes {
		f.values = append(f.values,
			value{[]string{cause.String()}, func(l *Worker) *atomic.Uint64 { return &drops(l)[cause] }})
	}
	return f
}

// timeFamilies have counters of nanoseconds, which are reported as seconds.
var timeFamilies = []family{
	count("hubbub_sfu_worker_busy_seconds_total",
		"Time that the media workers have spent handling packets, including their waits for a CPU.",
		func(l *Worker) *atomic.Uint64 { return &l.Worked }),
	count("hubbub_sfu_mix_concealed_seconds_total",
		"Gaps in the sources of live mixes, from lost or late packets, or while a source had no slot. "+
			"Each mix of a source counts.",
		func(l *Worker) *atomic.Uint64 { return &l.Mixing.Concealed }),
	{
		prometheus.NewDesc(
			"hubbub_sfu_mix_discarded_seconds_total",
			"Audio that arrived but is missing from a live mix: late, damaged, or overflow of a 5 s buffer.",
			[]string{"cause"},
			nil,
		),
		[]value{
			{[]string{"late"}, func(l *Worker) *atomic.Uint64 { return &l.Mixing.Late }},
			{[]string{"overflow"}, func(l *Worker) *atomic.Uint64 { return &l.Mixing.Overflow }},
			{[]string{"damaged"}, func(l *Worker) *atomic.Uint64 { return &l.Mixing.Damaged }},
		},
	},
}

var families = []family{
	count("hubbub_sfu_datagrams_received_total", "UDP datagrams received on the media ports, including dropped ones.",
		func(l *Worker) *atomic.Uint64 { return &l.DatagramsIn }),
	countDirections(
		"hubbub_sfu_packets_total",
		"Audio RTP packets. Inbound is counted after decryption, outbound once per subscriber.",
		func(l *Worker) *atomic.Uint64 { return &l.PacketsIn },
		func(l *Worker) *atomic.Uint64 { return &l.PacketsOut },
	),
	countDirections(
		"hubbub_sfu_payload_bytes_total",
		"Audio RTP payload bytes. Inbound is counted after decryption, outbound once per subscriber.",
		func(l *Worker) *atomic.Uint64 { return &l.BytesIn },
		func(l *Worker) *atomic.Uint64 { return &l.BytesOut },
	),
	count("hubbub_sfu_merged_packets_total",
		"Outbound audio packets that merge two Opus packets, sent to listeners in large rooms or under overload.",
		func(l *Worker) *atomic.Uint64 { return &l.Merged }),
	count(
		"hubbub_sfu_mixed_packets_total",
		"Outbound audio packets with a room's mix, sent to listeners in very large rooms.",
		func(l *Worker) *atomic.Uint64 { return &l.Mixed },
	),
	count("hubbub_sfu_recovered_packets_total", "Inbound audio packets that were lost and restored from RED.",
		func(l *Worker) *atomic.Uint64 { return &l.Recovered }),
	count("hubbub_sfu_reported_packets_total", "Outbound audio packets covered by clients' RTCP receiver reports.",
		func(l *Worker) *atomic.Uint64 { return &l.Reported }),
	count("hubbub_sfu_reported_lost_packets_total", "Outbound audio packets that clients reported as lost.",
		func(l *Worker) *atomic.Uint64 { return &l.Lost }),
	countDrops("hubbub_sfu_dropped_packets_total", "Packets dropped, by cause.",
		func(l *Worker) *[Causes]atomic.Uint64 { return &l.Drops }, allCauses()...),
	{
		prometheus.NewDesc(
			"hubbub_sfu_public_connections_total",
			"Media connections from public addresses. Zero for one protocol suggests that a firewall blocks it.",
			[]string{"protocol"},
			nil,
		),
		[]value{
			{[]string{"udp"}, func(l *Worker) *atomic.Uint64 { return &l.FromUDP }},
			{[]string{"tcp"}, func(l *Worker) *atomic.Uint64 { return &l.FromTCP }},
		},
	},
	count("hubbub_sfu_websocket_connections_total", "Media connections over a WebSocket, which carry no video.",
		func(l *Worker) *atomic.Uint64 { return &l.FromWebSocket }),
	count("hubbub_sfu_selection_switches_total", "Assignments of an audio slot to a new active speaker.",
		func(l *Worker) *atomic.Uint64 { return &l.Switches }),
	count("hubbub_sfu_panics_total",
		"Panics recovered while handling a packet. The client's media connection is closed and the stack is logged.",
		func(l *Worker) *atomic.Uint64 { return &l.Panics }),
	count("hubbub_sfu_socket_errors_total",
		"Read and accept errors on the media sockets. The server retries.",
		func(l *Worker) *atomic.Uint64 { return &l.SocketErrors }),

	countDirections("hubbub_sfu_relay_packets_total", "Media packets relayed to and from other nodes.",
		func(l *Worker) *atomic.Uint64 { return &l.Relayed.PacketsIn },
		func(l *Worker) *atomic.Uint64 { return &l.Relayed.PacketsOut }),
	countDirections("hubbub_sfu_relay_payload_bytes_total", "Payload bytes relayed to and from other nodes.",
		func(l *Worker) *atomic.Uint64 { return &l.Relayed.BytesIn },
		func(l *Worker) *atomic.Uint64 { return &l.Relayed.BytesOut }),
	count("hubbub_sfu_relay_resent_packets_total", "Video packets retransmitted to other nodes.",
		func(l *Worker) *atomic.Uint64 { return &l.Relayed.Resent }),
	countDrops("hubbub_sfu_relay_dropped_packets_total", "Relay packets dropped, by cause.",
		func(l *Worker) *[Causes]atomic.Uint64 { return &l.Relayed.Drops },
		Malformed, Unexpected, Silent, Duplicate, Superseded, NotSelected, Late, TooLarge),

	countDirections(
		"hubbub_sfu_video_packets_total",
		"Video RTP packets. Inbound is counted after decryption, outbound once per subscriber.",
		func(l *Worker) *atomic.Uint64 { return &l.Video.PacketsIn },
		func(l *Worker) *atomic.Uint64 { return &l.Video.PacketsOut },
	),
	countDirections(
		"hubbub_sfu_video_payload_bytes_total",
		"Video RTP payload bytes. Inbound is counted after decryption, outbound once per subscriber.",
		func(l *Worker) *atomic.Uint64 { return &l.Video.BytesIn },
		func(l *Worker) *atomic.Uint64 { return &l.Video.BytesOut },
	),
	countDirections("hubbub_sfu_video_repeated_packets_total",
		"Video RTX packets from publishers (in) and to subscribers (out), including bandwidth probes.",
		func(l *Worker) *atomic.Uint64 { return &l.Video.RtxIn },
		func(l *Worker) *atomic.Uint64 { return &l.Video.RtxOut }),
	countDirections("hubbub_sfu_video_nacks_total", "NACKs from subscribers (in) and to publishers (out).",
		func(l *Worker) *atomic.Uint64 { return &l.Video.NacksIn },
		func(l *Worker) *atomic.Uint64 { return &l.Video.NacksOut }),
	countDirections(
		"hubbub_sfu_video_keyframe_requests_total",
		"Keyframe requests from subscribers (in) and to publishers (out).",
		func(l *Worker) *atomic.Uint64 { return &l.Video.KeyframeRequestsIn },
		func(l *Worker) *atomic.Uint64 { return &l.Video.KeyframeRequestsOut },
	),
	count("hubbub_sfu_video_pauses_total", "Video streams paused for lack of bandwidth.",
		func(l *Worker) *atomic.Uint64 { return &l.Video.Pauses }),
}

var (
	peersDesc = prometheus.NewDesc(
		"hubbub_sfu_peers",
		"Open media connections, by media worker.",
		[]string{"lane"},
		nil,
	)
	webSocketsDesc = prometheus.NewDesc(
		"hubbub_sfu_websocket_peers",
		"Open media connections that use a WebSocket. A user who has sent or received a voice whisper has two.",
		nil,
		nil,
	)
	overloadedDesc = prometheus.NewDesc("hubbub_sfu_overloaded_workers",
		"Media workers near saturation. While there is one, rooms with three or more listeners get merged packets.",
		nil, nil)
	roomsDesc  = prometheus.NewDesc("hubbub_sfu_rooms", "Rooms with a media router on this node.", nil, nil)
	relaysDesc = prometheus.NewDesc("hubbub_sfu_relays", "Relay links to other nodes, one per room and node.", nil, nil)
	delayDesc  = prometheus.NewDesc("hubbub_sfu_forwarding_delay_seconds",
		"Time from decrypting an audio packet until a media worker has sent it to all its subscribers.", nil, nil)
	roundTripDesc = prometheus.NewDesc("hubbub_sfu_round_trip_seconds",
		"Round-trip time to clients, sampled at each RTCP receiver report.", nil, nil)
	bandwidthDesc = prometheus.NewDesc("hubbub_sfu_video_bandwidth_bits_per_second",
		"Current bandwidth estimates of the clients that receive video.", nil, nil)
)

// bandwidthBuckets are in bits per second.
var bandwidthBuckets = [...]float64{100e3, 200e3, 300e3, 500e3, 1e6, 2e6, 3e6, 5e6, 10e6}

func allCauses() []Cause {
	causes := make([]Cause, Causes)
	for i := range causes {
		causes[i] = Cause(i)
	}
	return causes
}

// Describe sends the descriptors of all metrics.
func Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		peersDesc, webSocketsDesc, overloadedDesc, roomsDesc, relaysDesc, delayDesc, roundTripDesc, bandwidthDesc,
	} {
		ch <- d
	}
	for _, f := range slices.Concat(families, timeFamilies) {
		ch <- f.desc
	}
}

// Collect sends the workers' metrics and the room count. bandwidths yields the current estimate of each video
// subscriber, in bits per second.
func Collect(ch chan<- prometheus.Metric, workers []*Worker, rooms int64, bandwidths iter.Seq[int]) {
	gauge := func(d *prometheus.Desc, value int64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, float64(value), labels...)
	}
	var relays, webSockets, overloaded int64
	for i, l := range workers {
		gauge(peersDesc, l.Peers.Load(), strconv.Itoa(i))
		relays += l.Relays.Load()
		webSockets += l.WebSockets.Load()
		if l.Overloaded.Load() {
			overloaded++
		}
	}
	gauge(overloadedDesc, overloaded)
	gauge(webSocketsDesc, webSockets)
	gauge(roomsDesc, rooms)
	gauge(relaysDesc, relays)
	for _, f := range families {
		f.collect(ch, workers, 1)
	}
	for _, f := range timeFamilies {
		f.collect(ch, workers, float64(time.Second))
	}
	collectDurations(ch, delayDesc, &delayBuckets, workers, func(l *Worker) *durations { return &l.delays })
	collectDurations(ch, roundTripDesc, &roundTripBuckets, workers, func(l *Worker) *durations { return &l.roundTrips })
	collectBandwidths(ch, bandwidths)
}

// collect sends the sums over all workers, divided by the counts per unit.
func (f family) collect(ch chan<- prometheus.Metric, workers []*Worker, perUnit float64) {
	for _, v := range f.values {
		var total uint64
		for _, l := range workers {
			total += v.field(l).Load()
		}
		ch <- prometheus.MustNewConstMetric(f.desc, prometheus.CounterValue, float64(total)/perUnit, v.label...)
	}
}

// collectDurations merges the workers' histograms.
func collectDurations(
	ch chan<- prometheus.Metric,
	desc *prometheus.Desc,
	bounds *[10]time.Duration,
	workers []*Worker,
	of func(*Worker) *durations,
) {
	buckets := make(map[float64]uint64, len(bounds))
	var count uint64
	var sum int64
	for i := range len(bounds) + 1 {
		for _, l := range workers {
			count += of(l).counts[i].Load()
		}
		if i < len(bounds) {
			buckets[bounds[i].Seconds()] = count
		}
	}
	for _, l := range workers {
		sum += of(l).sum.Load()
	}
	ch <- prometheus.MustNewConstHistogram(desc, count, float64(sum)/1e9, buckets)
}

// collectBandwidths sends a histogram of the current estimates. It is a snapshot, not cumulative over time.
func collectBandwidths(ch chan<- prometheus.Metric, bandwidths iter.Seq[int]) {
	buckets := make(map[float64]uint64, len(bandwidthBuckets))
	for _, bound := range bandwidthBuckets {
		buckets[bound] = 0
	}
	var count uint64
	var sum float64
	for bits := range bandwidths {
		count++
		sum += float64(bits)
		for bound := range buckets {
			if float64(bits) <= bound {
				buckets[bound]++
			}
		}
	}
	ch <- prometheus.MustNewConstHistogram(bandwidthDesc, count, sum, buckets)
}
