package sfu

import (
	"testing"
	"time"

	"github.com/pion/rtcp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/test/helpers/wait"
)

// On a fast link, a frame leaves while the clock stands still and the scheduler does not run.
func TestVideoIsForwardedWithoutWaitingForATick(t *testing.T) {
	r, anna, viewer, camera := newScene(t, 6, 1000)
	camera.play(8 * fps)
	viewer.videoPackets(0)
	camera.next(false)
	sent := 0
	wait.Until(t, "the frame is sent", func() bool {
		sent += len(viewer.videoPackets(0))
		return sent == camera.packets
	})

	// The same holds for a sender on another worker, whose packets arrive outside Enter and Leave.
	r.wait(time.Second / fps)
	anna.elsewhere = true
	camera.next(false)
	wait.Until(t, "the next frame is sent", func() bool {
		sent += len(viewer.videoPackets(0))
		return sent == 2*camera.packets
	})
}

// The history lets go of a packet only after the subscriber has confirmed it.
func TestOnlyUnconfirmedVideoIsRetained(t *testing.T) {
	for _, confirmed := range []bool{true, false} {
		r := newVideoRoom(t)
		anna := r.join("anna", 1, videoOptions{camera: true})
		viewer := r.join("viewer", 2, videoOptions{slots: 1, withoutTWCC: !confirmed})
		anna.encoder("camera", "", 9000, 3, 200).play(2 * fps)
		seen := viewer.videoPackets(0)
		require.Greater(t, len(seen), 150)
		retransmits := func(age int) bool {
			counter := &viewer.peer.worker.Counters.Video.RtxOut
			r.wait(time.Second) // lets probes end
			before := counter.Load()
			viewer.feedback(&rtcp.TransportLayerNack{
				MediaSSRC: seen[0].SSRC, Nacks: []rtcp.NackPair{{PacketID: seen[len(seen)-age].SequenceNumber}},
			})
			r.wait(10 * time.Millisecond)
			return counter.Load() > before
		}
		assert.True(t, retransmits(10), "a recent packet")
		assert.Equal(t, !confirmed, retransmits(150), "an old packet, confirmed: %t", confirmed)
	}
}
