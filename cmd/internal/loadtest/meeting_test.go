package loadtest

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/pion/rtp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
)

var meetingPlan = Plan{Rooms: 2, Participants: 5, Video: Video{Bitrate: 1_500_000, Tiles: 3}}

func TestTilesShowTheSpeakerAndTheNextParticipants(t *testing.T) {
	for viewer, want := range map[int][]int{0: {1, 2, 3}, 1: {0, 2, 3}, 3: {0, 4, 1}, 9: {5, 6, 7}} {
		assert.Equal(t, want, meetingPlan.tiles(viewer), "viewer %d", viewer)
	}
}

func TestCameraObeysLayers(t *testing.T) {
	c, viewer := &camera{participant: &participant{}}, newVideoReceiver(meetingPlan)
	var encoders []*encoder
	for i, l := range meetingPlan.Video.layers() {
		encoders = append(encoders, newEncoder(c, i, l))
	}
	for _, step := range []struct {
		event             string
		frames, keyframes [simulcastLayers]int // in one second
	}{
		{`{"source":"screen","wanted":[]}`, [...]int{30, 30, 30}, [...]int{1, 1, 1}},
		{`{"source":"camera","wanted":[0]}`, [...]int{30, 0, 0}, [...]int{0, 0, 0}},
		{`{"source":"camera","wanted":[]}`, [...]int{2, 0, 0}, [...]int{0, 0, 0}},
		{`{"source":"camera","wanted":[2]}`, [...]int{0, 0, 30}, [...]int{0, 0, 1}},
	} {
		c.followLayers(client.Notification{Method: "layers", Params: json.RawMessage(step.event)})
		viewer.reset()
		var frames, keyframes [simulcastLayers]int
		for range 30 {
			for i, e := range encoders {
				for e.beginFrame(); e.left > 0; {
					var p rtp.Packet
					require.NoError(t, p.Unmarshal(e.next(make([]byte, maxDatagram))))
					require.True(t, viewer.packetReceived(1, p.Payload, time.Now()))
					if p.Marker {
						frames[i]++
					}
					if p.Payload[4] == 0 {
						keyframes[i]++
					}
				}
			}
		}
		assert.Equal(t, step.frames, frames, step.event)
		assert.Equal(t, step.keyframes, keyframes, step.event)
		got := viewer.statistics()
		assert.Equal(t, [...]int{1, min(frames[2], 1), 0}, [...]int{got.Videos, got.Large, int(got.Lost)}, step.event)
	}
}
