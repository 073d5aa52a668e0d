package serverstatus

import (
	"context"
	"math"
	"runtime"
	"sync"
	"syscall"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"hubbub/internal/task"
)

// One hour of history.
const (
	sampleInterval = 30 * time.Second
	maxSamples     = 120
)

// loadSample is a LoadSample of the protocol: a node's load, averaged over the 30 seconds before `time`.
type loadSample struct {
	// Unix time in milliseconds.
	Time         int64 `json:"time"`
	Participants int   `json:"participants"`
	// The share of the node's CPUs that the server used, from 0 to 1.
	CPU float64 `json:"cpu"`
	// Audio and video sent to clients, in bits per second.
	Bitrate int64 `json:"bitrate"`
	// Audio packets that clients reported as lost, from 0 to 1.
	Loss float64 `json:"loss"`
}

// totals are the counters that samples are differences of.
type totals struct {
	at                    time.Time
	cpu                   time.Duration
	bytes, reported, lost float64
}

// history retains this node's recent samples. It is safe for concurrent use.
type history struct {
	media        *prometheus.Registry
	participants func() int

	mu      sync.Mutex
	samples []loadSample
}

func newHistory(media prometheus.Collector, participants func() int) *history {
	h := &history{media: prometheus.NewRegistry(), participants: participants}
	h.media.MustRegister(media)
	return h
}

func (h *history) run(ctx context.Context) {
	before := h.read()
	task.Every(ctx, sampleInterval, func() {
		current := h.read()
		sample := current.since(before)
		sample.Participants, before = h.participants(), current
		h.mu.Lock()
		defer h.mu.Unlock()
		h.samples = append(h.samples[max(0, len(h.samples)-maxSamples+1):], sample)
	})
}

func (h *history) read() totals {
	t := totals{at: time.Now()}
	var usage syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &usage) == nil {
		t.cpu = time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	families, _ := h.media.Gather() // returns what it can
	for _, family := range families {
		for _, m := range family.GetMetric() {
			switch value := m.GetCounter().GetValue(); family.GetName() {
			case "hubbub_sfu_payload_bytes_total", "hubbub_sfu_video_payload_bytes_total":
				if m.GetLabel()[0].GetValue() == "out" {
					t.bytes += value
				}
			case "hubbub_sfu_reported_packets_total":
				t.reported += value
			case "hubbub_sfu_reported_lost_packets_total":
				t.lost += value
			}
		}
	}
	return t
}

func (t totals) since(before totals) loadSample {
	seconds := max(t.at.Sub(before.at).Seconds(), 1)
	ratio := func(part, whole float64) float64 { return math.Round(min(max(part/max(whole, 1), 0), 1)*1e4) / 1e4 }
	return loadSample{
		Time:    t.at.UnixMilli(),
		CPU:     ratio((t.cpu - before.cpu).Seconds(), seconds*float64(runtime.GOMAXPROCS(0))),
		Bitrate: int64((t.bytes - before.bytes) * 8 / seconds),
		Loss:    ratio(t.lost-before.lost, t.reported-before.reported),
	}
}

func (h *history) all() []loadSample {
	h.mu.Lock()
	defer h.mu.Unlock()
	return append([]loadSample{}, h.samples...)
}
