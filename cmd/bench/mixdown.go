//go:build linux

package main

import (
	"bytes"
	"context"
	"io"
	"os"
	"runtime"
	"time"

	"hubbub/service/media/recording/mixdown"
	"hubbub/sfu/codec"
	"hubbub/sfu/opus/oggopus"
)

// The recording that is mixed. Its speakers take turns, each overlapping the next by a fifth.
const (
	recordedSpeakers = 5
	recordedTime     = time.Hour
	turnFrames       = 500
)

// measureMixdown mixes a recording in this process, and compares the live heap after one minute and at the end.
func measureMixdown(ctx context.Context, _ *bench, _ string, _ *scenario, _ uint64) (figures, error) {
	speech, err := readSpeech()
	if err != nil {
		return nil, err
	}
	var tracks []io.Reader
	for speaker := range recordedSpeakers {
		var file bytes.Buffer
		ogg := oggopus.NewWriter(&file, 1)
		for n := speaker * turnFrames; n < int(recordedTime/codec.FrameDuration); n++ {
			if (n-speaker*turnFrames)%(recordedSpeakers*turnFrames) < turnFrames*6/5 {
				_ = ogg.Write(int64(n)*codec.FrameSamples, speech[n%len(speech)]) // Close reports it
			}
		}
		if err := ogg.Close(int64(recordedTime.Seconds()) * codec.Rate); err != nil {
			return nil, err
		}
		tracks = append(tracks, &file)
	}
	cpuBefore, err := cpuTime(os.Getpid())
	if err != nil {
		return nil, err
	}
	f, heapBefore := figures{}, liveHeap()
	m := mixdown.New(io.Discard, mixdown.Plan{Duration: recordedTime}, tracks)
	for second, done := 0, false; !done; second++ {
		if done, err = m.Step(); err != nil {
			return nil, err
		}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if second == 60 {
			f[heapAfterMinute] = liveHeap() - heapBefore
		}
	}
	f[heapAfterHour] = liveHeap() - heapBefore
	runtime.KeepAlive(m)
	cpu, err := cpuTime(os.Getpid())
	f[mixdownTime] = (cpu - cpuBefore).Seconds()
	return f, err
}

// liveHeap returns the reachable heap in KiB.
func liveHeap() float64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return float64(stats.HeapAlloc) / 1024
}
