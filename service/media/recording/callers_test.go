package recording

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"hubbub/internal/storage/blob"
	"hubbub/room"
	"hubbub/service/media/recording/recorddb"
	"hubbub/sfu"
)

func TestTrackOfACallerGetsTheNameThatAHostGivesLater(t *testing.T) {
	t.Parallel()
	caller := room.Participant{User: "phone:0123456789abcdef0123", Name: "☎ …1234"}
	w := newWriter("tea", room.Recording{Since: time.Now()}, nil,
		func(string) (room.Participant, string, bool) { return caller, "", true })
	require.Equal(t, 1, w.speakerOf(source{"p", sfu.Microphone}))
	caller.Name = "☎ Grandma"
	w.renameCallers()

	blobs, err := blob.OpenFolder(t.TempDir())
	require.NoError(t, err)
	f := archive{blobs: blobs}
	defer f.discard()
	require.NoError(t, f.add(recorddb.Chunk{Writer: "one", Content: w.pending}))
	require.Len(t, f.tracks, 1)
	require.Equal(t, caller.Name, f.tracks[0].user.Name)
}
