package loadtest

import (
	"sync"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// Statistics describes the packets that a group of participants received during a measurement.
type Statistics struct {
	Packets    uint64 // counted before merging
	Merged     uint64 // packets that the server merged into their predecessor
	Mixed      uint64 // packets that arrived as part of the server's mix
	Bytes      uint64 // of all RTP packets, with their UDP and IPv4 headers
	Lost       uint64 // missing between two packets that were received
	Unexpected uint64 // not from another speaker in the room
	Elapsed    time.Duration
	Latency    Quantiles     // from a speaker's sending to the arrival at a receiver's socket
	Jitter     time.Duration // mean of all streams (RFC 3550, section 6.4.1)
	Gaps       uint64        // over 100 ms in a stream, excluding send delay
	LongestGap time.Duration // 0: there was none
}

// Quantiles of many durations.
type Quantiles struct{ P50, P95, P99, Max time.Duration }

// add sums the counters only.
func (s *Statistics) add(other *Statistics) {
	s.Packets += other.Packets
	s.Merged += other.Merged
	s.Mixed += other.Mixed
	s.Bytes += other.Bytes
	s.Lost += other.Lost
	s.Unexpected += other.Unexpected
	s.Gaps += other.Gaps
	s.LongestGap = max(s.LongestGap, other.LongestGap)
}

// mean averages jitter values, in ns.
type mean struct {
	sum   float64
	count int
}

func (m *mean) add(value float64) { m.sum += value; m.count++ }

func (m *mean) duration() time.Duration { return time.Duration(m.sum / float64(max(m.count, 1))) }

// durations is a histogram from 1 µs to 10 s, within one percent. It is safe for concurrent use.
type durations struct {
	mu        sync.Mutex
	histogram *hdrhistogram.Histogram
}

const maxDuration = 10 * time.Second

func newDurations() *durations {
	return &durations{histogram: hdrhistogram.New(1, maxDuration.Microseconds(), 2)}
}

func (d *durations) record(value time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	_ = d.histogram.RecordValue(min(max(value, time.Microsecond), maxDuration).Microseconds())
}

func (d *durations) reset() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.histogram.Reset()
}

// merge adds the values of others, which must not be in concurrent use.
func (d *durations) merge(others *durations) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.histogram.Merge(others.histogram)
}

// quantiles are 0 when nothing was recorded.
func (d *durations) quantiles() Quantiles {
	d.mu.Lock()
	defer d.mu.Unlock()
	at := func(percent float64) time.Duration {
		return time.Duration(d.histogram.ValueAtQuantile(percent)) * time.Microsecond
	}
	return Quantiles{P50: at(50), P95: at(95), P99: at(99), Max: at(100)}
}
