package blackbox

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/signaling/client"
	"hubbub/signaling/client/vp8"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func TestNegotiateAddsVideo(t *testing.T) {
	t.Parallel()
	room := testclient.Unique("video")
	cfg := client.MediaConfig{Slots: 1, AddsVideo: true}
	a := sharedServer(t).Guest(t, "Ada").InWith(room, client.EngineConfig{}, cfg)
	b := sharedServer(t).Guest(t, "Bea").InWith(room, client.EngineConfig{}, cfg)
	a.WantHears(b)
	for _, p := range []*testclient.Person{a, b} {
		require.NoError(t, p.Media.AddVideo(vp8.SimulcastCamera(), vp8.SingleEncoding(500_000), 3))
		r, err := p.Media.Renegotiate(wait.Context(t), p.Client)
		require.NoError(t, err)
		assert.Len(t, slices.DeleteFunc(r.Slots, func(s client.Slot) bool { return s.Kind != "video" }), 3)
	}
	for _, p := range []*testclient.Person{a, b} {
		testclient.SendVideo(t, p.Media.Camera())
	}
	testclient.SendVideo(t, b.Media.Screen())
	b.WantSees(a, a.Media.Camera())
	a.WantSees(b, b.Media.Camera())
	a.WantSees(b, b.Media.Screen())
	a.WantSlot("video", b.ID(), "screen")
	a.WantHears(b)
	b.WantHears(a)
	a.WantNoVideoErrors()
	b.WantNoVideoErrors()
}

func TestListenerVideoIsDroppedUntilPromoted(t *testing.T) {
	t.Parallel()
	room := testclient.Unique("video")
	cfg := client.MediaConfig{Slots: 1, Camera: vp8.SingleEncoding(300_000), VideoSlots: 2}
	host := sharedServer(t).Guest(t, "Host").InWith(room, client.EngineConfig{}, cfg)
	shy := sharedServer(t).Guest(t, "Shy").InWith(room, client.EngineConfig{}, cfg)
	role := func(role string) { host.MustModerate(client.Order{Participant: shy.ID(), Action: "role", Role: role}) }
	role("listener")
	testclient.SendVideo(t, shy.Media.Camera())
	testclient.SendVideo(t, host.Media.Camera())
	for range 4 {
		shy.WantSees(host, host.Media.Camera())
	}
	assert.Empty(t, host.VideoSink.Seen(shy.Media.Camera(), 0), "a listener's video was forwarded")
	role("speaker")
	host.WantSees(shy, shy.Media.Camera())

	// Muting affects only audio.
	host.MustModerate(client.Order{Participant: shy.ID(), Action: "mute"})
	testclient.Await(host, "participant_updated",
		func(e client.ParticipantEvent) bool { return e.Participant.ID == shy.ID() && e.Participant.Muted })
	host.WantSees(shy, shy.Media.Camera())

	role("listener")
	host.WantSlot("video", "", "")
	// Packets in flight may still arrive. After that, only the host's video does.
	for quiet, rounds := 0, 0; quiet < 3; rounds++ {
		after := host.VideoSink.Count()
		shy.WantSees(host, host.Media.Camera())
		if quiet++; len(host.VideoSink.Seen(shy.Media.Camera(), after)) > 0 {
			quiet = 0
		}
		require.Less(t, rounds, 20, "video is still forwarded after demotion to listener")
	}
}
