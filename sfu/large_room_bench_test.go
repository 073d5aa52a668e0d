//go:build linux

package sfu

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// BenchmarkLargeRoom measures the cost per datagram with 1,000 listeners, each with its own socket and keys, so their
// state is never in the CPU cache. cpu-ns/datagram includes kernel time but not the listeners'.
func BenchmarkLargeRoom(b *testing.B) {
	const receivers = 1000
	for _, mergeAbove := range []int{0, 1} {
		b.Run(fmt.Sprintf("merged=%t", mergeAbove > 0), func(b *testing.B) {
			s, speaker := newAudience(b, Config{Slots: 10, Workers: 1, MergeAbove: mergeAbove}, receivers)
			worker := s.workers[0]
			payload := [80]byte{voice20}
			speak := func() {
				worker.Do(func() {})      // waits for the worker's own goroutine, should that be sending
				entered := worker.Enter() // so that all happens on this thread
				speaker.Next(payload[:], 20, true)
				speaker.peer.ReceiveRTP(speaker.Packet)
				worker.Leave(entered)
			}
			speak()
			for mergeAbove > 0 && worker.Counters.Merged.Load() < receivers {
				time.Sleep(time.Millisecond) // a new stream has plain packets for a while
				speak()
			}
			runtime.LockOSThread()
			defer runtime.UnlockOSThread()
			sent, before := worker.Counters.PacketsOut.Load(), threadTime(b)
			b.ReportAllocs()
			for b.Loop() {
				speak()
			}
			took := threadTime(b) - before
			b.ReportMetric(float64(took)/float64(worker.Counters.PacketsOut.Load()-sent), "cpu-ns/datagram")
		})
	}
}

// threadTime returns the calling thread's CPU time.
func threadTime(b *testing.B) time.Duration {
	var t unix.Timespec
	require.NoError(b, unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t))
	return time.Duration(t.Nano())
}
