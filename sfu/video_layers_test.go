package sfu

import (
	"slices"
	"testing"
	"time"

	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// simulcast adds a publisher with three layers of about 110, 460 and 1,270 kbit/s.
func (r *videoRoom) simulcast() encodings {
	p := r.join("anna", 1, videoOptions{camera: true, rids: []string{"l", "m", "h"}})
	camera := encodings{
		p.encoder("camera", "l", 9000, 1, 400),
		p.encoder("camera", "m", 9010, 2, 900),
		p.encoder("camera", "h", 9020, 5, 1000),
	}
	for i, e := range camera {
		e.height = 180 << i
	}
	return camera
}

// layer returns the simulcast layer in the person's first slot, inferred from packet length.
func (p *videoPerson) layer(camera encodings) int {
	packets := ofStream(p.transport.packets(), p.peer.plan.VideoSlots[0].SSRC)
	size := len(packets[len(packets)-1].Payload)
	return slices.IndexFunc(camera, func(e *testEncoder) bool { return max(size-e.size, e.size-size) < 10 })
}

// Each subscriber gets the layer that fits its bandwidth, as one continuous stream across switches.
func TestLayerFollowsBandwidth(t *testing.T) {
	r := newVideoRoom(t)
	camera := r.simulcast()
	narrow := r.join("narrow", 2, videoOptions{slots: 1})
	middle := r.join("middle", 3, videoOptions{slots: 1})
	wide := r.join("wide", 4, videoOptions{slots: 1})
	narrow.downlink.rate, middle.downlink.rate, wide.downlink.rate = 250_000, 800_000, 5_000_000
	camera.play(15 * fps)
	for layerWanted, p := range []*videoPerson{narrow, middle, wide} {
		assert.Equal(t, layerWanted, p.layer(camera), p.id)
	}
	wide.downlink.rate, narrow.downlink.rate = 250_000, 5_000_000
	camera.play(15 * fps)
	assert.True(t, wide.layer(camera) == 0 && narrow.layer(camera) == 2, "after their links were swapped: %d and %d",
		wide.layer(camera), narrow.layer(camera))
	for _, p := range []*videoPerson{narrow, middle, wide} {
		seen := p.videoPackets(0)
		requireOneStream(t, seen)
		keyframes := slices.DeleteFunc(seen, func(p rtp.Packet) bool { return !isKeyframe(p) })
		assert.NotEmpty(t, keyframes, p.id)
		assert.LessOrEqual(t, len(keyframes), 40, "key frames of %s", p.id)
	}
}

// Video pauses when no layer fits and resumes with a keyframe.
func TestVideoPausesWithoutBandwidth(t *testing.T) {
	r, _, viewer, camera := newScene(t, 3, 900) // whose slowest temporal layer takes 170 kbit/s
	camera.play(5 * fps)
	viewer.downlink.rate = 60_000
	camera.play(5 * fps)
	narrow := len(viewer.transport.packets())
	camera.play(5 * fps)
	viewer.videoPackets(0)
	camera.play(2 * fps)
	require.True(t, len(viewer.videoPackets(0)) == 0 && r.sfu.workers[0].Counters.Video.Pauses.Load() > 0,
		"at 60 kbit/s, video continues")
	requireSees(t, viewer, "anna/camera")
	probes := ofStream(viewer.transport.packetsFrom(narrow), viewer.peer.plan.VideoSlots[0].RTXSSRC)
	for _, p := range probes {
		require.True(t, len(p.Payload) <= 255 && p.Padding && int(p.Payload[len(p.Payload)-1]) == len(p.Payload),
			"at 60 kbit/s, probed with %d bytes, padding %t", len(p.Payload), p.Padding)
	}
	assert.NotEmpty(t, probes, "no probe was sent")
	viewer.downlink.rate = 5_000_000
	camera.play(15 * fps)
	seen := viewer.videoPackets(0)
	require.NotEmpty(t, seen, "video did not resume")
	assert.True(t, isKeyframe(seen[0]), "video resumed without a keyframe")
	requireOneStream(t, seen)
}

// A client without TWCC gets video at a modest fixed rate.
func TestSubscriberWithoutTWCC(t *testing.T) {
	r := newVideoRoom(t)
	camera := r.simulcast()
	viewer := r.join("viewer", 2, videoOptions{slots: 1, withoutTWCC: true})
	camera.play(5 * fps)
	seen := viewer.videoPackets(0)
	requireOneStream(t, seen)
	for _, p := range seen {
		require.Nil(t, p.GetExtension(testTransportID), "an extension that was not negotiated")
	}
	rate := 8 * viewer.downlink.arrived[seen[0].SSRC] / 5
	assert.True(t, rate <= 1_500_000 && len(seen) >= 100, "%d packets, %d bit/s", len(seen), rate)
}

// When the publisher disables a layer, subscribers switch to an active one without waiting for the track to time out.
func TestPublisherDisablesLayer(t *testing.T) {
	r := newVideoRoom(t)
	camera := r.simulcast()
	viewer := r.join("viewer", 2, videoOptions{slots: 1})
	camera.play(10 * fps)
	require.Equal(t, 2, viewer.layer(camera))
	camera[:1].play(2 * fps)
	assert.Zero(t, viewer.layer(camera))
	requireOneStream(t, viewer.videoPackets(0))
}

// The video orientation extension is forwarded.
func TestOrientationIsForwarded(t *testing.T) {
	r, anna, viewer, _ := newScene(t, 1, 900)
	h := rtp.Header{PayloadType: testVP8, SequenceNumber: 1, SSRC: 9000, Marker: true}
	require.NoError(t, h.SetExtension(testOrientationID, []byte{1}))
	anna.sendVideo(h, "camera", "", "", testPayload(true, true, 1, 1, 0, false, 320, 300))
	anna.sendVideo(rtp.Header{PayloadType: testVP8, SequenceNumber: 2, SSRC: 9000, Timestamp: 3000}, "camera", "", "",
		testPayload(false, true, 2, 2, 0, false, 320, 300))
	r.wait(50 * time.Millisecond)
	seen := viewer.videoPackets(0)
	assert.True(
		t,
		len(seen) == 2 && string(seen[0].GetExtension(testOrientationID)) == "\x01" &&
			seen[1].GetExtension(testOrientationID) == nil,
		"%v",
		seen,
	)
}
