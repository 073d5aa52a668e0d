package sfu

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/metrics"
	"hubbub/sfu/wire"
)

// nacked returns the sequence numbers NACKed to the person since the last call.
func (p *videoPerson) nacked(ssrc uint32) (numbers []uint16) {
	for _, report := range p.reports() {
		if nack, ok := report.(*rtcp.TransportLayerNack); ok && nack.MediaSSRC == ssrc {
			for _, pair := range nack.Nacks {
				numbers = append(numbers, pair.PacketList()...)
			}
		}
	}
	return numbers
}

// Uplink loss is NACKed, retransmitted over RTX and forwarded with its reserved sequence number.
func TestUplinkLossIsNACKed(t *testing.T) {
	r, anna, viewer, camera := newScene(t, 3, 900)
	camera.next(true)
	r.wait(100 * time.Millisecond)
	viewer.videoPackets(0)
	anna.reports()
	first := camera.seq
	camera.lose = func(seq uint16) bool { return seq == first+1 || seq == first+4 }
	camera.next(false)
	r.wait(10 * time.Millisecond)
	camera.next(false)
	r.wait(20 * time.Millisecond)
	asked := anna.nacked(9000)
	require.Equal(t, []uint16{first + 1, first + 4}, asked)
	for i, seq := range asked {
		camera.repeat(seq, uint16(i))
		camera.repeat(seq, uint16(i)+100) // a duplicate retransmission
	}
	r.wait(200 * time.Millisecond)
	assert.Empty(t, anna.nacked(9000), "requested again")
	seen := viewer.videoPackets(0)
	require.Len(t, seen, 2*camera.packets)
	slices.SortFunc(seen, func(a, b rtp.Packet) int { return int(int16(a.SequenceNumber - b.SequenceNumber)) })
	requireOneStream(t, seen)
	assert.EqualValues(t, 2, r.sfu.drops(metrics.Duplicate))
}

// Downlink loss is retransmitted over RTX (RFC 4588), once per RTT.
func TestDownlinkLossIsRetransmitted(t *testing.T) {
	r, _, viewer, camera := newScene(t, 3, 300)
	camera.play(3 * fps) // until the probes have ended
	viewer.videoPackets(0)
	probed, resent := viewer.taken, r.sfu.workers[0].Counters.Video.RtxOut.Load()
	camera.play(5)
	seen := viewer.videoPackets(0)
	slot := viewer.peer.plan.VideoSlots[0]
	lost := seen[7]
	nack := &rtcp.TransportLayerNack{MediaSSRC: slot.SSRC, Nacks: []rtcp.NackPair{{PacketID: lost.SequenceNumber}}}
	viewer.feedback(nack, nack)
	viewer.feedback(
		&rtcp.TransportLayerNack{
			MediaSSRC: slot.SSRC,
			Nacks:     []rtcp.NackPair{{PacketID: lost.SequenceNumber + 5000, LostPackets: 0xffff}},
		},
	)
	viewer.feedback(
		&rtcp.TransportLayerNack{MediaSSRC: slot.SSRC + 1, Nacks: []rtcp.NackPair{{PacketID: lost.SequenceNumber}}},
	)
	r.wait(50 * time.Millisecond)
	repeated := ofStream(viewer.transport.packetsFrom(probed), slot.RTXSSRC)
	require.Len(t, repeated, 1)
	p := repeated[0]
	assert.Equal(t, []any{uint8(testVP8RTX), lost.Timestamp, lost.Marker}, []any{p.PayloadType, p.Timestamp, p.Marker})
	assert.Equal(t, append(binary.BigEndian.AppendUint16(nil, lost.SequenceNumber), lost.Payload...), p.Payload)
	assert.NotNil(t, p.GetExtension(testTransportID), "no transport-wide sequence number")
	r.wait(time.Second)
	viewer.feedback(nack)
	r.wait(50 * time.Millisecond)
	assert.Equal(t, resent+2, r.sfu.workers[0].Counters.Video.RtxOut.Load())
}

// A browser would repeat its NACK too late for the frame.
func TestRetransmissionsAreRepeatedOnALossyLink(t *testing.T) {
	for loss, copies := range map[float64]int{0: 1, 0.05: 2, 0.15: 3} {
		t.Run(fmt.Sprint(loss), func(t *testing.T) {
			r, _, viewer, camera := newScene(t, 3, 900)
			rnd := rand.New(rand.NewPCG(1, 2))
			viewer.downlink.lose = func() bool { return rnd.Float64() < loss }
			camera.play(20 * fps)
			seen := viewer.videoPackets(0)
			lost, slot := seen[len(seen)-1], viewer.peer.plan.VideoSlots[0]
			viewer.feedback(
				&rtcp.TransportLayerNack{MediaSSRC: slot.SSRC, Nacks: []rtcp.NackPair{{PacketID: lost.SequenceNumber}}})
			r.wait(50 * time.Millisecond)
			assert.Len(t, ofStream(viewer.transport.packetsFrom(viewer.taken), slot.RTXSSRC), copies)
		})
	}
}

// A client without RTX gets a plain resend.
func TestRetransmissionWithoutRTX(t *testing.T) {
	r := newVideoRoom(t)
	anna := r.join("anna", 1, videoOptions{camera: true})
	viewer := r.join("viewer", 2, videoOptions{slots: 1, withoutRTX: true})
	camera := anna.encoder("camera", "", 9000, 3, 300)
	camera.play(5)
	lost := viewer.videoPackets(0)[7]
	viewer.feedback(
		&rtcp.TransportLayerNack{MediaSSRC: lost.SSRC, Nacks: []rtcp.NackPair{{PacketID: lost.SequenceNumber}}},
	)
	r.wait(50 * time.Millisecond)
	again := viewer.videoPackets(0)
	assert.True(
		t,
		len(again) == 1 && again[0].SequenceNumber == lost.SequenceNumber &&
			bytes.Equal(again[0].Payload, lost.Payload),
		"retransmitted: %v",
		again,
	)
}

// Keyframe requests reach the publisher, rate limited across all subscribers.
func TestKeyframeRequestsAreForwarded(t *testing.T) {
	r, _, first, camera := newScene(t, 1, 900)
	viewers := []*videoPerson{first}
	for i := range uint32(3) {
		viewers = append(viewers, r.join(fmt.Sprint("other", i), 10+i, videoOptions{slots: 1}))
	}
	camera.play(30)
	camera.asked()
	asked := 0
	for i := range 200 {
		viewer := viewers[i/50]
		slot := viewer.peer.plan.VideoSlots[0]
		viewer.feedback(&rtcp.PictureLossIndication{MediaSSRC: slot.SSRC})
		viewer.feedback(
			&rtcp.FullIntraRequest{MediaSSRC: slot.SSRC, FIR: []rtcp.FIREntry{{SSRC: slot.SSRC, SequenceNumber: 1}}},
		)
		r.wait(5 * time.Millisecond)
		if camera.asked() {
			asked++
		}
	}
	assert.True(t, asked >= 3 && asked <= 4, "%d requests in a second", asked)
}

// Audio captured with a frame arrives at the capture time given by the video's sender reports.
func TestSenderReportsKeepAVSync(t *testing.T) {
	r, anna, viewer, camera := newScene(t, 1, 900)
	// anna's NTP time is now 1,000,000 s. Audio takes 40 ms to reach the server, video 140 ms.
	const ntp = 1_000_000
	start := r.clock()
	at := func(d time.Duration) uint64 { return ntp<<32 + uint64(d)*(1<<32)/uint64(time.Second) }
	for i := range 60 {
		capturedAudio := r.clock() - start - 40*time.Millisecond
		capturedVideo := r.clock() - start - 140*time.Millisecond
		anna.timestamp = uint32(capturedAudio*48/time.Millisecond) - 960
		anna.send([]byte("sound"), 20, true)
		timestamp := uint32(r.clock() * 90 / time.Millisecond)
		camera.next(i == 0 || camera.asked())
		anna.feedback(
			&rtcp.SenderReport{SSRC: 5000, NTPTime: at(capturedAudio+time.Second) - 1<<32, RTPTime: anna.timestamp},
			&rtcp.SenderReport{SSRC: 9000, NTPTime: at(capturedVideo+time.Second) - 1<<32, RTPTime: timestamp})
		r.wait(time.Second / 30)
	}
	last := viewer.videoPackets(0)
	slot := viewer.peer.plan.VideoSlots[0]
	var report *rtcp.SenderReport
	for _, p := range viewer.reports() {
		if p, ok := p.(*rtcp.SenderReport); ok && p.SSRC == slot.SSRC {
			report = p
		}
	}
	require.True(t, report != nil && report.PacketCount > 0 && report.OctetCount > 0, "sender report: %v", report)
	// The last frame arrived 1/30 s ago, 140 ms after capture; its audio arrived 40 ms after capture.
	newest := last[len(last)-1]
	wall := wire.NTPTime(r.sfu.group.WallClock(r.clock()))
	heard := wall - uint64((time.Second/30+100*time.Millisecond)*(1<<32)/time.Second)
	reported := report.NTPTime + uint64(int64(int32(newest.Timestamp-report.RTPTime))*(1<<32)/wire.VideoClock)
	off := time.Duration(int64(reported-heard)) * time.Second >> 32
	assert.LessOrEqual(t, off.Abs(), 15*time.Millisecond, "video is out of sync with its audio")
}

// What a client has lost of a larger layer would delay the smaller one by seconds.
func TestLayerThatWasLeftIsNotRetransmitted(t *testing.T) {
	r := newVideoRoom(t)
	camera := r.simulcast()
	viewer := r.join("viewer", 2, videoOptions{slots: 1, withoutTWCC: true})
	camera.play(3 * fps)
	large := viewer.videoPackets(0)
	require.NotEqual(t, 0, viewer.layer(camera))
	viewer.peer.Watch([]Watch{{Participant: "anna", Source: Camera, MaxHeight: 100}})
	camera.play(fps)
	require.Equal(t, 0, viewer.layer(camera))
	retransmits := func(of []rtp.Packet) bool {
		counter, last := &viewer.peer.worker.Counters.Video.RtxOut, of[len(of)-1]
		before := counter.Load()
		viewer.feedback(
			&rtcp.TransportLayerNack{MediaSSRC: last.SSRC, Nacks: []rtcp.NackPair{{PacketID: last.SequenceNumber}}})
		r.wait(50 * time.Millisecond)
		return counter.Load() > before
	}
	assert.False(t, retransmits(large))
	assert.True(t, retransmits(viewer.videoPackets(0)))
}
