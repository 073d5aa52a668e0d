package sfu

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/metrics"
)

// A late subscriber starts at a requested keyframe, then gets one continuous stream with the publisher's CSRC.
func TestNewSubscriberStartsWithKeyframe(t *testing.T) {
	r := newVideoRoom(t)
	anna := r.join("anna", 1, videoOptions{camera: true, slots: 1})
	camera := anna.encoder("camera", "", 9000, 3, 250)
	camera.play(30)
	boris := r.join("boris", 2, videoOptions{slots: 1})
	requireSees(t, boris, "anna/camera")
	camera.next(false)
	r.wait(20 * time.Millisecond)
	require.Empty(t, boris.videoPackets(0))
	require.True(t, camera.asked(), "no keyframe was requested")
	camera.next(true)
	r.wait(100 * time.Millisecond)
	camera.play(30)
	seen := boris.videoPackets(0)
	require.True(t, len(seen) == 31*camera.packets && isKeyframe(seen[0]),
		"%d packets, or the first one is not of a keyframe", len(seen))
	requireOneStream(t, seen)
	for _, p := range seen {
		require.True(t, slices.Equal(p.CSRC, []uint32{1}) && p.PayloadType == testVP8, "CSRC %v, payload type %d",
			p.CSRC, p.PayloadType)
	}
	requireSees(t, anna, "")
	assert.Empty(t, anna.videoPackets(0), "anna receives her own video")
}

// A source keeps its slot until it goes idle or leaves. If it returns, it queues behind those already waiting.
func TestSlotsGoToTheNextSource(t *testing.T) {
	r := newVideoRoom(t)
	viewer := r.join("viewer", 9, videoOptions{slots: 1})
	anna := r.join("anna", 1, videoOptions{camera: true})
	boris := r.join("boris", 2, videoOptions{camera: true, screen: true})
	clara := r.join("clara", 3, videoOptions{camera: true})
	first, second := anna.encoder("camera", "", 9000, 1, 900), boris.encoder("camera", "", 9000, 1, 900)
	third, screen := clara.encoder("camera", "", 9000, 1, 900), boris.encoder("screen", "", 9100, 1, 900)
	requireSees(t, viewer, "")
	first.play(3)
	requireSees(t, viewer, "anna/camera")
	second.play(3)
	third.play(3)
	first.play(30)
	requireSees(t, viewer, "anna/camera")

	// anna's camera is off.
	for range 110 {
		second.next(second.asked())
		third.next(third.asked())
		r.wait(time.Second / 30)
	}
	requireSees(t, viewer, "boris/camera")
	viewer.videoPackets(0)
	second.play(10)
	seen := viewer.videoPackets(0)
	require.True(t, len(seen) > 0 && slices.Equal(seen[0].CSRC, []uint32{2}), "%d packets from boris", len(seen))

	// A screen displaces a camera.
	first.next(false)
	screen.next(true)
	requireSees(t, viewer, "boris/screen")
	boris.leave()
	requireSees(t, viewer, "clara/camera")
	clara.leave()
	requireSees(t, viewer, "anna/camera")
	anna.leave()
	requireSees(t, viewer, "")
	viewer.leave()
	assert.Zero(t, len(r.router.registry.Tracks)+r.router.registry.Participants())
}

func TestScreensBeforeCameras(t *testing.T) {
	r := newVideoRoom(t)
	anna := r.join("anna", 1, videoOptions{camera: true, screen: true})
	boris := r.join("boris", 2, videoOptions{camera: true})
	anna.encoder("camera", "", 9000, 1, 900).next(true)
	boris.encoder("camera", "", 9000, 1, 900).next(true)
	anna.encoder("screen", "", 9100, 1, 900).next(true)
	viewer := r.join("viewer", 9, videoOptions{slots: 2})
	requireSees(t, viewer, "anna/camera", "anna/screen") // the first is beside her microphone
}

// Muting affects only audio; video stops when the client stops publishing it.
func TestMuteLeavesVideo(t *testing.T) {
	r := newVideoRoom(t)
	anna := r.join("anna", 1, videoOptions{camera: true, muted: true})
	viewer := r.join("viewer", 9, videoOptions{slots: 1})
	camera := anna.encoder("camera", "", 9000, 1, 900)
	camera.play(10)
	require.NotEmpty(t, viewer.videoPackets(0), "a muted participant's video is not forwarded")
	anna.peer.SetVideoPublishing(false)
	requireSees(t, viewer, "")
	camera.play(10)
	require.Empty(t, viewer.videoPackets(0), "disabled video is forwarded")
	assert.NotZero(t, r.sfu.drops(metrics.Muted), "nothing was counted")
	anna.peer.SetVideoPublishing(true)
	camera.play(10)
	requireSees(t, viewer, "anna/camera")
	seen := viewer.videoPackets(0)
	require.True(t, len(seen) > 0 && isKeyframe(seen[0]), "re-enabled video does not start with a keyframe")
}

// A source in an unsupported codec gets no slot, leaving it for others.
func TestUnknownCodecsHaveNoSlot(t *testing.T) {
	r := newVideoRoom(t)
	viewer := r.join("viewer", 9, videoOptions{slots: 1, h264: true})
	anna := r.join("anna", 1, videoOptions{camera: true})
	boris := r.join("boris", 2, videoOptions{camera: true, h264: true})
	anna.encoder("camera", "", 9000, 1, 900).play(5)
	requireSees(t, viewer, "")
	boris.sendVideo(rtp.Header{PayloadType: testH264, SequenceNumber: 1, SSRC: 7, Marker: true}, "camera", "", "",
		[]byte{0x78, 0, 2, 0x67, 1, 0, 2, 0x68, 1, 0, 2, 0x65, 1})
	requireSees(t, viewer, "boris/camera")
}

// A participant's newer connection takes over the same slot as soon as its packets arrive.
func TestReplacedConnectionKeepsItsSlot(t *testing.T) {
	r := newVideoRoom(t)
	viewer := r.join("viewer", 9, videoOptions{slots: 2})
	old := r.join("anna", 1, videoOptions{camera: true})
	before := old.encoder("camera", "", 9000, 1, 900)
	before.play(10)
	next := r.join("anna", 1, videoOptions{camera: true})
	before.play(10)
	after := next.encoder("camera", "", 9500, 1, 900)
	after.play(10)
	old.leave()
	after.play(10)
	requireSees(t, viewer, "anna/camera", "")
	seen := viewer.videoPackets(0)
	requireOneStream(t, seen)
	// The new connection's first keyframe must be used, or another would have to be requested.
	assert.Len(t, seen, 40)
}

// The publisher gets TWCC feedback and receiver reports.
func TestPublisherGetsFeedback(t *testing.T) {
	r := newVideoRoom(t)
	anna := r.join("anna", 1, videoOptions{camera: true})
	camera := anna.encoder("camera", "", 9000, 3, 900)
	camera.lose = func(seq uint16) bool { return seq == 40 }
	camera.play(60)
	anna.report()
	arrived, lost := 0, 0
	for _, p := range anna.transport.reports() {
		switch p := p.(type) {
		case *rtcp.TransportLayerCC:
			arrived += len(p.RecvDeltas)
		case *rtcp.ReceiverReport:
			for _, block := range p.Reports {
				if block.SSRC == camera.ssrc {
					lost += int(block.TotalLost)
				}
			}
		case *rtcp.TransportLayerNack:
			t.Error("what nobody sees was asked for")
		}
	}
	assert.True(t, arrived >= 170 && arrived <= 179 && lost == 1, "reported %d arrivals, %d losses", arrived, lost)
}

// A client that removes its video slots while receiving video is unscheduled.
func TestSchedulerIdlesWithoutSlots(t *testing.T) {
	r, _, boris, camera := newScene(t, 3, 250)
	camera.play(10)
	requireSees(t, boris, "anna/camera")
	require.True(t, boris.peer.video.Busy(), "no timer is due while boris receives video")
	offer := strings.ReplaceAll(videoOffer(videoOptions{slots: 1}), "a=mid:v0\r\na=recvonly", "a=mid:v0\r\na=inactive")
	_, err := boris.peer.Negotiate(context.Background(), Offer{SDP: offer})
	require.NoError(t, err)
	r.wait(time.Second)
	requireSees(t, boris)
	assert.False(t, boris.peer.video.Busy(), "a timer is due for a client without video slots")
}
