package recording

import (
	"bytes"
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"hubbub/api/identity"
	"hubbub/internal/storage/blob"
	"hubbub/service/chat/files/filedb"
	"hubbub/service/media/recording/recorddb"
	"hubbub/sfu/opus/oggopus"
)

// say adds one second of a speaker's audio, in 20 ms packets.
func say(piece []byte, number int, second int64) []byte {
	for i := range int64(50) {
		piece = appendPacket(piece, number, (second*50+i)*oggopus.Rate/50, []byte("\x78word"))
	}
	return piece
}

// Ada is on one node, then on another, and then on the first one again. A node may write late.
func TestArchiveMergesChunksFromSeveralNodes(t *testing.T) {
	t.Parallel()
	blobs, err := blob.OpenFolder(t.TempDir())
	require.NoError(t, err)
	ada, bea := speaker{user: identity.User{ID: "ada", Name: "Ada"}},
		speaker{user: identity.User{ID: "bea", Name: "B/ea"}}
	f := archive{blobs: blobs}
	defer f.discard()
	for _, p := range []recorddb.Chunk{
		{Writer: "one", Content: say(appendSpeaker(nil, 1, ada), 1, 0)},
		{Writer: "two", Content: say(appendSpeaker(appendSpeaker(nil, 1, bea), 2, ada), 2, 1)},
		{Writer: "one", Content: say(nil, 1, 3)},
		{Writer: "two", Content: say(say(nil, 2, 2), 1, 9)},
	} {
		require.NoError(t, f.add(p))
	}
	damaged := say(nil, 1, 20)
	require.ErrorIs(t, f.add(recorddb.Chunk{Writer: "one", Content: damaged[:len(damaged)-1]}), errCorruptChunk)

	began := time.Now()
	content, about, err := f.finish(
		recorddb.Recording{Began: began, Ended: began.Add(30 * time.Second), Cause: filedb.EndStopped},
	)
	require.NoError(t, err)
	defer blob.Discard(content)
	require.EqualValues(t, 30_000, about.Duration)
	require.Len(t, about.Speakers, 2)
	require.Equal(t, ada.user, about.Speakers[0].User)
	require.EqualValues(t, 1000, about.Speakers[1].Spoken)
	require.Equal(t, "2 B_ea.ogg", about.Speakers[1].Sound.Name)
	index, err := io.ReadAll(io.NewSectionReader(content, about.Turns.Offset, about.Turns.Size))
	require.NoError(t, err)
	require.JSONEq(t, `[[[0,4000],[20000,20980]],[[9000,10000]]]`, string(index))
	sound, err := io.ReadAll(io.NewSectionReader(content, about.Speakers[0].Sound.Offset, about.Speakers[0].Sound.Size))
	require.NoError(t, err)
	require.Equal(t, 249, bytes.Count(sound, []byte("word")))
}

func TestSilentPacketsAreStoredWithoutTurn(t *testing.T) {
	t.Parallel()
	blobs, err := blob.OpenFolder(t.TempDir())
	require.NoError(t, err)
	f := archive{blobs: blobs}
	defer f.discard()
	piece := appendSpeaker(nil, 1, speaker{user: identity.User{ID: "ada", Name: "Ada"}})
	for i := range 200 {
		piece = appendTiming(piece,
			timing{stream: 1, sequence: uint16(i), timestamp: uint32(i * frame), silent: i >= 50 && i < 150})
		piece = appendPacket(piece, 1, int64(i*frame), []byte("\x78word"))
	}
	// A write whose outcome was unknown is repeated.
	for range 2 {
		require.NoError(t, f.add(recorddb.Chunk{Writer: "one", Content: piece}))
	}
	content, about, err := f.finish(recorddb.Recording{})
	require.NoError(t, err)
	defer blob.Discard(content)
	whole, err := io.ReadAll(io.NewSectionReader(content, 0, about.Turns.Offset+about.Turns.Size))
	require.NoError(t, err)
	require.Equal(t, 200, bytes.Count(whole, []byte("word")))
	require.JSONEq(t, `[[[0,1000],[3000,4000]]]`, string(whole[about.Turns.Offset:]))
}

func TestCorruptChunkDoesNotPanic(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		content := rapid.SliceOf(rapid.Byte()).Draw(t, "piece")
		_ = readChunk(content, func(int, speaker) {}, func(int, packet) error { return nil })
	})
}
