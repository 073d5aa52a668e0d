package sfu

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/metrics"
	"hubbub/sfu/relay"
	"hubbub/sfu/relay/format"
	"hubbub/sfu/track"
	"hubbub/sfu/video/encoding"
	"hubbub/sfu/wire"
)

// memory is just over a relay's 3 s soft-state timeout, in rolls of 40 ms.
const memory = 80

// newVideoNodes returns two nodes, with a camera on the first and subscribers to some layers on the second.
func newVideoNodes(
	t *testing.T, layers track.LayerSet,
) (n *nodes, link relayPair, camera *fakeVideo, a *videoAudience) {
	n = newNodes(t, 2)
	link = n.join(n.all[0], n.all[1], 3)
	camera, a = n.publishVideo(n.all[0], "anna", 7, track.Camera), n.all[1].audience(layers)
	link.far.AddParticipant("anna", 7, track.Microphone, track.Camera)
	return n, link, camera, a
}

func TestOnlySubscribedLayersAreRelayed(t *testing.T) {
	n, link, camera, a := newVideoNodes(t, 0)
	n.roll(20, camera)
	got := link.out.videoByLayer()
	require.True(t, got == [track.MaxLayers]int{} && len(a.sees()) == 1,
		"%v packets were relayed without a subscriber; shown are %v", got, a.sees())
	for _, wanted := range []track.LayerSet{1, 4, 6} {
		a.want(wanted)
		n.tick()
		a.take()
		link.out.videoByLayer()
		n.roll(50, camera)
		crossed, came := link.out.videoByLayer(), a.take()
		for layer := range uint8(track.MaxLayers) {
			want := 0
			if wanted.Has(layer) {
				want = 50
			}
			assert.Equal(t, want, crossed[layer], "with the layers %b, packets of layer %d were relayed", wanted, layer)
			got := slices.DeleteFunc(slices.Clone(came), func(s seen) bool { return s.layer != layer })
			assert.Len(t, got, want, "of layer %d", layer)
			for i := range got {
				require.True(t, i == 0 || got[i].number == got[i-1].number+1 && got[i].source == got[0].source,
					"packet %d of layer %d: %+v", i, layer, got[i])
				lag := got[i].at - got[i].captured
				require.True(t, lag >= 7*time.Millisecond && lag <= 8*time.Millisecond,
					"video is %v behind its audio, not 7 ms", lag)
				require.Equal(t, layer&1, got[i].orientation)
			}
		}
	}
	assert.EqualValues(t, 6, camera.isWanted(), "the camera's layers")
	assert.Equal(t, [track.MaxLayers]int{}, link.back.videoByLayer())
}

func TestKeyframeRequestsCrossNodes(t *testing.T) {
	n, _, camera, a := newVideoNodes(t, 2)
	n.roll(5, camera)
	got := a.take()
	require.NotEmpty(t, got, "nothing arrived")
	for range 10 {
		a.live[0].RequestKeyframe(got[0].source)
	}
	n.tick()
	assert.True(t, camera.asked(1) == 1 && camera.asked(0)+camera.asked(2) == 0,
		"keyframe requests: %v, want one for layer 1", camera.keyframes)
	n.roll(int(300*time.Millisecond/(40*time.Millisecond))+1, camera)
	a.live[0].RequestKeyframe(got[0].source)
	n.tick()
	assert.Equal(t, 2, camera.asked(1), "requested again")
}

func TestRelayRetransmitsLostPackets(t *testing.T) {
	n, link, camera, a := newVideoNodes(t, 4)
	n.roll(5, camera)
	a.take()
	link.out.videoByLayer()
	link.out.spoil(0.1, 0.1, 2)
	link.back.spoil(0.1, 0, 0)
	const frames = 500
	n.roll(frames, camera)
	link.out.spoil(0, 0, 0)
	link.back.spoil(0, 0, 0)
	n.roll(20)
	// If the subscription is lost three times, video stops for a while.
	sent := link.out.videoSeqs()
	require.GreaterOrEqual(t, len(sent), frames/2, "packets were sent")
	numbers := make(map[uint64]int)
	for _, s := range a.take() {
		numbers[s.number]++
	}
	for number, times := range numbers {
		assert.LessOrEqual(t, times, 1, "packet %d", number)
	}
	// With loss in both directions a packet takes a few attempts, and retries are bounded.
	assert.LessOrEqual(t, len(sent)-len(numbers), frames/100, "packets are missing")
	assert.NotZero(t,
		n.all[0].sfu.workers[0].Counters.Relayed.Resent.Load()+n.all[0].sfu.workers[1].Counters.Relayed.Resent.Load(),
		"nothing was retransmitted")
}

func TestRelayVideoStreamLimit(t *testing.T) {
	n := newNodes(t, 2)
	link := n.join(n.all[0], n.all[1], 2)
	a := n.all[1].audience(1)
	var films []*fakeVideo
	for i := range uint32(3) {
		id := fmt.Sprint("p", i)
		films = append(films, n.publishVideo(n.all[0], id, 10+i, track.Camera))
		link.far.AddParticipant(id, 10+i, track.Camera)
		n.roll(2, films...)
	}
	require.Equal(t, []uint32{10, 11}, a.sees())
	screen := n.publishVideo(n.all[0], "p3", 13, track.Screen)
	link.far.AddParticipant("p3", 13, track.Screen)
	n.roll(10, append(films, screen)...)
	require.Equal(t, []uint32{13, 10}, a.sees(), "the screen has not displaced the last camera")
	n.roll(memory, append(films[1:], screen)...)
	assert.Equal(t, []uint32{13, 11}, a.sees())
}

func TestRelaySoftStateExpires(t *testing.T) {
	n, link, camera, a := newVideoNodes(t, 1)
	n.roll(5, camera)
	require.NotEmpty(t, a.take(), "nothing arrived")

	link.back.connect(nil) // the remote node goes silent
	n.roll(memory, camera)
	link.out.videoByLayer()
	n.roll(5, camera)
	got := link.out.videoByLayer()
	assert.True(t, got == [track.MaxLayers]int{} && camera.isWanted() == 0,
		"%v packets are still relayed, the layers %b are wanted", got, camera.isWanted())
	link.back.connect(link.near)
	n.roll(40, camera)
	a.take()
	n.roll(5, camera)
	assert.Len(t, a.take(), 5, "packets do not resume")

	link.out.connect(nil) // this end does not
	n.roll(memory, camera)
	assert.Empty(t, a.sees())
	link.out.connect(link.far)
	n.roll(40, camera)
	assert.Len(t, a.sees(), 1)

	n.all[0].room.mu.Lock()
	n.all[0].room.registry.RemoveInput(&camera.feed)
	n.all[0].room.updateFanout()
	n.all[0].room.mu.Unlock()
	n.tick()
	assert.Empty(t, a.sees())
}

// GStreamer's packets exceed the relay's packet size limit.
func TestRelayReassemblesFragments(t *testing.T) {
	n, link, camera, a := newVideoNodes(t, 1)
	n.roll(2, camera)
	a.take()
	sizes := []int{
		format.MaxPacket - format.VideoHeader,
		format.MaxPacket - format.VideoHeader + 1,
		1400,
		wire.MaxPayload,
	}
	for _, size := range sizes {
		camera.frameOf(false, size)
	}
	n.tick()
	var got []int
	for _, p := range a.take() {
		got = append(got, p.size)
	}
	assert.Equal(t, sizes, got)
	assert.Zero(t, link.near.dropped(metrics.TooLarge))
}

// During an owner change, two nodes each expect a camera from the other, while both get it from a third.
func TestVideoEchoesAreNotPreferred(t *testing.T) {
	n := newNodes(t, 3)
	one, two := n.join(n.all[0], n.all[1], 3), n.join(n.all[0], n.all[2], 3)
	camera := n.publishVideo(n.all[0], "anna", 7, track.Camera)
	first, second := n.all[1].audience(2), n.all[2].audience(2)
	one.far.AddParticipant("anna", 7, track.Camera)
	two.far.AddParticipant("anna", 7, track.Camera)
	n.roll(20, camera)
	between := n.join(n.all[1], n.all[2], 3)
	for _, l := range []*Relay{between.near, between.far, one.near, two.near} {
		l.AddParticipant("anna", 7, track.Camera)
	}
	first.take()
	second.take()
	for i := range 100 {
		camera.frame(i%10 == 5) // a newer path may take over at a keyframe
		n.roll(1)
	}
	for i, a := range []*videoAudience{first, second} {
		assert.Len(t, a.take(), 100, "on node %d", i+1)
	}
}

func TestVideoCrossesHubWithoutLooping(t *testing.T) {
	n := newNodes(t, 3)
	one, two := n.join(n.all[1], n.all[0], 3), n.join(n.all[1], n.all[2], 3) // near is the hub
	camera := n.publishVideo(n.all[0], "anna", 7, track.Camera)
	a, hub := n.all[2].audience(4), n.all[1].audience(1)
	one.near.AddParticipant("anna", 7, track.Camera)
	two.far.AddParticipant("anna", 7, track.Camera)
	n.roll(20, camera)
	a.take()
	hub.take()
	n.roll(50, camera)
	got := a.take()
	assert.True(t, len(got) == 50 && got[0].layer == 2, "%d packets arrived through the hub", len(got))
	assert.Len(t, hub.take(), 100) // it passes on the other layer
	assert.EqualValues(t, 5, camera.isWanted(), "the layers")
	for _, w := range []*direction{one.out, two.back} {
		assert.Equal(t, [track.MaxLayers]int{}, w.videoByLayer())
	}
	a.live[0].RequestKeyframe(a.live[0].Encodings(0, nil)[2].Stream)
	n.tick()
	assert.Equal(t, 1, camera.asked(2))
	// A packet at the hop limit is not forwarded.
	h := format.Video{
		Hops:   format.MaxHops,
		Kind:   1,
		Layer:  2,
		Codec:  encoding.VP8,
		CSRC:   7,
		Stream: one.back.stream,
		Number: 1 << 20,
	}
	two.out.videoByLayer()
	one.near.Receive(h.Append(nil, vp8Payload(true, "7 2 1", 0)))
	n.tick()
	assert.Zero(t, two.out.videoByLayer(), "packets were forwarded after %d hops", format.MaxHops)
}

// After a participant changes nodes, the old path is used until a keyframe arrives on the new one.
func TestVideoFollowsMovingParticipant(t *testing.T) {
	n := newNodes(t, 3)
	one, two := n.join(n.all[1], n.all[0], 3), n.join(n.all[1], n.all[2], 3)
	before := n.publishVideo(n.all[0], "anna", 7, track.Camera)
	a := n.all[1].audience(2)
	one.near.AddParticipant("anna", 7, track.Camera)
	n.roll(20, before)
	a.take()

	after := n.publishVideo(n.all[2], "anna", 7, track.Camera)
	two.near.AddParticipant("anna", 7, track.Camera)
	n.roll(10, before, after)
	got := a.take()
	assert.True(t, len(got) == 10 && got[9].source == got[0].source, "%d packets arrived, want those of the old path",
		len(got))
	assert.NotZero(t, after.asked(1), "no keyframe was requested")
	after.frame(true)
	n.tick()
	n.roll(10, before, after)
	got = a.take()
	require.True(t, len(got) == 11 && got[0].keyframe, "%d packets arrived since the keyframe", len(got))
	one.near.RemoveParticipant("anna")
	n.roll(10, before, after)
	assert.Len(t, a.take(), 10)
	assert.Zero(t, before.isWanted(), "the layers")
	assert.Len(t, a.sees(), 1)
}

func TestClosedRelayReleasesVideo(t *testing.T) {
	n, link, camera, a := newVideoNodes(t, 1)
	n.roll(5, camera)
	link.near.Close()
	assert.Zero(t, camera.isWanted(), "the camera is still wanted")
	link.far.Close()
	assert.True(t,
		len(a.sees()) == 0 && len(n.all[1].room.registry.Tracks) == 0 && n.all[1].room.registry.Participants() == 0,
		"participants behind the relay remain")
	crossed := link.out.control
	n.roll(5, camera)
	assert.Equal(t, crossed, link.out.control, "a closed relay sent packets")
	link.far.AddParticipant("anna", 7, track.Camera)
	link.far.Receive(shownExample())
	wants, _ := format.AppendWant(format.BeginList(nil, format.RequestVersion<<4|format.RequestLayers, 5),
		format.Key{CSRC: 1, Kind: 1}, 7)
	link.near.Receive(wants)
}

// FuzzRelayVideo checks that no input causes a duplicate packet or a reply other than control messages.
func FuzzRelayVideo(f *testing.F) {
	f.Add(shownExample())
	f.Add([]byte{1, 2, 3, 4, 5, 6, 7, 8, 200, 100, 3, 1})
	f.Add([]byte{'0', 0, 0, 0, '0', 0, 0, 0}) // a duplicate, before any NACK
	s := newFakeSFU(f, Config{Workers: 1})
	f.Fuzz(func(t *testing.T, data []byte) {
		r := s.NewRouter()
		defer r.Close()
		a := (&node{sfu: s, room: r}).audience(7)
		l, err := r.AttachRelay(relay.Config{Streams: 1, VideoStreams: 1, Send: func(b []byte) {
			assert.EqualValues(t, format.RequestVersion, b[0]>>4, "% x went back", b)
		}})
		require.NoError(t, err)
		l.AddParticipant("a", 1, track.Camera, track.Screen)
		l.AddParticipant("b", 2, track.Microphone, track.Screen)
		l.Receive(data)
		for data = data[:min(len(data), 2000)]; len(data) >= 4; data = data[4:] {
			h := format.Video{
				Hops:   1,
				Kind:   1 + data[0]&1,
				Layer:  data[0] >> 1 % track.MaxLayers,
				Codec:  encoding.VP8,
				CSRC:   1 + uint32(data[0]>>7),
				Stream: uint32(data[1]),
				Number: uint32(data[2])<<8 | uint32(data[3]),
			}
			text := fmt.Sprintf("%d %d %d", h.CSRC, h.Layer, uint64(h.Kind)<<40|uint64(h.Stream)<<32|uint64(h.Number))
			l.Receive(h.Append(nil, vp8Payload(data[0]&64 != 0, text, 0)))
			l.Receive(data)
			if data[0]%16 == 0 {
				l.link.Video.Tick()
			}
		}
		shown := make(map[[2]uint64]bool)
		for _, p := range a.take() {
			at := [2]uint64{p.source, p.number}
			require.False(t, shown[at], "%+v twice", p)
			shown[at] = true
		}
	})
}

// shownExample returns a relay's announcement of a camera.
func shownExample() []byte {
	b, _ := format.AppendTrackInfo(format.BeginList(nil, format.TrackInfoVersion<<4, 5), &format.TrackInfo{
		Key:       format.Key{CSRC: 1, Kind: 1},
		Codec:     encoding.VP8,
		Count:     1,
		Encodings: [track.MaxLayers]track.Encoding{{Temporal: 1, Stream: 7}},
	})
	return b
}

func TestCapacityCrossesNodesAndExpires(t *testing.T) {
	n, link, camera, a := newVideoNodes(t, 1)
	n.roll(20, camera)
	a.live[0].SetCapacity(a, 70_000)
	n.roll(2*memory, camera)
	require.EqualValues(t, 70_000, camera.capacity.Load())

	link.back.connect(nil)
	n.roll(2*memory, camera)
	require.Zero(t, camera.capacity.Load())
}
