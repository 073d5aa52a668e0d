package media

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu"
	"hubbub/signaling/client"
	"hubbub/signaling/client/vp8"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
)

func TestWatchListLastsUntilLeave(t *testing.T) {
	s := studio.Start(t, sfu.Config{VideoSlots: 2}, slog.New(slog.DiscardHandler))
	var senders []*testclient.Person
	for _, name := range []string{"Ada", "Bea"} {
		p := s.Guest(t, name).InWith("tea", client.EngineConfig{}, client.MediaConfig{Camera: vp8.SimulcastCamera()})
		testclient.SendVideo(t, p.Media.Camera())
		senders = append(senders, p)
	}
	ada, bea, viewer := senders[0], senders[1], s.Guest(t, "Cleo")
	join := func() { viewer.InWith("tea", client.EngineConfig{}, client.MediaConfig{Slots: 1, VideoSlots: 2}) }
	require.NoError(t, viewer.Watch(t.Context(), []client.WatchedVideo{{Participant: bea.ID(), Source: "camera"}}))
	for range 2 { // the second join replaces the media
		join()
		viewer.WantSees(bea, bea.Media.Camera())
		assert.Empty(t, viewer.VideoSink.Seen(ada.Media.Camera(), 0))
	}
	viewer.MustLeaveRoom()
	join()
	viewer.WantSees(ada, ada.Media.Camera())
}
