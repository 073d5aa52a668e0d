package sfu

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu/track"
)

// cameras adds participants p0, p1, … with small cameras, and starts them in that order.
func (r *videoRoom) cameras(count int) (all []*testEncoder) {
	for i := range count {
		p := r.join(fmt.Sprint("p", i), uint32(100+i), videoOptions{camera: true, screen: true})
		all = append(all, p.encoder("camera", "", 9000, 1, 400))
		all[i].next(true)
	}
	return all
}

// meet plays the videos for a while, during which the speakers talk.
func (r *videoRoom) meet(span time.Duration, videos []*testEncoder, speakers ...*videoPerson) {
	for i := range span / (20 * time.Millisecond) {
		for _, p := range speakers {
			p.send([]byte("speech"), 20, true)
		}
		for _, e := range videos {
			if i%2 == 0 {
				e.next(e.keyframes == 0 || e.asked())
			}
		}
		r.wait(20 * time.Millisecond)
	}
}

func (p *videoPerson) pauseReason(slot int) track.PauseReason {
	slots := p.peer.Slots()
	return slots[len(slots)-len(p.peer.plan.VideoSlots)+slot].Paused
}

func TestSpeakersAndScreensDisplaceOtherCameras(t *testing.T) {
	r := newVideoRoom(t)
	viewer := r.join("viewer", 9, videoOptions{slots: 2})
	all := r.cameras(4)
	viewer.peer.Watch(nil)
	sees := func() (ids []string) {
		for _, s := range viewer.peer.Slots()[1:] {
			ids = append(ids, s.Participant+"/"+string(s.Source))
		}
		return slices.Sorted(slices.Values(ids))
	}
	r.meet(time.Second, all)
	require.Equal(t, []string{"p0/camera", "p1/camera"}, sees())

	r.meet(200*time.Millisecond, all, all[2].person)
	r.meet(time.Second, all)
	require.Equal(t, []string{"p0/camera", "p1/camera"}, sees(), "a cough has displaced a camera")

	r.meet(time.Second, all, all[3].person)
	r.meet(5*time.Second, all)
	require.Equal(t, []string{"p0/camera", "p3/camera"}, sees(), "the last speaker stays")
	assert.NotEmpty(t, of(viewer.transport.packets(), 103))

	all = append(all, all[1].person.encoder("screen", "", 9100, 1, 400))
	r.meet(100*time.Millisecond, all)
	assert.Equal(t, []string{"p1/screen", "p3/camera"}, sees())
}

func TestWatchSelectsAndOrders(t *testing.T) {
	r := newVideoRoom(t)
	viewer := r.join("viewer", 9, videoOptions{slots: 2})
	all := r.cameras(4)
	viewer.peer.Watch([]Watch{
		{
			Participant: "absent",
			Source:      Camera,
		},
		{Participant: "p0", Source: Screen},
		{Participant: "p3", Source: Camera},
		{Participant: "p1", Source: Camera},
		{Participant: "p2", Source: Camera},
	})
	r.meet(time.Second, all, all[0].person)
	requireSees(t, viewer, "p3/camera", "p1/camera")

	all = append(all, all[0].person.encoder("screen", "", 9100, 1, 400))
	r.meet(time.Second, all)
	requireSees(t, viewer, "p3/camera", "p0/screen")

	viewer.peer.Watch([]Watch{})
	requireSees(t, viewer, "", "")
	r.meet(100*time.Millisecond, all)
	sent := len(viewer.transport.packets())
	r.meet(10*time.Second, all)
	assert.Len(t, viewer.transport.packets(), sent, "a viewer who watches nothing gets video or probes")

	viewer.peer.Watch(nil)
	viewer.videoPackets(0)
	r.meet(2*time.Second, all)
	seen := viewer.videoPackets(0)
	require.NotEmpty(t, seen)
	assert.True(t, isKeyframe(seen[0]))
}

func TestLayerFollowsTheTile(t *testing.T) {
	r := newVideoRoom(t)
	camera := r.simulcast()
	viewer := r.join("viewer", 2, videoOptions{slots: 1})
	camera.play(5 * fps)
	for _, c := range []struct{ height, layer int }{{120, 0}, {400, 1}, {1080, 2}, {240, 0}, {0, 2}} {
		viewer.peer.Watch([]Watch{{Participant: "anna", Source: Camera, MaxHeight: c.height}})
		camera.play(fps / 2)
		assert.Equal(t, c.layer, viewer.layer(camera), "at %d pixels", c.height)
		camera.play(2 * fps)
	}
	requireOneStream(t, viewer.videoPackets(0))
}

func TestBandwidthGoesToTheFirstWatched(t *testing.T) {
	r := newVideoRoom(t)
	viewer := r.join("viewer", 9, videoOptions{slots: 2})
	viewer.downlink.rate = 150_000
	all := r.cameras(2)
	all[0].flat, all[1].flat = true, true
	for _, order := range [][]int{{0, 1}, {1, 0}} {
		viewer.peer.Watch([]Watch{
			{
				Participant: all[order[0]].person.id,
				Source:      Camera,
			},
			{Participant: all[order[1]].person.id, Source: Camera},
		})
		r.meet(15*time.Second, all)
		for _, s := range viewer.peer.Slots()[1:] {
			assert.Equal(
				t,
				s.Participant == all[order[1]].person.id,
				s.Paused == track.PausedByBandwidth,
				s.Participant,
			)
		}
	}
	viewer.downlink.rate = 0
	r.meet(15*time.Second, all)
	assert.Empty(t, viewer.pauseReason(0)+viewer.pauseReason(1))
}

func TestWatchedVideoInAnUnknownCodecSaysSo(t *testing.T) {
	r := newVideoRoom(t)
	viewer := r.join("viewer", 9, videoOptions{slots: 1, h264: true})
	all := r.cameras(1)
	viewer.peer.Watch([]Watch{{Participant: "p0", Source: Camera}})
	r.meet(time.Second, all)
	requireSees(t, viewer, "p0/camera")
	assert.Equal(t, track.PausedByCodec, viewer.pauseReason(0))
	assert.Empty(t, viewer.transport.packets())
}

// The nth audio and video slots share a MediaStream, so a browser holds that voice back for that video.
func TestVideoIsPlacedBesideItsOwnersAudio(t *testing.T) {
	r := newVideoRoom(t)
	viewer := r.join("viewer", 9, videoOptions{slots: 4, audioSlots: 4})
	r.join("anna", 1, videoOptions{})
	boris := r.join("boris", 2, videoOptions{camera: true, screen: true})
	boris.encoder("screen", "", 9100, 1, 400).next(true)
	boris.encoder("camera", "", 9000, 1, 400).next(true)
	requireSees(t, viewer, "", "boris/camera", "", "boris/screen")
}
