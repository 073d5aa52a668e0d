package cluster

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/signaling/client/vp8"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

// videoConfig configures a microphone and a camera, with slots for both.
func videoConfig() client.MediaConfig {
	return client.MediaConfig{Slots: slots, Camera: vp8.SimulcastCamera(), VideoSlots: 3}
}

// joinWithVideo connects a user, joins a room and starts sending audio and video.
func (c *cluster) joinWithVideo(t *testing.T, n *node, room, user string) *testclient.Person {
	t.Helper()
	p := n.member(t, user)
	p.JoinWith(client.JoinParams{Room: room}, c.engine, videoConfig())
	p.Voice.Talk(t)
	testclient.SendVideo(t, p.Media.Camera())
	return p
}

// wantTogether waits until all clients receive each other's audio and video, and checks that all frames were intact.
func wantTogether(t *testing.T, everyone ...*testclient.Person) {
	t.Helper()
	for _, p := range everyone {
		pictures, sounds := p.VideoSink.Count(), p.AudioSink.Count()
		for _, of := range everyone {
			if p != of {
				wait.Until(t, p.User()+" sees and hears "+of.User(), func() bool {
					return len(p.VideoSink.Seen(of.Media.Camera(), pictures)) >= 15 &&
						len(p.AudioSink.Heard(of.Voice, sounds)) >= 25
				})
			}
		}
		p.WantNoVideoErrors()
	}
}

// gaps returns the longest media gaps from a participant across connections. Without -faults, audio uses the longest
// loss; see longestSilence.
func gaps(p, of *testclient.Person, from time.Time) (pictures, sounds time.Duration) {
	sounds, _ = full(p.AudioSink.Silence, p.AudioSink.Loss)(of.Voice, from, time.Now())
	return p.VideoSink.Longest(of.Joined.Participant.CSRC, from), sounds
}

func TestCrossNodeVideoCallRoomClosesWithCall(t *testing.T) {
	t.Parallel()
	c := sharedCluster(t)
	ada, bea := c.two(t)
	call := bea.MustAccept(ada.MustRing(bea.User(), "video").ID)
	wantTogether(t, c.joinWithVideo(t, c.members[0], call.Room, ada.User()),
		c.joinWithVideo(t, c.members[2], call.Room, bea.User()))
	testclient.WantError(t, c.members[2].member(t, testclient.Unique("eve")).TryJoin(call.Room), 404)
	bea.MustHangUp(call.ID)
	ada.WantCall(call.ID, "ringing", "accepted", "ended")
	c.wantGone(t, call.Room)
	testclient.WantError(t, ada.TryJoin(call.Room), 404)
}

func TestWantedLayersCrossNodes(t *testing.T) {
	t.Parallel()
	c := sharedCluster(t)
	room := testclient.Unique("video")
	ada := c.joinWithVideo(t, c.members[0], room, testclient.Unique("ada"))
	bea := c.joinWithVideo(t, c.members[2], room, testclient.Unique("bea"))
	wantTogether(t, ada, bea)
	wantLayers := func(layers ...int) {
		wait.Until(t, fmt.Sprint("ada is asked for the layers ", layers), func() bool {
			events := testclient.Received[client.LayersEvent](ada, "layers")
			return len(events) > 0 && slices.Equal(events[len(events)-1].Wanted, layers)
		})
	}
	require.NoError(t, bea.Watch(t.Context(), []client.WatchedVideo{}))
	wantLayers()
	thumbnail := client.WatchedVideo{Participant: ada.ID(), Source: "camera", MaxHeight: 90}
	require.NoError(t, bea.Watch(t.Context(), []client.WatchedVideo{thumbnail}))
	wantLayers(0)
	wantTogether(t, ada, bea)
}

// TestVideoContinuesDuringDrain drains the owner node. Like the web app, the migrating client sends video on both
// connections until the new one works.
func TestVideoContinuesDuringDrain(t *testing.T) {
	t.Parallel()
	repeat(t, func(t *testing.T, f *measurements) {
		c := startCluster(t, clusterConfig{nodes: 3, redis: true})
		room := testclient.Unique("video")
		mover := c.joinWithVideo(t, c.members[0], room, testclient.Unique("ada"))
		bea := c.joinWithVideo(t, c.members[1], room, testclient.Unique("bea"))
		cem := c.joinWithVideo(t, c.members[2], room, testclient.Unique("cem"))
		wantTogether(t, mover, bea, cem)
		from := time.Now()
		require.NoError(t, c.members[0].terminate())
		testclient.Await(mover, "reconnect", func(client.ReconnectEvent) bool { return true })
		moved := c.members[1].endpoint().Connect(t, client.ConnectParams{Resume: mover.Hello.Resume})
		moved.JoinWith(client.JoinParams{Room: room}, c.engine, videoConfig())
		assert.Equal(t, mover.ID(), moved.ID())
		assert.Equal(t, mover.Joined.Participant.CSRC, moved.Joined.Participant.CSRC)
		moved.Voice = mover.Voice
		moved.Voice.Into(mover.Media, moved.Media)
		testclient.SendVideo(t, moved.Media.Camera())
		wantTogether(t, moved, bea, cem)
		moved.Voice.Into(moved.Media)
		mover.MustLeave()
		assert.NoError(t, mover.Media.Close())
		assert.NoError(t, c.members[0].Wait(wait.Timeout))
		wantTogether(t, moved, bea, cem)
		var videoGap, audioGap time.Duration
		for _, p := range []*testclient.Person{bea, cem} {
			for _, of := range []*testclient.Person{moved, bea, cem} {
				if p != of {
					pictures, sounds := gaps(p, of, from)
					videoGap, audioGap = max(videoGap, pictures), max(audioGap, sounds)
				}
			}
			p.WantOpen()
		}
		f.add(t, "drain with video: longest time without sound for those who stay", audioGap, 100*time.Millisecond)
		f.add(t, "drain with video: longest time without a picture for those who stay", videoGap, time.Second)
	})
}
