package outage

import (
	"bytes"
	"errors"
	"io"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/pion/webrtc/v4/pkg/media/oggreader"
	"github.com/stretchr/testify/require"

	"hubbub/cmd/internal/locate"
	"hubbub/internal/storage"
	"hubbub/signaling/client"
	"hubbub/test/helpers/cli"
	"hubbub/test/helpers/database"
	"hubbub/test/helpers/process"
	"hubbub/test/helpers/recordings"
	"hubbub/test/helpers/s3"
	"hubbub/test/helpers/testclient"
	"hubbub/test/helpers/tier"
)

// TestRecordingSurvivesServerLoss kills a server during a recording. The next server finalizes it from the data already
// persisted.
func TestRecordingSurvivesServerLoss(t *testing.T) {
	t.Parallel()
	tier.All(t)
	data := t.TempDir()
	arguments := []string{"--data=" + data, cli.TestKey}
	s := cli.StartServer(t, nil, arguments...)
	ada := s.Reader(t, "ada")
	room := ada.MustMakeRoom("tea", client.RoomSettings{}).Name
	ada.WithSlots(room, 1)
	require.NoError(t, ada.Record(t.Context(), true))
	ada.Voice.Say(150, testclient.Loud, true)
	recordings.AwaitPieces(t, storage.Location{File: filepath.Join(data, locate.DatabaseFile)}, 1)
	s.Signal(syscall.SIGKILL)

	s = cli.StartServer(t, nil, arguments...)
	ada = s.Reader(t, "ada")
	post := recordings.AwaitPost(t, ada, room)
	about := post.Files[0].Recording
	require.Equal(t, "lost", about.End)
	require.Equal(t, ada.User(), about.Speakers[0].User.ID)
	require.InDelta(t, 150*20, about.Speakers[0].Spoken, 1000)

	sound, err := ada.At.HTTPClient(ada.Hello.Resume).Download(t.Context(), post.Files[0].ID+"/parts/0")
	require.NoError(t, err)
	defer sound.Close() //nolint:errcheck // read to the end
	content, err := io.ReadAll(sound)
	require.NoError(t, err)
	pages, _, err := oggreader.NewWith(bytes.NewReader(content))
	require.NoError(t, err)
	var last uint64
	for {
		_, page, err := pages.ParseNextPage()
		if errors.Is(err, io.EOF) {
			break
		}
		require.NoError(t, err)
		last = page.GranulePosition
	}
	require.InDelta(t, about.Duration*48, last, 960)
}

// TestRecordingSurvivesNodeLoss kills the owner node while both nodes have speakers. The recording continues and includes
// the dead node's audio.
func TestRecordingSurvivesNodeLoss(t *testing.T) {
	t.Parallel()
	tier.All(t)
	files := "--files=s3+http://key:secret@" + s3.Start(t) + "/files/hubbub?region=us-east-1"
	postgres := database.PostgresURL(t)
	nodes := cli.StartNodes(t, 2, "--database="+postgres, files, cli.TestKey)
	t.Cleanup(func() { _ = nodes.Stop() }) // one of them was killed
	on := func(n process.Node, user string) *testclient.Person {
		return testclient.Endpoint{URL: n.URL}.Reader(t, user)
	}
	ada, ben := on(nodes[0], "ada"), on(nodes[1], "ben")
	room := ada.MustMakeRoom("tea", client.RoomSettings{}).Name
	ada.WithSlots(room, 2)
	ben.WithSlots(room, 2)
	require.NoError(t, ada.Record(t.Context(), true))
	testclient.Await(ben, "room_updated", func(e client.RoomEvent) bool { return e.Room.Recording != nil })
	stop := ben.Voice.Talk(t)
	ada.Voice.Say(150, testclient.Loud, true)
	recordings.AwaitPieces(t, storage.Location{Postgres: postgres}, 2)
	require.NoError(t, nodes[0].Kill())

	ada = on(nodes[1], "ada").In(room)
	stop()
	require.NoError(t, ada.Record(t.Context(), false))
	var err error
	nodes[0].Process, err = nodes[0].Restart() // until then, it might only be cut off
	require.NoError(t, err)
	about := recordings.AwaitPost(t, ada, room).Files[0].Recording
	require.Equal(t, "stopped", about.End)
	spoken := make(map[string]int)
	for _, s := range about.Speakers {
		spoken[s.User.ID] = int(s.Spoken)
	}
	require.InDelta(t, 150*20, spoken["ada"], 1000)
	require.GreaterOrEqual(t, spoken["ben"], 150*20)
}
