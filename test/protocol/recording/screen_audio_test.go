package recording

import (
	"log/slog"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"hubbub/sfu"
	"hubbub/signaling/client"
	"hubbub/test/helpers/recordings"
	"hubbub/test/helpers/studio"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/wait"
)

func TestMutedPresenterIsRecorded(t *testing.T) {
	t.Parallel()
	s := studio.Start(t, sfu.Config{}, slog.New(slog.DiscardHandler))
	host := s.Reader(t, "ada")
	room := host.MustMakeRoom(testclient.Unique("cinema"), client.RoomSettings{}).Name
	host.MustOpenConversation(client.OpenParams{Room: room})
	viewer := studio.NewMover(t, host)
	require.True(t, viewer.SwitchTo(room))
	recordings.Set(host, true)
	studio.PresentMuted(t, s.Endpoint, room, 700)
	wait.Until(t, "a second of the film", func() bool { return len(viewer.Heard()) > 50 })
	recordings.Set(host, false)
	speakers := recordings.AwaitFile(host).Recording.Speakers
	require.Len(t, speakers, 1)
	assert.Equal(t, "presenter", speakers[0].User.ID)
	assert.True(t, speakers[0].Screen)
	assert.Greater(t, speakers[0].Spoken, int64(500))
}
