package sfu

import (
	"bytes"
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/pion/rtp"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/wait"
)

// Three speakers send bursts to sixty listeners across all workers. Every packet arrives once, in order, in one stream
// per speaker.
func TestFanOut(t *testing.T) {
	const speakers, listeners, rounds, burst = 3, 60, 10, 5
	s, r := newTestRoom(t, Config{Workers: 4})

	talking := make([]*lightClient, speakers)
	for i := range talking {
		talking[i] = newLightClient(t, fmt.Sprint("speaker", i), nil)
		talking[i].join(s, r, 1, Attachment{CSRC: uint32(i + 1), Publishing: true})
	}
	var mu sync.Mutex
	total, heard := 0, make([][]rtp.Packet, listeners)
	workers := make(map[*mediaWorker]bool)
	clients := slices.Clone(talking)
	for i := range listeners {
		c := newLightClient(t, fmt.Sprint("listener", i), func(h *rtp.Header, payload []byte) {
			mu.Lock()
			defer mu.Unlock()
			total++
			heard[i] = append(heard[i], rtp.Packet{Header: h.Clone(), Payload: bytes.Clone(payload)})
		})
		c.join(s, r, speakers+1, Attachment{CSRC: uint32(100 + i)})
		workers[c.peer.worker] = true
		clients = append(clients, c)
	}
	require.Len(t, workers, len(s.workers), "listeners are not spread over all workers")

	for round := range rounds {
		for _, c := range clients {
			c.Check() // on a busy machine, consent may have expired while others joined
		}
		var speaking sync.WaitGroup
		for i, c := range talking {
			speaking.Go(func() {
				for n := range burst {
					c.Speak(fmt.Appendf(nil, "%d says %d", i+1, round*burst+n), 20, true)
				}
			})
		}
		speaking.Wait()
		// Wait for each burst to drain, so that slow machines lose nothing.
		want := (round + 1) * speakers * burst * listeners
		wait.Until(t, fmt.Sprintf("%d packets are heard", want), func() bool {
			mu.Lock()
			defer mu.Unlock()
			return total >= want
		})
	}
	for _, packets := range heard {
		requireContinuous(t, packets, 0) // a busy machine pauses between the bursts
		sent := make(map[uint32]int)     // by stream, of which each speaker has one
		for _, p := range packets {
			require.Equal(t, fmt.Sprintf("%d says %d", p.CSRC[0], sent[p.SSRC]), string(p.Payload))
			sent[p.SSRC]++
		}
		require.Len(t, sent, speakers)
		require.Len(t, packets, speakers*rounds*burst)
	}
}
