package sfu

import (
	"encoding/binary"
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

// FuzzFeedback sends arbitrary RTCP to a peer that publishes and subscribes to video.
func FuzzFeedback(f *testing.F) {
	for _, packets := range [][]rtcp.Packet{
		{&rtcp.TransportLayerNack{MediaSSRC: 1, Nacks: []rtcp.NackPair{{PacketID: 1, LostPackets: 0xffff}}}},
		{&rtcp.PictureLossIndication{MediaSSRC: 1}, &rtcp.ReceiverReport{Reports: []rtcp.ReceptionReport{{SSRC: 1, LastSenderReport: 1}}}},
		{&rtcp.SenderReport{SSRC: 9000, NTPTime: 1 << 63, RTPTime: 1}, &rtcp.SenderReport{SSRC: 5000, NTPTime: 1}},
		{&rtcp.TransportLayerCC{
			Header:            rtcp.Header{Count: rtcp.FormatTCC, Type: rtcp.TypeTransportSpecificFeedback, Length: 5},
			PacketStatusCount: 2,
			PacketChunks:      []rtcp.PacketStatusChunk{&rtcp.RunLengthChunk{PacketStatusSymbol: 1, RunLength: 2}},
			RecvDeltas:        []*rtcp.RecvDelta{{Type: 1}, {Type: 1, Delta: 250}},
		}},
	} {
		b, err := rtcp.Marshal(packets)
		require.NoError(f, err)
		require.True(f, wire.PlausibleRTCP(b), "%v is not plausible", packets)
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		r := newVideoRoom(t)
		anna := r.join("anna", 1, videoOptions{camera: true, slots: 1})
		boris := r.join("boris", 2, videoOptions{camera: true, slots: 1})
		anna.encoder("camera", "", 9000, 1, 300).next(true)
		boris.encoder("camera", "", 9000, 1, 300).next(true)
		r.wait(10 * time.Millisecond)
		if len(b) >= 12 { // target an existing SSRC some of the time
			binary.BigEndian.PutUint32(b[8:], anna.peer.plan.VideoSlots[0].SSRC)
		}
		anna.peer.ReceiveRTCP(b)
		r.wait(200 * time.Millisecond)
	})
}

// Arbitrary video headers and payloads harm neither subscribers nor other peers.
func TestHostileVideo(t *testing.T) {
	r := newVideoRoom(t)
	mallory := r.join("mallory", 1, videoOptions{camera: true, rids: []string{"l", "m", "h"}, slots: 1})
	anna := r.join("anna", 2, videoOptions{camera: true})
	viewer := r.join("viewer", 3, videoOptions{slots: 2})
	camera := anna.encoder("camera", "", 9000, 1, 300)
	source := rand.New(rand.NewPCG(1, 2))
	text := func(choices ...string) string { return choices[source.IntN(len(choices))] }
	for i := range 3000 {
		payload := make([]byte, source.IntN(wire.MaxPayload))
		for j := range payload {
			payload[j] = byte(source.Uint32())
		}
		if i%3 == 0 && len(payload) > 20 {
			payload = testPayload(i%9 == 0, true, uint16(source.Uint32())&0x7fff, byte(source.Uint32()),
				byte(source.Uint32())&3, true, 640, len(payload))
		}
		mallory.sendVideo(rtp.Header{
			PayloadType:    []uint8{testVP8, testVP8, testVP8RTX, testH264}[source.IntN(4)],
			SequenceNumber: uint16(source.IntN(4000)) * uint16(1+i%2*7),
			Timestamp:      source.Uint32(),
			SSRC:           7000 + source.Uint32N(20),
			Marker:         i%2 == 0,
		}, text("camera", "camera", "", "x"), text("l", "m", "h", "", "z"), text("l", "m", "h", ""), payload)
		if i%10 == 0 {
			mallory.transportNumber = uint16(source.Uint32())
			camera.next(camera.keyframes == 0 || camera.asked())
			viewer.feedback(
				&rtcp.TransportLayerNack{
					MediaSSRC: viewer.peer.plan.VideoSlots[0].SSRC,
					Nacks:     []rtcp.NackPair{{PacketID: uint16(source.Uint32()), LostPackets: 0xffff}},
				},
			)
			r.wait(20 * time.Millisecond)
		}
	}
	assert.True(t, r.sfu.drops(metrics.Malformed) > 0 && r.sfu.drops(metrics.Unexpected) > 0, "nothing was counted")
	before := len(viewer.transport.packets())
	camera.play(60)
	honest := slices.DeleteFunc(viewer.transport.packetsFrom(before),
		func(p rtp.Packet) bool { return !slices.Equal(p.CSRC, []uint32{2}) })
	assert.GreaterOrEqual(t, len(honest), 60, "from the well-behaved client")
}

// A flood of RTCP is dropped and counted.
func TestFloodOfFeedback(t *testing.T) {
	r := newVideoRoom(t)
	viewer := r.join("viewer", 1, videoOptions{slots: 1})
	for range 3 * maxRTCPRate {
		viewer.feedback(&rtcp.PictureLossIndication{MediaSSRC: 1})
	}
	assert.EqualValues(t, 2*maxRTCPRate, r.sfu.drops(metrics.Flood), "dropped of %d", 3*maxRTCPRate)
}

// FuzzForward gives a room arbitrary packets. What is forwarded is well-formed and continuous,
// whatever came in.
func FuzzForward(f *testing.F) {
	f.Add([]byte{0x90, 111, 0, 1, 0, 0, 0, 2, 0, 0, 0x13, 0x88, 0xbe, 0xde, 0, 1, 0x10, 0x94, 0, 0, 'x'}, uint16(1),
		uint32(960))
	f.Add([]byte{0x90, 111, 0, 1, 0, 0, 0, 2, 0, 0, 0x13, 0x88, 0xbe, 0xde, 0, 1, 0x10, 0x94, 0, 0, 'x'}, uint16(40000),
		uint32(1<<31))
	s := newFakeSFU(f, Config{Slots: 1, Workers: 1})
	f.Fuzz(func(t *testing.T, raw []byte, step uint16, advance uint32) {
		r := s.NewRouter()
		defer r.Close()
		speaker := joinFake(t, s, r, "speaker", 7, 0)
		listener := joinFake(t, s, r, "listener", 8, 1)
		defer func() {
			assert.NoError(t, speaker.peer.Close())
			assert.NoError(t, listener.peer.Close())
		}()
		for i := range 8 {
			speaker.peer.ReceiveRTP(raw)
			speaker.seq += step - 1
			speaker.timestamp += advance - 960
			speaker.send([]byte("sound"), byte(16*i), i%2 == 0)
		}
		settle(s)
		// Continuity under reordering is tested in package rewrite; only check well-formedness here.
		for _, p := range listener.transport.packets() {
			require.True(t, len(p.CSRC) == 1 && p.CSRC[0] == 7 && p.PayloadType == 111 && len(p.Payload) > 0,
				"forwarded %v", p)
			out, err := p.Marshal()
			require.NoError(t, err)
			_, ok := wire.Parse(out, wire.ExtensionIDs{Level: 1})
			require.True(t, ok, "forwarded non-RTP data: %x", out)
		}
	})
}
