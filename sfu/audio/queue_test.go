package audio

import (
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/speech"
	"hubbub/sfu/track"
	"hubbub/sfu/wire"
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

func TestOverloadedTapNamesWhoLostAudioAndDrainReturns(t *testing.T) {
	t.Parallel()
	tap, states := NewFanout().Tap(SpeechTap, 0), make(map[string]*tapState)
	source, now := new(Source), time.Duration(0)
	source.Plan.Ingest = true // needs no room for its bitrate cap
	say := func(id string) {
		if states[id] == nil {
			states[id] = new(tapState)
		}
		now += time.Second
		source.recordTo(tap, states[id], now, &wire.Header{Payload: make([]byte, 40)},
			&track.Track{Participant: &track.Participant{ID: id}}, speech.VADResult{})
	}
	for range maxTapped {
		say("anna")
	}
	say("boris")
	say("boris")
	var losers []string
	tap.DrainLosses(func(id string) { losers = append(losers, id) })
	require.Equal(t, []string{"boris"}, losers)

	var taken int
	tap.Drain(func(TapPacket) {
		taken++
		say("anna")
	})
	require.Equal(t, maxTapped, taken)
}
