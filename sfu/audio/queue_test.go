package audio

import (
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/track"
	"hubbub/sfu/worker"
)

// Concurrent writers lose and duplicate nothing, and each writer's order is preserved.
func TestDeliveryQueueWithManyWriters(t *testing.T) {
	const writers, each = 8, 2000
	q := newDeliveryQueue(16)
	var done sync.WaitGroup
	for w := range writers {
		done.Go(func() {
			for i := range each {
				for !q.put(delivery{packet: &Packet{Shared: worker.Shared{Length: w*each + i}}}) {
					runtime.Gosched()
				}
			}
		})
	}
	next := make([]int, writers)
	for taken := 0; taken < writers*each; {
		d, ok := q.take()
		if !ok {
			runtime.Gosched()
			continue
		}
		taken++
		w, i := d.packet.Length/each, d.packet.Length%each
		require.Equal(t, i, next[w], "writer %d", w)
		next[w]++
	}
	done.Wait()
	assert.False(t, q.ready(), "the queue is not empty")
}

func TestFullTapDropsNewest(t *testing.T) {
	t.Parallel()
	tap := NewFanout().Tap(RecordingTap, time.Minute)
	sent := &track.Track{Participant: &track.Participant{ID: "anna"}, Source: track.Microphone}
	for i := range maxTapped + 2 {
		p := NewPacket([]byte{byte(i)})
		p.Track = sent
		tap.put(p)
		p.release()
	}
	require.Equal(t, 2, tap.Lost())
	var taken int
	tap.Drain(func(s TapPacket) {
		require.Equal(t, "anna", s.Participant)
		require.Equal(t, []byte{byte(taken)}, s.Payload)
		taken++
	})
	require.Equal(t, maxTapped, taken)
}
