package sfu

import (
	"errors"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
	"weak"

	"github.com/pion/interceptor"
	"github.com/pion/rtcp"
	"github.com/pion/rtp"
	"github.com/pion/webrtc/v4"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/metrics"
	"hubbub/sfu/track"
	"hubbub/sfu/wire"
	"hubbub/test/helpers/wait"
)

// cameraClient stands in for a browser: a pion PeerConnection with a camera, video slots, and TWCC and NACK
// interceptors.
type cameraClient struct {
	*testClient
	camera *webrtc.TrackLocalStaticRTP
	sender *webrtc.RTPSender

	asked  atomic.Bool // for a keyframe
	frames uint16      // that were sent
}

// liveFrames is the camera's frame rate. The bitrate stays below the minimum estimate, since a busy machine looks like
// congestion and would otherwise pause the video.
const liveFrames = 15

func newCameraClient(t *testing.T, id string, network []webrtc.NetworkType) *cameraClient {
	t.Helper()
	var done sync.WaitGroup
	t.Cleanup(done.Wait)
	c := &cameraClient{
		testClient: connection(t, id, network, func(codecs *webrtc.MediaEngine, registry *interceptor.Registry) error {
			return errors.Join(webrtc.ConfigureNack(codecs, registry),
				webrtc.ConfigureTWCCHeaderExtensionSender(codecs, registry),
				webrtc.ConfigureTWCCSender(codecs, registry))
		}),
	}
	c.microphone, _ = c.addTrack(webrtc.MimeTypeOpus)
	c.camera, c.sender = c.addTrack(webrtc.MimeTypeVP8)
	c.addSlot(webrtc.RTPCodecTypeAudio)
	c.addSlot(webrtc.RTPCodecTypeVideo)
	done.Go(c.listen)
	return c
}

// listen watches for keyframe requests until the PeerConnection closes.
func (c *cameraClient) listen() {
	for {
		packets, _, err := c.sender.ReadRTCP()
		if err != nil {
			return
		}
		for _, p := range packets {
			if _, ok := p.(*rtcp.PictureLossIndication); ok {
				c.asked.Store(true)
			}
		}
	}
}

// show sends single-packet VP8 frames until stopped, with keyframes on request.
func (c *cameraClient) show() (stop func()) {
	return every(time.Second/liveFrames, func() {
		keyframe := c.asked.Swap(false) || c.frames == 0
		c.frames++
		assert.NoError(c.t, c.camera.WriteRTP(&rtp.Packet{
			Header: rtp.Header{
				Version:        2,
				SequenceNumber: c.frames,
				Timestamp:      uint32(c.frames) * (wire.VideoClock / liveFrames),
				Marker:         true,
			},
			Payload: append(testPayload(keyframe, true, c.frames, byte(c.frames), 0, false, 320, 30),
				"picture of "+c.id...),
		}))
	})
}

// sees returns the video packets received from id.
func (c *cameraClient) sees(id string) []rtp.Packet {
	return slices.DeleteFunc(c.received(),
		func(p rtp.Packet) bool { return !strings.HasSuffix(string(p.Payload), "picture of "+id) })
}

// Two clients exchange audio and video over each transport. The later one starts at a keyframe.
func TestTwoPeopleSeeEachOther(t *testing.T) {
	for name, tcp := range map[string]bool{"UDP": false, "TCP": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, r := newTestRoom(t, Config{VideoSlots: 2})
			anna, boris := newCameraClient(t, "anna", networkTypes(tcp)), newCameraClient(t, "boris", networkTypes(tcp))
			anna.join(s, r, Attachment{CSRC: 1, Publishing: true, VideoPublishing: true})
			stop := anna.show()
			defer anna.talk()()
			wait.Until(t, "anna's frames arrive", func() bool {
				return s.workers[0].Counters.Video.PacketsIn.Load()+s.workers[1].Counters.Video.PacketsIn.Load() > 0
			})
			stop()
			boris.join(s, r, Attachment{CSRC: 2, Publishing: true, VideoPublishing: true})
			unsent := s.drops(metrics.Unsent) // as boris was not connected yet
			defer anna.show()()
			defer boris.show()()
			defer boris.talk()()
			wait.Until(t, "both receive each other's audio and video", func() bool {
				return len(anna.sees("boris")) > 30 && len(boris.sees("anna")) > 30 && anna.hears("boris") &&
					boris.hears("anna")
			})
			for client, other := range map[*cameraClient]string{anna: "boris", boris: "anna"} {
				// Over TCP, packets delayed too long on a busy machine are dropped.
				assert.True(t, isKeyframe(client.sees(other)[0]) || s.drops(metrics.Unsent) != unsent,
					"%s does not start with a keyframe", client.id)
				assert.Empty(t, client.sees(client.id), "%s receives their own video", client.id)
			}
			wait.Until(t, "slot notifications", func() bool {
				slots := boris.peer.Slots()
				return len(slots) == 2 && slots[1].Kind == "video" && slots[1].Participant == "anna" &&
					slots[1].Source == track.Camera
			})
			wait.Until(t, "the server processes boris's feedback", func() bool {
				return boris.peer.client.Downlink.RTT() != 100*time.Millisecond
			})
		})
	}
}

// requireCollected waits until a pointer's target is garbage collected.
func requireCollected[T any](t *testing.T, what string, p weak.Pointer[T]) {
	t.Helper()
	wait.Until(t, what+" is collected", func() bool {
		runtime.GC()
		return p.Value() == nil
	})
}

// Video subscribers on real connections are garbage collected after leaving, whether or not the room ends with them.
func TestLeavingVideoSubscriberIsReleased(t *testing.T) {
	s, r := newTestRoom(t, Config{VideoSlots: 2, Workers: 1})
	anna := newCameraClient(t, "anna", networkTypes(false))
	anna.join(s, r, Attachment{CSRC: 1, Publishing: true, VideoPublishing: true})
	stop := anna.show()
	defer stop()

	// seeAndLeave returns pointers to a departed subscriber's peer and participant.
	seeAndLeave := func(id string, csrc uint32) (weak.Pointer[Peer], weak.Pointer[subscriber]) {
		viewer := newCameraClient(t, id, networkTypes(false))
		viewer.join(s, r, Attachment{CSRC: csrc, Publishing: true, VideoPublishing: true})
		wait.Until(t, id+" sees anna", func() bool { return len(viewer.sees("anna")) > 0 })
		peer := viewer.peer
		viewer.peer = nil
		require.NoError(t, peer.Close())
		return weak.Make(peer), weak.Make(peer.subscriber.Load())
	}
	boris, place := seeAndLeave("boris", 2)
	requireCollected(t, "boris's peer", boris)
	requireCollected(t, "boris's place in the room", place)

	clara, _ := seeAndLeave("clara", 3)
	peer := anna.peer
	anna.peer = nil
	stop()
	require.NoError(t, peer.Close())
	last := weak.Make(peer)
	requireCollected(t, "clara's peer", clara)
	requireCollected(t, "anna's peer", last)
}
